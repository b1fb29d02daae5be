package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// Replaying reports whether a poll saw the group move back to, or begin at, records that are older than retention.ms, and
// the group has not passed such records since.
func (q *Pair) Replaying() bool { return q.rare().replaying }

// beginReplay notes a rewind or a first offset, before the pair stores it. The age of its record is not known yet.
func (q *Pair) beginReplay(poll *Poll, offset model.Offset) {
	hadOffset := q.offsetKnown && !q.Offset().Deleted
	sawBegin := !hadOffset && poll.previousPoll() != 0
	hasBacklog := offset < poll.Partition.Log().End()
	if hasBacklog && (sawBegin || q.isRewind(poll, offset)) {
		q.editRare().replaying = true
	}
}

// endReplay ends a replay once no unread record is older than retention.ms.
func (q *Pair) endReplay(log *history.Log) {
	if !q.rare().replaying || !log.HasSettings() {
		return
	}
	retentionMs, timed := log.Settings().TimeLimit()
	timestamp, _ := log.Times().Newest(q.offset)
	mayBeOlder := timed && q.readAt.Sub(timestamp.Or(0)) > retentionMs
	q.editRare().replaying = q.offset < log.End() && mayBeOlder
	if *q.uncommon == (uncommonState{}) {
		q.uncommon = nil // Most new groups need it only for one poll.
	}
}
