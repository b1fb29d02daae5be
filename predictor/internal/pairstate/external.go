package pairstate

import "kafka-retention-exporter/model"

// observeStale updates the pair with a poll in which the offset of an external source (one that stores offsets outside
// Kafka) is out of date. That offset is all that is known of the consumer, so it is forecast, but it counts no loss.
func (q *Pair) observeStale(poll *Poll) {
	commit, read := poll.Commit.Get()
	if !read {
		return
	}
	moved := !q.HasOffset() || q.offset != commit.Offset
	if !moved {
		q.remainder = q.nextRemainder(poll, moved)
		return
	}
	q.observeCommit(poll, commit)
	// The offset pages when the log start reaches it. If the source then confirms the offset, the whole gap counts.
	q.counter.setBaseline(min(commit.Offset, poll.Partition.Log().Start()))
}

// NeverActive reports whether the offset was never seen to advance, and had no lag when it was last current.
func (q *Pair) NeverActive() bool {
	_, _, advanced := q.consumer.OffsetChangesAgo(1)
	return !advanced && q.consumer.State().KeepsUp
}

// sourceHadGap reports whether an external source was stale or unobserved before this poll. Its consumer may have read
// normally all that time, so a jump of its offset is no sign of a reset.
func (q *Pair) sourceHadGap(poll *Poll) bool {
	if poll.Group.Kind != model.KindExternal {
		return false
	}
	return poll.Snapshot.Started.Sub(q.readAt) > sourceGapPolls*poll.Partition.Log().Poll()
}

// sourceMayHaveRemainder reports whether the unread offsets of an external source may be a Remainder: only transaction
// markers and aborted records. Such a source has no members to show that its consumer runs. So more than maxMarkers
// offsets qualify only if a Kafka Connect worker has written to the source since the log last grew or, if it never
// grew, since the offset was first seen.
func (q *Pair) sourceMayHaveRemainder(poll *Poll) bool {
	log := poll.Partition.Log()
	if log.End()-q.offset <= maxMarkers {
		return true
	}
	_, idleSince, seen := q.consumer.OffsetChangesAgo(0)
	if grewAt, ok := log.HighWatermarks().Rose(); ok {
		idleSince = grewAt.Add(-log.Poll()) // The log grew up to a poll before that was seen.
	}
	return seen && poll.Group.Written.Or(0) > idleSince
}

// backdate tells the consumption history since when an external consumer has left records unread, if its source records
// when it last stored offsets. The time that it passes on is no earlier than the first unread record, because a job on
// an idle topic stores no offsets either.
func (q *Pair) backdate(poll *Poll) {
	progressedAt, dated := poll.Group.Progressed.Get()
	if !dated || !q.consumer.State().Unmoved {
		return
	}
	log := poll.Partition.Log()
	if log.End()-q.offset <= sourceRemainderLimit(poll.Group) { // The unread offsets may all be transaction markers.
		return
	}
	_, writtenBy := log.Times().Newest(max(q.offset, log.Start()))
	if written, known := writtenBy.Get(); known {
		q.consumer.Backdate(max(progressedAt, written))
	}
}

// sourceRemainderLimit returns the most unread offsets that may turn out to be the Remainder of an external source. The
// limit is higher for Kafka Connect, whose writes can show that a worker still runs.
func sourceRemainderLimit(g *model.Group) model.Offset {
	if g.Written.IsKnown() {
		return maxRemainder
	}
	return maxMarkers
}
