package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// Position returns the first offset that the group has yet to read, which may be below the log start. That is the
// committed offset, or else the last known offset, or else for a required group the assumed offset. Transaction markers
// that follow the offset are left out. The result does not depend on whether the group still uses the offset. ok is
// false if the group has no position. q may be nil.
func (q *Pair) Position(part *logstate.Partition) (_ model.Offset, ok bool) {
	if q == nil {
		return 0, false
	}
	if q.Assumed() {
		return q.offset, q.Required()
	}
	deleted := q.offsetRemoved && q.commit.Deleted()
	if !q.offsetKnown || deleted {
		return 0, false
	}
	// A Remainder is recorded only once the log is idle. A required group's markers are left out before that too.
	if q.Required() && q.remainder == nil && q.mayBeAtMarkers(part) {
		return part.Log().End(), true
	}
	return q.remainder.NextToRead(q.SlowestOffset(part.Log())), true
}

// mayBeAtMarkers reports whether the only unread offsets are one or two that may be transaction markers.
func (q *Pair) mayBeAtMarkers(part *logstate.Partition) bool {
	log := part.Log()
	unread := log.End() - q.SlowestOffset(log)
	if unread < 1 || unread > maxMarkers {
		return false
	}
	if q.offset == 0 || q.share != nil { // A log begins with a record, and share groups have their own count.
		return false
	}
	if endOfRecords, exact := recordsEnd(part.Leader().Files, log.End()); exact {
		return q.offset >= endOfRecords
	}
	return grewSoonAfterCommit(log, &q.consumer)
}

// hasSkippedMarkers reports whether the pair's position has left all transaction markers behind, so that the next
// offset is a record. That holds for a required group with a Remainder, because the Remainder of such a group covers
// only markers.
func (q *Pair) hasSkippedMarkers() bool { return q.Required() && q.remainder != nil }

// Required reports whether the group must read the topic, whatever its status.
func (q *Pair) Required() bool { return q.rare().required }

// SetRequired records whether the group must read the topic. If so, only transaction markers count as a Remainder.
func (q *Pair) SetRequired(required bool) {
	if required != q.Required() {
		q.editRare().required = required
	}
	if required {
		q.remainder.keepOnlyMarkers()
	}
}

// RecallMarkers adopts what another process knew of a required group: that only transaction markers lie between its
// offset and firstRecord. It does nothing for any other group, or if firstRecord is below the offset or beyond the log.
func (q *Pair) RecallMarkers(firstRecord model.Offset, log *history.Log) {
	if q.Required() && q.offset <= firstRecord && firstRecord <= log.End() {
		q.remainder = recordsBeginAt(firstRecord)
	}
}

// Assumed reports whether the pair has no committed offset, and uses the offset that was given to Assume instead.
func (q *Pair) Assumed() bool { return q.rare().assumed }

// Assume sets where a required group should begin to read a partition on which it has no offset. Records that are
// deleted already do not count as lost.
func (q *Pair) Assume(part *logstate.Partition, offset model.Offset) {
	if !q.Assumed() {
		q.startOver(part.ID())
		q.counter.countedUpTo = part.Log().Start()
		q.editRare().assumed = true
	}
	q.offset = offset
}

// ForgetAssumed undoes Assume, and leaves the pair without an offset.
func (q *Pair) ForgetAssumed() { q.startOver(q.topic) }

// ObserveStillUncommitted records that a poll found no committed offset for a pair with an assumed offset. If the group
// is required, it counts and returns the records from the assumed offset on that were newly deleted.
func (q *Pair) ObserveStillUncommitted(log *history.Log, now model.Instant) []Loss {
	from := max(q.offset, q.counter.countedUpTo)
	q.readAt = now
	q.counter.markCountedUpTo(log.Start())
	if !q.Required() || log.Start() <= from {
		return nil
	}
	return q.countLoss(Loss{At: now, From: from, To: log.Start(), Lost: log.Start() - from})
}

// RecallExpired gives the pair an offset that another process read at readAt, and that has since expired. The parameter
// left says whether the group has gone on without this topic.
func (q *Pair) RecallExpired(topic model.TopicID, offset model.Offset, readAt model.Instant, left bool) {
	counted := max(q.counter.countedUpTo, offset)
	q.startOver(topic)
	q.offset, q.readAt = offset, readAt
	q.offsetKnown = true
	q.offsetRemoved = true
	q.counter.setBaseline(counted)
	q.activity.Left = left
	q.commit.MarkSeen()
	q.consumer.MarkReading()
}

// startOver leaves the pair on the given topic without an offset. It keeps only the totals of its losses, the time of
// the last loss, and whether the group is required.
func (q *Pair) startOver(topic model.TopicID) {
	required := q.Required()
	counters := q.counter.Counters
	counters.BelowSince = 0
	*q = Pair{topic: topic, counter: lossCounter{Counters: counters}}
	q.SetRequired(required)
}
