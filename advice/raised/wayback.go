package raised

import (
	"fmt"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// This file works out the limits that a rollback would restore.

// wayBack describes how to return a topic's raised retention to its old value.
type wayBack struct {
	limits  topicconfig.Limits  // limits are the topic's retention limits after the rollback.
	command topicconfig.Command // command carries out the rollback.
	notes   []string            // notes are sentences that the operator must read before the rollback.
	changes [numLimits]Limit
	present topicconfig.Limits // present has the highest limits that a broker shows now.
	// fallenDefault says which of the brokers' defaults is lower than before the raise, or is empty.
	fallenDefault string
}

// wayBack works out how to return each raised limit to its old setting. An old override is set again. If the old value was
// inherited, the override is deleted instead, and the limit becomes the brokers' present default.
func (r *record) wayBack(topic model.Topic, ranges [numLimits]settingRange, brokerDefaults func() defaults) (p wayBack) {
	change := topicconfig.Change{Topic: r.Topic}
	for i, k := range topicconfig.Keys() {
		l := r.Limits[i]
		var after int64 // after is the limit's value after the rollback.
		switch {
		case !l.Raised:
			after = ranges[i].lowest.Value
		case l.Old.Inherited():
			var defaultKnown bool
			after, defaultKnown = brokerDefaults().lowestDefault(topic, k, l.Old.Value)
			change.Delete = append(change.Delete, string(k))
			if !defaultKnown {
				p.notes = append(p.notes, "Check that the default of "+string(k)+" is still "+k.Format(after)+": no watched topic shows it.")
			} else if k.Normalize(after) != k.Normalize(l.Old.Value) {
				p.notes = append(p.notes, "The default of "+string(k)+" is now "+k.Format(after)+".")
			}
			if k.KeepsLess(after, l.Old.Value) {
				p.fallenDefault = fmt.Sprintf("The brokers' default of %s has changed from %s to %s.", k, k.Format(l.Old.Value), k.Format(after))
			}
		default:
			after = l.Old.Value
			change.Set = append(change.Set, k.Entry(after))
		}
		p.limits, p.present = p.limits.With(k, k.Normalize(after)), p.present.With(k, ranges[i].highest.Value)
		p.changes[i] = Limit{Present: ranges[i].lowest, Old: ranges[i].lowest}
		if l.Raised {
			p.changes[i] = Limit{Raised: true, Present: ranges[i].highest, Old: topicconfig.Setting{Value: after, Source: l.Old.Source}}
		}
	}
	p.command = change.Command()
	return p
}

// settlingTime returns how long the rollback must look safe before it is reported as safe: a fraction of the restored
// retention.ms, within fixed bounds. interval is the time between two polls.
func (p wayBack) settlingTime(interval model.Millis) model.Millis {
	wait := longestSettle
	if p.limits.Age >= 0 {
		wait = min(wait, p.limits.Age/settleDivisor)
	}
	return max(wait, minSettlePolls*interval)
}

// Before a rollback is reported as safe, it must have looked safe for a settling time. That time is a tenth of the old
// retention.ms, but at most longestSettle and at least minSettlePolls poll intervals.
const (
	settleDivisor  = 10
	minSettlePolls = 5
	longestSettle  = 15 * minute
)

// rememberedLimits returns the limits as they were when the topic's config was last read.
func (r *record) rememberedLimits() (limits [numLimits]Limit) {
	for i, l := range r.Limits {
		limits[i] = Limit{Raised: l.Raised, Present: l.Old, Old: l.Old}
		if l.Raised {
			limits[i].Present = topicconfig.Setting{Value: l.Value, Source: model.SourceTopic}
		}
	}
	return limits
}

// whatIfCommand returns the command that judges a rollback by all groups and partitions.
func (r *record) whatIfCommand(p wayBack, s *model.Snapshot) string {
	start := shell.Address("kafka-retention-exporter whatif --kafka.brokers=" + shell.Bootstrap)
	words := []string{start.For(shell.Login(s.Secured)), "--topic=" + human.ShellWord(r.Topic)}
	for i, k := range topicconfig.Keys() {
		if r.Limits[i].Raised {
			words = append(words, fmt.Sprintf("--set=%s=%d", k, p.limits.Get(k)))
		}
	}
	return strings.Join(words, " ")
}

// describeChange returns a sentence that says which limits of the topic were raised, from what and to what.
func (r *record) describeChange() string {
	var parts []string
	for i, k := range topicconfig.Keys() {
		l := r.Limits[i]
		if !l.Raised {
			continue
		}
		old, raised := k.Format(l.Old.Value), k.Format(l.Value)
		if raised == old { // Rounding hides a small raise.
			raised = "slightly more"
		}
		if l.Old.Inherited() {
			old += " (the broker default)"
		}
		parts = append(parts, string(k)+" was raised from "+old+" to "+raised)
	}
	return "Its " + strings.Join(parts, " and its ") + " while a group was at risk."
}
