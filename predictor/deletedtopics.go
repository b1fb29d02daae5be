package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/retention"
)

// observeDeletedTopics removes the partitions that the poll lacks, and the pairs of those that no longer exist.
// Deleting a topic is no loss unless it is re-created, so pairs with unread records or a counter wait in p.saved.
func (p *Predictor) observeDeletedTopics(s *model.Snapshot) {
	lacksAny := len(p.partitions.All()) > len(s.Partitions)
	p.pairs.deletePartitions(func(on *partitionPairs) bool {
		polled := p.partitions.Get(on.key) != nil && (!lacksAny || has(s.Partitions, on.key))
		// A sidecar does not poll the partitions that other brokers lead.
		if polled || on.key.Partition < s.Topics[on.key.Topic].Partitions {
			return false
		}
		for _, g := range on.groups {
			p.saveDeleted(s, model.PairKey{Group: g.name, PartitionKey: on.key}, g.pair)
		}
		return true
	})
	if lacksAny {
		p.partitions.DeleteFunc(func(part *partition) bool { return !has(s.Partitions, part.key) })
		p.index.stale = true
	}
	p.saved.trimDeleted(s.At, p.cfg.Poll)
}

func (p *Predictor) saveDeleted(s *model.Snapshot, key model.PairKey, q *pairstate.Pair) {
	part, o := p.partitions.Get(key.PartitionKey), q.Offset()
	if part == nil || part.state.ID() != o.Topic || removedEarlier(o, s.At, p.cfg.Poll) || !s.Portion.Owns(key.Group) || p.groups.Deleted(key.Group) {
		return
	}
	p.excuseRecomputed(key, q, part.state.Log().End())
	if l := part.state.Log(); q.Losses().Lost > 0 || q.Losses().Skipped > 0 || o.Known && l.Unread(o.Value).Or(0) > 0 {
		p.saved.addDeleted(key, q, l, s.At)
	}
}

// excuseRecomputed takes a pair whose log was deleted at end. Kafka Streams' reset tool deletes the repartition topics
// just after it has rewound the input topics, and the application then computes those records again.
func (p *Predictor) excuseRecomputed(key model.PairKey, q *pairstate.Pair, end model.Offset) {
	if !retention.PurgedByStreams(key.Topic) {
		return
	}
	since := q.Offset().ReadAt.Add(-removedEarlierPolls * p.cfg.Poll)
	for partition, read := range p.snapshot.Groups[key.Group].Offsets {
		input := p.pairs.get(model.PairKey{Group: key.Group, PartitionKey: partition})
		if input == nil || retention.PurgedByStreams(partition.Topic) {
			continue
		}
		if commit, known := read.Get(); known && commit.Offset < input.Offset().Value || input.Consumer().RewoundSince(since) {
			q.Excuse(end)
			return
		}
	}
}

// removedEarlier reports whether an offset expired or was deleted before its topic was.
func removedEarlier(o pairstate.Offset, now model.Instant, poll model.Millis) bool {
	return o.Removed && now.Sub(o.ReadAt) > removedEarlierPolls*poll
}

// lostWithTopic reports whether a pair without a committed offset is still listed for a recent loss.
func lostWithTopic(q *pairstate.Pair, now model.Instant) bool {
	last := q.Losses().Last
	return last != 0 && !q.Offset().Known && now.Sub(last) <= deletedTopicAge
}

// countRecreation counts what a pair without an offset had not read, if its topic was re-created. drop is true if
// that leaves nothing to report.
func (p *Predictor) countRecreation(key model.PairKey, q *pairstate.Pair) (drop bool) {
	part, g := p.partitions.Get(key.PartitionKey), p.groups.Get(key.Group)
	if part == nil || g == nil || p.groups.Deleted(key.Group) {
		return false
	}
	old := part.state.Replaced(q.Offset().Topic)
	if old == nil {
		return false
	}
	p.excuseRecomputed(key, q, old.End)
	p.losses.record(key, g, q.Recreate(part.state.ID(), old, p.snapshot.At))
	return q.Losses().Last == 0
}

// restoreWithoutOffsets restores the saved pairs whose committed offset is known to be gone. observePairs has
// restored those that still have one.
func (p *Predictor) restoreWithoutOffsets(s *model.Snapshot) {
	for key, m := range p.saved.pairs {
		part := p.partitions.Get(key.PartitionKey)
		if part == nil {
			g := s.Groups[key.Group]
			p.losses.record(key, &g, p.saved.lostWithPartition(key, s))
			continue
		}
		recreated := part.state.Replaced(m.ID) != nil && !m.Expired
		if !recreated && part.state.ID() != m.ID || !offsetsAreKnown(s, key.Group) {
			continue
		}
		gone := p.groups.Get(key.Group) == nil || p.groups.Deleted(key.Group)
		if gone && (m.Share != nil || m.Deleted || !p.groups.Revive(key.Group, recreated, s.At)) {
			continue
		}
		q := p.saved.takePair(key)
		if q.Offset().Known {
			q.LastCommit().MarkSeen()
		}
		p.observeNoOffset(key, q)
		if !p.countRecreation(key, q) {
			p.pairs.add(key, q)
		}
	}
}

// offsetsAreKnown reports whether the poll has read all offsets of a group, or shows that it does not exist.
func offsetsAreKnown(s *model.Snapshot, group string) bool {
	if g, listed := s.Groups[group]; listed {
		_, fresh := g.OffsetsRead.FreshSince(s.Started)
		return fresh
	}
	if _, filtered := slices.BinarySearch(s.GroupsUnwatched, group); filtered || !s.Portion.Owns(group) {
		return false
	}
	return expiry.ListedAll(s)
}
