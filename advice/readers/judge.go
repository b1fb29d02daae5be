package readers

import (
	"cmp"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Topic has the groups that read a topic or did so lately, sorted by name.
type Topic struct {
	Readers []Behavior
	Traffic
	Watched model.Millis
	// IdleFor is how long polls have seen no record arrive.
	IdleFor model.Millis
}

// Reader returns what is known of any group on the topic. Its usual lag is at least its period and the delay.
func (t Topic) Reader(group string) Behavior {
	r := Behavior{Group: group}
	i, found := slices.BinarySearchFunc(t.Readers, group, func(r Behavior, name string) int { return cmp.Compare(r.Group, name) })
	if found {
		r = t.Readers[i]
	}
	return r.WithDelay(t.Delay)
}

// WithGroups returns a copy of t that has a reader for each of the groups, besides its own.
func (t Topic) WithGroups(groups []string) Topic {
	all := slices.Clone(groups)
	for _, r := range t.Readers {
		all = append(all, r.Group)
	}
	slices.Sort(all)
	out := t
	out.Readers = nil
	for _, group := range slices.Compact(all) {
		out.Readers = append(out.Readers, t.Reader(group))
	}
	return out
}

// Question is what some limits are judged for.
type Question struct {
	isCut, isRollback bool
}

// Cut asks about limits that keep less than the present ones.
func Cut() Question { return Question{isCut: true} }

// Rollback asks about the limits from before a raise.
func Rollback() Question { return Question{isRollback: true} }

// Suffice asks whether limits suffice at all.
func Suffice() Question { return Question{} }

// Outcome says whether a group loses records under some limits.
type Outcome uint8

// These are the values of an Outcome.
const (
	Fits Outcome = iota // The group is only named.
	MayLose
	Loses
)

// reason is what a remark has to say about a group.
type reason uint8

const (
	recurs    reason = iota // Its period, or a lag that recurred, does not fit.
	backlog                 // Its present backlog does not fit.
	seenOnce                // A lag that was seen once does not fit.
	replayed                // The lag of an earlier replay does not fit.
	standing                // It does not simply read on.
	unwatched               // It pauses, and was watched for less time than the limits keep a record.
)

// outcomeOf returns what a reason means for the question. docs/reference/commands.md has the same table.
func (q Question) outcomeOf(why reason, r Behavior) Outcome {
	keepsLess := q.isCut || q.isRollback
	switch {
	case why == recurs && (keepsLess || r.Standing.IsExpected()):
		return Loses
	case why == standing && keepsLess && !r.Standing.IsLeftOut():
		return MayLose
	case why == seenOnce && q.isCut: // Before a rollback, that lag is usually the outage that led to the raise.
		return MayLose
	case why == unwatched:
		return MayLose
	case why == backlog && !q.isRollback: // A rollback waits for the floor and the alerts instead.
		return MayLose
	}
	return Fits
}

// Remark is what a judgement says about a group. Key is the limit that does not fit, if there is one.
type Remark struct {
	Behavior
	Outcome Outcome
	Key     topicconfig.Key
	reason  reason
	// toWatch is set for the reason unwatched, to how long the group must be watched.
	toWatch model.Millis
}

// IsUnwatched reports whether the remark only says that its group was watched too briefly.
func (r Remark) IsUnwatched() bool { return r.reason == unwatched }

// LeavesDoubt reports whether the remark says that its group may lose records, even if the question does not count that.
func (r Remark) LeavesDoubt() bool { return r.reason != replayed && !r.Standing.IsLeftOut() }

// Judgement has all remarks on some limits, by group.
type Judgement []Remark

// With returns the remarks that have an outcome.
func (j Judgement) With(outcome Outcome) Judgement {
	return slices.DeleteFunc(slices.Clone(j), func(r Remark) bool { return r.Outcome != outcome })
}

// Judge says which groups lose or may lose records under some limits, and which are worth naming.
func (t Topic) Judge(limits topicconfig.Limits, q Question) (j Judgement) {
	toWatch := t.timeToWatch(limits)
	for _, r := range t.Readers {
		remarkIfBelow := func(needed topicconfig.Limits, why reason) bool {
			for _, k := range topicconfig.Keys() {
				if k.KeepsLess(limits.Get(k), needed.Get(k)) {
					j = append(j, Remark{Behavior: r, Outcome: q.outcomeOf(why, r), Key: k, reason: why})
					return true
				}
			}
			return false
		}
		if !r.Standing.IsLeftOut() {
			if !remarkIfBelow(t.Needs(r.Usual(), 0), recurs) {
				remarkIfBelow(t.Needs(t.AtBusiest(r.Largest()), 0), seenOnce)
			}
			remarkIfBelow(t.Needs(r.Backlog, 0), backlog)
			remarkIfBelow(topicconfig.Limits{Age: r.Replay.Largest}, replayed)
		}
		if r.Standing != Reads {
			j = append(j, Remark{Behavior: r, Outcome: q.outcomeOf(standing, r), reason: standing})
		}
		if q.isCut && r.mayPauseFor(toWatch) {
			j = append(j, Remark{Behavior: r, Outcome: q.outcomeOf(unwatched, r), reason: unwatched, toWatch: toWatch})
		}
	}
	return j
}

// MayOutwait reports whether some reader pauses, and was watched too briefly to show that it returns within some limits.
func (t Topic) MayOutwait(limits topicconfig.Limits) bool {
	toWatch := t.timeToWatch(limits)
	return slices.ContainsFunc(t.Readers, func(r Behavior) bool { return r.mayPauseFor(toWatch) })
}

// timeToWatch returns how long some limits keep a record. If no time follows from them, as under compaction, it returns the time in
// which habits show. It returns at least that for a topic that has been idle for longer, because no lag shows a pause there.
func (t Topic) timeToWatch(limits topicconfig.Limits) model.Millis {
	switch kept, _ := t.Survives(limits, topicconfig.Limits{}); {
	case kept == model.UnlimitedAge:
		return WatchForHabits
	case kept <= t.IdleFor:
		return max(kept, WatchForHabits)
	default:
		return kept
	}
}

// Needs returns the limits that keep a lag which an outage follows. They are at least a twentieth above that lag, because it
// goes on growing after the last poll that sees it.
func (t Topic) Needs(lag topicconfig.Limits, outage model.Millis) topicconfig.Limits {
	if sizeIsUnknown := lag.Size == 0; sizeIsUnknown {
		lag = t.AtBusiest(lag)
	}
	return topicconfig.Limits{
		Age:  model.Sum(lag.Age, max(outage, lag.Age/20)),
		Size: model.Sum(lag.Size, max(t.MostWritten(outage), lag.Size/20)),
	}
}

// AtBusiest returns a lag with the size that it would have at the busiest time.
func (t Topic) AtBusiest(lag topicconfig.Limits) topicconfig.Limits {
	lag.Size = max(lag.Size, t.MostWritten(lag.Age-t.Delay))
	return lag
}

// Survives returns the longest outage that may follow a lag under some limits, or model.UnlimitedAge, and the rule that ends it.
func (t Topic) Survives(limits, lag topicconfig.Limits) (outage model.Millis, rule model.Rule) {
	outage = model.UnlimitedAge
	if limits.Age >= 0 {
		outage, rule = max(0, limits.Age-lag.Age), model.RuleTime
	}
	overflows := func(outage model.Millis) bool { return t.Needs(lag, outage).Size > limits.Size }
	if limits.Size < 0 || !overflows(outage) {
		return outage, rule
	}
	const step = 10_000 // The steps up to model.UnlimitedAge fit into 32 bits.
	steps := sort.Search(int(outage/step), func(n int) bool { return overflows(model.Millis(n+1) * step) })
	return model.Millis(steps) * step, model.RuleSize
}
