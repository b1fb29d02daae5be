package expiry

import "kafka-retention-exporter/model"

// Schedule dates the expiry of single offsets of one group.
type Schedule struct {
	policy policy
	group  *group
	newest Commit // the group's last commit on any partition
}

// Schedule returns the schedule of a group. Add all its commits before the first use.
func (gs *Groups) Schedule(name string) Schedule {
	return Schedule{policy: gs.policy, group: gs.all[name]}
}

// Add takes one of the group's commits.
func (s *Schedule) Add(c Commit) {
	if c.after.Or(0) > s.newest.after.Or(0) {
		s.newest = c
	}
}

// Earliest returns the earliest expiry of an offset that was last read at seenAt. If it should have expired by then,
// it was renewed unseen, and at is unknown.
func (s *Schedule) Earliest(c Commit, seenAt model.Instant) (at model.Maybe[model.Instant], renewed bool) {
	g := s.group
	switch {
	case !g.canExpire():
		return model.Known(model.Forever), false
	case s.policy.retention == 0:
		return at, false
	}
	c.inferred = false
	busy, emptied := s.lastMembers()
	at = s.policy.expires(&g.listed, busy, []Commit{c})
	if !s.outlasted(at, seenAt) {
		return at, false
	}
	c.after = model.MaybeOf(c.after.Or(0).Add(c.spread), c.after.IsKnown())
	latest := s.policy.expires(&g.listed, model.MaybeOf(emptied, busy.IsKnown()), []Commit{c})
	if s.outlasted(latest, seenAt) {
		return model.Maybe[model.Instant]{}, true
	}
	return at, false
}

// lastMembers returns the times between which the last member left. If no poll saw one, a consumer's commit dates it.
func (s *Schedule) lastMembers() (busy model.Maybe[model.Instant], emptied model.Instant) {
	g, c := s.group, s.newest
	if !g.busy.IsKnown() && g.listed.Kind == model.KindClassic && c.hasEpoch {
		return c.after, c.after.Or(0).Add(c.spread)
	}
	return g.busy, max(g.emptied, g.busy.Or(0))
}

// Renewed returns the earliest expiry of an offset whose consumer commits unchanged offsets for as long as it runs,
// as Kafka's own does. It is unknown if the offset has outlasted that too, or if the group still has members.
func (s *Schedule) Renewed(seenAt model.Instant) model.Maybe[model.Instant] {
	g, retention := s.group, s.policy.retention
	from, known := s.newest.after.Get()
	until := from.Add(s.newest.spread)
	if busy, ok := g.busy.Get(); ok {
		from = max(from, busy.Add(-min(maxLinger, retention/lingerDivisor)))
		until, known = max(until, busy, g.emptied), true
	}
	known = known && !g.listed.HasMembers() && !s.outlasted(model.Known(until.Add(retention)), seenAt)
	return model.MaybeOf(from.Add(retention), known)
}

// outlasted reports whether the coordinator would have removed an offset that was due at the given time.
func (s *Schedule) outlasted(due model.Maybe[model.Instant], seenAt model.Instant) bool {
	return seenAt > due.Or(model.Forever).Add(missedChecks*s.policy.check+clockSkew)
}
