package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/reset"
)

// A consumer that starts without a valid offset applies auto.offset.reset. This file judges the commit that follows.

// commitRules says how a commit is judged, by why the offset before it was not valid.
var commitRules = [...]struct {
	// counts says when the commit is a return, whose deleted and skipped offsets are counted. The reset detector judges others.
	counts returnCondition
	// start says whether a consumer has started while records waited.
	start start
}{
	Valid:         {ifDue, noStart},
	BelowStart:    {ifDue, afterLongStop},
	MarkerDeleted: {ifDue, byPolls},
	Expired:       {unlessRetired, byPolls},
	Cleared:       {ifLongRemoved, byPolls},
	Deleted:       {never, afterLongStop},
	Uncommitted:   {ifRequired, byPolls},
	Foreign:       {never, afterLongStop},
}

// returnCondition says when a commit counts as a return.
type returnCondition uint8

const (
	never         returnCondition = iota
	ifDue                         // No poll saw the offset missing, but it may have expired between two polls.
	unlessRetired                 // The group does not seem to have given up the topic.
	ifLongRemoved                 // The reset detector judges a commit that follows soon after a member has cleared the offset.
	ifRequired                    // The group must read the topic, or has lost records on the partition.
)

// nextCommit is a commit, with what the polls had shown of the offset before it.
type nextCommit struct {
	model.Commit
	poll    *Poll
	log     *history.Log
	why     Invalid
	stoodAt model.Offset
}

func (c *nextCommit) endAt(at model.Instant) model.Offset {
	return model.Offset(c.log.HighWatermarks().At(at))
}

// followsRecord reports whether the consumer must have read a record before the commit. Only such a commit has a leader epoch.
func (c *nextCommit) followsRecord() bool {
	return c.LeaderEpoch >= 0 || c.poll.CommitsOnlyAfterReading
}

// reachesEnd reports whether the commit is at the end of the backlog that the previous poll saw from an offset on.
func (c *nextCommit) reachesEnd(from model.Offset) bool {
	return reset.ReachesEnd(c.Offset, from, c.endAt(c.poll.previousPoll()))
}

// judgeCommit has the one rule for a commit after an invalid offset: all that it has passed is in doubt, and is a possible
// skip if a consumer started with a backlog and is now at its end. It returns the losses of a return, and leaves the rest
// to takePossibleSkip. It must be called before the pair stores the commit.
func (q *Pair) judgeCommit(poll *Poll) (losses []Loss) {
	commit, fresh := poll.Commit.FreshSince(poll.Snapshot.Started)
	c := nextCommit{Commit: commit, poll: poll, log: poll.Partition.Log()}
	if !fresh || !c.log.HasOffsets() {
		return nil
	}
	c.why, c.stoodAt = q.invalidOffset(poll)
	if c.why == Foreign && q.originAfter(poll, c.Offset) == foreign {
		return nil // The offset is still beyond the end.
	}
	isReturn := q.isReturn(&c)
	if q.isSetByTool(&c) {
		c.why = Valid
	}
	if d := q.Deletion(); d.IsRecent(poll.Snapshot.At) {
		c.why, c.stoodAt = Deleted, d.From
		losses = q.countSinceDeletion(&c)
	}
	if c.Offset > c.stoodAt && !q.noteSkip(&c) {
		q.noteDoubt(&c)
	}
	q.noteOlderRecords(&c)
	q.noteToolReset(&c)
	if !isReturn {
		return losses
	}
	return append(losses, q.countReturn(&c)...)
}

// isSetByTool reports whether an operator seems to have chosen the offset, so that no consumer has applied auto.offset.reset.
func (q *Pair) isSetByTool(c *nextCommit) bool {
	// A migrated group has never had members here, so any change without one may be an operator's.
	isChangeWithoutMembers := c.why == Foreign && c.LeaderEpoch < 0 && hasOnlyCommitted(c.poll.Group)
	isResetAfterMigration := isChangeWithoutMembers && c.Offset < c.endAt(c.poll.previousPoll()) // A skip reaches that end.
	// The first commit on a partition may be the one with which a member has just left.
	mayBeLastOfMember := c.why == Uncommitted && c.poll.Absence.Idle < c.poll.Absence.Listed
	return c.Offset != q.offset && (isByOperator(c.poll, c.Commit) && !mayBeLastOfMember || isResetAfterMigration)
}

// isReturn reports whether a consumer may have started without a committed offset since the last poll.
func (q *Pair) isReturn(c *nextCommit) bool {
	poll := c.poll
	switch commitRules[c.why].counts {
	case ifDue:
		return !poll.Retired && q.mayHaveExpiredUnseen(c)
	case unlessRetired:
		return !poll.Retired
	case ifLongRemoved:
		return !poll.Retired && q.longRemoved(c.log, poll.Snapshot.Started)
	case ifRequired:
		hasNotRead := q.counter.Lost > 0 || q.isSetByTool(c) // The counter also has the losses on an earlier topic.
		hasLostThere := q.SawArrival() && hasNotRead && q.offset < c.log.Start()
		// A group that merely picks up an added partition must not page for where it begins.
		wasRunning := q.Appeared() && q.startBefore(poll, c.why, q.offset) == inUnknownOrder
		return (q.Required() && !wasRunning || hasLostThere) && q.lastIdleAt(poll) != 0
	default:
		return false
	}
}

// mayHaveExpiredUnseen reports whether the offset was due to expire since the last poll.
func (q *Pair) mayHaveExpiredUnseen(c *nextCommit) bool {
	poll := c.poll
	// The reset detector handles a jump that a read between two polls has seen.
	wasSeenJumping := q.resets.tracker != nil && q.resets.tracker.JumpedSince(q.readAt)
	if !q.HasOffset() || !q.canHaveExpired(poll) || wasSeenJumping {
		return false
	}
	wasDue := q.Expiry() != 0 && q.Expiry() <= poll.Snapshot.At
	return wasDue || q.mayHaveStartedBeforeRestore(poll) || q.mayHaveBeenDue(poll) && !isByOperator(poll, c.Commit)
}

// mayHaveBeenDue reports whether polls could not date the expiry of a stopped group's offset, and the last record that it read
// is old enough for the offset to be due. Without such a record, an expiry between two polls is too unlikely to count.
func (q *Pair) mayHaveBeenDue(poll *Poll) bool {
	lastRead := q.LastRead()
	isEstimated := q.HasOffset() && q.Expiry() == 0 && lastRead != nil && lastRead.Timestamp != 0
	return isEstimated && lastRead.Timestamp.Add(poll.Absence.Retention) <= poll.Snapshot.At
}
