package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/reset"
)

// Expired reports whether the coordinator has expired the offset. It is false for an offset that was deleted before it
// could expire, and for a share group.
func (q *Pair) Expired() bool {
	gone := q.offsetKnown && q.offsetRemoved
	return gone && !q.commit.Deleted() && q.share == nil
}

// Expiry returns the earliest expiry of the committed offset as noted by SetExpiry, or 0.
func (q *Pair) Expiry() model.Instant { return q.rare().expires }

// SetExpiry notes the earliest expiry of the committed offset, or 0 for none. A later poll can then tell that the
// offset may have expired unseen.
func (q *Pair) SetExpiry(at model.Instant) {
	if at != q.Expiry() {
		q.editRare().expires = at
	}
}

// ObserveRestore records that protect, at the given time, has committed an offset in place of the expired one: the same
// offset, or the log start if that was higher. It returns the records that were deleted between the two offsets. A
// restore that the pair knows of already changes nothing.
func (q *Pair) ObserveRestore(offset model.Offset, at model.Instant) []Loss {
	if at <= q.rare().restoredAt {
		return nil
	}
	q.editRare().restoredAt = at
	if !q.Expired() || q.readAt >= at {
		return nil
	}
	from := max(q.remainder.NextToRead(q.offset), q.counter.countedUpTo)
	if offset != q.offset {
		q.remainder = nil
	}
	q.offset = offset
	q.offsetRemoved = false
	q.counter.BelowSince = 0
	q.counter.markCountedUpTo(offset)
	const isNew = true
	q.commit.Observe(model.Commit{Offset: offset, LeaderEpoch: -1}, isNew, at, at)
	q.SetExpiry(0)
	return q.countLoss(Loss{At: at, From: from, To: offset, Lost: max(0, offset-from), Expired: true})
}

// lastIdleAt returns the time of the last earlier poll in which no member of the group read the topic, or 0 if there
// was no such poll.
func (q *Pair) lastIdleAt(poll *Poll) model.Instant {
	if q.activity.Left { // The group may have had members all along, but none of them read this topic.
		return max(poll.Absence.Idle, poll.PreviousRead)
	}
	return poll.Absence.Idle
}

// mayHaveReset reports whether a consumer may have started without an offset since the last poll, so that
// auto.offset.reset has placed it.
func (q *Pair) mayHaveReset(poll *Poll) bool {
	if q.Assumed() {
		return q.Required() && q.lastIdleAt(poll) != 0
	}
	if poll.Retired || !poll.Absence.Expiring {
		return false
	}
	if q.lastIdleAt(poll) < q.readAt { // Members have kept the offset from expiring since it was last read.
		return false
	}
	if q.Expired() {
		return true
	}
	if !q.HasOffset() {
		return false
	}
	if q.resets.tracker != nil && q.resets.tracker.JumpedSince(q.readAt) {
		return false // A read of the offset between two polls has seen the jump already.
	}
	// No poll saw the offset missing, but it may have expired between two polls.
	wasDue := q.Expiry() != 0 && q.Expiry() <= poll.Snapshot.At
	return wasDue || q.mayHaveStartedBeforeRestore(poll)
}

// mayHaveStartedBeforeRestore reports whether a consumer with assign() may have started without an offset shortly
// before protect committed the expired offset again. A group member cannot have started then, because Kafka would have
// rejected protect's commit.
func (q *Pair) mayHaveStartedBeforeRestore(poll *Poll) bool {
	restoredAt := q.rare().restoredAt
	return restoredAt != 0 && q.readAt.Sub(restoredAt) <= maxCommitDelayAfterRestore && hasOnlyCommitted(poll.Group)
}

// hasOnlyCommitted reports whether no member has joined a group since it was created.
func hasOnlyCommitted(g *model.Group) bool { return !g.HasMembers() && g.ProtocolType == "" }

// countReturn counts and returns what a group has passed over, if it commits again after it may have had no offset. The
// records that were deleted meanwhile are lost. If the commit is beyond the group's backlog (its unread records still
// in the log), the group has either read or skipped that backlog. countReturn must be called before the pair stores the
// commit.
func (q *Pair) countReturn(poll *Poll) []Loss {
	if !q.mayHaveReset(poll) {
		return nil
	}
	log := poll.Partition.Log()
	commit, fresh := poll.Commit.FreshSince(poll.Snapshot.Started)
	if !fresh || !log.HasOffsets() {
		return nil
	}
	previous := q.remainder.NextToRead(q.offset)
	if commit.Offset <= previous || commit.Offset < log.Start() {
		return nil
	}

	loss := q.deletedWhileAway(poll, previous)
	restart := q.describeRestart(poll, loss.To, commit)
	// A commit with a leader epoch follows a record that was read. After a reset to the log end, that record would lie
	// beyond the old log end, so a commit at or below it shows that the group has read its backlog.
	hasRead := q.Assumed() && restart.HasEpoch && restart.Committed <= restart.End
	if restart.AtEnd() && !hasRead {
		loss.Skipped = commit.Offset - loss.To
		loss.MaybeRead = restart.MaybeRead()
	} else if q.HasOffset() { // Nothing shows that the offset had really expired.
		return nil
	}
	losses := q.countLoss(loss)
	if losses == nil {
		return nil
	}

	q.counter.markCountedUpTo(log.Start())
	q.resets.tracker = nil // The reset detector must not count the same jump again.
	q.resets.jumped = true
	// A tool that commits for a removed group re-creates it without a protocol type.
	byOperator := poll.Absence.HadMembers && hasOnlyCommitted(poll.Group) && !q.mayHaveStartedBeforeRestore(poll)
	if q.pagesForSkipped(loss) && !byOperator {
		q.counter.Last = loss.At
	}
	return losses
}

// deletedWhileAway returns the loss of a returning group that was to read from the offset from: the offsets from there
// to the log start. It does not add that loss to the counters.
func (q *Pair) deletedWhileAway(poll *Poll, from model.Offset) Loss {
	to := max(from, poll.Partition.Log().Start())
	loss := Loss{At: poll.Snapshot.At, From: from, To: to, Inferred: !q.counter.BelowLogStart(), Expired: !q.Assumed()}
	// A single deleted offset may be a transaction marker, and a group that purges the log has read what it deletes.
	if to-from > 1 && !q.purgesLog(poll) {
		loss.Lost = max(0, to-max(from, q.counter.countedUpTo))
	}
	return loss
}

// describeRestart collects what package reset needs to judge the first commit of a returning group. unread is the
// group's first unread offset that is still in the log.
func (q *Pair) describeRestart(poll *Poll, unread model.Offset, commit model.Commit) reset.Restart {
	log := poll.Partition.Log()
	now := poll.Snapshot.At
	idleAt := q.lastIdleAt(poll)
	backlogAt := idleAt
	// A group that never had members may have been running all along, and have read recent records before this commit.
	if !poll.Absence.HadMembers {
		backlogAt = idleAt.Add(-q.longestCommitInterval(log, now))
	}
	restart := reset.Restart{
		Start:     log.Start(),
		Unread:    unread,
		End:       model.Offset(log.HighWatermarks().At(backlogAt)),
		Committed: commit.Offset,
		HadEpoch:  q.commit.HasEpoch(),
		HasEpoch:  commit.LeaderEpoch >= 0,
		NoMarker:  q.Assumed() || q.hasSkippedMarkers(),
		Running:   now.Sub(idleAt),
		Unseen:    now.Sub(max(idleAt, poll.Absence.Listed)),
	}
	for offsets, took := range q.consumer.Steps {
		restart.AddStep(reset.Step{Offsets: offsets, Took: took})
	}
	return restart
}

// longestCommitInterval returns for how long a running consumer may leave records uncommitted. For a required group the
// result is capped at a share of a record's lifetime, so that those records are not at risk.
func (q *Pair) longestCommitInterval(log *history.Log, now model.Instant) model.Millis {
	if !q.Required() {
		return reset.MaxCommitInterval
	}
	return min(reset.MaxCommitInterval, history.TimeScale(log, now)/commitLagDivisor)
}

// CountUnseenReturn records that a group may have skipped its backlog, because it may have had no usable offset while
// no poll watched it. from is where the group was before, and expired says whether that offset had expired. The group
// has either read or skipped its backlog if it is now beyond half of it; half allows for the records that have arrived
// since it returned. Otherwise the result is nil.
func (q *Pair) CountUnseenReturn(log *history.Log, from model.Offset, expired bool, now model.Instant) []Loss {
	unread := max(from, log.Start())
	passed := q.offset - unread
	backlog := log.End() - unread
	passedHalf := passed > 0 && 2*passed >= backlog
	if !passedHalf {
		return nil
	}
	loss := Loss{At: now, From: from, To: unread, Skipped: passed, Inferred: true, MaybeRead: true, Expired: expired}
	if q.pagesForSkipped(loss) {
		q.counter.Last = now
	}
	return q.countLoss(loss)
}

// pagesForSkipped reports whether a loss has skipped records that should page. Records that the group may have read
// page only if the group is required.
func (q *Pair) pagesForSkipped(loss Loss) bool {
	return loss.Skipped > 0 && (!loss.MaybeRead || q.Required())
}
