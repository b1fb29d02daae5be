package predictor

import "kafka-retention-exporter/model"

const (
	// maxMarkers is how many trailing offsets are assumed to be transaction markers, without a warning.
	maxMarkers = 2
	// maxRemainder is how many may be a small aborted transaction: they warn but do not page.
	maxRemainder = 16
	// markerDelay is how long a marker can follow its records: the default of transaction.timeout.ms.
	markerDelay = model.Millis(60_000)
	// remainderDeletedFor is how long the deletion of a remainder that may have held records is reported.
	remainderDeletedFor = model.Millis(3_600_000)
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

// current reports whether nothing but the remainder is unread. r may be nil.
func (r *Remainder) current() bool { return r != nil && !r.Followed }

// skip returns the first offset at or above a committed one that the group is expected to read. r may be nil.
func (r *Remainder) skip(committed model.Offset) model.Offset {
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
	c := *r
	return &c
}

// observeRemainder updates q.remainder for a fresh committed offset, before q.position and q.pace take it in.
func (q *pair) observeRemainder(g *model.Group, part *partition, offset model.Offset, now model.Instant) {
	start, s := part.start.Get()
	end, e := part.end.Get()
	before, known := q.position.Get()
	moved := known && before != offset
	if moved || e && q.remainder != nil && end < q.remainder.End {
		q.remainder = nil
	}
	if !s || !e || offset >= end || q.sharing != nil || q.recreated {
		return
	}
	assigned := g.HasMembers() && g.Assigned[part.key]
	if r := q.remainder; r != nil {
		r.Followed = end > r.End
		if assigned && q.pace.stalled && end-r.End > maxRemainder {
			// The member is stuck, so it is no evidence about the offsets that are still in the log.
			r.NoRecordsBelow = max(offset, min(r.NoRecordsBelow, start))
		}
	}
	switch recordsEnd, exact := part.recordsEnd(); {
	case exact && q.noRecordsBelow(offset) >= recordsEnd:
		q.remainder = &Remainder{End: end, NoRecordsBelow: end}
	case exact, moved, !assigned, offset == 0, end-offset > maxRemainder, q.remainder.current():
	case start == end && (!q.loss.started || q.isLost() && q.loss.offsets == 0): // deleted before the first poll
		q.remainder = &Remainder{End: end, NoRecordsBelow: end}
	case !q.isLost():
		q.inferRemainder(part, offset, end, now)
	}
	if r := q.remainder; r.current() && start > r.NoRecordsBelow {
		r.NoRecordsBelow, r.DeletedAt = min(start, r.End), now
	}
}

// noRecordsBelow returns the first offset at or above a committed one that may hold a record.
func (q *pair) noRecordsBelow(committed model.Offset) model.Offset {
	if q.remainder == nil {
		return committed
	}
	return max(committed, q.remainder.NoRecordsBelow)
}

// inferRemainder takes the few offsets in front of an assigned member for a remainder, once neither the log nor the
// committed offset has moved for longer than usual.
func (q *pair) inferRemainder(part *partition, offset, end model.Offset, now model.Instant) {
	if q.pace.trail.len() == 0 {
		return
	}
	committedAt, _ := q.pace.trail.last()
	writtenAt, written := part.ends.Rose()
	keptUp := q.remainder == nil && (!written || writtenAt.Sub(committedAt) <= markerDelay+part.poll)
	markers := keptUp && end-offset <= maxMarkers
	usual, _ := q.pace.waits.quantile(0.5)
	if gap, ok := part.ends.Every(); ok && !markers {
		usual = max(usual, 3*gap) // a topic that is written rarely is not idle
	}
	if now.Sub(max(committedAt, writtenAt)) <= max(part.poll*3/2, min(usual, part.retention(now)/3)) {
		return
	}
	q.remainder = &Remainder{End: end, NoRecordsBelow: q.noRecordsBelow(offset)}
	if markers {
		q.remainder.NoRecordsBelow = end
	}
}

// recordsEnd returns the offset from which the log holds only markers and aborted records. ok is false unless the
// leader's files show it for the current high watermark.
func (p *partition) recordsEnd() (offset model.Offset, ok bool) {
	if p.local == nil {
		return 0, false
	}
	tail, ok := p.local.Tail.Get()
	end, _ := p.end.Get()
	return tail.RecordsEnd, ok && tail.End == end
}
