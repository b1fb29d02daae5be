package verdict

// A group gets no verdict on a topic where only its offsets are remembered. This file adds those topics to its plan.

import (
	"cmp"
	"iter"
	"slices"

	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/remembered"
	"kafka-retention-exporter/verdict/unread"
)

// rememberedToMove yields the remembered topics on which a group needs offsets before it starts.
func (e *evaluation) rememberedToMove(group string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for t := range e.readers.RememberedTopics(e.snapshot, e.report.Remembered.Group(group)) {
			needsNone := t.Why.NeverCommitted() && t.Unread(e.snapshot) == 0
			if !needsNone && !yield(t.Name) {
				return
			}
		}
	}
}

// mayNeverCommit reports whether the group of a verdict may read its topic without ever committing there.
func (e *evaluation) mayNeverCommit(v *Verdict) bool {
	t := e.report.Remembered.Group(v.Group).Topic(v.Topic)
	hasWaited := slices.Contains(e.report.WaitingTopics[v.Group], v.Topic) || t != nil && t.Why == remembered.NoCommitWhileWaiting
	return hasWaited && !v.Requirement.Required()
}

// withRemembered returns a planner for one group whose report also has the forecasts on its remembered topics. It returns p if
// there are none.
func (p Planner) withRemembered(group string) Planner {
	if !unread.IsRemembered(p.e.snapshot, p.e.report, group) || p.forecastRemembered == nil {
		return p
	}
	g := p.e.report.Remembered.Group(group)
	pairs := p.forecastRemembered(g, p.e.now)
	polled := verdictsOf(p.e.verdicts, group)
	for _, v := range polled {
		if g.Topic(v.Topic) == nil {
			pairs = p.e.report.AppendPairs(pairs, v.From, v.To)
		}
	}
	slices.SortStableFunc(pairs, func(a, b forecast.Pair) int { return cmp.Compare(a.Key.Topic, b.Key.Topic) })

	e := *p.e
	e.report, e.verdicts = p.e.report.WithPairs(pairs), slices.Clone(polled)
	for i := range e.verdicts {
		e.verdicts[i].From, e.verdicts[i].To = 0, 0
	}
	for reader := range e.report.Readers() {
		topic, from, to := reader.Key.Topic, reader.From, reader.To
		if v := find(e.verdicts[:len(polled)], reader.Key); v != nil {
			v.From, v.To = from, to
			continue
		}
		e.verdicts = append(e.verdicts, Verdict{Group: group, Topic: topic, From: from, To: to, Requirement: e.readers.Of(e.snapshot, group, topic)})
	}
	sortByKey(e.verdicts)
	p.e = &e
	return p
}
