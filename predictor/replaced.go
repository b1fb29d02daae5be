package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/replacement"
)

// retireReplacedGroups marks as abandoned the stopped groups from which a new one has taken over.
func (p *Predictor) retireReplacedGroups(s *model.Snapshot) {
	for _, groups := range p.recentGroupsByPattern(s) {
		for _, name := range replacement.Replaced(groups) {
			for key := range s.Groups[name].Offsets {
				if q := p.pairs.get(model.PairKey{Group: name, PartitionKey: key}); q != nil {
					q.Retire()
				}
			}
		}
	}
}

// recentGroupsByPattern returns the groups that began or stopped lately, if a name of their pattern is new.
func (p *Predictor) recentGroupsByPattern(s *model.Snapshot) map[string][]replacement.Group {
	const horizon = 2 * replacement.Window
	isNew := func(name string) bool {
		began, _ := p.groups.Lifetime(name)
		return began.IsKnown() && s.At.Sub(began.Or(0)) <= horizon
	}
	recent := map[string][]replacement.Group{}
	for _, name := range p.groups.BeganSince(s.At.Add(-horizon)) {
		if pattern, ok := replacement.Pattern(name); ok {
			recent[pattern] = nil
		}
	}
	if len(recent) == 0 {
		return nil
	}
	for name := range s.Groups {
		g := p.lifetimeOf(p.groups.Get(name), s)
		if !isNew(name) && (!g.Stopped || s.At.Sub(g.Active) > horizon) {
			continue
		}
		if pattern, _ := replacement.Pattern(name); has(recent, pattern) {
			recent[pattern] = append(recent[pattern], g)
		}
	}
	return recent
}

// lifetimeOf dates a listed group. One that only commits has stopped once it has missed its commits.
func (p *Predictor) lifetimeOf(g *model.Group, s *model.Snapshot) replacement.Group {
	began, busy := p.groups.Lifetime(g.Name)
	out := replacement.Group{Group: g, Began: began, Active: max(began.Or(0), busy.Or(0))}
	if !busy.IsKnown() {
		out.Active = max(out.Active, p.lastAdvance(g))
	}
	_, fresh := g.OffsetsRead.FreshSince(s.Started)
	silent := !g.HasMembers() && g.Kind != model.KindExternal && s.At.Sub(out.Active) > silentPolls*p.cfg.Poll
	out.Stopped = fresh && (pairstate.ConsumersLeft(g) || silent)
	return out
}

// lastAdvance returns when a poll last saw one of a group's offsets rise; 0 if none did.
func (p *Predictor) lastAdvance(g *model.Group) (last model.Instant) {
	for key := range g.Offsets {
		q := p.pairs.get(model.PairKey{Group: g.Name, PartitionKey: key})
		if q == nil {
			continue
		}
		if _, _, advanced := q.Consumer().Recent(1); advanced {
			_, at, _ := q.Consumer().Recent(0)
			last = max(last, at)
		}
	}
	return last
}
