package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// The protect command saves the offsets of required groups, and passes them to Predictor.Require as "last known
// offsets". This file compares those offsets with what the polls show.

// partitionFor returns the partition of an offset that the protect command has saved. It returns nil if the last poll
// cannot be compared with the offset, because the partition was not polled, its topic was re-created, or the group's
// offsets were not read.
func (p *Predictor) partitionFor(lastKnown PairMemory) *partition {
	part := p.partitions.Get(lastKnown.key().PartitionKey)
	if part == nil || part.state.ID() != lastKnown.ID || !offsetsAreKnown(p.snapshot, lastKnown.Group) {
		return nil
	}
	return part
}

// savedAt returns when the protect command saved a group's last known offset.
func (p *Predictor) savedAt(lastKnown PairMemory) model.Instant {
	return p.snapshot.At.Add(-lastKnown.Ago)
}

// recallCommit tells a pair what an offset saved by the protect command adds to the polls: when protect committed the
// offset again after it had expired, and when the offset will expire. It must run before the pair observes the poll.
func (p *Predictor) recallCommit(lastKnown PairMemory) {
	key := lastKnown.key()
	pair, g := p.pairs.get(key), p.groups.Get(key.Group)
	if pair == nil || g == nil {
		return
	}
	if lastKnown.Assumed || p.partitionFor(lastKnown) == nil {
		return
	}
	losses := pair.ObserveRestore(lastKnown.Position, lastKnown.Restored)
	p.losses.record(key, g, losses)
	sameOffset := pair.HasOffset() && pair.Offset().Value == lastKnown.Position
	if sameOffset && pair.Expiry() == 0 {
		pair.SetExpiry(lastKnown.Expires)
	}
}

// recallOffset gives a pair the offset that the protect command has saved if the coordinator has none, and looks for
// losses from before the first poll. It must run after the pair has observed the poll.
func (p *Predictor) recallOffset(lastKnown PairMemory) {
	part := p.partitionFor(lastKnown)
	if part == nil || !part.state.Log().HasOffsets() || p.groups.Deleted(lastKnown.Group) {
		return
	}
	committed := has(p.snapshot.Groups[lastKnown.Group].Offsets, part.key)
	if !committed {
		p.groups.KeepExpired(lastKnown.Group, p.snapshot.At)
	}
	if lastKnown.HadMembers {
		p.groups.MarkJoined(lastKnown.Group)
	}
	if lastKnown.Assumed {
		if !committed {
			p.recallAssumed(lastKnown, part)
		}
		return
	}
	if !committed {
		p.recallMissing(lastKnown, part)
	}
	p.recordUnwatchedSkip(lastKnown, part)
}

// recallAssumed restores the offset from which a group without a commit should begin to read. That offset was chosen
// when the group was first seen, possibly by an earlier process. A pair with an expired offset keeps the expired offset.
func (p *Predictor) recallAssumed(lastKnown PairMemory, part *partition) {
	if pair := p.pairWithoutOffset(lastKnown.key(), part); !pair.Expired() {
		pair.Assume(&part.state, lastKnown.Position)
	}
}

// recallMissing handles an offset that the protect command has saved and the coordinator no longer has. The pair gets
// it as an expired offset, unless the pair's own offset is the same or was read later. An offset that disappeared
// before it could expire is noted as deleted.
func (p *Predictor) recallMissing(lastKnown PairMemory, part *partition) {
	s, savedAt := p.snapshot, p.savedAt(lastKnown)
	pair := p.pairWithoutOffset(lastKnown.key(), part)
	own, logStart := pair.Offset(), part.state.Log().Start()
	// protect saves and commits the log start offset in place of a lower offset, so all lower offsets count as equal.
	differs := max(own.Value, logStart) != max(lastKnown.Position, logStart)
	ownIsOutdated := differs && own.ReadAt < savedAt
	if !own.Known || ownIsOutdated {
		g := s.Groups[lastKnown.Group]
		pair.RecallExpired(lastKnown.ID, lastKnown.Position, savedAt, pairstate.Unsubscribed(&g, lastKnown.Topic))
	}
	// An offset that was saved after the poll began may also have been committed after it, so its absence proves nothing.
	if savedAt < s.Started && p.groups.NotDueYet(lastKnown.Expires, savedAt, s.At) {
		p.deletedNow[groupTopicOf(lastKnown.key())] = true
	}
}

// pairWithoutOffset returns a pair for which the last poll has no offset, restoring or creating it if necessary.
func (p *Predictor) pairWithoutOffset(key model.PairKey, part *partition) *pairstate.Pair {
	if pair := p.pairs.get(key); pair != nil {
		return pair
	}
	if p.saved.pairs[key].ID != part.state.ID() {
		delete(p.saved.pairs, key) // A checkpoint from an earlier topic of this name must not be restored.
	}
	pair := p.pair(key)
	if pair.Offset().Known {
		pair.LastCommit().MarkSeen()
	}
	pair.ObserveNoOffset()
	pair.SetRequired(p.required.mustRead(groupTopicOf(key)))
	return pair
}

// recordUnwatchedSkip records what a group may have skipped between the saving of its last known offset and the first
// poll, when no exporter was watching. It checks each pair once, and only if the state file does not cover that time.
func (p *Predictor) recordUnwatchedSkip(lastKnown PairMemory, part *partition) {
	key, savedAt := lastKnown.key(), p.savedAt(lastKnown)
	unwatched := savedAt < p.firstPoll && savedAt > p.saved.at
	if !unwatched || p.skipChecked[key] {
		return
	}
	p.skipChecked[key] = true
	pair, log := p.pairs.get(key), part.state.Log()
	firstRecord := (*pairstate.Remainder)(lastKnown.Remainder).FirstRecord(lastKnown.Position)
	if pair.Offset().Value == lastKnown.Position {
		// The group has not moved, so the saved knowledge of transaction markers after its offset still holds.
		pair.RecallMarkers(firstRecord, log)
		return
	}
	expires := lastKnown.Expires
	if expires == 0 {
		expires = savedAt.Add(p.groups.Retention())
	}
	mayHaveExpired := expires <= p.firstPoll
	recordsDeleted := firstRecord < log.Start()
	mayHaveReset := pair.HasOffset() && (mayHaveExpired || recordsDeleted)
	if mayHaveReset && !p.losses.hasSkip(key, lastKnown.ID, firstRecord+1) {
		losses := pair.CountUnseenReturn(log, firstRecord, mayHaveExpired, p.snapshot.At)
		p.losses.record(key, p.groups.Get(key.Group), losses)
	}
}

// markDeletedTogether marks all missing offsets of a group on a topic as deleted rather than expired, if one of those
// offsets was just found to be deleted.
func (p *Predictor) markDeletedTogether() {
	for gt := range p.deletedNow {
		for _, part := range p.partitions.Topic(gt.topic) {
			if pair := p.pairs.get(gt.pairKey(part)); pair != nil && pair.Expired() {
				pair.LastCommit().MarkDeleted()
			}
		}
	}
	clear(p.deletedNow)
}
