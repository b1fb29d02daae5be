package verdict

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// Deadline is the time at which one risk makes a group lose records on a partition.
type Deadline struct {
	Risk Risk
	At   model.Maybe[model.Instant]
}

// Deadlines returns a list of deadlines for each of the given pairs, which must belong to the verdict v. Unlike the
// result of [Partitions.Deadlines], the lists are the caller's to keep.
func (v *Verdict) Deadlines(report *forecast.Report, pairs ...forecast.Pair) [][]Deadline {
	partitions := PartitionsOf(report)
	out := make([][]Deadline, len(pairs))
	for i := range pairs {
		out[i] = slices.Clone(partitions.Deadlines(v, pairs[i]))
	}
	return out
}

// Partitions finds the deadlines of individual partitions, where a Verdict has only the deadline of a whole topic. It
// reuses its memory, because one request may ask for every partition in a report. It is not safe for concurrent use.
type Partitions struct {
	evaluation evaluation
	situation  situation
	finder     riskFinder
	pair       forecast.Pair
	deadlines  []Deadline
}

// PartitionsOf returns a Partitions for the verdicts that were made from that report.
func PartitionsOf(report *forecast.Report) *Partitions {
	p := &Partitions{evaluation: evaluation{in: &Input{}, snapshot: &model.Snapshot{}, report: report, now: report.At}}
	p.evaluation.groupLosses = p.evaluation.currentLosses()
	return p
}

// Deadlines returns the deadlines of the pair f, which must belong to the verdict v, with the earliest first. The list
// has at least one entry, whose risk may be NoRisk or Unknown. The next call overwrites the list.
func (p *Partitions) Deadlines(v *Verdict, f forecast.Pair) []Deadline {
	p.situation = situation{
		evaluation: &p.evaluation, ReaderKey: v.Key(), required: v.Requirement.Required(), losses: p.evaluation.groupLosses[v.Group].OnTopic(v.Topic),
	}
	p.finder.risks = risks{situation: &p.situation, conditions: p.finder.conditions[:0]}
	p.pair = f
	if !v.Requirement.Exempt() {
		p.finder.addConditions(&p.pair)
	}
	if f.Expiry.Undated && v.isUnsureOfExpiry(f.Key.Partition) {
		p.finder.add(undatedExpiry(&p.pair))
	}
	p.deadlines = p.finder.deadlines(p.deadlines[:0], v.Risk)
	return p.deadlines
}

// deadlines returns, in ascending order, the deadlines of the conditions at which unread records are lost, and of those
// with the risk that the verdict shows, verdictRisk. It appends them to out, which must be empty. A missing forecast
// adds an entry with the risk Unknown.
func (r *risks) deadlines(out []Deadline, verdictRisk Risk) []Deadline {
	for _, c := range r.conditions {
		// Without enough history for a consumption rate, the deadline assumes that the group reads nothing. Such a
		// deadline counts as a missing forecast, unless the verdict itself shows the risk Retention.
		onlyAssumed := c.risk == Retention && c.pair.LacksHistory()
		// Nothing is lost at the deadline of a secondary condition, and RetentionUsed only reports a large lag.
		losesRecords := !c.secondary && c.risk != RetentionUsed
		switch {
		case c.risk == Unknown, onlyAssumed && verdictRisk != Retention:
			r.lacksForecast = true
		case c.risk == verdictRisk, losesRecords && !r.hidesMissingForecast(&c):
			out = append(out, Deadline{c.risk, c.deadline})
		}
	}
	switch {
	case r.lacksForecast:
		out = append(out, Deadline{Risk: Unknown})
	case len(out) == 0:
		out = append(out, Deadline{NoRisk, never()})
	}
	slices.SortStableFunc(out, func(a, b Deadline) int { return compareDeadlines(a.At, b.At) })
	return slices.Compact(out)
}
