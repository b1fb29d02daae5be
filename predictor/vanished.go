package predictor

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
func (p *Predictor) observeNoOffset(key model.PairKey, pair *pairstate.Pair) {
	pair.SetRequired(p.rules.mustRead(groupTopicOf(key)))
	isCleared, proof := p.isClearedByMember(key, pair), expiry.NoProof
	if pair.HasOffset() && !isCleared {
		proof = p.proofOfDeletion(key, pair)
		p.vanished.add(key, proof)
	}
	pair.ObserveNoOffset()
	switch {
	case isCleared:
		pair.BecomeCleared()
	case proof != expiry.NoProof:
		pair.BecomeDeleted()
	}
	if pair.Required() && pair.Expired() && p.groups.Get(key.Group) != nil {
		p.groups.KeepExpired(key.Group, p.snapshot.At)
	}
}

// isClearedByMember reports whether an offset has just vanished that was out of range, while members subscribe to its topic.
// Kafka neither expires such an offset, nor lets a tool delete it.
func (p *Predictor) isClearedByMember(key model.PairKey, pair *pairstate.Pair) bool {
	if !pair.HasOffset() {
		return false
	}
	part, g := p.partitionOf(key, pair.Offset().Topic), p.snapshot.Groups[key.Group]
	return part != nil && pairstate.Subscribed(&g, key.Topic) && pair.Offset().Value < part.state.Log().Start()
}

// proofOfDeletion returns what would show that a pair's offset was deleted, if it were missing at the last poll.
func (p *Predictor) proofOfDeletion(key model.PairKey, pair *pairstate.Pair) expiry.Proof {
	now := p.snapshot.At
	// Tools send no leader epoch, and neither do some clients. An offset that keeps moving is a client's.
	_, movingSince, keptMoving := pair.Consumer().OffsetChangesAgo(2)
	keptMoving = keptMoving && now.Sub(movingSince) < p.groups.Retention()
	return p.groups.ProofOfDeletion(key.Group, expiry.Missing{
		Commit:     pair.ExpiryFacts(key.Topic),
		ByConsumer: pair.LastCommit().HasEpoch() || keptMoving,
		Left:       pair.Activity().Left,
		Written:    p.writtenBeforeCommit(key, pair),
	}, now)
}

// writtenBeforeCommit returns a lower bound on when a now missing offset was committed: the timestamp of a record below
// that offset. A recent timestamp suggests that the offset was deleted rather than expired. This evidence is weak, so
// the result is unknown unless the offset was still seen a few polls ago.
func (p *Predictor) writtenBeforeCommit(key model.PairKey, pair *pairstate.Pair) model.Maybe[model.Instant] {
	offset := pair.Offset()
	removedUnseen := p.snapshot.At.Sub(offset.ReadAt) > 2*removedEarlierPolls*p.cfg.Poll
	// A commit without a leader epoch may come from Kafka's tools. Such a commit need not postpone the offset's expiry,
	// so for a group that must read the topic, a recent record is not accepted as proof of a deletion.
	mayBeOperatorCommit := pair.Required() && !pair.LastCommit().HasEpoch()
	if removedUnseen || mayBeOperatorCommit {
		return model.Maybe[model.Instant]{}
	}
	part := p.partitionOf(key, offset.Topic)
	if part == nil {
		return model.Maybe[model.Instant]{}
	}
	written := part.state.Log().WrittenBefore(offset.Value)
	// A record that is newer than the last one that the group had read when it was found stopped shows only that a tool
	// has moved the offset, or that the producer's clock is fast.
	if lastRead := pair.LastRead(); lastRead != nil && written.Or(0) > lastRead.Below {
		return model.Known(lastRead.Below)
	}
	return written
}

// markDeletedTogether marks as deleted the missing offsets that another offset's proof of a deletion covers.
func (p *Predictor) markDeletedTogether() {
	deletedGroups, deletedTopics := map[string]bool{}, map[groupTopic]bool{}
	for key, proof := range p.vanished {
		hasVanished := p.snapshot.Groups[key.Group].Offsets.Len() == 0
		if proof == expiry.GroupProof && hasVanished {
			deletedGroups[key.Group] = true
		}
		if proof != expiry.NoProof {
			deletedTopics[groupTopicOf(key)] = true
		}
	}
	for key := range p.vanished {
		if deletedGroups[key.Group] {
			deletedTopics[groupTopicOf(key)] = true
		}
	}
	for gt := range deletedTopics {
		for _, part := range p.partitions.Topic(gt.topic) {
			if pair := p.pairs.get(gt.pairKey(part)); pair != nil && pair.Expired() {
				pair.BecomeDeleted()
			}
		}
	}
	clear(p.vanished)
}

// deletionWouldLookLikeExpiry reports whether the offsets of a stopped group on one topic would count as expired if
// someone deleted them now. It is false for a retired group, whose expiry raises no alert.
func (p *Predictor) deletionWouldLookLikeExpiry(entries []entry) (inDoubt bool) {
	g := entries[0].group
	if g.HasMembers() || !p.groups.CanExpire(g.Name) {
		return false
	}
	for _, e := range entries {
		if !e.hasOffset() || retired(e.pair) {
			continue
		}
		key := model.PairKey{Group: g.Name, PartitionKey: e.part.key}
		if e.offsetExpiresKnown || p.proofOfDeletion(key, e.pair) != expiry.NoProof {
			return false
		}
		inDoubt = true
	}
	return inDoubt
}
