package readers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// This file decides whether the committed offsets that a poll no longer shows have expired or were deleted.

// vanishedOffsets has the offsets that are newly missing in the present poll, each with its own proof of a deletion.
type vanishedOffsets map[model.PairKey]expiry.Proof

func (v vanishedOffsets) add(key model.PairKey, proof expiry.Proof) { v[key] = max(v[key], proof) }

// observeNoOffset records that the coordinator has no offset for a pair. A required group whose offsets have expired is
// reported until it commits again.
func (rs *Set) observeNoOffset(key model.PairKey, pair *pairstate.Pair) {
	pair.SetRequired(rs.rules.mustRead(key.Reader()))
	isCleared, proof := rs.isClearedByMember(key, pair), expiry.NoProof
	if pair.HasOffset() && !isCleared {
		proof = rs.proofOfDeletion(key, pair)
		rs.vanished.add(key, proof)
	}
	pair.ObserveNoOffset()
	switch {
	case isCleared:
		pair.BecomeCleared()
	case proof != expiry.NoProof:
		pair.BecomeDeleted()
	}
	if pair.Required() && pair.Expired() && rs.groups.Get(key.Group) != nil {
		rs.groups.KeepExpired(key.Group, rs.snapshot.At)
	}
}

// isClearedByMember reports whether an offset has just vanished that was out of range, while members subscribe to its topic.
// Kafka neither expires such an offset, nor lets a tool delete it.
func (rs *Set) isClearedByMember(key model.PairKey, pair *pairstate.Pair) bool {
	if !pair.HasOffset() {
		return false
	}
	part, g := rs.partitionOf(key, pair.TopicID()), rs.snapshot.Groups[key.Group]
	return part != nil && pairstate.Subscribed(&g, key.Topic) && pair.OffsetValue() < part.State.Log().Start()
}

// proofOfDeletion returns what would show that a pair's offset was deleted, if it were missing at the last poll.
func (rs *Set) proofOfDeletion(key model.PairKey, pair *pairstate.Pair) expiry.Proof {
	now := rs.snapshot.At
	// Tools send no leader epoch, and neither do some clients. An offset that keeps moving is a client's.
	_, movingSince, keptMoving := pair.Consumer().OffsetChangesAgo(2)
	keptMoving = keptMoving && now.Sub(movingSince) < rs.groups.Retention()
	return rs.groups.ProofOfDeletion(key.Group, expiry.Missing{
		Commit:     pair.ExpiryFacts(key.Topic),
		ByConsumer: pair.LastCommit().HasEpoch() || keptMoving,
		Left:       pair.LacksMember(),
		Written:    rs.writtenBeforeCommit(key, pair),
	}, now)
}

// writtenBeforeCommit returns a lower bound on when a now missing offset was committed: the timestamp of a record below
// that offset. A recent timestamp suggests that the offset was deleted rather than expired. This evidence is weak, so
// the result is unknown unless the offset was still seen a few polls ago.
func (rs *Set) writtenBeforeCommit(key model.PairKey, pair *pairstate.Pair) model.Maybe[model.Instant] {
	offset := pair.Offset()
	removedUnseen := rs.snapshot.At.Sub(offset.ReadAt) > 2*removedEarlierPolls*rs.poll
	// A commit without a leader epoch may come from Kafka's tools. Such a commit need not postpone the offset's expiry,
	// so for a group that must read the topic, a recent record is not accepted as proof of a deletion.
	mayBeOperatorCommit := pair.Required() && !pair.LastCommit().HasEpoch()
	if removedUnseen || mayBeOperatorCommit {
		return model.Maybe[model.Instant]{}
	}
	part := rs.partitionOf(key, offset.Topic)
	if part == nil {
		return model.Maybe[model.Instant]{}
	}
	written := part.State.Log().WrittenBefore(offset.Value)
	// A record that is newer than the last one that the group had read when it was found stopped shows only that a tool
	// has moved the offset, or that the producer's clock is fast.
	if lastRead := pair.LastRead(); lastRead != nil && written.Or(0) > lastRead.Below {
		return model.Known(lastRead.Below)
	}
	return written
}

// markDeletedTogether marks as deleted the missing offsets that another offset's proof of a deletion covers.
func (rs *Set) markDeletedTogether() {
	deletedGroups, deletedTopics := map[string]bool{}, map[model.ReaderKey]bool{}
	for key, proof := range rs.vanished {
		hasVanished := rs.snapshot.Groups[key.Group].Offsets.Len() == 0
		if proof == expiry.GroupProof && hasVanished {
			deletedGroups[key.Group] = true
		}
		if proof != expiry.NoProof {
			deletedTopics[key.Reader()] = true
		}
	}
	for key := range rs.vanished {
		if deletedGroups[key.Group] {
			deletedTopics[key.Reader()] = true
		}
	}
	for reader := range deletedTopics {
		rs.markDeletedOn(reader)
	}
	clear(rs.vanished)
}

// markDeletedOn marks a group's missing offsets on one topic as deleted.
func (rs *Set) markDeletedOn(reader model.ReaderKey) {
	wasLosing := false
	for key, pair := range rs.pairsOn(reader) {
		wasLosing = wasLosing || pair.IsLosing(rs.logs.Get(key.PartitionKey).State.Log(), rs.snapshot.At)
	}
	if g := rs.groups.Get(reader.Group); g != nil && !usesConsumerOffsets(g) {
		wasLosing = false
	}
	for _, pair := range rs.pairsOn(reader) {
		sharesDeletion := wasLosing && pair.SawArrival() && !rs.hasOffsetOn(reader)
		if pair.Expired() || sharesDeletion {
			pair.BecomeDeleted()
		}
		if wasLosing && pair.Offset().Deleted && pair.Deletion() == nil {
			pair.NoteDeletion(rs.snapshot.At)
		}
	}
}

// deletionWouldLookLikeExpiry reports whether the offsets of a stopped group on one topic would count as expired if
// someone deleted them now. It is false for a retired group, whose expiry raises no alert.
func (rs *Set) deletionWouldLookLikeExpiry(entries []Entry) (inDoubt bool) {
	g := entries[0].Group
	if g.HasMembers() || !rs.groups.CanExpire(g.Name) {
		return false
	}
	for _, e := range entries {
		if !e.HasOffset() || e.Pair.Retired() {
			continue
		}
		key := model.PairKey{Group: g.Name, PartitionKey: e.Part.Key}
		if e.Expiry.Known || rs.proofOfDeletion(key, e.Pair) != expiry.NoProof {
			return false
		}
		inDoubt = true
	}
	return inDoubt
}
