package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/replacement"
)

// retireReplacedGroups marks as abandoned the stopped groups from which a new one has taken over.
func (p *Predictor) retireReplacedGroups(s *model.Snapshot) {
	recent := map[string][]replacement.Group{} // by pattern
	for g := range p.groups.All {
		began, _ := p.groups.Lifetime(g.Name)
		if !began.IsKnown() || s.At.Sub(began.Or(0)) > 2*replacement.Window || !has(s.Groups, g.Name) {
			continue
		}
		if pattern, ok := replacement.Pattern(g.Name); ok {
			recent[pattern] = append(recent[pattern], replacement.Group{Group: g, Began: began})
		}
	}
	if len(recent) == 0 {
		return
	}
	for g := range p.groups.All {
		old, pairs := p.recentlyStopped(g, s)
		if len(pairs) == 0 {
			continue
		}
		pattern, _ := replacement.Pattern(g.Name)
		if slices.ContainsFunc(recent[pattern], func(next replacement.Group) bool { return replacement.Replaces(next, old) }) {
			for _, q := range pairs {
				q.Retire()
			}
		}
	}
}

// recentlyStopped returns no pairs unless the group was seen to stop lately and is not abandoned yet. A group that
// only commits has stopped once it has missed its commits.
func (p *Predictor) recentlyStopped(g *model.Group, s *model.Snapshot) (old replacement.Group, pairs []*pairstate.Pair) {
	if _, fresh := g.OffsetsRead.FreshSince(s.Started); !fresh || g.HasMembers() || g.Kind == model.KindExternal {
		return old, nil
	}
	began, busy := p.groups.Lifetime(g.Name)
	old = replacement.Group{Group: g, Began: began, Stopped: max(began.Or(0), busy.Or(0))}
	for key := range g.Offsets {
		q := p.pairs.get(model.PairKey{Group: g.Name, PartitionKey: key})
		if q == nil || q.Activity().Abandoned {
			continue
		}
		if _, _, advanced := q.Consumer().Recent(1); advanced && !busy.IsKnown() {
			_, at, _ := q.Consumer().Recent(0)
			old.Stopped = max(old.Stopped, at)
		}
		pairs = append(pairs, q)
	}
	idle := s.At.Sub(old.Stopped)
	if idle > 3*replacement.Window || !pairstate.ConsumersLeft(g) && idle <= silentPolls*p.cfg.Poll {
		return old, nil
	}
	return old, pairs
}
