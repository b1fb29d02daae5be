package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// Position returns the first offset that the group has yet to read, which may be below the log start. That is the
// committed offset, or else the expired one. Before the first commit, it is the assumed offset; see
// [assumption]. Transaction markers that follow the offset are passed over. The result does not
// depend on whether the group still uses the offset. ok is false if the group has no position. q may be nil.
func (q *Pair) Position(part *logstate.Partition) (_ model.Offset, ok bool) {
	if q == nil {
		return 0, false
	}
	if q.Assumed() {
		return q.offset, q.AwaitsFirstCommit() && !q.hasOnlyRemainder(part.Log())
	}
	if q.state == noOffset || q.state == deleted {
		return 0, false
	}
	// Trailing transaction markers are recorded in q.remainder only once the log is idle. For a group that must read
	// the topic, likely markers are passed over even before that.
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
	if !q.canStopBeforeMarkers() {
		return false
	}
	if endOfRecords, exact := recordsEnd(part.Leader().Files, log.End()); exact {
		return q.offset >= endOfRecords
	}
	return grewSoonAfterCommit(log, &q.consumer)
}

// canStopBeforeMarkers reports whether the pair's offset can be that of a transaction marker. Offset 0 is always a record, and
// for a share group the broker counts the unacknowledged offsets itself.
func (q *Pair) canStopBeforeMarkers() bool { return q.offset != 0 && q.share == nil }

// hasSkippedMarkers reports whether the next offset to read is known to be a record, and not a transaction marker. That
// holds if q.remainder marks where the trailing markers end, and the group must read the topic or has a lone record. For any
// other group, q.remainder may also pass over offsets that could be records.
func (q *Pair) hasSkippedMarkers() bool {
	return q.Required() && q.remainder != nil || q.HasLoneRecord()
}

// Required reports whether the group must read the topic, so that its unread records matter even if it looks abandoned.
func (q *Pair) Required() bool { return q.rare().required }

// SetRequired records whether the group must read the topic. If so, the offsets at the log end that are written off as
// no records (q.remainder) are cut down to transaction markers, so that every possible record counts as unread.
func (q *Pair) SetRequired(required bool) {
	if required != q.Required() {
		q.editRare().required = required
		q.chooseAssumedOffset()
	}
	if required {
		q.remainder.keepOnlyMarkers()
	}
}

// SetStartsAtEarliest records whether the operator has said that the group's auto.offset.reset is earliest.
func (q *Pair) SetStartsAtEarliest(earliest bool) {
	if earliest != q.rare().startsAtEarliest {
		q.editRare().startsAtEarliest = earliest
	}
}

// RestoreMarkers adopts what another exporter process had saved: that only transaction markers lie between the group's
// offset and firstRecord. It does nothing unless the group must read the topic (Required), and firstRecord lies between
// that offset and the log end.
func (q *Pair) RestoreMarkers(firstRecord model.Offset, log *history.Log) {
	if q.Required() && q.offset <= firstRecord && firstRecord <= log.End() {
		q.remainder = recordsBeginAt(firstRecord)
	}
}

// RestoreExpired gives the pair an offset that another exporter process fetched at readAt and saved, and that has since
// expired. dueAt is the earliest time of that expiry, or 0. The parameter left says whether the group has stopped reading this topic.
func (q *Pair) RestoreExpired(topic model.TopicID, offset model.Offset, readAt, dueAt model.Instant, left bool) {
	q.startOverAt(topic, offset, readAt, q.commit.HasEpoch())
	q.becomeExpired(dueAt)
	q.activity.Left = left
}

// startOverAt is startOver for a pair that goes on from an offset, which a consumer is known to have used until readAt.
func (q *Pair) startOverAt(topic model.TopicID, offset model.Offset, readAt model.Instant, hasEpoch bool) {
	counted := max(q.counter.countedUpTo, offset)
	q.startOver(topic)
	q.offset, q.readAt = offset, readAt
	q.counter.setBaseline(counted)
	q.commit.MarkSeen(hasEpoch)
	q.consumer.MarkReading()
}

// startOver leaves the pair on the given topic without an offset. It keeps only the totals of its losses, the time of
// the last loss, and whether the group must read the topic.
func (q *Pair) startOver(topic model.TopicID) {
	required := q.Required()
	counters := q.counter.Counters
	counters.BelowSince = 0
	*q = Pair{topic: topic, counter: lossCounter{Counters: counters}}
	q.SetRequired(required)
}
