package pairstate

import "kafka-retention-exporter/model"

// observeStale takes a poll in which an external source's offset is old. It is all that is known of the consumer, so
// it is forecast, but it counts no loss.
func (q *Pair) observeStale(p *Poll) {
	commit, read := p.Commit.Get()
	switch {
	case !read:
	case q.known && !q.removed && q.offset == commit.Offset:
		q.remainder = q.remainder.update(q, p, false)
	default:
		q.observeCommit(p, commit)
		// The offset pages when the log start reaches it. If the source then confirms it, the whole gap counts.
		q.counter.begin(min(commit.Offset, p.Partition.Log().Start()))
	}
}

// NeverActive reports whether the offset was never seen to advance, and had no lag when it was last current.
func (q *Pair) NeverActive() bool {
	_, _, advanced := q.consumer.Recent(1)
	return !advanced && q.consumer.State().KeepsUp
}

// sourceHadGap reports whether an external source was stale or unobserved before this poll. Its consumer may have read
// normally all that time, so a jump of its offset is no sign of a reset.
func (q *Pair) sourceHadGap(p *Poll) bool {
	return p.Group.Kind == model.KindExternal && p.Snapshot.Started.Sub(q.readAt) > sourceGapPolls*p.Partition.Log().Poll()
}

// sourceMayHaveRemainder stands in for an assigned member, which an external source does not have. Beyond the usual
// markers it takes a Connect worker that has written since the log went idle, or since the offset was first seen.
func (q *Pair) sourceMayHaveRemainder(p *Poll) bool {
	l := p.Partition.Log()
	_, since, seen := q.consumer.Recent(0)
	if rose, ok := l.Ends().Rose(); ok {
		since = rose.Add(-l.Poll())
	}
	return l.End()-q.offset <= maxMarkers || seen && p.Group.Written.Or(0) > since
}

// backdate counts the time for which an external consumer had left records unread before it was first seen. That time
// begins no earlier than the first unread record, because the source of a job on an idle topic is old too.
func (q *Pair) backdate(p *Poll) {
	progressed, dated := p.Group.Progressed.Get()
	if !dated || !q.consumer.State().Unmoved {
		return
	}
	l := p.Partition.Log()
	if l.End()-q.offset <= sourceRemainderLimit(p.Group) { // they may all be transaction markers
		return
	}
	_, writtenBy := l.Times().Newest(max(q.offset, l.Start()))
	if written, known := writtenBy.Get(); known {
		q.consumer.Backdate(max(progressed, written))
	}
}

// sourceRemainderLimit returns the most unread offsets that may turn out to be the remainder of an external source.
func sourceRemainderLimit(g *model.Group) model.Offset {
	if g.Written.IsKnown() {
		return maxRemainder
	}
	return maxMarkers
}
