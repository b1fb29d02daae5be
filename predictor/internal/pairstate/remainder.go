package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/history"
)

// Remainder describes the offsets between a committed offset and the end of a log that went idle. A client that commits
// "last record + 1" never commits past trailing transaction markers or aborted records. A Remainder is valid until the
// committed offset changes, and is saved in the state file.
//
// Invariant: committed offset <= NoRecordsBelow <= End.
type Remainder struct {
	End model.Offset `json:"e"` // the high watermark of the idle log
	// NoRecordsBelow ends the offsets whose deletion is no loss. The rest, up to End, may be records.
	NoRecordsBelow model.Offset  `json:"n"`
	DeletedAt      model.Instant `json:"d,omitempty"` // when some of that rest was deleted; 0 if none was
	Followed       bool          `json:"f,omitempty"` // the log has grown beyond End
}

// Current reports whether nothing but the remainder is unread. r may be nil.
func (r *Remainder) Current() bool { return r != nil && !r.Followed }

// Skip returns the first offset at or above a committed one that the group is expected to read. r may be nil.
func (r *Remainder) Skip(committed model.Offset) model.Offset {
	switch {
	case r == nil:
		return committed
	case r.Followed:
		return max(committed, r.NoRecordsBelow)
	}
	return max(committed, r.End)
}

func (r *Remainder) clone() *Remainder {
	if r == nil {
		return nil
	}
	return new(*r)
}

// FirstRecord returns the first offset at or above a committed one that may hold a record. r may be nil.
func (r *Remainder) FirstRecord(committed model.Offset) model.Offset {
	if r == nil {
		return committed
	}
	return max(committed, r.NoRecordsBelow)
}

// update returns the remainder for q's new committed offset, which its consumer has not observed yet. r may be nil.
func (r *Remainder) update(q *Pair, p *Poll, moved bool) *Remainder {
	l := p.Partition.Log()
	start, end := l.Start(), l.End()
	if r != nil && l.HasEnd() && end < r.End {
		r = nil
	}
	if !l.HasOffsets() || q.offset >= end || q.share != nil || q.recreated {
		return r
	}
	assigned := p.Group.HasMembers() && p.Group.Assigned[p.Key] || p.Group.Kind == model.KindExternal && q.sourceMayHaveRemainder(p)
	now := max(q.readAt, p.Snapshot.Started) // a stale source is not read at every poll
	if r != nil {
		r.Followed = end > r.End
		if assigned && q.consumer.State().Stalled && end-r.End > maxRemainder {
			// The member is stuck, so it is no evidence about the offsets that are still in the log.
			r.NoRecordsBelow = max(q.offset, min(r.NoRecordsBelow, start))
		}
	}
	fewUnread := end-q.offset <= maxMarkers
	switch last, exact := recordsEnd(p.Partition.Leader().Files, end); {
	case exact && r.FirstRecord(q.offset) >= last:
		r = &Remainder{End: end, NoRecordsBelow: end}
	case q.Required() && r == nil && fewUnread && !q.mayBeAtMarkers(p.Partition):
		r = noMarkersAt(q.offset) // after a restart it would be unknown when they arrived
	case exact, moved, !assigned && !q.Required(), q.offset == 0, end-q.offset > maxRemainder, r.Current():
	case start == end && (!q.counter.started || q.counter.Below() && q.counter.Lost == 0): // deleted before the first poll
		r = &Remainder{End: end, NoRecordsBelow: end}
	case !q.counter.Below():
		r = r.infer(l, &q.consumer, q.offset, now)
	}
	if q.Required() {
		r.keepOnlyMarkers()
	}
	if r.Current() && start > r.NoRecordsBelow {
		r.NoRecordsBelow, r.DeletedAt = min(start, r.End), now
	}
	return r
}

// infer takes the few offsets in front of an assigned member for a remainder, once neither the log nor the committed
// offset has moved for longer than usual.
func (r *Remainder) infer(l *history.Log, c *consumer.Tracker, offset model.Offset, now model.Instant) *Remainder {
	_, committedAt, seen := c.Recent(0)
	writtenAt, _ := l.Ends().Rose()
	keptUp := r == nil && endFollowedCommit(l, c)
	usual, firstRecord := c.CommitInterval(), l.End()
	if !keptUp || l.End()-offset > maxMarkers {
		gap, _ := l.Ends().Every()
		usual, firstRecord = max(usual, idleGaps*gap), r.FirstRecord(offset)
	}
	timeout := max(model.Millis(minIdlePolls*float64(l.Poll())), min(usual, history.TimeScale(l, now)/maxIdleDivisor))
	if !seen || now.Sub(max(committedAt, writtenAt)) <= timeout {
		return r
	}
	return &Remainder{End: l.End(), NoRecordsBelow: firstRecord}
}

// endFollowedCommit reports whether the log last grew soon enough after the last commit for a transaction marker, or
// was never seen to grow.
func endFollowedCommit(l *history.Log, c *consumer.Tracker) bool {
	_, committedAt, _ := c.Recent(0)
	writtenAt, written := l.Ends().Rose()
	return !written || writtenAt.Sub(committedAt) <= markerDelay+l.Poll()
}

// noMarkersAt returns a Remainder which says that the offsets from o on are records.
func noMarkersAt(o model.Offset) *Remainder {
	return &Remainder{End: o, NoRecordsBelow: o, Followed: true}
}

// keepOnlyMarkers ends the remainder where records may begin. r may be nil.
func (r *Remainder) keepOnlyMarkers() {
	if r != nil && r.NoRecordsBelow < r.End {
		*r = *noMarkersAt(r.NoRecordsBelow)
	}
}

// recordsEnd returns the offset from which the log holds only markers and aborted records. ok is false unless the
// leader's files show it for the current high watermark.
func recordsEnd(files *model.LocalReplica, end model.Offset) (offset model.Offset, ok bool) {
	if files == nil {
		return 0, false
	}
	tail, ok := files.Tail.Get()
	return tail.RecordsEnd, ok && tail.End == end
}
