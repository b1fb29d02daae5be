package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// savedState holds checkpoints that no poll has matched yet: from the state file, of deleted topics and of expired groups.
type savedState struct {
	partitions map[model.PartitionKey]checkpoint.Partition
	pairs      map[model.PairKey]PairMemory
	at         model.Instant // what PairMemory.Ago counts back from
}

func newSavedState(at model.Instant) savedState {
	return savedState{map[model.PartitionKey]checkpoint.Partition{}, map[model.PairKey]PairMemory{}, at}
}

// takePair removes and restores a saved pair, or returns a new one.
func (s *savedState) takePair(key model.PairKey) *pairstate.Pair {
	m, ok := s.pairs[key]
	if !ok {
		return &pairstate.Pair{}
	}
	delete(s.pairs, key)
	return m.restore(s.at)
}

func (s *savedState) addDeleted(key model.PairKey, q *pairstate.Pair, l *history.Log, now model.Instant) {
	m := savePair(key, q, s.at)
	m.Expired, m.Deleted = false, false
	m.Pace, m.TopicDeleted = nil, now
	s.pairs[key] = m
	s.partitions[key.PartitionKey] = checkpoint.Partition{
		Topic: key.Topic, Partition: key.Partition, ID: m.ID, At: now, Leader: -1, Start: l.Start(), End: l.End(),
	}
}

// trimDeleted applies the limits, dropping the topics that were deleted first.
func (s *savedState) trimDeleted(now model.Instant, poll model.Millis) {
	var times []model.Instant
	for _, m := range s.pairs {
		if m.TopicDeleted != 0 {
			times = append(times, m.TopicDeleted)
		}
	}
	cutoff := now.Add(-deletedTopicAge)
	if excess := len(times) - maxDeletedPairs; excess > 0 {
		slices.Sort(times)
		cutoff = max(cutoff, min(times[excess-1], now.Add(-deletedTopicPolls*poll)))
	}
	for key, m := range s.pairs {
		if m.TopicDeleted != 0 && m.TopicDeleted <= cutoff {
			delete(s.pairs, key)
			delete(s.partitions, key.PartitionKey)
		}
	}
}

// lostWithPartition returns, once, the loss of a saved pair whose topic was re-created with too few partitions to
// include it. There is no series to count it in.
func (s *savedState) lostWithPartition(key model.PairKey, poll *model.Snapshot) []pairstate.Loss {
	m := s.pairs[key]
	topic, listed := poll.Topics[key.Topic]
	old, saved := s.partitions[key.PartitionKey]
	if !listed || !saved || topic.ID == m.ID || old.ID != m.ID || key.Partition < topic.Partitions || m.Expired || m.NoOffset {
		return nil
	}
	q := m.restore(s.at)
	m.NoOffset = true
	s.pairs[key] = m
	return q.Recreate(topic.ID, &logstate.DeletedLog{ID: old.ID, Start: old.Start, End: old.End}, poll.At)
}
