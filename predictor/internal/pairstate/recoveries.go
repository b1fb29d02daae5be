package pairstate

import "kafka-retention-exporter/model"

// Recoveries remembers the largest backlogs from which a group has recovered by itself under retention.bytes. A recovery
// does not count if the limit was changed, the offsets were reset, records were lost, or the group read clearly faster
// than while its backlog grew. The JSON tags define the format in the state file.
type Recoveries struct {
	// Largest and Second are the two largest backlogs that counted, or 0.
	Largest model.Bytes `json:"l,omitempty"`
	Second  model.Bytes `json:"s,omitempty"`

	// The other fields describe the present backlog. Peak is its largest size so far, or 0 if there is no backlog.
	Peak   model.Bytes `json:"p,omitempty"`
	Limit  model.Bytes `json:"b,omitempty"` // Limit is retention.bytes when the backlog began.
	Helped bool        `json:"h,omitempty"` // A recovery from this backlog does not count.
	// Growing and Shrinking have the offsets read and the milliseconds that this took, before and after the peak.
	Growing   [2]int64 `json:"g,omitzero"`
	Shrinking [2]int64 `json:"k,omitzero"`
	// Offset is the committed offset at the time At, when the backlog was last observed. At is 0 if the group was resting then.
	Offset model.Offset  `json:"o,omitempty"`
	At     model.Instant `json:"a,omitempty"`
}

// These are the indexes of Recoveries.Growing and Recoveries.Shrinking, which are arrays in the state file.
const (
	offsetsRead = iota
	millisTaken
)

// Backlog is what a report shows of a group on a partition to which retention.bytes applies.
type Backlog struct {
	Unread, Limit model.Bytes
	// Resting is set if the group is not meant to read now: its members have left, or it runs on a schedule.
	Resting bool
	// MovedByTool is set if the last commit may be that of an operator's tool.
	MovedByTool bool
}

// RecoveredFrom returns the largest backlog from which the group has twice recovered by itself, if there is one.
func (q *Pair) RecoveredFrom() model.Maybe[model.Bytes] {
	r := q.rare().recoveries
	if r == nil || r.Second == 0 {
		return model.Maybe[model.Bytes]{}
	}
	return model.Known(r.Second)
}

// ObserveBacklog follows the group's backlog from its growth to the group's recovery.
func (q *Pair) ObserveBacklog(b Backlog) {
	r := q.rare().recoveries
	recovered := float64(b.Unread) <= recoveredShare*float64(b.Limit)
	if r == nil && recovered {
		return
	}
	if r == nil {
		r = &Recoveries{}
		q.editRare().recoveries = r
	}
	if r.Peak == 0 {
		r.Limit, r.Offset, r.At = b.Limit, q.offset, q.readAt
	}
	r.observe(b, q.offset, q.readAt)
	r.Helped = r.Helped || q.counter.BelowLogStart()
	if recovered {
		r.finish()
	}
}

func (r *Recoveries) observe(b Backlog, offset model.Offset, at model.Instant) {
	reset := offset < r.Offset || offset > r.Offset && b.MovedByTool
	r.Helped = r.Helped || reset || b.Limit != r.Limit || b.Unread >= b.Limit
	// A group that was resting at either poll has read for an unknown part of the time between them.
	if !b.Resting && r.At != 0 {
		r.Shrinking[offsetsRead] += int64(offset - r.Offset)
		r.Shrinking[millisTaken] += int64(at.Sub(r.At))
	}
	r.Offset, r.At = offset, at
	if b.Resting {
		r.At = 0
	}
	if b.Unread >= r.Peak {
		r.Peak = b.Unread
		r.Growing[offsetsRead] += r.Shrinking[offsetsRead]
		r.Growing[millisTaken] += r.Shrinking[millisTaken]
		r.Shrinking = [2]int64{}
	}
}

// finish ends the present backlog, and keeps its peak if the recovery counts.
func (r *Recoveries) finish() {
	largest, second := r.Largest, r.Second
	if !r.Helped && !r.spedUp() {
		largest, second = max(largest, r.Peak), max(second, min(largest, r.Peak))
	}
	*r = Recoveries{Largest: largest, Second: second}
}

// spedUp reports whether the group read clearly faster after the peak than before. It is false if it rested until then.
func (r *Recoveries) spedUp() bool {
	if r.Growing[millisTaken] <= 0 || r.Shrinking[millisTaken] <= 0 {
		return false
	}
	rate := func(phase [2]int64) float64 { return float64(phase[offsetsRead]) / float64(phase[millisTaken]) }
	return rate(r.Shrinking) > speedUpFactor*rate(r.Growing)
}
