package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/reset"
)

// Expiry returns the earliest time at which the committed offset can expire, as noted by SetExpiry, or 0.
func (q *Pair) Expiry() model.Instant { return q.rare().expires }

// SetExpiry notes the earliest time at which the committed offset can expire, or 0 for none. A later poll can then tell
// that the offset may have expired between two polls.
func (q *Pair) SetExpiry(at model.Instant) {
	if at != q.Expiry() {
		q.editRare().expires = at
	}
}

// LastRead returns what is known of the last record that the group read before it was found stopped, or nil.
func (q *Pair) LastRead() *expiry.LastRead { return q.rare().lastRead }

// SetLastRead stores the value that LastRead returns.
func (q *Pair) SetLastRead(r *expiry.LastRead) {
	if r != q.LastRead() {
		q.editRare().lastRead = r
	}
}

// LooksUnused reports whether nothing shows that the offset was in use lately: the group has shown no member or commit,
// and is not known to have read a recent record. It is false for a group that must read the topic, and for an offset that
// the protect feature has saved, which counts as seen reading.
func (q *Pair) LooksUnused() bool {
	readLately := q.LastRead() != nil && q.LastRead().Timestamp != 0
	return q.activity.Inactive && !readLately && !q.consumer.SeenReading() && !q.Required()
}

// ObserveRestore records that the protect feature, at the given time, has committed an offset in place of the group's
// expired one: the same offset, or the log start if that was higher. It counts and returns the records that were
// deleted between the two offsets. A restore that the pair knows of already changes nothing.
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
		q.uncommon.resetUnproven = true
	}
	q.becomeCommitted(offset, ownLog)
	q.uncommon.overshoot = nil
	q.counter.BelowSince = 0
	q.counter.markCountedUpTo(offset)
	const isNew = true
	q.commit.Observe(model.Commit{Offset: offset, LeaderEpoch: -1}, isNew, at, at)
	q.SetExpiry(0)
	return q.countLoss(Loss{At: at, From: from, To: offset, Lost: max(0, offset-from), Expired: true})
}

// RestoredAt returns the time of the last restore that ObserveRestore has recorded, or 0.
func (q *Pair) RestoredAt() model.Instant { return q.rare().restoredAt }

// Unfollow records that the deletions after the expired offset are of no interest, until the group commits again.
func (q *Pair) Unfollow() { q.editRare().unfollowed = true }

// Unfollowed reports whether Unfollow applies.
func (q *Pair) Unfollowed() bool { return q.rare().unfollowed }

// DeletedSinceExpiry returns the offsets after an expired one that are deleted and not counted yet. It counts them only for a
// group that must read the topic or has returned, because most others are retired.
func (q *Pair) DeletedSinceExpiry(log *history.Log, hasReturned bool, now model.Instant) []Loss {
	next := q.remainder.NextToRead(q.offset)
	if mayBeMarker := log.Start()-next == 1 && !q.hasSkippedMarkers(); mayBeMarker {
		next = log.Start()
	}
	from := max(next, q.counter.countedUpTo)
	// An offset may only be missing from a few responses, while its group reads on.
	if hasStopped := q.longRemoved(log, now) || q.counter.BelowLogStart() && !q.Cleared(); !hasStopped {
		return nil
	}
	var inDoubt []Loss
	if first, to := q.remainder.FirstRecord(q.offset), min(next, log.Start()); first < to {
		inDoubt = q.describe(Loss{At: now, From: first, To: to, MayBeMarkers: true})
	}
	if log.Start() <= from {
		return inDoubt
	}
	loss := Loss{
		At: now, From: from, To: log.Start(), Lost: log.Start() - from,
		Inferred: !q.counter.BelowLogStart(), Expired: !q.Cleared(), Uncounted: !q.Required() && !hasReturned,
	}
	if loss.Uncounted {
		return append(inDoubt, q.describe(loss)...)
	}
	q.counter.markCountedUpTo(loss.To)
	return append(inDoubt, q.countLoss(loss)...)
}

// lastIdleAt returns the time of the last earlier poll at which no member of the group was consuming the topic, or 0 if
// there was no such poll. poll.Absence.Idle is the last poll at which the group was absent or empty.
func (q *Pair) lastIdleAt(poll *Poll) model.Instant {
	if q.LacksMember() {
		// The group has stopped consuming this topic, even if it has members. So the previous poll that fetched its
		// offsets (PreviousRead) was idle too.
		return max(poll.Absence.Idle, poll.PreviousRead)
	}
	if q.Cleared() {
		return max(poll.Absence.Idle, q.readAt) // The group read nothing while it was out of range.
	}
	return poll.Absence.Idle
}

// canHaveExpired reports whether the group's offsets are known to expire, and no member has kept them all the time since
// this one was last fetched.
func (q *Pair) canHaveExpired(poll *Poll) bool {
	return poll.Absence.Retention > 0 && q.lastIdleAt(poll) >= q.readAt
}

// mayHaveStartedBeforeRestore reports whether a consumer with assign() may have started without an offset shortly
// before the protect feature committed the group's expired offset again. A group member cannot have started then,
// because Kafka would have rejected that commit.
func (q *Pair) mayHaveStartedBeforeRestore(poll *Poll) bool {
	restoredAt := q.rare().restoredAt
	return restoredAt != 0 && q.readAt.Sub(restoredAt) <= maxCommitDelayAfterRestore && hasOnlyCommitted(poll.Group)
}

// hasOnlyCommitted reports whether a group is used only to store commits, as with assign(): no member has ever joined
// it, so it has no protocol type.
func hasOnlyCommitted(g *model.Group) bool { return !g.HasMembers() && g.ProtocolType == "" }

// countReturn counts and returns what a group has missed, if it commits again after its offset may have expired or was
// never there. The records that were deleted meanwhile are lost. If the commit is at the end of the group's backlog
// (its unread records still in the log), the group has either read or skipped that backlog.
func (q *Pair) countReturn(c *nextCommit) []Loss {
	poll, log, commit := c.poll, c.log, c.Commit
	previous := q.remainder.NextToRead(q.offset)
	if commit.Offset <= previous || commit.Offset < log.Start() {
		return nil
	}

	loss := q.deletedWhileAway(poll, previous)
	restart := q.describeRestart(poll, loss.To, commit)
	isExpiryGuessed := q.mayHaveBeenDue(poll)
	// A client might send a leader epoch before it has read a record, so that does not clear a group that must read the topic.
	trustsEpoch := q.Assumed() || isExpiryGuessed && !q.Required()
	// After a reset to the log end, the first record read would lie beyond restart.End, the log end before the group started.
	hasRead := trustsEpoch && c.followsRecord() && restart.Committed <= restart.End
	if restart.AtEnd() && !hasRead {
		loss.Skipped = commit.Offset - loss.To
		// A member that had cleared its offset would have committed long ago, had it read its backlog.
		loss.MaybeRead = restart.MaybeRead() && !q.Cleared()
		if isExpiryGuessed { // The offset was probably still there, so only a leader epoch that has vanished proves a skip.
			loss.MaybeRead = restart.HasEpoch || !restart.HadEpoch
		}
		loss.Unwatched = loss.MaybeRead && loss.Lost == 0 && q.isUnwatched(poll)
	} else if q.HasOffset() {
		// No poll saw the offset missing and the commit skipped nothing, so there is no sign of a reset.
		return nil
	}
	losses := q.countLoss(loss)
	if losses == nil {
		return nil
	}

	q.counter.markCountedUpTo(log.Start())
	q.resets.tracker = nil // The reset detector must not count the same jump again.
	q.resets.jumped = true
	q.yieldToDetector()
	// A group that once had members and now has no protocol type was removed, and then re-created by an operator's tool
	// that set its offsets. Such a deliberate skip does not page.
	byOperator := poll.Absence.HadMembers && hasOnlyCommitted(poll.Group) && !q.mayHaveStartedBeforeRestore(poll)
	if q.pagesForSkipped(loss) && !byOperator {
		q.counter.Last = loss.At
	}
	return losses
}

// deletedWhileAway returns the loss of a group that commits again after it may have had no offset. The loss runs from
// the offset from, which the group was to read next, to the log start. It is not added to the counters.
func (q *Pair) deletedWhileAway(poll *Poll, from model.Offset) Loss {
	to := max(from, poll.Partition.Log().Start())
	loss := Loss{At: poll.Snapshot.At, From: from, To: to, Inferred: !q.counter.BelowLogStart(), Expired: !q.Assumed() && !q.Cleared()}
	// A single deleted offset may be a transaction marker, and a group that purges the log has read what it deletes.
	if to-from > 1 && !q.purgesLog(poll) {
		loss.Lost = max(0, to-max(from, q.counter.countedUpTo))
	}
	return loss
}

// describeRestart collects the facts that tell whether a group that may have had no offset has read or skipped its
// backlog before its new commit. unread is the group's first unread offset that is still in the log.
func (q *Pair) describeRestart(poll *Poll, unread model.Offset, commit model.Commit) reset.Restart {
	log := poll.Partition.Log()
	now := poll.Snapshot.At
	idleAt := q.lastIdleAt(poll)
	backlogAt := idleAt
	// A group without members, as with assign(), may have been running unnoticed. It may have read the records of its
	// last commit interval without committing them, so those are not part of its backlog.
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

// longestCommitInterval returns for how long a running consumer is assumed to leave records uncommitted at most. For a
// group that must read the topic (Required), the result is capped at a small share of a record's lifetime (TimeScale),
// so that those records are far from deletion.
func (q *Pair) longestCommitInterval(log *history.Log, now model.Instant) model.Millis {
	if !q.Required() {
		return reset.MaxCommitInterval
	}
	return min(reset.MaxCommitInterval, history.TimeScale(log, now)/commitLagDivisor)
}

// CountUnseenReturn counts and returns a possible skip of a group's backlog, for a group that may have lost its offset
// and resumed while no poll watched it. from is its earlier offset, and expired says whether that had expired. If the
// group is now past half of the backlog, it has either read or skipped those records; otherwise the result is nil. Half
// is enough, because the backlog as measured now includes records that arrived after the group resumed.
func (q *Pair) CountUnseenReturn(log *history.Log, from model.Offset, expired bool, now model.Instant) []Loss {
	unread := max(from, log.Start())
	passed := q.offset - unread
	backlog := log.End() - unread
	passedHalf := passed > 0 && 2*passed >= backlog
	if !passedHalf {
		return nil
	}
	loss := Loss{At: now, From: from, To: unread, Skipped: passed, Inferred: true, MaybeRead: true, Expired: expired, AfterGap: true}
	if q.pagesForSkipped(loss) {
		q.counter.Last = now
	}
	return q.countLoss(loss)
}

// pagesForSkipped reports whether a loss includes records that a reset jumped over and that should page the operator.
// If the group may have read them after all, they page only if it must read the topic (Required).
func (q *Pair) pagesForSkipped(loss Loss) bool {
	return loss.Skipped > 0 && (!loss.MaybeRead || q.Required() && !q.hasReadByOverride(loss))
}

// hasReadByOverride reports whether the operator's word on auto.offset.reset settles the doubt of a loss.
func (q *Pair) hasReadByOverride(loss Loss) bool {
	deletedInDoubt := loss.Unwatched && loss.From < loss.To
	return q.rare().startsAtEarliest && loss.MaybeRead && !loss.Why.WasBeyondEnd() && !deletedInDoubt
}
