package verdict

// A group gets no verdict on a topic where only its offsets are remembered. This file says on which such topics it still counts as a
// reader, and adds them to its plan.

import (
	"cmp"
	"iter"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/remembered"
)

// RememberedTopics yields the existing topics on which a remembered group still counts as a reader. g may be nil.
func (r Requirements) RememberedTopics(s *model.Snapshot, g *remembered.Group) iter.Seq[*remembered.Topic] {
	return func(yield func(*remembered.Topic) bool) {
		if g == nil || !watches(s, g.Name) {
			return
		}
		for i := range g.Topics {
			if t := &g.Topics[i]; r.readsRemembered(s, g.Name, t) && !yield(t) {
				return
			}
		}
	}
}

func (r Requirements) readsRemembered(s *model.Snapshot, group string, t *remembered.Topic) bool {
	_, exists := s.Topics[t.Name]
	return exists && r.Of(s, group, t.Name).MustRead(t.Outlook.IsReader())
}

// RememberedOn returns the sorted names of the remembered groups that have unread records on a topic.
func (r Requirements) RememberedOn(s *model.Snapshot, report *forecast.Report, topic string) (groups []string) {
	for _, g := range report.Remembered.Groups {
		if t := g.Topic(topic); t != nil && watches(s, g.Name) && r.readsRemembered(s, g.Name, t) && t.Unread(s) > 0 {
			groups = append(groups, g.Name)
		}
	}
	return groups
}

// IsRemembered reports whether the plan of a group has remembered offsets.
func IsRemembered(s *model.Snapshot, report *forecast.Report, group string) bool {
	return report.Remembered.Group(group) != nil && watches(s, group)
}

// watches reports whether a group belongs to this exporter's shard and passes its filters.
func watches(s *model.Snapshot, group string) bool {
	_, isExcluded := slices.BinarySearch(s.GroupsUnwatched, group)
	return !isExcluded && s.Shard.Owns(group)
}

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
	if !IsRemembered(p.e.snapshot, p.e.report, group) || p.forecastRemembered == nil {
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
