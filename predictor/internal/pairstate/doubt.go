package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/reset"
)

// If a group's offset may have been invalid before a commit, all that the commit has passed is on the group's account. The
// detectors say which of that is lost or skipped. This file puts the rest in doubt.

// noteDoubt remembers the offsets that a commit has passed, if the group may have applied auto.offset.reset before it.
func (q *Pair) noteDoubt(c *nextCommit) {
	poll, log, commit := c.poll, c.log, c.Commit
	if commit.Offset < log.Start() || q.rare().possibleSkip != nil {
		return
	}
	from := q.lastKnownPosition()
	if c.why == Foreign || c.why == Deleted {
		from = c.stoodAt
	}
	firstReadable := max(from, log.Start())
	seenInvalid := q.startBefore(poll, c.why, firstReadable) != noStart
	invalidUnseen := q.mayHaveBecomeInvalid(poll, from, commit.Offset)
	if !invalidUnseen && q.mayHaveMissedArrivals(c, firstReadable) {
		q.noteMissedArrivals(c, firstReadable)
		return
	}
	if !seenInvalid && !invalidUnseen {
		return
	}

	now, tracker := poll.Snapshot.At, q.newTracker(log)
	isUnwatched := invalidUnseen && q.isUnwatched(poll)
	if !isUnwatched && tracker.RunsFastEnough(commit.Offset-firstReadable, now) {
		return // The reset detector judges a running group by its rate.
	}
	doubt := Loss{At: now, From: firstReadable, To: firstReadable, JumpedTo: commit.Offset, Inferred: true}
	q.addUncounted(&doubt)
	if commit.Offset-doubt.From <= maxMarkers {
		return
	}
	needsAlert := isUnwatched && !isByOperator(poll, commit) && !tracker.RunsFastEnough(commit.Offset-from, now)
	if needsAlert {
		doubt.Skipped = commit.Offset - firstReadable
		doubt.MaybeRead, doubt.Unwatched = true, true
	}
	q.editRare().possibleSkip = new(doubt)
}

// noteOlderRecords puts the offsets before a first commit in doubt, if they were there while the group was stopped, and no poll
// has seen them arrive.
func (q *Pair) noteOlderRecords(c *nextCommit) {
	from, isFirstCommit := c.poll.UnreadFrom.Get()
	stoppedAt := c.poll.Absence.Empty
	if !isFirstCommit || stoppedAt == 0 || !c.poll.Absence.HadMembers || q.state != noOffset || isByOperator(c.poll, c.Commit) {
		return
	}
	hasReadBacklog := c.followsRecord() && c.Offset <= c.endAt(stoppedAt)
	if to := min(c.Offset, c.endAt(stoppedAt)); to > from && !hasReadBacklog {
		q.editRare().possibleSkip = &Loss{At: c.poll.Snapshot.At, From: from, To: from, JumpedTo: c.Offset, Inferred: true}
	}
}

// mayHaveMissedArrivals reports whether a group had no backlog before a long gap in the polls, and may have started without an
// offset during that gap. It has then skipped what had arrived, unless its auto.offset.reset is earliest.
func (q *Pair) mayHaveMissedArrivals(c *nextCommit, firstReadable model.Offset) bool {
	poll := c.poll
	if !reset.IsUnwatched(poll.Snapshot.Started.Sub(poll.previousPoll()), c.log.Poll()) || poll.Retired || isByOperator(poll, c.Commit) {
		return false
	}
	hadBacklog := c.endAt(poll.previousPoll())-firstReadable > maxMarkers
	if hadBacklog || c.Offset-firstReadable <= maxMarkers {
		return false
	}
	wasFoundStopped := q.Expiry() != 0 || q.LastRead() != nil
	mayBeDue := q.hadConsumerOffset(poll) && q.HasOffset() && wasFoundStopped && q.mayHaveExpired(poll)
	return c.why == Expired || mayBeDue
}

// noteMissedArrivals remembers the range of mayHaveMissedArrivals. It raises no alert if the consumer may have run all the time,
// or if nothing dates the expiry.
func (q *Pair) noteMissedArrivals(c *nextCommit, firstReadable model.Offset) {
	doubt := Loss{
		At: c.poll.Snapshot.At, From: firstReadable, To: firstReadable, Skipped: c.Offset - firstReadable,
		Inferred: true, MaybeRead: true, Unwatched: true, Expired: c.why == Expired,
	}
	if hasOnlyCommitted(c.poll.Group) || c.why != Expired && q.hasUndatedExpiry() {
		doubt.Unsuspected, doubt.StartUnseen = true, true
	}
	q.addUncounted(&doubt)
	q.editRare().possibleSkip = &doubt
}

// addUncounted puts the deleted offsets before a jump in doubt, if they are not counted as lost. A single one may be a marker.
func (q *Pair) addUncounted(jump *Loss) {
	if from := max(q.lastKnownPosition(), q.counter.countedUpTo); jump.To-from > 1 {
		jump.From, jump.Unwatched = from, true
	}
}

// lastKnownPosition returns the next offset to read as of the last poll, or of a later reading that showed no jump.
func (q *Pair) lastKnownPosition() model.Offset {
	position := q.remainder.NextToRead(q.offset)
	if tracker := q.resets.tracker; tracker != nil && !tracker.JumpedSince(q.readAt) {
		return max(position, tracker.Committed())
	}
	return position
}

// mayHaveBecomeInvalid reports whether a group was behind with a valid offset when it was last seen at a position, and Kafka
// may have expired that offset since. If the group was at risk, a deletion of the records there counts too.
func (q *Pair) mayHaveBecomeInvalid(poll *Poll, position, committed model.Offset) bool {
	wasValid := q.hadConsumerOffset(poll) && q.HasOffset() && !q.counter.BelowLogStart()
	if !wasValid || q.consumer.State().KeepsUp || poll.Retired {
		return false
	}
	logStart := poll.Partition.Log().Start()
	hasPurged := q.purgesLog(poll) || poll.Partition.DeletedEarly() && logStart == committed
	isDeleted := logStart-position > 1 && !hasPurged && q.wasAtRisk(poll)
	return isDeleted || q.mayHaveExpired(poll)
}

// mayHaveExpired reports whether Kafka may have expired the offset since it was last read. An expiry without a date may come at
// any time, but is too unlikely to count between two consecutive polls.
func (q *Pair) mayHaveExpired(poll *Poll) bool {
	if !q.canHaveExpired(poll) {
		return false
	}
	missedPoll := poll.Snapshot.Started.Sub(q.readAt) > poll.Partition.Log().Poll()*3/2
	return q.hasUndatedExpiry() && missedPoll || q.estimatedExpiry(poll.Absence.Retention) <= poll.Snapshot.At
}

// hasUndatedExpiry reports whether the group was found stopped, and neither the polls nor a record show since when.
func (q *Pair) hasUndatedExpiry() bool {
	return q.Expiry() == 0 && q.LastRead() != nil && q.LastRead().Timestamp == 0
}

// wasAtRisk reports whether a loss was forecast when the group was last seen, or its lag had used half of the retention.
func (q *Pair) wasAtRisk(poll *Poll) bool {
	log := poll.Partition.Log()
	_, onSchedule := q.consumer.BatchSchedule(q.readAt, log.Poll())
	lag := q.readAt.Sub(model.Instant(q.resets.nextTimestamp) * 1000)
	return q.counter.held.Losing || !onSchedule && lag > history.TimeScale(log, q.readAt)/2
}

// estimatedExpiry returns when the offset of a stopped group is due, even if that was far off when it was last seen.
func (q *Pair) estimatedExpiry(retention model.Millis) model.Instant {
	if q.Expiry() != 0 {
		return q.Expiry()
	}
	if lastRead := q.LastRead(); lastRead != nil && lastRead.Timestamp != 0 {
		return lastRead.Timestamp.Add(retention)
	}
	return q.consumer.ProgressAt().Add(retention)
}

// isUnwatched reports whether the offset was last read so long ago that the group may have caught up unseen.
func (q *Pair) isUnwatched(poll *Poll) bool {
	return q.HasOffset() && reset.IsUnwatched(poll.Snapshot.Started.Sub(q.readAt), poll.Partition.Log().Poll())
}

// yieldToDetector must be called when a detector has counted a jump. Only the offsets that it leaves out then stay in doubt.
func (q *Pair) yieldToDetector() {
	doubt := q.rare().possibleSkip
	if doubt == nil {
		return
	}
	doubt.From, doubt.Unwatched = doubt.To, false
	if !doubt.AutoReset {
		doubt.Skipped = 0
	}
}
