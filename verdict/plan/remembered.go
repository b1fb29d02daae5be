package plan

// A group has no forecast on a topic where only its offsets are remembered. This file adds those topics to its plan.

import (
	"cmp"
	"iter"
	"slices"

	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/remembered"
	"kafka-retention-exporter/verdict/unread"
)

// MustMoveRemembered reports whether a group needs offsets on a remembered topic before it starts.
func (p *Planner) MustMoveRemembered(group string) bool {
	return len(slices.Collect(p.rememberedToMove(group))) > 0
}

// rememberedToMove yields the remembered topics on which a group needs offsets before it starts.
func (p *Planner) rememberedToMove(group string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for t := range p.in.Readers.RememberedTopics(p.snapshot, p.report.Remembered.Group(group)) {
			needsNone := t.Why.NeverCommitted() && t.Unread(p.snapshot) == 0
			if !needsNone && !yield(t.Name) {
				return
			}
		}
	}
}

// mayNeverCommit reports whether a group may read a topic without ever committing there.
func (p *Planner) mayNeverCommit(r Reader) bool {
	t := p.report.Remembered.Group(r.Group).Topic(r.Topic)
	hasWaited := slices.Contains(p.report.WithoutOffsets.Waiting[r.Group], r.Topic) || t != nil && t.Why == remembered.NoCommitWhileWaiting
	return hasWaited && !r.Requirement.Required()
}

// withRemembered returns a planner for one group whose report also has the forecasts on its remembered topics, and the group's
// readers in that report. It returns its arguments if there are no such topics.
func (p *Planner) withRemembered(group string, polled []Reader) (*Planner, []Reader) {
	if !unread.IsRemembered(p.snapshot, p.report, group) || p.in.ForecastRemembered == nil {
		return p, polled
	}
	g := p.report.Remembered.Group(group)
	pairs := p.in.ForecastRemembered(g, p.now)
	readers := slices.Clone(polled)
	for i, r := range polled {
		if g.Topic(r.Topic) == nil {
			pairs = p.report.AppendPairs(pairs, r.From, r.To)
		}
		readers[i].From, readers[i].To = 0, 0
	}
	slices.SortStableFunc(pairs, func(a, b forecast.Pair) int { return cmp.Compare(a.Key.Topic, b.Key.Topic) })

	ofGroup := *p
	ofGroup.report = p.report.WithPairs(pairs)
	for r := range ofGroup.report.Readers() {
		i, found := findReader(readers, r.Key.Topic)
		if !found {
			readers = slices.Insert(readers, i, Reader{ReaderKey: r.Key, Requirement: p.in.Readers.Of(p.snapshot, group, r.Key.Topic)})
		}
		readers[i].From, readers[i].To = r.From, r.To
	}
	return &ofGroup, readers
}
