package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Deadline is when one risk takes records from a partition.
type Deadline struct {
	Risk Risk
	At   model.Maybe[model.Instant]
}

// Deadlines returns those of each of some partitions of v, the earliest first. Each has at least one, which may be of
// the risk NoRisk or Unknown. report is the one that v was made from.
func (v *Verdict) Deadlines(report *predictor.Report, pairs ...predictor.Forecast) [][]Deadline {
	s := subject{evaluation: &evaluation{report: report, now: report.At}, key: v.key(), required: v.Requirement.Required()}
	for i := range report.Losses {
		if r := &report.Losses[i]; r.Group == v.Group && s.unresolved(r) {
			s.losses = append(s.losses, *r)
		}
	}
	out := make([][]Deadline, len(pairs))
	for i := range pairs {
		s.conditions, s.unknown = s.conditions[:0], false
		f := pairs[i]
		v.Requirement.Apply(&f)
		s.addConditions(&f)
		out[i] = s.deadlines(v.Risk)
	}
	return out
}

// deadlines lists the conditions that lose unread records, and those of the verdict's own risk.
func (s *subject) deadlines(own Risk) (out []Deadline) {
	for _, c := range s.conditions {
		ifStopped := c.risk == Retention && c.pair.Reason == model.Known(predictor.NotEnoughHistory)
		switch {
		case c.risk == Unknown, ifStopped && own != Retention:
			s.unknown = true
		case c.risk == own, !c.secondary && c.risk != RetentionUsed:
			out = append(out, Deadline{c.risk, c.deadline})
		}
	}
	switch {
	case s.unknown:
		out = append(out, Deadline{Risk: Unknown})
	case len(out) == 0:
		out = append(out, Deadline{NoRisk, never()})
	}
	slices.SortStableFunc(out, func(a, b Deadline) int { return compareDeadlines(a.At, b.At) })
	return out
}
