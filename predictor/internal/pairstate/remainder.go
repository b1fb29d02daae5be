package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/history"
)

// Remainder describes the offsets between a committed offset and the end of a log that went idle. A client that commits
// "last record + 1" never commits past trailing transaction markers or aborted records, so those offsets look unread. A
// Remainder is saved in the state file.
//
// A pair gets a Remainder when the leader's files show that no record is unread, or when a running consumer leaves a
// few offsets unread on an idle log. The Remainder covers all that is unread while the log ends at End, and is Followed
// once the log has grown. It is dropped when the committed offset changes or the log is truncated below End.
//
// Invariant: committed offset <= NoRecordsBelow <= End.
type Remainder struct {
	End model.Offset `json:"e"` // End is the high watermark of the idle log.
	// Deleting the offsets below NoRecordsBelow is no loss. The offsets from there to End may be records.
	NoRecordsBelow model.Offset `json:"n"`
	// DeletedAt is when retention last deleted offsets of the remainder that may have been records, or 0.
	DeletedAt model.Instant `json:"d,omitempty"`
	Followed  bool          `json:"f,omitempty"` // Records follow the remainder: the log has grown beyond End.
}

// CoversAllUnread reports whether nothing is unread but the remainder: offsets at the log end that are probably
// transaction markers or aborted records. r may be nil.
func (r *Remainder) CoversAllUnread() bool { return r != nil && !r.Followed }

// NextToRead returns the first offset, at or above the committed offset, that the group is expected to read. It passes
// over the offsets that r takes for transaction markers or aborted records. r may be nil.
func (r *Remainder) NextToRead(committed model.Offset) model.Offset {
	switch {
	case r == nil:
		return committed
	case r.Followed:
		return max(committed, r.NoRecordsBelow)
	}
	return max(committed, r.End)
}

// clone returns a copy of r, or nil if r is nil.
func (r *Remainder) clone() *Remainder {
	if r == nil {
		return nil
	}
	return new(*r)
}

// FirstRecord returns the first offset, at or above the committed offset, that may hold a record. r may be nil.
func (r *Remainder) FirstRecord(committed model.Offset) model.Offset {
	if r == nil {
		return committed
	}
	return max(committed, r.NoRecordsBelow)
}

// nextRemainder returns the pair's Remainder after a poll, or nil if it has none. It may change q.remainder in place.
// moved says whether the committed offset changed in this poll. The pair must have stored that offset, and its
// consumption history must not have observed it yet.
func (q *Pair) nextRemainder(poll *Poll, moved bool) *Remainder {
	log := poll.Partition.Log()
	r := q.remainder
	if r != nil && log.HasEnd() && log.End() < r.End { // The log was truncated.
		r = nil
	}
	if !log.HasOffsets() || q.offset >= log.End() {
		return r
	}
	if q.share != nil || q.fromEarlierTopic { // Such an offset was not committed as "last record + 1" of this log.
		return r
	}
	now := max(q.readAt, poll.Snapshot.Started) // A stale external source is not read at every poll.
	if r != nil {
		r.Followed = log.End() > r.End
		if log.End()-r.End > maxRemainder && q.consumer.State().Stalled && q.consumerIsRunning(poll) {
			// The consumer ignores real records too, so it is no evidence about the offsets that are still in the log.
			r.NoRecordsBelow = max(q.offset, min(r.NoRecordsBelow, log.Start()))
		}
	}
	r = q.detectRemainder(r, poll, moved, now)
	if q.Required() {
		r.keepOnlyMarkers()
	}
	if r.CoversAllUnread() && log.Start() > r.NoRecordsBelow { // Deleted offsets may have been records.
		r.NoRecordsBelow = min(log.Start(), r.End)
		r.DeletedAt = now
	}
	return r
}

// consumerIsRunning reports whether a consumer is there to read the partition, so that it would have read any record: a
// member is assigned the partition, or an external source gives no reason to doubt it.
func (q *Pair) consumerIsRunning(poll *Poll) bool {
	g := poll.Group
	if g.HasMembers() && g.Assigned[poll.Key] {
		return true
	}
	return g.Kind == model.KindExternal && q.sourceMayHaveRemainder(poll)
}

// detectRemainder returns a new Remainder if the poll shows what the pair's unread offsets are, and otherwise the
// previous Remainder r, which may be nil. moved says whether the committed offset changed in this poll.
func (q *Pair) detectRemainder(r *Remainder, poll *Poll, moved bool, now model.Instant) *Remainder {
	log := poll.Partition.Log()
	unread := log.End() - q.offset
	endOfRecords, exact := recordsEnd(poll.Partition.Leader().Files, log.End())
	if exact && r.FirstRecord(q.offset) >= endOfRecords {
		return noRecordsUpTo(log.End())
	}
	// If a required group's few unread offsets are records, a Remainder must save that fact. After a restart of the
	// exporter it would be unknown when they arrived, and they would be taken for transaction markers.
	fewUnexplained := r == nil && unread <= maxMarkers
	if q.Required() && fewUnexplained && !q.mayBeAtMarkers(poll.Partition) {
		return recordsBeginAt(q.offset)
	}

	// Without the leader's files, a Remainder is inferred from a consumer that stands still just before the log end.
	if exact || moved || r.CoversAllUnread() {
		return r
	}
	if q.offset == 0 || unread > maxRemainder { // A log begins with a record, and many offsets include records.
		return r
	}
	if !q.Required() && !q.consumerIsRunning(poll) {
		return r
	}
	belowSinceFirstSeen := q.counter.BelowLogStart() && q.counter.Lost == 0
	logIsEmpty := log.Start() == log.End()
	// The few offsets were deleted before the first poll.
	if logIsEmpty && (!q.counter.hasBaseline || belowSinceFirstSeen) {
		return noRecordsUpTo(log.End())
	}
	if q.counter.BelowLogStart() {
		return r
	}
	return r.inferFromIdleLog(log, &q.consumer, q.offset, now)
}

// inferFromIdleLog returns a Remainder for the few offsets from the committed offset to the log end, once neither the
// log nor that offset has moved for longer than usual. Until then it returns r, which may be nil.
func (r *Remainder) inferFromIdleLog(log *history.Log, tracker *consumer.Tracker, committed model.Offset, now model.Instant) *Remainder {
	_, committedAt, seen := tracker.OffsetChangesAgo(0)
	if !seen {
		return r
	}
	usualWait := tracker.CommitInterval()
	firstRecord := log.End()
	onlyMarkers := r == nil && log.End()-committed <= maxMarkers && grewSoonAfterCommit(log, tracker)
	if !onlyMarkers { // The offsets may be records, so the log must also be idle for longer than it usually is.
		usualGap, _ := log.HighWatermarks().Every()
		usualWait = max(usualWait, idleGaps*usualGap)
		firstRecord = r.FirstRecord(committed)
	}
	shortest := model.Millis(minIdlePolls * float64(log.Poll()))
	longest := history.TimeScale(log, now) / maxIdleDivisor
	timeout := max(shortest, min(usualWait, longest))
	grewAt, _ := log.HighWatermarks().Rose()
	if now.Sub(max(committedAt, grewAt)) <= timeout {
		return r
	}
	return &Remainder{End: log.End(), NoRecordsBelow: firstRecord}
}

// grewSoonAfterCommit reports whether the log last grew so soon after the last commit that the new offsets may be
// transaction markers. It is also true if the log was never seen to grow.
func grewSoonAfterCommit(log *history.Log, tracker *consumer.Tracker) bool {
	_, committedAt, _ := tracker.OffsetChangesAgo(0)
	grewAt, grew := log.HighWatermarks().Rose()
	return !grew || grewAt.Sub(committedAt) <= markerDelay+log.Poll()
}

// noRecordsUpTo returns a Remainder which says that none of the unread offsets below the log end is a record.
func noRecordsUpTo(logEnd model.Offset) *Remainder {
	return &Remainder{End: logEnd, NoRecordsBelow: logEnd}
}

// recordsBeginAt returns a Remainder which says that the offsets from firstRecord on are records.
func recordsBeginAt(firstRecord model.Offset) *Remainder {
	return &Remainder{End: firstRecord, NoRecordsBelow: firstRecord, Followed: true}
}

// keepOnlyMarkers shortens the remainder so that every offset that may be a record counts as unread. r may be nil.
func (r *Remainder) keepOnlyMarkers() {
	if r != nil && r.NoRecordsBelow < r.End {
		*r = *recordsBeginAt(r.NoRecordsBelow)
	}
}

// recordsEnd returns the offset from which the log holds only transaction markers and aborted records. ok is false
// unless the leader's files show that offset for the given high watermark.
func recordsEnd(files *model.LocalReplica, highWatermark model.Offset) (offset model.Offset, ok bool) {
	if files == nil {
		return 0, false
	}
	tail, ok := files.Tail.Get()
	return tail.RecordsEnd, ok && tail.End == highWatermark
}
