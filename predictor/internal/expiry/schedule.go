package expiry

import "kafka-retention-exporter/model"

// Schedule predicts the expiry of one group's committed offsets, separately for each partition.
type Schedule struct {
	policy policy
	group  *group
	newest Commit // This is the group's latest commit on any partition.
}

// Schedule returns the expiry schedule of a group's offsets. Add all the group's commits before the first use.
func (gs *Groups) Schedule(name string) Schedule {
	return Schedule{policy: gs.policy, group: gs.all[name]}
}

// Add tells the schedule of one of the group's commits. Only the latest commit is kept.
func (s *Schedule) Add(c Commit) {
	if c.after.Or(0) > s.newest.after.Or(0) {
		s.newest = c
	}
}

// EarliestExpiry returns the earliest expiry of a committed offset that still existed at seenAt. If the offset should
// have expired before seenAt, its retention period was restarted without a poll noticing: renewed is true and at is
// unknown.
func (s *Schedule) EarliestExpiry(c Commit, seenAt model.Instant) (at model.Maybe[model.Instant], renewed bool) {
	g := s.group
	switch {
	case !g.canExpire():
		return model.Known(model.Forever), false
	case s.policy.retention == 0:
		return at, false
	}
	// policy.expires ignores a commit time that was inferred from a checkpoint or a list of groups. Such a time is
	// still a valid lower bound, so the mark is cleared on this copy of the commit.
	c.inferred = false
	if c.MembersKeepLeaving {
		seenAt = seenAt.Add(-longestStay) // A member may have kept the offset at each check so far.
	}
	leftAfter, leftBy := s.lastMemberLeft()
	at = s.policy.expires(&g.listed, leftAfter, []Commit{c})
	if !s.outlasted(at, seenAt) {
		return at, false
	}
	// The offset still existed after its earliest possible expiry. That proves a restart of its retention period only
	// if it also outlasted its latest possible expiry, so repeat the test with the latest possible commit time.
	c.after = model.MaybeOf(c.after.Or(0).Add(c.spread), c.after.IsKnown())
	latest := s.policy.expires(&g.listed, model.MaybeOf(leftBy, leftAfter.IsKnown()), []Commit{c})
	if s.outlasted(latest, seenAt) {
		return model.Maybe[model.Instant]{}, true
	}
	return at, false
}

// Remembered returns the earliest expiry that an earlier poll or process has predicted, or 0, for an offset that still
// existed at seenAt. The result is unknown if the offset has outlasted it, or if a classic group has had members since.
func (s *Schedule) Remembered(at, seenAt model.Instant) model.Maybe[model.Instant] {
	hasHadMembers := s.group.listed.Kind == model.KindClassic && s.group.lastMembersAt.IsKnown()
	return model.MaybeOf(at, at != 0 && !hasHadMembers && !s.outlasted(model.Known(at), seenAt))
}

// lastMemberLeft returns the times between which the group's last member left. If no poll saw a member of a classic
// group, the time of the group's latest commit is used, provided that its leader epoch shows that a consumer made it.
func (s *Schedule) lastMemberLeft() (after model.Maybe[model.Instant], by model.Instant) {
	g, newest := s.group, s.newest
	if !g.lastMembersAt.IsKnown() && g.listed.Kind == model.KindClassic && newest.hasEpoch {
		return newest.after, newest.after.Or(0).Add(newest.spread)
	}
	return g.lastMembersAt, max(g.emptiedAt, g.lastMembersAt.Or(0))
}

// ExpiryIfRenewed returns the earliest expiry of an offset on the assumption that its consumer committed it again and
// again until it stopped, as Kafka's Java consumer does. The result is unknown if the group still has members, or if
// the offset should have expired by seenAt even on that assumption. waitingSince is when the consumer last advanced or had
// nothing to read, or 0.
func (s *Schedule) ExpiryIfRenewed(seenAt, waitingSince model.Instant) model.Maybe[model.Instant] {
	g, retention := s.group, s.policy.retention
	// from and until are the lower and the upper bound on the time of the consumer's last commit.
	from, known := s.newest.after.Get()
	until := from.Add(s.newest.spread)
	if lastMembersAt, ok := g.lastMembersAt.Get(); ok {
		// linger is how long a member may have stayed in the group after its last commit.
		linger := min(maxLinger, retention/lingerDivisor)
		from = max(from, lastMembersAt.Add(-linger))
		until = max(until, lastMembersAt, g.emptiedAt)
		known = true
	} else if !s.outlasted(model.Known(until.Add(retention)), waitingSince) {
		// A consumer with assign() may have run until its first unread record arrived. If the offset was overdue even then,
		// its commits are too old to date the expiry.
		until = max(until, waitingSince)
	}
	if !known || g.listed.HasMembers() || s.outlasted(model.Known(until.Add(retention)), seenAt) {
		return model.Maybe[model.Instant]{}
	}
	return model.Known(from.Add(retention))
}

// outlasted reports whether seenAt is so long after due that the coordinator would have removed an offset that was
// really due then. It is false if due is unknown.
func (s *Schedule) outlasted(due model.Maybe[model.Instant], seenAt model.Instant) bool {
	return seenAt > due.Or(model.Forever).Add(s.policy.removalDelay())
}
