package pairstate

// Deleting a group's offsets gives up its unread records. But someone who does that to a group that is losing records may only be
// trying to cure it. If that group soon commits again, its commit is therefore compared with the deleted offset.

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/history"
)

// Deletion is an offset that was deleted while its group was losing records of the topic. The JSON tags are those of the state file.
type Deletion struct {
	At   model.Instant `json:"a"` // At is when a poll first lacked the offset.
	From model.Offset  `json:"f"` // From is the first unread offset that is not counted as lost.
}

// IsRecent reports whether the group's next commit is still to be compared with the offset. d may be nil.
func (d *Deletion) IsRecent(now model.Instant) bool { return d != nil && now.Sub(d.At) <= returnWindow }

// Deletion returns what NoteDeletion has stored since the last commit, or nil.
func (q *Pair) Deletion() *Deletion { return q.rare().deletion }

// NoteDeletion records that the offset has just been deleted while the group was losing records.
func (q *Pair) NoteDeletion(now model.Instant) {
	q.editRare().deletion = &Deletion{At: now, From: max(q.lastKnownPosition(), q.counter.countedUpTo)}
}

// IsLosing reports whether retention has passed the pair's offset by more than a marker, or the pair has just lost records.
func (q *Pair) IsLosing(log *history.Log, now model.Instant) bool {
	hasPosition := q.hasOrHadOffset() || q.SawArrival()
	isOvertaken := log.Start()-q.remainder.NextToRead(q.offset) > 1
	return hasPosition && (isOvertaken || now.Sub(q.counter.Last).Duration() < threshold.RecentLoss)
}

// countSinceDeletion counts and returns what retention has deleted since the group's offset was, unless the reset detector can
// still do that. It begins no page, because someone has given those records up.
func (q *Pair) countSinceDeletion(c *nextCommit) []Loss {
	to, pagedAt := c.log.Start(), q.counter.Last
	if q.Assumed() {
		to = min(to, q.offset) // The later ones are counted from the assumed offset.
	}
	if q.hasComparableOffset(c.poll) || to-c.stoodAt <= 1 {
		return nil
	}
	losses := q.countLoss(Loss{At: c.poll.Snapshot.At, From: c.stoodAt, To: to, Lost: to - c.stoodAt})
	q.counter.Last, q.resets.tracker = pagedAt, nil
	q.counter.markCountedUpTo(to)
	return losses
}
