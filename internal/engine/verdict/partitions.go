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

// Deadlines returns [Partitions.Deadlines] for each of some partitions of v, in lists that the caller may keep.
func (v *Verdict) Deadlines(report *predictor.Report, pairs ...predictor.Forecast) [][]Deadline {
	partitions := PartitionsOf(report)
	out := make([][]Deadline, len(pairs))
	for i := range pairs {
		out[i] = slices.Clone(partitions.Deadlines(v, pairs[i]))
	}
	return out
}

// Partitions finds the deadlines of the single partitions in a report. It reuses its memory, because one request may
// ask for all of them. It is not safe for concurrent use.
type Partitions struct {
	evaluation evaluation
	subject    subject
	pair       predictor.Forecast
	deadlines  []Deadline
}

// PartitionsOf takes the report that the verdicts were made from.
func PartitionsOf(report *predictor.Report) *Partitions {
	p := &Partitions{evaluation: evaluation{snapshot: &model.Snapshot{}, report: report, now: report.At}}
	p.evaluation.indexLosses()
	return p
}

// Deadlines returns those of one partition of v, the earliest first. There is at least one, which may be of the risk
// NoRisk or Unknown. The next call overwrites the result.
func (p *Partitions) Deadlines(v *Verdict, f predictor.Forecast) []Deadline {
	p.subject = subject{
		evaluation: &p.evaluation, key: v.key(), required: v.Requirement.Required(),
		losses: p.evaluation.groupLosses[v.Group], conditions: p.subject.conditions[:0],
	}
	p.pair = f
	v.Requirement.Apply(&p.pair)
	if alerts(v.Alerts).paged(LossPredicted) {
		assumeSurgeLasts(&p.pair)
	}
	p.subject.addConditions(&p.pair)
	p.deadlines = p.subject.deadlines(p.deadlines[:0], v.Risk)
	return p.deadlines
}

// deadlines fills the empty list out with the conditions that lose unread records, and those of the verdict's own risk.
func (s *subject) deadlines(out []Deadline, own Risk) []Deadline {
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
