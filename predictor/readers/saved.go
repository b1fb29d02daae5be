package readers

import (
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// savedState holds the checkpoints of pairs until a poll finds them again.
//
// A checkpoint comes from the state file, from a topic that was deleted, or from a group whose offsets expired. It is
// removed when a poll finds its pair and restores it. The checkpoints of deleted topics are dropped after a while, and
// those of expired groups are reduced to their remembered offsets.
//
// Invariant: each pair's Ago is the age of its offset at the time in the field at, even if the pair was added later.
type savedState struct {
	pairs map[model.PairKey]SavedPair
	at    model.Instant // at is the time of the state file's last poll, or 0 without a state file.
}

func newSavedState(at model.Instant) savedState {
	return savedState{map[model.PairKey]SavedPair{}, at}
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

// addDeleted saves a group's state on a partition whose topic was deleted. If
// the topic is re-created, the saved offset shows what the group had not read.
func (s *savedState) addDeleted(key model.PairKey, pair *pairstate.Pair, now model.Instant) {
	m := pair.Save(key, s.at)
	m.TopicDeleted = now
	// The offset went with its topic, so it counts as neither expired nor deleted by an operator.
	m.Expired, m.Deleted = false, false
	m.Consumer = nil // The history of the consumption rate is not needed to count a loss.
	s.pairs[key] = m
}

// trimDeleted drops the checkpoints of topics that were deleted at least deletedTopicAge ago. If more than
// maxDeletedPairs remain, it also drops the oldest, but none that was deleted in the last deletedTopicPolls polls. It
// calls forgetLog for their partitions.
func (s *savedState) trimDeleted(now model.Instant, poll model.Millis, forgetLog func(model.PartitionKey)) {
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
			forgetLog(key.PartitionKey)
		}
	}
}

// trimDeletedOffsets drops the checkpoints that were kept for a Deletion, if their group stays away or their topic is new.
func (s *savedState) trimDeletedOffsets(poll *model.Snapshot) {
	maps.DeleteFunc(s.pairs, func(key model.PairKey, m SavedPair) bool {
		staysAway := !m.Deletion.IsRecent(poll.At) && !has(poll.Groups, key.Group)
		isRecreated := has(poll.Topics, key.Topic) && poll.Topics[key.Topic].ID != m.ID
		return m.Deletion != nil && m.TopicDeleted == 0 && (staysAway || isRecreated)
	})
}

// lostWithPartition returns what a group had not read of a partition that no longer exists because its topic was
// re-created with fewer partitions. It returns that loss only once. No loss counter rises, because the partition has no
// metrics. oldLog is the log of the saved offset, or nil if that is unknown.
func (s *savedState) lostWithPartition(key model.PairKey, poll *model.Snapshot, oldLog *logstate.DeletedLog) []pairstate.Loss {
	saved := s.pairs[key]
	if saved.Expired || saved.NoOffset {
		return nil
	}
	topic, listed := poll.Topics[key.Topic]
	recreatedSmaller := listed && topic.ID != saved.ID && key.Partition >= topic.Partitions
	if !recreatedSmaller || oldLog == nil {
		return nil
	}
	pair := s.restore(saved)
	saved.NoOffset = true // This keeps the next poll from returning the loss again.
	s.pairs[key] = saved
	return pair.Recreate(topic.ID, oldLog, poll.At)
}

// upgradePair returns a saved pair in the present form. Only the state files of older releases have these values.
func upgradePair(saved SavedPair) SavedPair {
	if saved.Added && saved.Arrived == nil {
		saved.Arrived = &pairstate.SavedRange{From: saved.Position, To: saved.Position}
	}
	if saved.SeenReading == nil {
		// A zero Activity means that nothing suggested an unused offset.
		saved.SeenReading = new(saved.Activity == pairstate.Activity{})
	}
	if saved.LastRead != nil && saved.LastRead.Superseded {
		saved.LastRead = nil
		saved.Activity.Abandoned = saved.Activity.Inactive
	}
	return saved
}
