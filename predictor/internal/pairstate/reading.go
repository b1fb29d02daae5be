package pairstate

import (
	"math"

	"kafka-retention-exporter/model"
)

// Subscribed reports whether a member of the group subscribes to the topic.
func Subscribed(g *model.Group, topic string) bool { return g.HasMembers() && g.Subscribed[topic] }

// showsReading reports whether a poll, which the pair has not taken yet, shows a consumer. A first advance without
// members and without a leader epoch is an operator's reset, unless the group may always commit like that.
func (q *Pair) showsReading(p *Poll, commit model.Commit) bool {
	if q.consumer.SeenReading() || Subscribed(p.Group, p.Key.Topic) {
		return true
	}
	if !q.known || commit.Offset <= q.Offset().Reported {
		return false
	}
	_, _, advancedBefore := q.consumer.Recent(1)
	if p.Group.HasMembers() || p.Group.Kind == model.KindExternal || commit.LeaderEpoch >= 0 || advancedBefore {
		return true
	}
	return !ConsumersLeft(p.Group) && !q.commit.HasEpoch() && !q.counter.Below() && !q.removed
}

// PassStart returns when the group began its pass over a compacted log: when it was first seen there, or last rewound.
func (q *Pair) PassStart() model.Maybe[model.Instant] {
	return model.MaybeOf(model.Instant(q.counter.pass)*1000, q.counter.pass != 0)
}

// observePass takes an offset that the pair has not taken yet. Repeating the records since the commit before, as after
// a rebalance, begins no pass, and neither does the slower of several consumers.
func (q *Pair) observePass(p *Poll, offset model.Offset) {
	l := p.Partition.Log()
	if !l.Settings().DeleteRetentionMs.IsKnown() {
		return
	}
	previous, _, advanced := q.consumer.Recent(1)
	repeats := p.Group.HasMembers() && advanced && offset >= previous && offset > l.Start()
	alternation := q.rare().alternation
	alternates := alternation.isConfirmed() && offset >= alternation.lowest
	now := uint32(min(max(1, p.Snapshot.Started/1000), math.MaxUint32))
	if q.counter.pass == 0 || q.counter.pass > now || offset < q.offset && !repeats && !alternates {
		q.counter.pass = now
	}
}

// AtOpenTransaction reports whether a consumer at the committed offset waits for a transaction that begins at the last
// stable offset. Markers and aborted records may lie between the two.
func (q *Pair) AtOpenTransaction(stable model.Maybe[model.Offset], logStart model.Offset) bool {
	offset := max(q.offset, logStart)
	return stable.IsKnown() && offset <= stable.Or(0) && stable.Or(0)-q.remainder.Skip(offset) <= maxRemainder
}
