package pairstate

import (
	"math"

	"kafka-retention-exporter/model"
)

// Subscribed reports whether a member of the group subscribes to the topic.
func Subscribed(g *model.Group, topic string) bool { return g.HasMembers() && g.Subscribed[topic] }

// showsReading reports whether this poll or an earlier one shows that a consumer of the group reads the partition. It
// must be called before the pair stores the commit.
func (q *Pair) showsReading(poll *Poll, commit model.Commit) bool {
	g := poll.Group
	if q.consumer.SeenReading() || Subscribed(g, poll.Key.Topic) {
		return true
	}
	advanced := q.offsetKnown && commit.Offset > q.Offset().Reported
	if !advanced {
		return false
	}
	// Kafka's tools cannot move the offset of a group with members or of an external source, and send no leader epoch.
	if g.HasMembers() || g.Kind == model.KindExternal || commit.LeaderEpoch >= 0 {
		return true
	}
	if _, _, advancedBefore := q.consumer.OffsetChangesAgo(1); advancedBefore {
		return true
	}
	// A first advance without members and without a leader epoch is an operator's reset, unless the group may always
	// commit like that and its offset needed no repair.
	commitsLikeTool := !ConsumersLeft(g) && !q.commit.HasEpoch()
	neededRepair := q.counter.BelowLogStart() || q.offsetRemoved
	return commitsLikeTool && !neededRepair
}

// PassStart returns when the group began its pass over a compacted log: when it was first seen there, or last rewound.
func (q *Pair) PassStart() model.Maybe[model.Instant] {
	return model.MaybeOf(model.Instant(q.counter.passStart)*1000, q.counter.passStart != 0)
}

// observePass notes the start of a pass over a compacted log, if the pair has none yet or offset begins a new one. It
// must be called while q.offset is still the previous offset.
func (q *Pair) observePass(poll *Poll, offset model.Offset) {
	compacted := poll.Partition.Log().Settings().DeleteRetentionMs.IsKnown()
	if !compacted {
		return
	}
	nowSeconds := uint32(min(max(1, poll.Snapshot.Started/1000), math.MaxUint32))
	hasValidStart := q.counter.passStart != 0 && q.counter.passStart <= nowSeconds
	if !hasValidStart || q.beginsNewPass(poll, offset) {
		q.counter.passStart = nowSeconds
	}
}

// beginsNewPass reports whether a move from the pair's offset to the given offset is a rewind that begins a new pass
// over a compacted log.
func (q *Pair) beginsNewPass(poll *Poll, offset model.Offset) bool {
	if offset >= q.offset {
		return false
	}
	// Members that repeat only the records since the commit before, as after a rebalance, continue their pass.
	commitBefore, _, hasCommitBefore := q.consumer.OffsetChangesAgo(1)
	withinLastCommit := hasCommitBefore && offset >= commitBefore && offset > poll.Partition.Log().Start()
	if poll.Group.HasMembers() && withinLastCommit {
		return false
	}
	// The slower of several consumers that overwrite each other's commits also continues its pass.
	alternation := q.rare().alternation
	bySlowerConsumer := alternation.isConfirmed() && offset >= alternation.slowest
	return !bySlowerConsumer
}

// AtOpenTransaction reports whether a consumer at the committed offset waits for a transaction that begins at the last
// stable offset. Markers and aborted records may lie between the two offsets.
func (q *Pair) AtOpenTransaction(lastStable model.Maybe[model.Offset], logStart model.Offset) bool {
	stable, known := lastStable.Get()
	offset := max(q.offset, logStart)
	if !known || offset > stable {
		return false
	}
	return stable-q.remainder.NextToRead(offset) <= maxRemainder
}
