package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// Position returns the first offset that the group has yet to read, which may be below the log start. That is the
// committed offset, or else the expired one. For a group that must read the topic (Required) and has never committed,
// it is the offset given to Assume. Transaction markers that follow the offset are passed over. The result does not
// depend on whether the group still uses the offset. ok is false if the group has no position. q may be nil.
func (q *Pair) Position(part *logstate.Partition) (_ model.Offset, ok bool) {
	if q == nil {
		return 0, false
	}
	if q.Assumed() {
		return q.offset, q.AwaitsFirstCommit()
	}
	deleted := q.offsetRemoved && q.commit.Deleted()
	if !q.offsetKnown || deleted {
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
// holds if q.remainder marks where the trailing markers end, and the group must read the topic (Required). For any
// other group, q.remainder may also pass over offsets that could be records.
func (q *Pair) hasSkippedMarkers() bool { return q.Required() && q.remainder != nil }

// Required reports whether the group must read the topic, so that its unread records matter even if it looks abandoned.
func (q *Pair) Required() bool { return q.rare().required }

// SetRequired records whether the group must read the topic. If so, the offsets at the log end that are written off as
// no records (q.remainder) are cut down to transaction markers, so that every possible record counts as unread.
func (q *Pair) SetRequired(required bool) {
	if required != q.Required() {
		q.editRare().required = required
	}
	if required {
		q.remainder.keepOnlyMarkers()
	}
}

// RecallMarkers adopts what another exporter process had saved: that only transaction markers lie between the group's
// offset and firstRecord. It does nothing unless the group must read the topic (Required), and firstRecord lies between
// that offset and the log end.
func (q *Pair) RecallMarkers(firstRecord model.Offset, log *history.Log) {
	if q.Required() && q.offset <= firstRecord && firstRecord <= log.End() {
		q.remainder = recordsBeginAt(firstRecord)
	}
}

// Assumed reports whether the pair has no committed offset, and uses the offset that was given to Assume instead.
func (q *Pair) Assumed() bool { return q.is(Uncommitted) || q.is(Added) }

// Assume sets where a group that must read the topic should begin, on a partition on which it has no committed offset.
// Records that are deleted already do not count as lost.
func (q *Pair) Assume(part *logstate.Partition, offset model.Offset) {
	if !q.Assumed() {
		q.startOver(part.ID())
		q.counter.countedUpTo = part.Log().Start()
		q.editRare().invalid = Uncommitted
	}
	q.offset = offset
}

// AssumeAdded is Assume for a partition that was just added to a topic which the group reads, whether or not it is required to.
func (q *Pair) AssumeAdded(part *logstate.Partition) {
	q.Assume(part, part.Log().Start())
	q.editRare().invalid = Added
}

// AwaitsFirstCommit reports whether the group is expected to read from an assumed offset.
func (q *Pair) AwaitsFirstCommit() bool { return q.Assumed() && (q.Required() || q.is(Added)) }

// ForgetAssumed drops the starting offset that Assume has set, and leaves the pair without an offset.
func (q *Pair) ForgetAssumed() { q.startOver(q.topic) }

// ObserveStillUncommitted records that a poll found no committed offset for a pair that only has a starting offset from
// Assume. If AwaitsFirstCommit holds, it counts and returns the records from that offset on that were
// newly deleted.
func (q *Pair) ObserveStillUncommitted(log *history.Log, now model.Instant) []Loss {
	from := max(q.offset, q.counter.countedUpTo)
	q.readAt = now
	q.counter.markCountedUpTo(log.Start())
	if !q.AwaitsFirstCommit() || log.Start() <= from {
		return nil
	}
	return q.countLoss(Loss{At: now, From: from, To: log.Start(), Lost: log.Start() - from})
}

// RecallExpired gives the pair an offset that another exporter process fetched at readAt and saved, and that has since
// expired. The parameter left says whether the group has stopped reading this topic.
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
// the last loss, and whether the group must read the topic.
func (q *Pair) startOver(topic model.TopicID) {
	required := q.Required()
	counters := q.counter.Counters
	counters.BelowSince = 0
	*q = Pair{topic: topic, counter: lossCounter{Counters: counters}}
	q.SetRequired(required)
}
