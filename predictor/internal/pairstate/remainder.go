package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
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
	// The unread offsets below NoRecordsBelow are taken for transaction markers or aborted records, so deleting them is
	// no loss. The offsets from there to End may be records.
	NoRecordsBelow model.Offset `json:"n"`
	// DeletedAt is when retention last deleted trailing unread offsets that were probably transaction markers or
	// aborted records, but may have been real records. It is 0 if that never happened.
	DeletedAt model.Instant `json:"d,omitempty"`
	// The log has grown beyond End, so new records follow the trailing markers.
	Followed bool `json:"f,omitempty"`
	// HasLoneRecord is set, with Followed, if an unread offset came so long before and after any other that it is a record.
	HasLoneRecord bool `json:"l,omitempty"`
}

// CoversAllUnread reports whether nothing is unread but the remainder: offsets at the log end that are probably
// transaction markers or aborted records. r may be nil.
func (r *Remainder) CoversAllUnread() bool { return r != nil && !r.Followed }

// NextToRead returns the first offset, at or above the committed offset, that the group is expected to read. It passes
// over the offsets that r takes for transaction markers or aborted records. While the log is idle, those are all up to
// r.End. Once it has grown (Followed), they are only those below r.NoRecordsBelow. r may be nil.
func (r *Remainder) NextToRead(committed model.Offset) model.Offset {
	switch {
	case r == nil:
		return committed
	case r.Followed:
		return max(committed, r.NoRecordsBelow)
	}
	return max(committed, r.End)
}

// FirstRecord returns the first offset, at or above the committed offset, that may hold a record. r may be nil.
func (r *Remainder) FirstRecord(committed model.Offset) model.Offset {
	if r == nil {
		return committed
	}
	return max(committed, r.NoRecordsBelow)
}

// nextRemainder returns the pair's Remainder after a poll: the unread offsets at the log end that are probably only
// transaction markers or aborted records, or nil if there are none. It may change q.remainder in place. moved says
// whether the committed offset changed in this poll. The pair must have stored that offset, and q.consumer must not
// have observed it yet.
func (q *Pair) nextRemainder(poll *Poll, moved bool) *Remainder {
	log := poll.Partition.Log()
	r := q.remainder
	if r != nil && log.HasEnd() && log.End() < r.End { // The log was truncated.
		r = nil
	}
	if !log.HasOffsets() || q.offset >= log.End() {
		return r
	}
	// Only a commit of "last record + 1" on this log leaves transaction markers unread. The offset of a share group, or
	// one from a deleted topic of this name, is no such commit.
	if q.share != nil || q.fromEarlierTopic {
		return r
	}
	// An offset that is stored outside Kafka may be stale, and q.readAt then lies before this poll.
	now := max(q.readAt, poll.Snapshot.Started)
	if r != nil {
		r.Followed = log.End() > r.End
		stalledWithBacklog := log.End()-r.End > maxRemainder && q.consumer.State().Stalled
		if (stalledWithBacklog || r.laterOffsetsHaveWaited(log, now)) && q.consumerIsRunning(poll) {
			// The consumer runs but leaves later offsets unread too. That it left the earlier offsets unread therefore
			// no longer shows that they are transaction markers, and those still in the log may be records again.
			r.NoRecordsBelow = max(q.offset, min(r.NoRecordsBelow, log.Start()))
		}
	}
	r = q.detectRemainder(r, poll, moved, now)
	if q.Required() {
		r.keepOnlyMarkers()
	}
	if r.CoversAllUnread() && log.Start() > r.NoRecordsBelow {
		// Retention has deleted offsets that were presumed to be transaction markers or aborted records, but may have
		// been real records.
		r.NoRecordsBelow = min(log.Start(), r.End)
		r.DeletedAt = now
	}
	return r
}

// laterOffsetsHaveWaited reports whether offsets that arrived after the presumed transaction markers have been unread for
// longer than a healthy consumer leaves them.
func (r *Remainder) laterOffsetsHaveWaited(log *history.Log, now model.Instant) bool {
	arrivedAt, sawArrival := log.HighWatermarks().Passed(int64(r.NoRecordsBelow + 1))
	longestWait := min(model.MillisOf(threshold.FirstCommitWait), history.TimeScale(log, now)/commitLagDivisor)
	return sawArrival && now.Sub(arrivedAt) > longestWait
}

// consumerIsRunning reports whether a consumer is presumed to be running, so that it would have read any real record: a
// member is assigned the partition, or the group stores its offsets outside Kafka and passes the test below.
func (q *Pair) consumerIsRunning(poll *Poll) bool {
	g := poll.Group
	if g.HasMembers() && g.Assigned.Has(poll.Key) {
		return true
	}
	// Such a group has no members. sourceMayHaveRemainder presumes that it runs if it is within a few transaction
	// markers of the log end, or if its Kafka Connect worker has stored offsets since the log last grew.
	return g.Kind == model.KindExternal && q.sourceMayHaveRemainder(poll)
}

// leavesMarkersWithoutJoining reports whether a group that commits without members, such as a Flink job, seems to have
// read all but transaction markers. Nothing shows whether such a consumer runs, so the markers must have arrived just
// after its last commit. If their arrival was not seen, only a single offset counts, and not yet in the few seconds for
// which whatif watches a log.
func (q *Pair) leavesMarkersWithoutJoining(poll *Poll) bool {
	if poll.Group.HasMembers() || ConsumersLeft(poll.Group) {
		return false
	}
	log := poll.Partition.Log()
	unread := log.End() - q.offset
	if _, grew := log.HighWatermarks().Rose(); !grew {
		return unread == 1 && log.HighWatermarks().Span() > markerDelay
	}
	return unread <= maxMarkers && grewSoonAfterCommit(log, &q.consumer)
}

// detectRemainder decides whether the pair's unread offsets are records, or only transaction markers and aborted
// records. It returns a new Remainder if the poll shows which, and otherwise the previous Remainder r, which may be
// nil. moved says whether the committed offset changed in this poll.
func (q *Pair) detectRemainder(r *Remainder, poll *Poll, moved bool, now model.Instant) *Remainder {
	log := poll.Partition.Log()
	unread := log.End() - q.offset
	endOfRecords, exact := recordsEnd(poll.Partition.Leader().Files, log.End())
	if exact && r.FirstRecord(q.offset) >= endOfRecords {
		return noRecordsUpTo(log.End())
	}
	if q.HasLoneRecord() && r != nil {
		return r
	}
	if !exact && unread <= maxRemainder && hasLoneRecord(poll, r.FirstRecord(q.offset), now) {
		r = recordsBeginAt(r.FirstRecord(q.offset))
		r.HasLoneRecord = true
		return r
	}
	// If a group that must read the topic has one or two unread offsets that are records, that fact is saved in a
	// Remainder. After a restart of the exporter it would be unknown when they arrived, and they would be taken for
	// transaction markers.
	fewUnexplained := r == nil && unread <= maxMarkers
	// q.consumer does not know a new commit yet, so only the arrivals can show whether that is just before markers.
	hasJustReachedMarkers := !exact && !q.commitSeenAt().IsKnown() && q.canStopBeforeMarkers() && q.standsAtPossibleMarkers(log)
	if q.Required() && fewUnexplained && !hasJustReachedMarkers && !q.mayBeAtMarkers(poll.Partition) {
		return recordsBeginAt(q.offset)
	}

	// If the leader's log files do not show the answer (exact), a running consumer that stands still just before the
	// log end is the evidence that only transaction markers or aborted records follow.
	if exact || moved || r.CoversAllUnread() {
		return r
	}
	// Offset 0 is always a record, and more than maxRemainder offsets are assumed to include records.
	if q.offset == 0 || unread > maxRemainder {
		return r
	}
	if !q.Required() && !q.consumerIsRunning(poll) && !q.leavesMarkersWithoutJoining(poll) {
		return r
	}
	belowSinceFirstSeen := q.counter.BelowLogStart() && q.counter.Lost == 0
	logIsEmpty := log.Start() == log.End()
	// The few unread offsets were already deleted at the first poll, and are presumed to have been no records.
	if logIsEmpty && (!q.counter.hasBaseline || belowSinceFirstSeen) {
		return noRecordsUpTo(log.End())
	}
	if q.counter.BelowLogStart() {
		return r
	}
	return r.inferFromIdleLog(log, &q.consumer, q.offset, now)
}

// inferFromIdleLog concludes that the few offsets from the committed offset to the log end are probably only
// transaction markers or aborted records, once neither the log nor that offset has moved for longer than usual. It then
// returns a Remainder for them. Until then it returns r, which may be nil.
func (r *Remainder) inferFromIdleLog(log *history.Log, tracker *consumer.Tracker, committed model.Offset, now model.Instant) *Remainder {
	_, committedAt, seen := tracker.OffsetChangesAgo(0)
	if !seen {
		return r
	}
	usualWait := tracker.CommitInterval()
	firstRecord := log.End()
	onlyMarkers := r == nil && log.End()-committed <= maxMarkers && grewSoonAfterCommit(log, tracker)
	if !onlyMarkers { // The offsets may be records, so the log must also be idle for longer than it usually is.
		// Every gives the usual time between two increases of the log end.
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

// keepOnlyMarkers shortens r, the unread offsets that are presumed to be no records, to those that are taken for
// transaction markers. Every offset that may be a record then counts as unread. r may be nil.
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
