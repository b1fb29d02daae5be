package predictor

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// LastOffset is a committed offset that the protect command has saved. This file compares such offsets with what the
// polls show.
type LastOffset struct {
	Key     model.PairKey
	TopicID model.TopicID
	Offset  model.Offset
	// Ago is the time from the saving to the poll.
	Ago model.Millis
	// Markers counts the transaction markers that directly follow the offset.
	Markers model.Offset
	// Expires is the earliest time at which the offset may expire, or 0 if that is unknown.
	Expires model.Instant
	// MayExpire estimates that time for a group that was found stopped, and is otherwise 0. It proves no deletion.
	MayExpire model.Instant
	// Restored is when protect committed the offset again after it had expired, or 0.
	Restored model.Instant
	// Assumed is set if the group has never committed on the partition. Offset is then where it should begin to read.
	Assumed bool
	// HadMembers is set if the group has ever had members.
	HadMembers bool
}

// partitionFor returns the partition of an offset that the protect command has saved. It returns nil if the last poll
// cannot be compared with the offset, because the partition was not polled, its topic was re-created, or the group's
// offsets were not read.
func (p *Predictor) partitionFor(lastKnown LastOffset) *partition {
	if !offsetsAreKnown(p.snapshot, lastKnown.Key.Group) {
		return nil
	}
	return p.partitionOf(lastKnown.Key, lastKnown.TopicID)
}

// savedAt returns when the protect command saved a group's last known offset.
func (p *Predictor) savedAt(lastKnown LastOffset) model.Instant {
	return p.snapshot.At.Add(-lastKnown.Ago)
}

// applyLastCommit passes two facts from an offset that the protect command has saved to the group's state on the
// partition: when protect committed the offset again after it had expired (Restored), and when the offset will expire
// (Expires). It must run before that state is updated with the poll.
func (p *Predictor) applyLastCommit(lastKnown LastOffset) {
	key := lastKnown.Key
	pair, g := p.pairs.get(key), p.groups.Get(key.Group)
	if pair == nil || g == nil {
		return
	}
	// An assumed offset was never committed: it is only where a group without a commit should begin to read.
	if lastKnown.Assumed || p.partitionFor(lastKnown) == nil {
		return
	}
	losses := pair.ObserveRestore(lastKnown.Offset, lastKnown.Restored)
	p.recordLosses(key, g, losses)
	p.applyLastExpiry(lastKnown, pair)
}

// applyLastExpiry gives a pair the earliest expiry that the protect command has saved with its offset.
func (p *Predictor) applyLastExpiry(lastKnown LastOffset, pair *pairstate.Pair) {
	sameOffset := pair.HasOffset() && pair.Offset().Value == lastKnown.Offset
	holds := p.groups.SavedExpiryHolds(lastKnown.Key.Group, lastKnown.Expires, p.savedAt(lastKnown))
	if sameOffset && holds && pair.Expiry() == 0 {
		pair.SetExpiry(lastKnown.Expires)
	}
}

// applyLastOffset uses an offset that the protect command has saved as the group's position, if the coordinator has none.
// It also looks for records that the group skipped before the first poll. It must run after the poll has been observed.
func (p *Predictor) applyLastOffset(lastKnown LastOffset) {
	part := p.partitionFor(lastKnown)
	if part == nil || !part.state.Log().HasOffsets() || p.groups.Deleted(lastKnown.Key.Group) {
		return
	}
	committed := p.snapshot.Groups[lastKnown.Key.Group].Offsets.Has(part.key)
	if !committed {
		p.groups.KeepExpired(lastKnown.Key.Group, p.snapshot.At)
	}
	if lastKnown.HadMembers {
		p.groups.MarkJoined(lastKnown.Key.Group)
	}
	// An assumed offset was never committed. It is where a group without a commit should begin to read.
	if lastKnown.Assumed {
		if !committed {
			p.restoreAssumed(lastKnown, part)
		}
		return
	}
	if !committed {
		p.restoreMissing(lastKnown, part)
	}
	if pair := p.pairs.get(lastKnown.Key); pair != nil {
		pair.Consumer().MarkReading() // The protect command saves only the offsets of a group that reads the topic.
		p.applyLastExpiry(lastKnown, pair)
	}
	p.recordUnwatchedSkip(lastKnown, part)
}

// restoreAssumed restores the saved offset from which a group that never committed on a partition should begin to read.
// If the group did commit there and that offset has expired, the expired offset is kept instead.
func (p *Predictor) restoreAssumed(lastKnown LastOffset, part *partition) {
	if pair := p.pairWithoutOffset(lastKnown.Key, part); !pair.Expired() {
		pair.Assume(&part.state, lastKnown.Offset)
	}
}

// restoreMissing handles an offset that the protect command has saved and the coordinator no longer has. That offset
// becomes the group's expired offset, unless the predictor's own last offset is the same or was read later. An offset
// that disappeared before it could expire is noted as deleted.
func (p *Predictor) restoreMissing(lastKnown LastOffset, part *partition) {
	s, savedAt := p.snapshot, p.savedAt(lastKnown)
	pair := p.pairWithoutOffset(lastKnown.Key, part)
	own, logStart := pair.Offset(), part.state.Log().Start()
	// The protect command raises an offset that is below the log start to the log start, so do the same before comparing.
	differs := max(own.Value, logStart) != max(lastKnown.Offset, logStart)
	ownIsOutdated := differs && own.ReadAt < savedAt
	isNews := !own.Known || ownIsOutdated
	if isNews {
		g := s.Groups[lastKnown.Key.Group]
		pair.RestoreExpired(lastKnown.TopicID, lastKnown.Offset, savedAt, lastKnown.Expires, pairstate.Unsubscribed(&g, lastKnown.Key.Topic))
	}
	if savedAt >= s.Started {
		return // The offset may have been committed after the poll read the offsets.
	}
	proof := p.groups.ProofBySavedExpiry(lastKnown.Key.Group, lastKnown.Expires, savedAt, s.At)
	expiredBeforeSaving := lastKnown.Expires != 0 && lastKnown.Expires <= savedAt
	if proof != expiry.NoProof || isNews && !expiredBeforeSaving {
		p.vanished.add(lastKnown.Key, proof)
	}
}

// pairWithoutOffset returns a group's state on a partition where the last poll has no committed offset for it. It
// restores that state from a checkpoint, or creates it, if necessary.
func (p *Predictor) pairWithoutOffset(key model.PairKey, part *partition) *pairstate.Pair {
	if pair := p.pairs.get(key); pair != nil {
		return pair
	}
	if p.saved.pairs[key].ID != part.state.ID() {
		delete(p.saved.pairs, key) // A checkpoint from an earlier topic of this name must not be restored.
	}
	pair := p.pair(key)
	pair.ObserveNoOffset()
	pair.SetRequired(p.rules.mustRead(groupTopicOf(key)))
	return pair
}

// recordUnwatchedSkip records what a group may have skipped while no exporter was watching: between the protect
// command's saving of lastKnown and the first poll. It checks each group and partition once, and only if the state file
// is older than lastKnown.
func (p *Predictor) recordUnwatchedSkip(lastKnown LastOffset, part *partition) {
	key, savedAt := lastKnown.Key, p.savedAt(lastKnown)
	unwatched := savedAt < p.firstPoll && savedAt > p.saved.at
	if !unwatched || p.skipChecked[key] {
		return
	}
	p.skipChecked[key] = true
	pair, log := p.pairs.get(key), part.state.Log()
	// firstRecord is the saved offset, moved past any transaction markers that follow it.
	firstRecord := lastKnown.Offset + max(0, lastKnown.Markers)
	if pair.Offset().Value == lastKnown.Offset {
		// The committed offset is unchanged, so the offsets from it up to firstRecord are still known to hold no records.
		pair.RestoreMarkers(firstRecord, log)
		return
	}
	expires := cmp.Or(lastKnown.Expires, lastKnown.MayExpire, savedAt.Add(p.groups.Retention()))
	mayHaveExpired := expires <= p.firstPoll
	recordsDeleted := firstRecord < log.Start()
	mayHaveReset := pair.HasOffset() && (mayHaveExpired || recordsDeleted)
	if mayHaveReset && !p.losses.HasSkip(key, lastKnown.TopicID, firstRecord+1) {
		// This records a possible skip if the group is now past half of the offsets from firstRecord to the log end.
		losses := pair.CountUnseenReturn(log, firstRecord, mayHaveExpired, p.snapshot.At)
		p.recordLosses(key, p.groups.Get(key.Group), losses)
	}
}
