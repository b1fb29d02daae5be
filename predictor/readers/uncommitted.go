package readers

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/remembered"
)

// Many clients commit only on partitions from which they have read a record. This file follows the other partitions, and
// finds where a required group should begin on them. arrivals.go does that for every group.

// assumeOffsets handles the groups that must read a topic but have committed offsets on only some of its partitions. On
// each other partition it assumes an offset from which the group should begin to read. It then counts the records that
// were deleted from the assumed offsets on.
func (rs *Set) assumeOffsets() {
	for _, reader := range rs.partlyCommitted {
		g := rs.groups.Get(reader.Group)
		if usesConsumerOffsets(g) && rs.rules.mustRead(reader) && offsetsAreKnown(rs.snapshot, reader.Group) {
			rs.assumeOffsetsOn(reader, g)
		}
	}
	if rs.pairs.anyWithoutOffset() {
		rs.observeAssumed()
	}
}

// hasGivenUp reports whether a group that is not required to read a topic seems to be abandoned, or to have left it.
func (rs *Set) hasGivenUp(reader model.ReaderKey) bool {
	return slices.ContainsFunc(rs.logs.Topic(reader.Topic), func(part *logs.Partition) bool {
		return isGivenUp(rs.pairs.get(reader.Pair(part.Key.Partition)))
	})
}

// isGivenUp reports whether a pair, which may be nil, shows that its group has given up the topic.
func isGivenUp(pair *pairstate.Pair) bool { return pair != nil && pair.Retired() }

// usesConsumerOffsets reports whether a group commits to __consumer_offsets. Share groups and external sources do not.
func usesConsumerOffsets(g *model.Group) bool {
	return g.Kind != model.KindShare && g.Kind != model.KindExternal
}

// assumeOffsetsOn sets the offset from which a group should begin to read, on each partition of a topic where the group
// has no position yet. It skips partitions that a sibling reads, which is another instance of the same service with its
// own group ID.
func (rs *Set) assumeOffsetsOn(reader model.ReaderKey, g *model.Group) {
	for _, part := range rs.logs.Topic(reader.Topic) {
		key, log := reader.Pair(part.Key.Partition), part.State.Log()
		if g.Offsets.Has(part.Key) || !log.HasOffsets() || rs.siblingReads(key) {
			continue
		}
		pair := rs.pairWithoutOffset(key, part)
		if pair.AssumedIfRequired() || pair.Expired() {
			continue
		}
		if pair.Offset().Deleted {
			// An operator deleted the committed offset, which counts as giving up the existing records. Start at the log end.
			pair.Assume(&part.State, log.End())
		} else {
			pair.Assume(&part.State, rs.firstOffsetToRead(g, part))
		}
	}
}

// firstOffsetToRead returns where a group without a committed offset should begin to read a partition.
//
// A consumer may start at the log end. So if polls saw the group appear, the result is the log end at that time. Failing
// that, it is the log end at the first poll if the group has a member on the partition, and otherwise the log start.
func (rs *Set) firstOffsetToRead(g *model.Group, part *logs.Partition) model.Offset {
	log := part.State.Log()
	began, _ := rs.groups.Lifetime(g.Name)
	if end, known := logs.EndAt(log, began); known {
		return end
	}
	hasMember := g.HasMembers() && (g.Assigned == nil || g.Assigned.Has(part.Key))
	if end, known := logs.EndAt(log, model.Known(rs.firstPoll)); known && hasMember {
		return end
	}
	return log.Start()
}

// unreadBeforeFirstCommit returns Poll.UnreadFrom. A new group may begin at the log end, so older records do not count.
func (rs *Set) unreadBeforeFirstCommit(key model.PairKey, part *logs.Partition, previous *model.Snapshot) model.Maybe[model.Offset] {
	if previous == nil || previous.Topics[key.Topic].ID != part.State.ID() {
		return model.Maybe[model.Offset]{}
	}
	before := previous.Groups[key.Group].Offsets
	began, _ := rs.groups.Lifetime(key.Group)
	endAtBeginning, _ := logs.EndAt(part.State.Log(), began)
	return model.MaybeOf(max(endAtBeginning, part.State.Log().Start()), len(before.Topic(key.Topic)) > 0 && !before.Has(key.PartitionKey))
}

// observeAssumed counts losses on the partitions where a group has no commit, only an assumed offset from which it
// should begin to read. It forgets that offset if the group no longer uses the topic, the topic was re-created, or
// another instance of the same service (a sibling) reads the partition. The group's state on the partition is then
// dropped too, unless it has had a loss.
func (rs *Set) observeAssumed() {
	usesTopic, hasGivenUp := map[model.ReaderKey]bool{}, map[model.ReaderKey]bool{}
	forgotten, away := map[*pairstate.Pair]bool{}, draftTopics{}
	staysOnTopic := map[model.ReaderKey]bool{}
	for key, pair := range rs.pairs.all {
		if !pair.NeverCommitted() {
			continue
		}
		part, g := rs.logs.Get(key.PartitionKey), rs.groups.Get(key.Group)
		if part == nil || g == nil || !offsetsAreKnown(rs.snapshot, key.Group) {
			continue
		}
		reader := key.Reader()
		if !pair.Assumed() {
			// protect commits expired offsets again, but no assumed ones. It would never end the expiry of this one.
			if rs.wasRestoredSince(reader, pair.ReadAt()) {
				pair.AssumeAgain()
			}
			continue
		}
		if !has(usesTopic, reader) {
			usesTopic[reader] = rs.hasOrHadOffsets(reader)
			hasGivenUp[reader] = rs.hasGivenUp(reader)
		}
		if usesTopic[reader] {
			pair.ObserveCommitOnTopic()
		} else if !has(staysOnTopic, reader) {
			staysOnTopic[reader] = rs.staysWithoutOffsets(reader, pair)
		}
		isOwnPartition := !hasGivenUp[reader] && part.State.ID() == pair.TopicID() && !rs.siblingReads(key)
		switch readAt, dueAt, expired := rs.expiredWithTopic(reader, pair); {
		case isOwnPartition && expired:
			pair.ExpireAssumed(part.State.Log(), readAt, dueAt, rs.sendsEpochs(reader))
		case isOwnPartition && (usesTopic[reader] || staysOnTopic[reader]):
			rs.observeStillUncommitted(key, pair, part)
		default:
			if isOwnPartition && pair.OnRecreatedTopic() && !rs.groups.Deleted(key.Group) {
				away.add(key, pair, remembered.TopicRecreated)
			}
			pair.ForgetAssumed()
			forgotten[pair] = true
		}
	}
	rs.remember(away, rs.snapshot.Topics)
	if len(forgotten) > 0 {
		rs.pairs.deleteFunc(func(_ model.PairKey, pair *pairstate.Pair) bool {
			return forgotten[pair] && pair.Losses().Last == 0
		})
	}
}

// staysWithoutOffsets reports whether a group keeps its assumed offsets on a topic where it has no other. pair is one of them.
func (rs *Set) staysWithoutOffsets(reader model.ReaderKey, pair *pairstate.Pair) bool {
	stays := pair.OnRecreatedTopic() && rs.awaitsStartOnNewTopic(reader) || pair.NoCommitOnTopic() && rs.awaitsFirstOnNewTopic(reader)
	if stays && rs.rules.mustRead(reader) {
		rs.groups.KeepExpired(reader.Group, rs.snapshot.At)
	}
	return stays && !rs.groups.Deleted(reader.Group)
}

// observeStillUncommitted records what retention has deleted after a pair's assumed offset.
func (rs *Set) observeStillUncommitted(key model.PairKey, pair *pairstate.Pair, part *logs.Partition) {
	if pair.NoCommitOnTopic() && !pair.Required() {
		rs.listDeletedInDoubt(key, pair, part)
	}
	rs.recordLosses(key, rs.groups.Get(key.Group), pair.ObserveStillUncommitted(&part.State, rs.snapshot.At))
}

// expiredWithTopic reports whether an assumed offset shares the expiry of its group's offsets on the topic. It also returns when
// those were last seen, and the earliest time at which the last of them could expire, or 0.
func (rs *Set) expiredWithTopic(reader model.ReaderKey, assumed *pairstate.Pair) (readAt, dueAt model.Instant, expired bool) {
	if !assumed.SawArrival() || rs.snapshot.Groups[reader.Group].HasMembers() || rs.groups.Deleted(reader.Group) || rs.hasOffsetOn(reader) {
		return 0, 0, false
	}
	for _, pair := range rs.pairsOn(reader) {
		if pair.Expired() {
			readAt, dueAt = max(readAt, pair.ReadAt()), max(dueAt, pair.Expiry())
		}
	}
	// A sidecar may watch none of the partitions that had those offsets.
	if wasDue := assumed.Expiry() != 0 && assumed.Expiry() <= rs.snapshot.At; readAt == 0 && wasDue {
		return assumed.ReadAt(), assumed.Expiry(), true
	}
	return readAt, dueAt, readAt != 0
}

// wasRestoredSince reports whether protect has committed expired offsets of a group on a topic again after a time.
func (rs *Set) wasRestoredSince(reader model.ReaderKey, at model.Instant) bool {
	for _, pair := range rs.pairsOn(reader) {
		if pair.HasOffset() && pair.RestoredAt() > at {
			return true
		}
	}
	return false
}

// hasOffsetOn reports whether a group has a committed offset on any partition of a topic.
func (rs *Set) hasOffsetOn(reader model.ReaderKey) bool {
	return len(rs.snapshot.Groups[reader.Group].Offsets.Topic(reader.Topic)) > 0
}

// hasOrHadOffsets reports whether a group has a committed or an expired offset on any partition of a topic.
func (rs *Set) hasOrHadOffsets(reader model.ReaderKey) bool {
	for partition := range rs.snapshot.Topics[reader.Topic].Partitions {
		if rs.hasOrHadOffset(reader, partition) {
			return true
		}
	}
	return false
}

// hasOrHadOffset reports whether a group has a committed or an expired offset on one partition of a topic.
func (rs *Set) hasOrHadOffset(reader model.ReaderKey, partition int32) bool {
	key := model.PartitionKey{Topic: reader.Topic, Partition: partition}
	if rs.snapshot.Groups[reader.Group].Offsets.Has(key) {
		return true
	}
	pair := rs.pairs.get(model.PairKey{Group: reader.Group, PartitionKey: key})
	return pair != nil && pair.Expired() && !rs.groups.Deleted(reader.Group)
}

// CommitsOffsets reports whether a group has any committed offset. Some groups use Kafka only to assign partitions.
func CommitsOffsets(g *model.Group) bool { return g.Offsets.Len() > 0 }
