package protect

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/topicconfig"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// maxWritten is how many values a Limit remembers, to recognize a late write.
const maxWritten = 64

// maxSteps bounds the steps of one change.
const maxSteps = 1 << 10

// raiseInTurn decides on the raises. The earliest floor gets disk space first.
func raiseInTurn(topics []*topic, disks *disks) {
	topics = slices.DeleteFunc(slices.Clone(topics), func(t *topic) bool { return len(t.needs) == 0 || t.out.Intent != nil })
	for _, t := range topics {
		slices.SortStableFunc(t.needs, func(a, b need) int { return cmp.Compare(a.floor, b.floor) })
	}
	slices.SortStableFunc(topics, func(a, b *topic) int { return cmp.Compare(a.needs[0].floor, b.needs[0].floor) })
	for _, t := range topics {
		r := raise{topic: t, disks: disks}
		t.obstacle = r.decide()
	}
}

// raise is the search for a topic's next limits.
type raise struct {
	*topic
	disks  *disks
	served []need // the needs that a raise can help
}

// decide sets the change, or returns the obstacle. There can be both, if the change is smaller than needed.
func (r *raise) decide() (obstacle Problem) {
	if obstacle = r.choose(); len(r.served) == 0 {
		return obstacle
	}
	wanted := 1 + sort.Search(maxSteps-1, func(i int) bool { return r.suffices(r.after(i+1)) || r.after(i+1) == r.after(i+2) })
	if !r.helps(r.after(wanted)) {
		return problem(Cap, "Its retention is at the policy's cap. Raise "+capNames(r.present)+" and restart protect.")
	}
	if err := r.disks.unknown(r.topic); err != "" {
		return problem(UnknownInput, "It is not raised, because "+err+".")
	}
	end := r.end()
	granted := sort.Search(wanted, func(i int) bool { return r.disks.lacksSpace(r.topic, r.after(i+1), end) != "" })
	if granted < wanted {
		obstacle = problem(DiskSpace, "A higher retention would leave less than min_free on "+r.disks.lacksSpace(r.topic, r.after(wanted), end)+". Add or free disk space.")
	}
	if granted > 0 {
		r.set(r.after(granted), end)
		r.disks.reserve(r.topic, r.after(granted), end)
	}
	return obstacle
}

// choose sets served, and returns why a need is left out.
func (r *raise) choose() (obstacle Problem) {
	if why := unsuited(r.in.Snapshot, r.name); why != "" {
		return problem(Unsupported, why)
	}
	switch {
	case r.record.Yielded:
		return Problem{} // reported by itself
	case r.actual == nil:
		return problem(UnknownInput, "It is not raised, because its config cannot be read: "+r.unreadable.Error()+".")
	case r.mixed:
		return problem(Unsupported, "It is not raised, because its replicas inherit different limits. Set them on the topic.")
	}
	for _, n := range r.needs {
		g := r.record.group(n.group)
		switch why := missingCap(r.present, n.rule); {
		case g != nil && g.Suspended, r.extended && n.floor > r.record.End:
		case why != "":
			obstacle = problem(Unsupported, why)
		case n.unsure:
			obstacle = problem(UnknownInput, "It is not raised, because the group's offsets are stale or its forecast has no floor.")
		default:
			r.served = append(r.served, n)
		}
	}
	return obstacle
}

// unsuited says in a sentence why a topic is never raised, or returns "".
func unsuited(s *model.Snapshot, topic string) string {
	switch settings := settingsOf(s, topic); {
	case !s.Portion.Whole() || s.Beside.IsKnown():
		return "It is not raised, because this exporter does not see all groups and partitions."
	case settings.Policy.Compacts():
		return "It is not raised, because it is compacted, and compaction goes on whatever the retention."
	case settings.Tiered:
		return "It is not raised, because it is tiered, and the growth of its local log is unknown."
	case settings.Nominal || s.Topics[topic].ID == model.TopicID{}:
		return "It is not raised, because its brokers are not known to follow the rules of Apache Kafka 2.8 or later."
	case s.Platform.Lacks.Has(model.LocalStorage):
		return "It is not raised, because its brokers do not keep their logs on local disks, so no disk budget can be made."
	}
	return ""
}

// capName returns the policy's key for the cap on a limit.
func capName(key topicconfig.Key) string {
	if key == topicconfig.RetentionMs {
		return "max_retention_ms"
	}
	return "max_retention_bytes"
}

// capNames returns the policy's keys for the limits that a topic has.
func capNames(present topicconfig.Limits) string {
	var names []string
	for _, key := range topicconfig.Keys() {
		if present.Has(key) {
			names = append(names, capName(key))
		}
	}
	return strings.Join(names, " and ")
}

func missingCap(present topicconfig.Limits, rule *policy.Rule) string {
	for _, key := range topicconfig.Keys() {
		if present.Has(key) && rule.Caps.Get(key) == 0 {
			return "It is not raised, because it has " + string(key) + " and its rule has no " + capName(key) + ". Add that and restart protect."
		}
	}
	return ""
}

// capped returns the highest limits that some rules allow. Our values are one less than a round number, so that a
// person's differ.
func capped(present topicconfig.Limits, rules ...*policy.Rule) topicconfig.Limits {
	out := present
	for _, rule := range rules {
		for _, key := range topicconfig.Keys() {
			if present.Has(key) && rule.Caps.Has(key) {
				out = out.With(key, max(out.Get(key), rule.Caps.Get(key)-1))
			}
		}
	}
	return out
}

// after returns the limits after some steps of half the original.
func (r *raise) after(steps int) topicconfig.Limits {
	rules := make([]*policy.Rule, len(r.served))
	for i, n := range r.served {
		rules[i] = n.rule
	}
	out := capped(r.present, rules...)
	for _, key := range topicconfig.Keys() {
		if !r.present.Has(key) {
			continue
		}
		from := r.present.Get(key)
		if !r.holds(key) {
			from--
		}
		step := max(2, r.restored.Get(key)/2)
		out = out.With(key, min(out.Get(key), model.Sum(from, model.Saturate[int64](float64(step)*float64(steps)))))
	}
	return out
}

// suffices reports whether each group has its floor beyond its lead time, or all that its own rule allows.
func (r *raise) suffices(v topicconfig.Limits) bool {
	return !slices.ContainsFunc(r.served, func(n need) bool {
		return r.floorUnder(v, &n) < min(r.in.Now.Add(n.lead+1), r.floorUnder(capped(r.present, n.rule), &n))
	})
}

// helps reports whether the limits postpone a floor. They do not if the limit that deletes is at its cap.
func (r *raise) helps(v topicconfig.Limits) bool {
	return slices.ContainsFunc(r.served, func(n need) bool {
		return r.floorUnder(capped(r.present, n.rule), &n) > n.floor
	}) && v != r.present
}

// end returns when the extension ends.
func (r *raise) end() model.Instant {
	if r.extended {
		return r.record.End
	}
	var duration model.Millis
	for _, n := range r.served {
		duration = max(duration, n.rule.MaxDuration)
	}
	return r.in.Now.Add(duration)
}

// set decides to write the limits.
func (r *raise) set(next topicconfig.Limits, end model.Instant) {
	first := r.served[0]
	intent := r.intend(AtRisk, "group "+human.Escape(first.group)+" could lose records from "+verdict.Timestamp(first.floor))
	if id := r.in.Topics[r.name].ID; id != intent.TopicID {
		intent.Version, intent.TopicID, intent.Limits = FormatVersion, id, nil
	}
	if !r.extended {
		intent.Start, intent.End = r.in.Now, end
		intent.Groups = slices.DeleteFunc(intent.Groups, func(g Group) bool { return !g.Suspended })
		r.noteGroups(intent)
	}
	for _, key := range topicconfig.Keys() {
		actual := r.actual[key].Setting
		if next.Get(key) == actual.Value {
			continue
		}
		if intent.limit(key) == nil {
			intent.Limits = append(intent.Limits, Limit{Key: key})
		}
		l := intent.limit(key)
		if !r.holds(key) {
			l.Original = actual
		}
		l.Previous, l.Next = actual, topicconfig.Setting{Value: next.Get(key), Source: model.SourceTopic}
		if !l.ours(l.Next) {
			l.Written = slices.Concat(l.Written[max(0, len(l.Written)-maxWritten+1):], []int64{next.Get(key)})
		}
		r.out.Changes[key] = l.Next
	}
}

// Obstacle says in a sentence why a named topic would not be raised under some rule, or returns "".
func Obstacle(s *model.Snapshot, rules *policy.Policy, topic string) string {
	why, settings := unsuited(s, topic), settingsOf(s, topic)
	for i := range rules.Rules {
		if rule := &rules.Rules[i]; why == "" && settings.Limited() && rule.Topic.MatchString(topic) {
			why = missingCap(topicconfig.LimitsOf(settings), rule)
		}
	}
	return why
}
