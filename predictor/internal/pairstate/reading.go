package pairstate

import (
	"math"

	"kafka-retention-exporter/model"
)

// Subscribed reports whether a member of the group subscribes to the topic.
func Subscribed(g *model.Group, topic string) bool { return g.HasMembers() && g.Subscribed[topic] }

// advancedByConsumer reports whether a consumer, and not a tool, has moved the offset forward to a commit. It must be
// called before the pair stores that commit.
func (q *Pair) advancedByConsumer(g *model.Group, commit model.Commit) bool {
	advanced := q.hasOrHadOffset() && commit.Offset > q.Offset().Reported
	if !advanced {
		return false
	}
	// A consumer must have moved the offset, and not an operator: Kafka's tools cannot move the offset of a group with
	// members or one that is stored outside Kafka, and they send no leader epoch.
	if g.HasMembers() || g.Kind == model.KindExternal || commit.LeaderEpoch >= 0 {
		return true
	}
	if _, _, advancedBefore := q.consumer.OffsetChangesAgo(1); advancedBefore {
		return true
	}
	// The offset rose for the first time, without members and without a leader epoch, which looks like an operator's
	// reset. It still counts as reading if the group has only ever committed like that, and an operator had no reason
	// for a reset: the offset was neither below the log start nor removed.
	commitsLikeTool := !ConsumersLeft(g) && !q.commit.HasEpoch()
	neededRepair := q.counter.BelowLogStart() || q.IsRemoved()
	return commitsLikeTool && !neededRepair
}

// PassStart returns when the group began its current read through a compacted log (its pass): when it was first seen
// there, or last rewound.
func (q *Pair) PassStart() model.Maybe[model.Instant] {
	return model.MaybeOf(model.Instant(q.counter.passStart)*1000, q.counter.passStart != 0)
}

// observePass records the present time as the start of the group's read through a compacted log (its pass), if no start
// is known yet or offset is a rewind. It must be called while q.offset is still the previous offset.
func (q *Pair) observePass(poll *Poll, offset model.Offset) {
	compacted := poll.Partition.Log().Settings().TombstonesKept().IsKnown()
	if !compacted {
		return
	}
	nowSeconds := uint32(min(max(1, poll.Snapshot.Started/1000), math.MaxUint32))
	hasValidStart := q.counter.passStart != 0 && q.counter.passStart <= nowSeconds
	if !hasValidStart || q.isRewind(poll, offset) {
		q.counter.passStart = nowSeconds
	}
}

// isRewind reports whether a move from the pair's offset to the given offset is a rewind.
func (q *Pair) isRewind(poll *Poll, offset model.Offset) bool {
	if offset >= q.offset {
		return false
	}
	// Members that move back by no more than one commit, as after a rebalance, only repeat a few records. That is no
	// new pass through the log.
	commitBefore, _, hasCommitBefore := q.consumer.OffsetChangesAgo(1)
	withinLastCommit := hasCommitBefore && offset >= commitBefore && offset > poll.Partition.Log().Start()
	if poll.Group.HasMembers() && withinLastCommit {
		return false
	}
	// If several consumers overwrite each other's commits, a move back to the slowest one's offset is no rewind.
	alternation := q.rare().alternation
	bySlowerConsumer := alternation.isConfirmed() && offset >= alternation.slowest
	return !bySlowerConsumer
}

// AtOpenTransaction reports whether a consumer at the committed offset waits for an open transaction, which begins at
// the last stable offset. Up to maxRemainder offsets may lie between the two, because they may be only transaction
// markers and aborted records.
func (q *Pair) AtOpenTransaction(lastStable model.Maybe[model.Offset], logStart model.Offset) bool {
	stable, known := lastStable.Get()
	offset := max(q.offset, logStart)
	if !known || offset > stable {
		return false
	}
	return stable-q.remainder.NextToRead(offset) <= maxRemainder
}
