package readers

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/logs"
)

// observeDeletedTopics removes each group's state on the partitions that no longer exist. Deleting a topic counts as a loss only
// if the topic is re-created, so the state of groups with unread records or past losses is kept in rs.saved for that case. removed
// are the partitions that the poll before had, and this one lacks.
func (rs *Set) observeDeletedTopics(s *model.Snapshot, removed map[model.PartitionKey]*logs.Partition) {
	// A partition can exist without being polled: an exporter that runs beside one broker polls only those it leads.
	exists := func(key model.PartitionKey) bool {
		return key.Partition < s.Topics[key.Topic].Partitions || rs.logs.Get(key) != nil
	}
	mayLackSome := slices.ContainsFunc(rs.pairs.topics, func(t topicReaders) bool {
		return s.Topics[t.name].Partitions < t.partitions()
	})
	if mayLackSome {
		rs.pairs.deleteFunc(func(key model.PairKey, pair *pairstate.Pair) bool {
			if exists(key.PartitionKey) {
				return false
			}
			rs.rememberTopic(key, pair)
			rs.saveDeleted(s, key, pair, removed[key.PartitionKey])
			return true
		})
	}
	rs.saved.trimDeleted(s.At, rs.poll, rs.logs.ForgetDeleted)
	rs.saved.trimDeletedOffsets(s)
}

// rememberTopic notes that a group has read a topic, when a poll first lacks its offset. The pair may not outlast the offset.
func (rs *Set) rememberTopic(key model.PairKey, pair *pairstate.Pair) {
	if pair.HasOffset() && !pair.Activity().Left {
		rs.groups.AddFormerTopic(key.Group, key.Topic)
	}
}

// saveDeleted keeps a group's state on a partition of a just deleted topic in rs.saved. It does so only if the group has
// unread records or past losses there, which must be reported if the topic is re-created.
func (rs *Set) saveDeleted(s *model.Snapshot, key model.PairKey, pair *pairstate.Pair, part *logs.Partition) {
	offset := pair.Offset()
	if part == nil || part.State.ID() != offset.Topic || removedEarlier(offset, s.At, rs.poll) {
		return // The pair had no offset on the log that was deleted.
	}
	if !s.Shard.Owns(key.Group) || rs.groups.Deleted(key.Group) {
		return // Another exporter's shard has this group, or the group was deleted too.
	}
	log := part.State.Log()
	rs.excuseRecomputed(key, pair, log.End())
	hasLosses := pair.Losses().Lost > 0 || pair.Losses().Skipped > 0
	hasUnread := offset.Known && log.Unread(offset.Value).Or(0) > 0
	if hasLosses || hasUnread {
		rs.saved.addDeleted(key, pair, s.At)
		rs.logs.RememberDeleted(part)
	}
}

// excuseRecomputed keeps the unread records of a deleted Kafka Streams repartition topic from counting as lost, if the
// group has just been rewound on an input topic. The Streams reset tool does both, and the application then computes
// those records again. end is the high watermark of the deleted log.
func (rs *Set) excuseRecomputed(key model.PairKey, pair *pairstate.Pair, end model.Offset) {
	if rs.isRecomputed(key, pair) {
		pair.ExcuseLossBelow(end)
	}
}

// isRecomputed reports whether a pair is on a repartition topic, and its group has just been rewound on an input topic.
func (rs *Set) isRecomputed(key model.PairKey, pair *pairstate.Pair) bool {
	if !retention.PurgedByStreams(key.Topic) {
		return false
	}
	since := pair.ReadAt().Add(-removedEarlierPolls * rs.poll)
	for partition, read := range rs.snapshot.Groups[key.Group].Offsets.All {
		input := rs.pairs.get(model.PairKey{Group: key.Group, PartitionKey: partition})
		if input == nil || retention.PurgedByStreams(partition.Topic) {
			continue
		}
		commit, known := read.Get()
		rewoundInThisPoll := known && commit.Offset < input.OffsetValue()
		if rewoundInThisPoll || input.Consumer().RewoundSince(since) {
			return true
		}
	}
	return false
}

// removedEarlier reports whether a committed offset disappeared well before a topic deletion that is noticed now. If
// so, the offset expired or was deleted on its own, and not as part of the topic's deletion. poll is the poll interval.
func removedEarlier(o pairstate.Offset, now model.Instant, poll model.Millis) bool {
	return o.Removed && now.Sub(o.ReadAt) > removedEarlierPolls*poll
}

// lostWithTopic reports whether a group has no committed offset on a partition but lost records there within the last
// deletedTopicAge. That is the case after the topic was deleted and re-created.
func lostWithTopic(pair *pairstate.Pair, now model.Instant) bool {
	lastLoss := pair.Losses().Last
	return lastLoss != 0 && !pair.Offset().Known && now.Sub(lastLoss) <= deletedTopicAge
}

// keepGroupsOfRecreatedTopics keeps a group that has just vanished from counting as deleted, if all its offsets went with
// topics that were deleted or created again. The coordinator removes such a group by itself, and before Kafka 4.0 at once.
func (rs *Set) keepGroupsOfRecreatedTopics(s *model.Snapshot) {
	vanished := rs.groups.DeletedAt(s.At)
	if len(vanished) == 0 {
		return
	}
	wentWithTopic, hadOtherOffsets := map[string]bool{}, map[string]bool{}
	for group := range vanished {
		if rs.remembered.Group(group) != nil {
			wentWithTopic[group] = true
		}
	}
	for key, pair := range rs.pairs.all {
		if !vanished[key.Group] {
			continue
		}
		part := rs.logs.Get(key.PartitionKey)
		justRecreated := part != nil && part.State.DeletedLogOf(pair.TopicID()) != nil
		if justRecreated || pair.Offset().Recreated || pair.OnRecreatedTopic() || lostWithTopic(pair, s.At) {
			wentWithTopic[key.Group] = true
		} else if pair.HasOffset() {
			hadOtherOffsets[key.Group] = true
		}
	}
	for group := range wentWithTopic {
		if !hadOtherOffsets[group] {
			rs.groups.MarkRemovedByCoordinator(group)
		}
	}
}

// countRecreation handles a group that has no committed offset on a partition. If the topic was re-created, it records
// what the group had not read of the old log as lost. drop tells the caller to discard pair: it is true if the topic
// was re-created and the group has never lost anything on the partition.
func (rs *Set) countRecreation(key model.PairKey, pair *pairstate.Pair) (drop bool) {
	part, g := rs.logs.Get(key.PartitionKey), rs.groups.Get(key.Group)
	if part == nil || g == nil || rs.groups.Deleted(key.Group) {
		return false
	}
	deletedLog := part.State.DeletedLogOf(pair.TopicID())
	if deletedLog == nil {
		return false
	}
	rs.excuseRecomputed(key, pair, deletedLog.End)
	losses := pair.Recreate(part.State.ID(), deletedLog, rs.snapshot.At)
	rs.recordLosses(key, g, losses)
	return pair.Losses().Last == 0
}

// restoreWithoutOffsets restores the saved pairs (one group on one partition) whose committed offset the poll shows to
// be gone. It runs after observePairs, which restores the saved pairs that still have an offset.
func (rs *Set) restoreWithoutOffsets(s *model.Snapshot) {
	for key, saved := range rs.saved.pairs {
		part := rs.logs.Get(key.PartitionKey)
		if part == nil {
			g := s.Groups[key.Group]
			rs.recordLosses(key, &g, rs.saved.lostWithPartition(key, s, rs.logs.Deleted(key.PartitionKey, saved.ID)))
			continue
		}
		sameTopic := part.State.ID() == saved.ID
		recreated := part.State.DeletedLogOf(saved.ID) != nil && !saved.Expired
		if !sameTopic && !recreated {
			continue
		}
		if !offsetsAreKnown(s, key.Group) {
			continue
		}
		groupGone := rs.groups.Get(key.Group) == nil || rs.groups.Deleted(key.Group)
		if groupGone {
			// A missing group is tracked again only if it may have vanished because its offsets expired or went with their
			// topic. Share group offsets never expire, and saved.Deleted says that someone deleted the offset.
			removedOnPurpose := saved.Share != nil || saved.Deleted
			if removedOnPurpose {
				continue
			}
			recreatedEarlier := saved.NoOffset && !saved.Assumed && saved.Arrived == nil && s.At.Sub(saved.LastLost) <= deletedTopicAge
			wentWithTopic := recreated || (recreatedEarlier || saved.OldTopicReadAt != 0) && !rs.hasSavedOffset(key.Group)
			if !rs.revive(key, &saved, wentWithTopic) {
				continue
			}
		}
		pair := rs.saved.takePair(key)
		rs.rememberTopic(key, pair)
		rs.observeNoOffset(key, pair)
		drop := rs.countRecreation(key, pair)
		if !drop {
			rs.pairs.add(key, pair)
		}
	}
}

// revive tracks the group of a checkpoint again if it is still to be reported, and reports whether it is.
func (rs *Set) revive(key model.PairKey, saved *SavedPair, wentWithTopic bool) bool {
	now := rs.snapshot.At
	if rs.groups.Revive(key.Group, wentWithTopic, now) {
		return true
	}
	_, isGone := rs.groups.GoneSince(key.Group, now)
	if isGone && rs.rules.mustRead(key.Reader()) {
		rs.groups.KeepExpired(key.Group, now)
		return true
	}
	if wasDeleted := !isGone && !saved.NoOffset && !saved.Expired; wasDeleted {
		rs.remembered.Forget(key.Group)
	}
	return false
}

// hasSavedOffset reports whether a group had a committed offset at the checkpoint that no poll has restored.
func (rs *Set) hasSavedOffset(group string) bool {
	for key, saved := range rs.saved.pairs {
		wasCommitted := !saved.NoOffset && !saved.Expired && saved.TopicDeleted == 0
		if key.Group == group && wasCommitted {
			return true
		}
	}
	return false
}

// offsetsAreKnown reports whether the poll has read all offsets of a group, or shows that the group does not exist.
func offsetsAreKnown(s *model.Snapshot, group string) bool {
	if g, listed := s.Groups[group]; listed {
		_, fresh := g.OffsetsRead.FreshSince(s.Started)
		return fresh
	}
	if !s.WatchesGroup(group) {
		return false
	}
	return expiry.ListedAll(s)
}
