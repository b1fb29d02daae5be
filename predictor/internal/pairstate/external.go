package pairstate

import "kafka-retention-exporter/model"

// observeStale updates the pair with a poll in which the offset of an external source (one that stores offsets outside
// Kafka) is out of date. That offset is all that is known of the consumer, so forecasts use it. No loss is counted,
// because the consumer may have moved on.
func (q *Pair) observeStale(poll *Poll) {
	commit, read := poll.Commit.Get()
	if !read {
		return
	}
	moved := !q.HasOffset() || q.offset != commit.Offset
	if !moved {
		// The remainder is the unread offsets at the log end that are probably only transaction markers.
		q.remainder = q.nextRemainder(poll, moved)
		return
	}
	q.observeCommit(poll, commit)
	// Losses are counted from the stale offset on. If the log start passes it and the source later confirms it as
	// current, all offsets in between count as lost.
	q.counter.setBaseline(min(commit.Offset, poll.Partition.Log().Start()))
}

// NeverActive reports whether the consumer has never shown that it reads: its offset was never seen to rise, and had no
// lag when it was last up to date.
func (q *Pair) NeverActive() bool {
	_, _, advanced := q.consumer.OffsetChangesAgo(1)
	return !advanced && q.consumer.State().KeepsUp
}

// sourceHadGap reports whether the group is an external source (it stores its offsets outside Kafka) that had no
// up-to-date offset for several polls before this one. Its consumer may have read normally all that time, so a jump of
// its offset is no sign of a reset.
func (q *Pair) sourceHadGap(poll *Poll) bool {
	if poll.Group.Kind != model.KindExternal {
		return false
	}
	return poll.Snapshot.Started.Sub(q.readAt) > sourceGapPolls*poll.Partition.Log().Poll()
}

// sourceMayHaveRemainder reports whether the unread offsets of an external source (which stores offsets outside Kafka)
// may be only transaction markers and aborted records. Up to maxMarkers offsets always may. For more, its consumer must
// be known to run, and such a source has no members to show that. The evidence is that a Kafka Connect worker has
// written to its offsets topic (Group.Written) since the log last grew or, if it never grew, since the offset was first
// seen.
func (q *Pair) sourceMayHaveRemainder(poll *Poll) bool {
	log := poll.Partition.Log()
	if log.End()-q.offset <= maxMarkers {
		return true
	}
	_, idleSince, seen := q.consumer.OffsetChangesAgo(0)
	if grewAt, ok := log.HighWatermarks().Rose(); ok {
		idleSince = grewAt.Add(-log.Poll()) // The log may have grown up to one poll interval before a poll saw it.
	}
	return seen && poll.Group.Written.Or(0) > idleSince
}

// backdate tells q.consumer since when an external consumer (one that stores offsets outside Kafka) has left records
// unread, so that a stall from before the first poll is recognised sooner. That is since it last stored offsets
// (Group.Progressed), but no earlier than the first unread record, because a job on an idle topic stores no offsets
// either.
func (q *Pair) backdate(poll *Poll) {
	progressedAt, dated := poll.Group.Progressed.Get()
	if !dated || !q.consumer.State().Unmoved {
		return
	}
	log := poll.Partition.Log()
	if log.End()-q.offset <= sourceRemainderLimit(poll.Group) { // The unread offsets may all be transaction markers.
		return
	}
	// The second result of Times().Newest is an upper bound on the timestamp of the record at an offset.
	_, writtenBy := log.Times().Newest(max(q.offset, log.Start()))
	if written, known := writtenBy.Get(); known {
		q.consumer.Backdate(max(progressedAt, written))
	}
}

// sourceRemainderLimit returns how many unread offsets of an external source (which stores offsets outside Kafka) may
// be only transaction markers and aborted records. The limit is higher for Kafka Connect, where g.Written can show that
// a worker still runs and would have read any real record.
func sourceRemainderLimit(g *model.Group) model.Offset {
	if g.Written.IsKnown() {
		return maxRemainder
	}
	return maxMarkers
}
