package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// This file compares the last known offsets that were given to Require with what the polls show.

// partitionFor returns the partition of a last known offset, or nil if the last poll cannot be compared with it.
func (p *Predictor) partitionFor(m PairMemory) *partition {
	part := p.partitions.Get(m.key().PartitionKey)
	if part == nil || part.state.ID() != m.ID || !offsetsAreKnown(p.snapshot, m.Group) {
		return nil
	}
	return part
}

// savedAt returns when a last known offset was saved.
func (p *Predictor) savedAt(m PairMemory) model.Instant { return p.snapshot.At.Add(-m.Ago) }

// recallCommit tells a pair, before it takes the poll, when protect has committed its offset and when that is due.
func (p *Predictor) recallCommit(m PairMemory) {
	q, g := p.pairs.get(m.key()), p.groups.Get(m.Group)
	if q == nil || g == nil || m.Assumed || p.partitionFor(m) == nil {
		return
	}
	p.losses.record(m.key(), g, q.ObserveRestore(m.Position, m.Restored))
	if q.HasOffset() && q.Offset().Value == m.Position && q.Expiry() == 0 {
		q.SetExpiry(m.Expires)
	}
}

// recallOffset completes a pair with its last known offset, after it has taken the poll.
func (p *Predictor) recallOffset(m PairMemory) {
	part := p.partitionFor(m)
	if part == nil || !part.state.Log().HasOffsets() || p.groups.Deleted(m.Group) {
		return
	}
	committed := has(p.snapshot.Groups[m.Group].Offsets, part.key)
	if !committed {
		p.groups.KeepExpired(m.Group, p.snapshot.At)
	}
	if m.HadMembers {
		p.groups.MarkJoined(m.Group)
	}
	switch {
	case m.Assumed && !committed:
		p.recallAssumed(m, part)
	case m.Assumed:
	case !committed:
		p.recallMissing(m, part)
		fallthrough
	default:
		p.compareOnce(m, part)
	}
}

// recallAssumed takes the offset that was assumed when the group was first seen, which may be before this process began.
func (p *Predictor) recallAssumed(m PairMemory, part *partition) {
	if q := p.pairWithoutOffset(m.key(), part); !q.Expired() {
		q.Assume(&part.state, m.Position)
	}
}

// recallMissing takes an offset that the coordinator no longer has. If it went before it was due, it was deleted.
func (p *Predictor) recallMissing(m PairMemory, part *partition) {
	s, savedAt := p.snapshot, p.savedAt(m)
	q, start := p.pairWithoutOffset(m.key(), part), part.state.Log().Start()
	own := q.Offset()
	// protect saves and commits the log start in place of a lower offset.
	differs := max(own.Value, start) != max(m.Position, start)
	if !own.Known || differs && own.ReadAt < savedAt {
		g := s.Groups[m.Group]
		q.RecallExpired(m.ID, m.Position, savedAt, pairstate.Unsubscribed(&g, m.Topic))
	}
	// An offset that was saved after the poll began may have been committed after it, too.
	if savedAt < s.Started && p.groups.NotDueYet(m.Expires, savedAt, s.At) {
		p.deletedNow[groupTopicOf(m.key())] = true
	}
}

// pairWithoutOffset returns a pair for which the last poll has no offset, restoring or creating it if necessary.
func (p *Predictor) pairWithoutOffset(key model.PairKey, part *partition) *pairstate.Pair {
	if q := p.pairs.get(key); q != nil {
		return q
	}
	if p.saved.pairs[key].ID != part.state.ID() {
		delete(p.saved.pairs, key)
	}
	q := p.pair(key)
	if q.Offset().Known {
		q.LastCommit().MarkSeen()
	}
	q.ObserveNoOffset()
	q.SetRequired(p.required.holds(groupTopicOf(key)))
	return q
}

// compareOnce finds what has happened to an offset between its saving and the first poll, unless the state file covers
// that time.
func (p *Predictor) compareOnce(m PairMemory, part *partition) {
	key, savedAt := m.key(), p.savedAt(m)
	if savedAt >= p.firstPoll || savedAt <= p.saved.at || p.compared[key] {
		return
	}
	p.compared[key] = true
	q, l := p.pairs.get(key), part.state.Log()
	firstRecord := (*pairstate.Remainder)(m.Remainder).FirstRecord(m.Position)
	if q.Offset().Value == m.Position {
		q.RecallMarkers(firstRecord, l)
		return
	}
	due := m.Expires
	if due == 0 {
		due = savedAt.Add(p.groups.Retention())
	}
	wasDue, wasDeleted := due <= p.firstPoll, firstRecord < l.Start()
	if q.HasOffset() && (wasDue || wasDeleted) && !p.losses.hasSkip(key, m.ID, firstRecord+1) {
		p.losses.record(key, p.groups.Get(m.Group), q.CountUnseenReturn(l, firstRecord, wasDue, p.snapshot.At))
	}
}

// markDeletedTogether marks all missing offsets of a group on a topic as deleted, if one of them has just been.
func (p *Predictor) markDeletedTogether() {
	for on := range p.deletedNow {
		for _, part := range p.partitions.Topic(on.topic) {
			if q := p.pairs.get(on.pairKey(part)); q != nil && q.Expired() {
				q.LastCommit().MarkDeleted()
			}
		}
	}
	clear(p.deletedNow)
}
