package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/reset"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Expired reports whether the coordinator has expired the offset.
func (q *Pair) Expired() bool {
	return q.known && q.removed && !q.commit.Deleted() && q.share == nil
}

// Expiry returns what was last passed to SetExpiry.
func (q *Pair) Expiry() model.Instant { return q.rare().expires }

// SetExpiry notes the earliest expiry of the committed offset, or 0. It tells later polls that the offset was due.
func (q *Pair) SetExpiry(at model.Instant) {
	if at != q.Expiry() {
		q.editRare().expires = at
	}
}

// ObserveRestore takes a commit by which protect has brought back an expired offset, or the log start if that was
// higher. It returns the records that were deleted in between. A commit that the pair knows of changes nothing.
func (q *Pair) ObserveRestore(offset model.Offset, at model.Instant) []Loss {
	if at <= q.rare().restoredAt {
		return nil
	}
	q.editRare().restoredAt = at
	if !q.Expired() || q.readAt >= at {
		return nil
	}
	from := max(q.remainder.Skip(q.offset), q.counter.counted)
	if offset != q.offset {
		q.remainder = nil
	}
	q.offset, q.removed, q.counter.BelowSince = offset, false, 0
	q.counter.counted = max(q.counter.counted, offset)
	q.commit.Observe(model.Commit{Offset: offset, LeaderEpoch: -1}, true, at, at)
	q.SetExpiry(0)
	return q.count(Loss{At: at, From: from, To: offset, Lost: max(0, offset-from), Expired: true})
}

// idleAt returns the last poll before this one in which no member of the group read the topic; 0 if none.
func (q *Pair) idleAt(p *Poll) model.Instant {
	if q.activity.Left {
		return max(p.Absence.Idle, p.PreviousRead)
	}
	return p.Absence.Idle
}

// mayHaveReset reports whether a consumer may have started without an offset since the last poll, so that
// auto.offset.reset has placed it.
func (q *Pair) mayHaveReset(p *Poll) bool {
	switch {
	case q.Assumed():
		return q.Required() && q.idleAt(p) != 0
	case p.Retired || !p.Absence.Expiring:
		return false
	case q.idleAt(p) < q.readAt: // members have kept the offset, even if it was missing from the responses
		return false
	case q.Expired():
		return true
	case !q.HasOffset() || q.resets.tracker != nil && q.resets.tracker.JumpedSince(q.readAt): // a sample has counted it
		return false
	}
	wasDue := q.Expiry() != 0 && q.Expiry() <= p.Snapshot.At
	return wasDue || q.commitsAfterRestore(p)
}

// commitsAfterRestore reports whether a consumer with assign() may have started before protect committed the offset
// again. A member would have made that commit fail.
func (q *Pair) commitsAfterRestore(p *Poll) bool {
	restoredAt := q.rare().restoredAt
	return restoredAt != 0 && q.readAt.Sub(restoredAt) <= restoreDoubt && hasOnlyCommitted(p.Group)
}

// hasOnlyCommitted reports whether no member has joined a group since it was created.
func hasOnlyCommitted(g *model.Group) bool { return !g.HasMembers() && g.ProtocolType == "" }

// countReturn returns what a commit has passed over, if the group may have had no offset before it. A group that is
// now beyond its backlog has either read or skipped that. The pair has not taken the poll yet.
func (q *Pair) countReturn(p *Poll) []Loss {
	if !q.mayHaveReset(p) {
		return nil
	}
	l, now := p.Partition.Log(), p.Snapshot.At
	old := q.remainder.Skip(q.offset)
	commit, fresh := p.Commit.FreshSince(p.Snapshot.Started)
	if !fresh || !l.HasOffsets() || commit.Offset <= old || commit.Offset < l.Start() {
		return nil
	}
	loss := Loss{At: now, From: old, To: max(old, l.Start()), Inferred: !q.counter.Below(), Expired: !q.Assumed()}
	// One deleted offset may be a transaction marker.
	if loss.To-old > 1 && !q.resets.purges && !retention.PurgedByStreams(p.Key.Topic) {
		loss.Lost = max(0, loss.To-max(old, q.counter.counted))
	}
	restart := q.restartAt(p, loss.To, commit)
	// A client that commits only where it has read cannot reach the old log end by a reset.
	hasRead := q.Assumed() && restart.HasEpoch && restart.Committed <= restart.End
	switch {
	case restart.AtEnd() && !hasRead:
		loss.Skipped, loss.MaybeRead = commit.Offset-loss.To, restart.MaybeRead()
	case q.HasOffset(): // nothing shows that it had expired
		return nil
	}
	losses := q.count(loss)
	if losses == nil {
		return nil
	}
	q.counter.counted = max(q.counter.counted, l.Start())
	q.resets.tracker, q.resets.jumped = nil, true
	// A tool that commits for a removed group re-creates it without a protocol type.
	byOperator := p.Absence.HadMembers && hasOnlyCommitted(p.Group) && !q.commitsAfterRestore(p)
	if q.skipPages(loss) && !byOperator {
		q.counter.Last = now
	}
	return losses
}

// restartAt describes the return of a group whose first unread record is at unread.
func (q *Pair) restartAt(p *Poll, unread model.Offset, commit model.Commit) reset.Restart {
	l, now, idle := p.Partition.Log(), p.Snapshot.At, q.idleAt(p)
	backlogAt := idle
	if !p.Absence.HadMembers { // it may have been running, and have read recent records before this commit
		backlogAt = idle.Add(-q.longestCommitInterval(l, now))
	}
	restart := reset.Restart{
		Start: l.Start(), Unread: unread, End: model.Offset(l.Ends().At(backlogAt)), Committed: commit.Offset,
		HadEpoch: q.commit.HasEpoch(), HasEpoch: commit.LeaderEpoch >= 0, NoMarker: q.Assumed() || q.Required() && q.remainder != nil,
		Running: now.Sub(idle), Unseen: now.Sub(max(idle, p.Absence.Listed)),
	}
	for offsets, took := range q.consumer.Steps {
		restart.AddStep(reset.Step{Offsets: offsets, Took: took})
	}
	return restart
}

// longestCommitInterval returns for how long a consumer that runs may leave records uncommitted. For a required group
// it is too short for those records to be at risk.
func (q *Pair) longestCommitInterval(l *history.Log, now model.Instant) model.Millis {
	if !q.Required() {
		return reset.MaxCommitInterval
	}
	return min(reset.MaxCommitInterval, history.TimeScale(l, now)/commitLagDivisor)
}

// CountUnseenReturn is for a group that may have had no usable offset while no poll watched it. It was at from before,
// and has either read or skipped its backlog if it is now beyond half of that. Half allows for the records that have
// arrived since it returned.
func (q *Pair) CountUnseenReturn(l *history.Log, from model.Offset, expired bool, now model.Instant) []Loss {
	unread := max(from, l.Start())
	passed := q.offset - unread
	if passed <= 0 || 2*passed < l.End()-unread {
		return nil
	}
	loss := Loss{At: now, From: from, To: unread, Skipped: passed, Inferred: true, MaybeRead: true, Expired: expired}
	if q.skipPages(loss) {
		q.counter.Last = now
	}
	return q.count(loss)
}

// skipPages reports whether skipped records page. For a required group they do even if it may well have read them.
func (q *Pair) skipPages(loss Loss) bool {
	return loss.Skipped > 0 && (!loss.MaybeRead || q.Required())
}
