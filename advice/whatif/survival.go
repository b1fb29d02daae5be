package whatif

import (
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/capacity"
)

// Survival is the least outage that the groups which must read a topic survive, before and after a change.
type Survival struct {
	HasReaders    bool
	Before, After capacity.Survival
}

func (s Survival) isShortened() bool { return s.After.AtMost < s.Before.AtMost }

// addSurvival leaves out the groups whose loss is accepted. Each group that only may read gets a note with its own outage.
// It reports whether any group must or may read the topic.
func (out *Outcome) addSurvival(q Question) (isRead bool) {
	all := capacity.ReadersOf(q.Poll, advice.TopicOf(q.Poll.Snapshot, q.Poll.Report, q.Topic), q.Usage)
	before, after := all.Under(nil), all.Under(q.Changes)
	s := Survival{Before: capacity.Unlimited(), After: capacity.Unlimited()}
	for i, r := range before {
		switch {
		case slices.Contains(q.AcceptLoss, r.Group):
		case r.MustRead():
			s = Survival{true, s.Before.Least(r.Survives), s.After.Least(after[i].Survives)}
		case r.WhyItMayRead() != "":
			const format = "it only may read, because %s. Outage that it survives: %v now, and %v after the change"
			out.Notes = append(out.Notes, groupCaveat("may_read", r.Group, format, r.WhyItMayRead(), r.Survives, after[i].Survives))
		}
	}
	out.Survival = s
	if !s.After.Time().IsKnown() {
		out.Notes = append(out.Notes, caveatsOf("outage_in_doubt", "the outage is unknown: "+s.After.Doubt)...)
	} else if s.After.QuietOn != "" {
		out.Notes = append(out.Notes, caveatsOf("quiet_partition", s.After.QuietOn+": "+capacity.QuietRemedy)...)
	}
	return slices.ContainsFunc(before, func(r capacity.Reader) bool { return r.MustRead() || r.WhyItMayRead() != "" })
}
