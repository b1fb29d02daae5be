package pairstate

import (
	"kafka-retention-exporter/model"
)

// Invalid says why a group has no valid offset on a partition. A consumer that starts then applies auto.offset.reset.
type Invalid uint8

// These are the values of Invalid.
const (
	Valid         Invalid = iota
	BelowStart            // Records after its offset were deleted.
	MarkerDeleted         // Its offset is below the log start, but only transaction markers were deleted.
	Expired               // The coordinator has removed its offset.
	Cleared               // A member has removed its offset, because that was out of range.
	Deleted               // Someone has deleted its offset while it was losing records; see Deletion.
	Uncommitted           // It reads the topic, and has never committed here.
	Foreign               // Its offset seems to be that of another cluster.
	Overshot              // Its offset was moved beyond the log end; see Overshoot. Only a Loss has this value.
)

// WasBeyondEnd reports whether the offset was beyond the log end. It becomes valid if the log grows past it, and a consumer then
// skips the records before it whatever its auto.offset.reset.
func (why Invalid) WasBeyondEnd() bool { return why == Foreign || why == Overshot }

// origin says which log a committed offset seems to be of. It stays when the offset expires.
type origin uint8

const (
	ownLog       origin = iota
	seemsForeign        // The first offset on this log was beyond the end in one poll.
	foreign             // That has lasted, as when a migration has left the group with the offset of another cluster.
)

// invalidOffset returns why the earlier polls showed no valid offset, and where the group last stood.
func (q *Pair) invalidOffset(poll *Poll) (why Invalid, stoodAt model.Offset) {
	logStart := poll.Partition.Log().Start()
	switch {
	case q.Assumed():
		return Uncommitted, q.assumed().arrived.Or(q.offset)
	case !q.hadConsumerOffset(poll):
		why = Valid
	case q.rare().origin == foreign:
		return Foreign, logStart
	case q.Expired() && q.canHaveExpired(poll):
		why = Expired
		if q.Cleared() {
			why = Cleared
		}
	case q.HasOffset() && q.counter.BelowLogStart():
		why = BelowStart
	case q.HasOffset() && q.offset < logStart && logStart-q.remainder.NextToRead(q.offset) <= 1:
		why = MarkerDeleted
	}
	return why, q.offset
}

// originAfter returns the origin of the pair's next committed offset. It must be called before the pair stores that.
func (q *Pair) originAfter(poll *Poll, offset model.Offset) origin {
	log, before := poll.Partition.Log(), q.rare().origin
	isBeyondEnd := !log.HasOffsets() || offset > log.End()
	hasMoved := offset != q.offset
	isRunning := hasMoved && poll.Group.HasMembers() // Its commit may be newer than the log end.
	switch {
	case !isBeyondEnd:
		return ownLog
	case q.state == noOffset, q.state == deleted:
		return seemsForeign
	case before == seemsForeign && !hasMoved && q.rare().beyondEnd > 0 && poll.hasFreshEnd():
		return foreign
	case isRunning:
		return ownLog
	}
	return before
}

// hadConsumerOffset reports whether the pair has or had an offset on this log to which auto.offset.reset applies.
func (q *Pair) hadConsumerOffset(poll *Poll) bool {
	return q.hasOrHadOffset() && !q.fromEarlierTopic && q.share == nil && poll.Group.Kind != model.KindExternal
}

// isByOperator reports whether a commit looks like that of Kafka's tools: it has no leader epoch, and its group is
// without the members that it usually has.
func isByOperator(poll *Poll, commit model.Commit) bool {
	usesMembers := poll.Absence.HadMembers || ConsumersLeft(poll.Group)
	return commit.LeaderEpoch < 0 && usesMembers && !poll.Group.HasMembers()
}

// ResetUnproven reports whether a tool may have moved the group to the log start, and the group has not advanced since. A
// consumer that takes its offsets from a checkpoint of its own is then still out of range.
func (q *Pair) ResetUnproven() bool { return q.rare().resetUnproven }

// noteToolReset updates ResetUnproven.
func (q *Pair) noteToolReset(c *nextCommit) {
	if q.ResetUnproven() {
		q.uncommon.resetUnproven = c.Offset <= c.log.Start()
		return
	}
	looksLikeReset := c.LeaderEpoch < 0 && c.Offset == c.log.Start() && c.Offset > 0
	isFirstPoll := !q.hasOrHadOffset() && c.poll.previousPoll() == 0
	neededReset := c.why != Valid && !q.Assumed() && c.stoodAt < c.Offset || isFirstPoll && c.log.End()-c.Offset > minBacklogAfterReset
	if c.poll.Absence.NeverJoined && looksLikeReset && neededReset {
		q.editRare().resetUnproven = true
	}
}
