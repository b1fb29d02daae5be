package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// Position returns the first offset that the group has yet to read, which may be below the log start. It is the
// committed offset, or else the last known one, or else for a required group the assumed one. Transaction markers
// that follow the offset are left out. No status takes part. q may be nil.
func (q *Pair) Position(p *logstate.Partition) (_ model.Offset, ok bool) {
	switch {
	case q == nil:
		return 0, false
	case q.Assumed():
		return q.offset, q.Required()
	case !q.known, q.removed && q.commit.Deleted():
		return 0, false
	case q.Required() && q.remainder == nil && q.mayBeAtMarkers(p): // a Remainder follows once the log is idle
		return p.Log().End(), true
	}
	return q.remainder.Skip(q.Slowest(p.Log())), true
}

// mayBeAtMarkers reports whether all that is unread are one or two offsets that may be transaction markers.
func (q *Pair) mayBeAtMarkers(p *logstate.Partition) bool {
	l := p.Log()
	unread := l.End() - q.Slowest(l)
	if unread < 1 || unread > maxMarkers || q.offset == 0 || q.share != nil {
		return false
	}
	if last, exact := recordsEnd(p.Leader().Files, l.End()); exact {
		return q.offset >= last
	}
	return endFollowedCommit(l, &q.consumer)
}

// Required reports whether the group must read the topic, whatever its status.
func (q *Pair) Required() bool { return q.rare().required }

// SetRequired says whether the group must read the topic. If so, only transaction markers count as a remainder.
func (q *Pair) SetRequired(required bool) {
	if required != q.Required() {
		q.editRare().required = required
	}
	if required {
		q.remainder.keepOnlyMarkers()
	}
}

// RecallMarkers takes what another process knew: the records after the pair's offset begin at first.
func (q *Pair) RecallMarkers(first model.Offset, l *history.Log) {
	if q.Required() && q.offset <= first && first <= l.End() {
		q.remainder = noMarkersAt(first)
	}
}

// Assumed reports whether the pair has no offset of its own, but one that was given to Assume.
func (q *Pair) Assumed() bool { return q.rare().assumed }

// Assume sets where a required group should begin to read a partition on which it has no offset. Records that are
// deleted already do not count as lost.
func (q *Pair) Assume(p *logstate.Partition, offset model.Offset) {
	if !q.Assumed() {
		q.startOver(p.ID())
		q.counter.counted = p.Log().Start()
		q.editRare().assumed = true
	}
	q.offset = offset
}

// ForgetAssumed undoes Assume.
func (q *Pair) ForgetAssumed() { q.startOver(q.topic) }

// ObserveStillUncommitted takes a poll which shows that an assumed pair has no offset, and returns what it has lost.
func (q *Pair) ObserveStillUncommitted(l *history.Log, now model.Instant) []Loss {
	from := max(q.offset, q.counter.counted)
	q.readAt, q.counter.counted = now, max(q.counter.counted, l.Start())
	if !q.Required() || l.Start() <= from {
		return nil
	}
	return q.count(Loss{At: now, From: from, To: l.Start(), Lost: l.Start() - from})
}

// RecallExpired replaces the pair's offset by one that another process read at readAt, and that is gone now.
func (q *Pair) RecallExpired(topic model.TopicID, offset model.Offset, readAt model.Instant, left bool) {
	counted := max(q.counter.counted, offset)
	q.startOver(topic)
	q.offset, q.readAt, q.known, q.removed = offset, readAt, true, true
	q.counter.started, q.counter.counted, q.activity.Left = true, counted, left
	q.commit.MarkSeen()
	q.consumer.MarkReading()
}

// startOver leaves a pair without an offset. It keeps the loss counters, and whether the group is required.
func (q *Pair) startOver(topic model.TopicID) {
	counters, required := q.counter.Counters, q.Required()
	counters.BelowSince = 0
	*q = Pair{topic: topic, counter: lossCounter{Counters: counters}}
	q.SetRequired(required)
}
