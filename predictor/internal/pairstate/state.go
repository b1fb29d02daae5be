package pairstate

import (
	"kafka-retention-exporter/model"
)

// offsetState says what the offset of a Pair is. Only the transitions in this file set it:
//
//	becomeCommitted  any state -> committed
//	becomeExpired    noOffset or committed -> expired, assumed -> assumedExpired
//	BecomeCleared    expired -> cleared
//	BecomeDeleted    expired, cleared, assumed or assumedExpired -> deleted
//	becomeAssumed    any state -> assumed
//	becomeUnknown    any state -> noOffset
//	becomeSaved      noOffset -> the state of a checkpoint
//
// Invariant: the pair has an assumption exactly in the states assumed and assumedExpired.
type offsetState uint8

const (
	noOffset       offsetState = iota // No offset is known.
	assumed                           // The group has never committed here. The offset is where it should begin.
	committed                         // The coordinator had the offset when it was last asked.
	expired                           // The coordinator has removed the offset, and nothing shows that it was not due.
	assumedExpired                    // The offset was assumed, and the group's offsets on the topic have expired.
	cleared                           // A member has removed the offset, because it was out of range.
	deleted                           // The offset was removed before it could expire, so the group has no position.
)

// HasOffset reports whether the coordinator had an offset when it was last asked.
func (q *Pair) HasOffset() bool { return q.state == committed }

// Assumed reports whether the pair has no committed offset, and uses an assumed one instead.
func (q *Pair) Assumed() bool { return q.state == assumed }

// NeverCommitted reports whether the pair's offset is an assumed one, even if that has expired.
func (q *Pair) NeverCommitted() bool { return q.state == assumed || q.state == assumedExpired }

// Expired reports whether the offset is gone but is still the group's position. A share group has no such position.
func (q *Pair) Expired() bool { return q.IsRemoved() && q.state != deleted && q.share == nil }

// Cleared reports whether a member has removed the offset.
func (q *Pair) Cleared() bool { return q.state == cleared }

// IsRemoved reports whether the pair remembers an offset that the coordinator no longer has.
func (q *Pair) IsRemoved() bool {
	return q.state == expired || q.state == assumedExpired || q.state == cleared || q.state == deleted
}

// hasOrHadOffset reports whether the pair's offset is a committed or a removed one.
func (q *Pair) hasOrHadOffset() bool { return q.HasOffset() || q.IsRemoved() }

// becomeCommitted stores an offset that the coordinator has.
func (q *Pair) becomeCommitted(offset model.Offset, from origin) {
	q.state, q.offset = committed, offset
	if q.uncommon != nil || from != ownLog {
		rare := q.editRare()
		rare.origin, rare.assumption, rare.deletion, rare.unfollowed = from, nil, nil, false
	}
}

// becomeExpired keeps the offset as the group's position. dueAt is the earliest time at which it could expire. If that is 0, the
// expiry cannot be told from a deletion, and pages only for a required group.
func (q *Pair) becomeExpired(dueAt model.Instant) {
	if q.NeverCommitted() {
		q.state = assumedExpired
	} else {
		q.state = expired
	}
	q.SetExpiry(dueAt)
}

// BecomeCleared records that a member has removed the offset, because it was out of range. KafkaJS does that by committing -1.
func (q *Pair) BecomeCleared() {
	q.state = cleared
	q.editRare().origin = ownLog
}

// BecomeDeleted records that the offset was removed before it could expire.
func (q *Pair) BecomeDeleted() {
	q.state = deleted
	if q.uncommon != nil {
		q.uncommon.assumption, q.uncommon.overshoot = nil, nil
	}
}

// becomeAssumed makes the pair use an assumed offset.
func (q *Pair) becomeAssumed(a *assumption) {
	q.state = assumed
	q.editRare().assumption = a
	q.chooseAssumedOffset()
}

// becomeUnknown leaves the pair without an offset.
func (q *Pair) becomeUnknown() {
	q.state = noOffset
	if q.uncommon != nil {
		q.uncommon.assumption = nil
	}
}

// becomeSaved gives a new pair the offset and the state of a checkpoint.
func (q *Pair) becomeSaved(s *Saved, readAt model.Instant) {
	a := s.assumption()
	if s.NoOffset && a == nil {
		return
	}
	q.offset, q.readAt = s.Position, readAt
	switch {
	case s.NoOffset:
		q.becomeAssumed(a)
	case !s.Expired && s.TopicDeleted == 0:
		q.state = committed
	case s.Deleted:
		q.state = deleted
	case s.Cleared:
		q.state = cleared
	case a != nil:
		q.becomeAssumed(a)
		q.becomeExpired(max(0, s.Expires))
	default:
		q.state = expired
	}
}
