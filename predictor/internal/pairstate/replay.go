package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// Replaying reports whether a poll saw the group move back to, or begin at, records that are older than retention.ms, and
// the group has not passed such records since.
func (q *Pair) Replaying() bool { return q.rare().replaying }

// followReplay takes in a committed offset before the pair stores it. A rewind or a first offset begins a replay, although
// the age of its record is not known yet.
func (q *Pair) followReplay(poll *Poll, commit model.Commit, offset model.Offset) {
	hadOffset := q.hasOrHadOffset() && q.state != deleted
	sawBegin := !hadOffset && poll.previousPoll() != 0
	hasBacklog := offset < poll.Partition.Log().End()
	isShiftedReplay := q.Replaying() && offset != q.offset && isByOperator(poll, commit)
	if hasBacklog && (sawBegin || isShiftedReplay || q.isRewind(poll, offset)) {
		q.editRare().replaying = true
		q.editRare().replayedFrom = offset
	} else if q.Replaying() && offset > q.offset {
		q.editRare().replayedFrom = q.offset
	}
}

// endReplay ends a replay once the group's last step began at a record that is younger than retention.ms. A group that commits
// rarely would otherwise page in the pause after the commit that just passes the older records.
func (q *Pair) endReplay(log *history.Log) {
	if !q.rare().replaying || !log.HasSettings() {
		return
	}
	retentionMs, timed := log.Settings().TimeLimit()
	timestamp, _ := log.Times().Newest(q.rare().replayedFrom)
	mayBeOlder := timed && q.readAt.Sub(timestamp.Or(0)) > retentionMs
	if q.offset >= log.End() || !mayBeOlder {
		q.editRare().replaying, q.editRare().replayedFrom = false, 0
	}
	if *q.uncommon == (uncommonState{}) {
		q.uncommon = nil // Most new groups need it only for one poll.
	}
}
