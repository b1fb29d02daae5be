package readers

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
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
func (rs *Set) partitionFor(lastKnown LastOffset) *logs.Partition {
	if !offsetsAreKnown(rs.snapshot, lastKnown.Key.Group) {
		return nil
	}
	return rs.partitionOf(lastKnown.Key, lastKnown.TopicID)
}

// savedAt returns when the protect command saved a group's last known offset.
func (rs *Set) savedAt(lastKnown LastOffset) model.Instant {
	return rs.snapshot.At.Add(-lastKnown.Ago)
}

// applyLastCommit passes two facts from an offset that the protect command has saved to the group's state on the
// partition: when protect committed the offset again after it had expired (Restored), and when the offset will expire
// (Expires). It must run before that state is updated with the poll.
func (rs *Set) applyLastCommit(lastKnown LastOffset) {
	key := lastKnown.Key
	pair, g := rs.pairs.get(key), rs.groups.Get(key.Group)
	if pair == nil || g == nil {
		return
	}
	// An assumed offset was never committed: it is only where a group without a commit should begin to read.
	if lastKnown.Assumed || rs.partitionFor(lastKnown) == nil {
		return
	}
	losses := pair.ObserveRestore(lastKnown.Offset, lastKnown.Restored)
	rs.recordLosses(key, g, losses)
	rs.applyLastExpiry(lastKnown, pair)
}

// applyLastExpiry gives a pair the earliest expiry that the protect command has saved with its offset.
func (rs *Set) applyLastExpiry(lastKnown LastOffset, pair *pairstate.Pair) {
	sameOffset := pair.HasOffset() && pair.OffsetValue() == lastKnown.Offset
	holds := rs.groups.SavedExpiryHolds(lastKnown.Key.Group, lastKnown.Expires, rs.savedAt(lastKnown))
	if sameOffset && holds && pair.Expiry() == 0 {
		pair.SetExpiry(lastKnown.Expires)
	}
}

// applyLastOffset uses an offset that the protect command has saved as the group's position, if the coordinator has none.
// It also looks for records that the group skipped before the first poll. It must run after the poll has been observed.
func (rs *Set) applyLastOffset(lastKnown LastOffset) {
	part := rs.partitionFor(lastKnown)
	if part == nil || !part.State.Log().HasOffsets() || rs.groups.Deleted(lastKnown.Key.Group) {
		return
	}
	committed := rs.snapshot.Groups[lastKnown.Key.Group].Offsets.Has(part.Key)
	if !committed {
		rs.groups.KeepExpired(lastKnown.Key.Group, rs.snapshot.At)
	}
	if lastKnown.HadMembers {
		rs.groups.MarkJoined(lastKnown.Key.Group)
	}
	// An assumed offset was never committed. It is where a group without a commit should begin to read.
	if lastKnown.Assumed {
		if !committed {
			rs.restoreAssumed(lastKnown, part)
		}
		return
	}
	if !committed {
		rs.restoreMissing(lastKnown, part)
	}
	if pair := rs.pairs.get(lastKnown.Key); pair != nil {
		pair.Consumer().MarkReading() // The protect command saves only the offsets of a group that reads the topic.
		rs.applyLastExpiry(lastKnown, pair)
	}
	rs.recordUnwatchedSkip(lastKnown, part)
}

// restoreAssumed restores the saved offset from which a group that never committed on a partition should begin to read.
// If the group did commit there and that offset has expired, the expired offset is kept instead.
func (rs *Set) restoreAssumed(lastKnown LastOffset, part *logs.Partition) {
	if pair := rs.pairWithoutOffset(lastKnown.Key, part); !pair.Expired() {
		pair.Assume(&part.State, lastKnown.Offset)
	}
}

// restoreMissing handles an offset that the protect command has saved and the coordinator no longer has. That offset
// becomes the group's expired offset, unless the predictor's own last offset is the same or was read later. An offset
// that disappeared before it could expire is noted as deleted.
func (rs *Set) restoreMissing(lastKnown LastOffset, part *logs.Partition) {
	s, savedAt := rs.snapshot, rs.savedAt(lastKnown)
	pair := rs.pairWithoutOffset(lastKnown.Key, part)
	own, logStart := pair.Offset(), part.State.Log().Start()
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
	proof := rs.groups.ProofBySavedExpiry(lastKnown.Key.Group, lastKnown.Expires, savedAt, s.At)
	expiredBeforeSaving := lastKnown.Expires != 0 && lastKnown.Expires <= savedAt
	if proof != expiry.NoProof || isNews && !expiredBeforeSaving {
		rs.vanished.add(lastKnown.Key, proof)
	}
}

// pairWithoutOffset returns a group's state on a partition where the last poll has no committed offset for it. It
// restores that state from a checkpoint, or creates it, if necessary.
func (rs *Set) pairWithoutOffset(key model.PairKey, part *logs.Partition) *pairstate.Pair {
	if pair := rs.pairs.get(key); pair != nil {
		return pair
	}
	if rs.saved.pairs[key].ID != part.State.ID() {
		delete(rs.saved.pairs, key) // A checkpoint from an earlier topic of this name must not be restored.
	}
	pair := rs.track(key)
	pair.ObserveNoOffset()
	pair.SetRequired(rs.rules.mustRead(key.Reader()))
	return pair
}

// recordUnwatchedSkip records what a group may have skipped while no exporter was watching: between the protect
// command's saving of lastKnown and the first poll. It checks each group and partition once, and only if the state file
// is older than lastKnown.
func (rs *Set) recordUnwatchedSkip(lastKnown LastOffset, part *logs.Partition) {
	key, savedAt := lastKnown.Key, rs.savedAt(lastKnown)
	unwatched := savedAt < rs.firstPoll && savedAt > rs.saved.at
	if !unwatched || rs.skipChecked[key] {
		return
	}
	rs.skipChecked[key] = true
	pair, log := rs.pairs.get(key), part.State.Log()
	// firstRecord is the saved offset, moved past any transaction markers that follow it.
	firstRecord := lastKnown.Offset + max(0, lastKnown.Markers)
	if pair.OffsetValue() == lastKnown.Offset {
		// The committed offset is unchanged, so the offsets from it up to firstRecord are still known to hold no records.
		pair.RestoreMarkers(firstRecord, log)
		return
	}
	expires := cmp.Or(lastKnown.Expires, lastKnown.MayExpire, savedAt.Add(rs.groups.Retention()))
	mayHaveExpired := expires <= rs.firstPoll
	recordsDeleted := firstRecord < log.Start()
	mayHaveReset := pair.HasOffset() && (mayHaveExpired || recordsDeleted)
	if mayHaveReset && !rs.losses.HasSkip(key, lastKnown.TopicID, firstRecord+1) {
		// This records a possible skip if the group is now past half of the offsets from firstRecord to the log end.
		losses := pair.CountUnseenReturn(log, firstRecord, mayHaveExpired, rs.snapshot.At)
		rs.recordLosses(key, rs.groups.Get(key.Group), losses)
	}
}
