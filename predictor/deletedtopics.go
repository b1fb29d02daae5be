package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
)

// Deleting a topic is no loss by itself. If its name comes back with another topic id, what groups had not
// read of the old topic is lost. Until then, pairs with unread records or a counter wait in
// Predictor.recalled, without their history and within these limits.
const (
	deletedTopicAge = model.Millis(24 * 3_600_000)
	maxDeletedPairs = 1000
	// deletedTopicPolls is for how many polls pairs are kept even beyond maxDeletedPairs.
	deletedTopicPolls = 10
)

// observeDeletedTopics removes the partitions that the poll lacks, and the pairs of those that no longer exist.
func (p *Predictor) observeDeletedTopics(s *model.Snapshot) {
	for key, q := range p.pairs {
		if partitionExists(s, key.PartitionKey) {
			continue
		}
		delete(p.pairs, key)
		part := p.partitions[key.PartitionKey]
		if part == nil || part.id != q.topic || q.removedEarlier(s.At, p.cfg.Poll) || !s.Portion.Owns(key.Group) {
			continue
		}
		committed, ok := q.position.Get()
		if q.loss.offsets > 0 || q.loss.skipped > 0 || ok && valueOr(part.unread(committed), 0) > 0 {
			p.recalled.addDeleted(key, q, part, s.At)
		}
	}
	for key := range p.partitions {
		if _, ok := s.Partitions[key]; !ok {
			delete(p.partitions, key)
			p.unranked = true
		}
	}
	p.recalled.trimDeleted(s.At, p.cfg.Poll)
}

// partitionExists is also true for a partition that a sidecar leaves to the sidecar of its leader.
func partitionExists(s *model.Snapshot, key model.PartitionKey) bool {
	if key.Partition < s.Topics[key.Topic].Partitions {
		return true
	}
	_, watched := s.Partitions[key]
	return watched
}

// removedEarlier reports whether the committed offset expired or was deleted before its topic was. The
// collector may take two polls longer to believe the deletion of a topic than that of its offsets.
func (q *pair) removedEarlier(now model.Instant, poll model.Millis) bool {
	lastRead, _ := q.position.At()
	return q.absent && now.Sub(lastRead) > 4*poll
}

func (r *recalled) addDeleted(key model.PairKey, q *pair, part *partition, now model.Instant) {
	m := q.memory(key, r.at)
	m.Pace, m.Expired, m.TopicDeleted = nil, false, now
	r.pairs[key] = m
	log := PartitionMemory{Topic: key.Topic, Partition: key.Partition, ID: part.id, At: now, Leader: -1}
	log.Start, _ = part.start.Get()
	log.End, _ = part.end.Get()
	r.partitions[key.PartitionKey] = log
}

// trimDeleted applies the limits, dropping the topics that were deleted first.
func (r *recalled) trimDeleted(now model.Instant, poll model.Millis) {
	var times []model.Instant
	for _, m := range r.pairs {
		if m.TopicDeleted != 0 {
			times = append(times, m.TopicDeleted)
		}
	}
	cutoff := now.Add(-deletedTopicAge)
	if excess := len(times) - maxDeletedPairs; excess > 0 {
		slices.Sort(times)
		cutoff = max(cutoff, min(times[excess-1], now.Add(-deletedTopicPolls*poll)))
	}
	for key, m := range r.pairs {
		if m.TopicDeleted != 0 && m.TopicDeleted <= cutoff {
			delete(r.pairs, key)
			delete(r.partitions, key.PartitionKey)
		}
	}
}

// observeNoOffset handles a pair for which this poll has no committed offset.
func (p *Predictor) observeNoOffset(key model.PairKey, q *pair) {
	part, t := p.partitions[key.PartitionKey], p.tenures[key.Group]
	if part != nil && t != nil && part.replaces(q.topic) && !q.removedEarlier(p.snapshot.At, p.cfg.Poll) {
		p.countRecreation(key, &t.group, q, part)
	}
	q.missing()
}

// replaces reports whether the partition has taken the name of one of the given topic.
func (p *partition) replaces(id model.TopicID) bool { return p.replaced != nil && p.replaced.id == id }

// countRecreation counts what was unread of the old topic, and leaves the pair on the new one with its
// counters and no committed offset.
func (p *Predictor) countRecreation(key model.PairKey, g *model.Group, q *pair, part *partition) {
	record := q.lossRecord(key, g, p.snapshot.At)
	p.losses.addDeleted(record, q.follow(part, p.snapshot.At))
	*q = pair{topic: part.id, loss: q.loss, activity: q.activity}
	if q.loss.last == 0 {
		delete(p.pairs, key)
	}
}

// recordRemovedPartition records the loss on a saved pair if its topic was re-created with too few partitions
// to include it. There is no series to count it in.
func (p *Predictor) recordRemovedPartition(key model.PairKey, m PairMemory) {
	topic, listed := p.snapshot.Topics[key.Topic]
	log, saved := p.recalled.partitions[key.PartitionKey]
	if !listed || !saved || topic.ID == m.ID || log.ID != m.ID || key.Partition < topic.Partitions || m.Expired || m.NoOffset {
		return
	}
	var q pair
	q.recall(m, p.recalled.at)
	g, now := p.snapshot.Groups[key.Group], p.snapshot.At
	unread := q.loss.replace(q.remainder.skip(m.Position), replacedLog{id: log.ID, start: log.Start, end: log.End}, now)
	p.losses.addDeleted(q.lossRecord(key, &g, now), unread)
	m.NoOffset = true
	p.recalled.pairs[key] = m
}

// hasOffset reports whether a committed offset on the present topic was ever read.
func (q *pair) hasOffset() bool {
	_, ok := q.position.Get()
	return ok
}

// lostWithTopic reports whether the pair is to be listed for a recent loss although it has no committed offset.
func (q *pair) lostWithTopic(now model.Instant) bool {
	return !q.hasOffset() && q.loss.last != 0 && now.Sub(q.loss.last) <= deletedTopicAge
}
