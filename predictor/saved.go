package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// savedState holds the checkpoints of partitions and pairs (one group on one partition) until a poll finds them again.
//
// A checkpoint comes from the state file, from a topic that was deleted, or from a group whose offsets expired. It is
// removed when a poll finds its partition or pair and restores it. The checkpoints of deleted topics and expired groups
// are also dropped after a while.
//
// Invariant: each pair's Ago is the age of its offset at the time in the field at, even if the pair was added later.
type savedState struct {
	partitions map[model.PartitionKey]checkpoint.Partition
	pairs      map[model.PairKey]SavedPair
	at         model.Instant // at is the time of the state file's last poll, or 0 without a state file.
}

func newSavedState(at model.Instant) savedState {
	return savedState{map[model.PartitionKey]checkpoint.Partition{}, map[model.PairKey]SavedPair{}, at}
}

// restore rebuilds a pair from one of s.pairs.
func (s *savedState) restore(saved SavedPair) *pairstate.Pair {
	return pairstate.Restore(upgradePair(saved), s.at)
}

// takePair removes a pair's checkpoint and returns the restored pair. Without a checkpoint it returns an empty pair.
func (s *savedState) takePair(key model.PairKey) *pairstate.Pair {
	m, ok := s.pairs[key]
	if !ok {
		return &pairstate.Pair{}
	}
	delete(s.pairs, key)
	return s.restore(m)
}

// addDeleted saves a group's state on a partition whose topic was deleted, and the offset range of the deleted log. If
// the topic is re-created, the saved offset and that range show what the group had not read.
func (s *savedState) addDeleted(key model.PairKey, pair *pairstate.Pair, log *history.Log, now model.Instant) {
	m := pair.Save(key, s.at)
	m.TopicDeleted = now
	// The offset went with its topic, so it counts as neither expired nor deleted by an operator.
	m.Expired, m.Deleted = false, false
	m.Consumer = nil // The history of the consumption rate is not needed to count a loss.
	s.pairs[key] = m
	s.partitions[key.PartitionKey] = checkpoint.Partition{
		Topic: key.Topic, Partition: key.Partition, ID: m.ID, At: now, Leader: -1, Start: log.Start(), End: log.End(),
	}
}

// trimDeleted drops the checkpoints of topics that were deleted at least deletedTopicAge ago. If more than
// maxDeletedPairs remain, it also drops the oldest, but none that was deleted in the last deletedTopicPolls polls.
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

// lostWithPartition returns what a group had not read of a partition that no longer exists because its topic was
// re-created with fewer partitions. It returns that loss only once. No loss counter rises, because the partition has no
// metrics.
func (s *savedState) lostWithPartition(key model.PairKey, poll *model.Snapshot) []pairstate.Loss {
	saved := s.pairs[key]
	if saved.Expired || saved.NoOffset {
		return nil
	}
	topic, listed := poll.Topics[key.Topic]
	recreatedSmaller := listed && topic.ID != saved.ID && key.Partition >= topic.Partitions
	if !recreatedSmaller {
		return nil
	}
	oldLog, hasOldLog := s.partitions[key.PartitionKey]
	if !hasOldLog || oldLog.ID != saved.ID {
		return nil
	}
	pair := s.restore(saved)
	saved.NoOffset = true // This keeps the next poll from returning the loss again.
	s.pairs[key] = saved
	return pair.Recreate(topic.ID, &logstate.DeletedLog{ID: oldLog.ID, Start: oldLog.Start, End: oldLog.End}, poll.At)
}
