package expiry

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/curve"
)

// LastRead holds bounds on the timestamp of the last record that a stopped group has read on one partition. The group
// committed after it read that record, so the timestamp dates an expiry that no poll could date. The result is only an
// estimate: it is late if the producer's clock is fast, or if a tool has moved the offset forward.
//
// Timestamp lookups narrow the bounds until NextLookup needs no more. A record counts only if the group's offset could still have
// been waiting for its expiry at FoundAt. An older one leaves Timestamp at 0.
//
// Invariant: neither bound is after FoundAt. The JSON tags define the format in the state file.
type LastRead struct {
	// FoundAt is the poll that found the group stopped, and Committed is the offset that the group had then.
	FoundAt   model.Instant `json:"f,omitempty"`
	Committed model.Offset  `json:"o,omitempty"`
	// Timestamp is the lower bound, or 0 if the group is not known to have read a record that counts.
	Timestamp model.Instant `json:"t,omitempty"`
	// Below is the upper bound.
	Below model.Instant `json:"b,omitempty"`
	// Settled is set once the search has ended on all of the group's partitions. There is no estimate before that.
	Settled bool `json:"s,omitempty"`
	// Superseded is set only in the state files of release 0.6.0, in place of all other fields. It marks a group that
	// another has replaced, and is loaded as an abandoned group.
	Superseded bool `json:"u,omitempty"`
}

// NewLastRead starts the bounds for a group that is found stopped at now. If the time of its commit is known, that
// takes the place of the record's timestamp.
func (gs *Groups) NewLastRead(committed model.Offset, c Commit, now model.Instant) *LastRead {
	r := &LastRead{FoundAt: now, Committed: committed, Below: now}
	if committedAt, known := c.after.Get(); known {
		r.Below = min(now, committedAt.Add(c.spread))
		gs.NoteRead(r, committedAt)
	}
	return r
}

// oldestThatCounts returns the oldest timestamp that counts for r. Had the group last committed before it, the
// coordinator would have removed the offset before it was found.
func (gs *Groups) oldestThatCounts(r *LastRead) model.Instant {
	return r.FoundAt.Add(-gs.policy.retention - gs.policy.removalDelay())
}

// NoteRead raises the lower bound of r to the timestamp of a record that the group has read.
func (gs *Groups) NoteRead(r *LastRead, timestamp model.Instant) {
	if timestamp >= gs.oldestThatCounts(r) {
		r.Timestamp = max(r.Timestamp, min(timestamp, r.FoundAt))
	}
}

// Narrow tightens the bounds of r with the known timestamps of its log.
func (gs *Groups) Narrow(r *LastRead, times *curve.TimeCurve, logStart model.Offset) {
	if r.Committed <= logStart {
		r.Below = r.Timestamp // The record is deleted, so no lookup can find it.
		return
	}
	atLeast, below := times.Newest(r.Committed - 1)
	gs.NoteRead(r, atLeast.Or(0))
	r.Below = min(r.Below, below.Or(r.Below))
}

// NoteLookup tightens the bounds of r with the result of a timestamp lookup.
func (gs *Groups) NoteLookup(r *LastRead, a model.LookupResult) {
	if a.Found && a.Offset < r.Committed {
		gs.NoteRead(r, a.Timestamp)
	} else {
		r.Below = min(r.Below, a.At)
	}
}

// NextLookup returns the timestamp whose lookup narrows r. open is false once r is precise enough, or the record is
// known to be too old to count.
func (gs *Groups) NextLookup(r *LastRead) (at model.Instant, open bool) {
	if r.Timestamp == 0 {
		oldest := gs.oldestThatCounts(r)
		return oldest, r.Below > oldest
	}
	width := r.Below.Sub(r.Timestamp)
	return r.Timestamp.Add(width / 2), width > max(minPrecision, gs.policy.retention/precisionDivisor)
}

// MayExpireSoon reports whether the bounds of r allow an expiry that is near enough for a warning or a page.
func (gs *Groups) MayExpireSoon(r *LastRead, now model.Instant) bool {
	retention := gs.policy.retention
	return r.Timestamp.Add(retention) <= now.Add(alertLead(retention))
}

// alertLead returns how long before an expiry a warning begins by default, or a page at the most.
func alertLead(retention model.Millis) model.Millis {
	warnLead := min(model.MillisOf(threshold.WarnHorizon), retention/threshold.WarnDivisor)
	return max(warnLead, retention/threshold.PageDivisor)
}

// ExpireTogether reports whether all offsets of a group expire at one time, which counts from when its last member left.
func (gs *Groups) ExpireTogether(g *model.Group) bool {
	leftClassicGroup := g.Kind == model.KindClassic && g.ProtocolType != "" && !g.HasMembers()
	return leftClassicGroup && !gs.policy.byCommitTime
}

// Estimate returns the time from which an offset may expire, for a stopped group whose expiry polls could not date. The
// offset still existed at seenAt. required says that the group must read the topic.
//
// If r has no timestamp, the offset may expire at any time. That is reported for a required group once it has been
// stopped for undatedWait. For another group the result is unknown, unless polls saw its members leave.
func (s *Schedule) Estimate(r *LastRead, required bool, seenAt model.Instant) model.Maybe[model.Instant] {
	switch {
	case r == nil || !r.Settled:
		return model.Maybe[model.Instant]{}
	case r.Timestamp != 0:
		return model.Known(r.Timestamp.Add(s.policy.retention))
	case required:
		due := r.FoundAt.Add(undatedWait)
		return model.MaybeOf(due, due <= seenAt)
	case s.group.lastMembersAt.IsKnown():
		return s.ExpiryIfRenewed(seenAt, 0)
	}
	return model.Maybe[model.Instant]{}
}
