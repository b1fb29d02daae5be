package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/reset"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Expired reports whether the coordinator has expired the offset.
func (q *Pair) Expired() bool {
	return q.known && q.removed && !q.commit.Deleted() && q.share == nil
}

// countExpired returns what the first commit after an expiry has passed over. The pair has not taken the poll yet.
func (q *Pair) countExpired(p *Poll) []Loss {
	// The offset of a group that has had members all along was only missing from the responses, unless they had left the topic.
	idle := p.Absence.Idle
	if q.activity.Left {
		idle = max(idle, p.PreviousRead)
	}
	if !q.Expired() || p.Retired || !p.Absence.Expiring || idle < q.readAt {
		return nil
	}
	l, old := p.Partition.Log(), q.remainder.Skip(q.offset)
	commit, fresh := p.Commit.FreshSince(p.Snapshot.Started)
	if !fresh || !l.HasOffsets() || commit.Offset <= old || commit.Offset < l.Start() {
		return nil
	}
	now := p.Snapshot.At
	loss := Loss{At: now, From: old, To: max(old, l.Start()), Inferred: !q.counter.Below(), Expired: true}
	// One deleted offset may be a transaction marker.
	if loss.To-old > 1 && !q.resets.purges && !retention.PurgedByStreams(p.Key.Topic) {
		loss.Lost = max(0, loss.To-max(old, q.counter.counted))
	}
	backlogAt := idle
	if !p.Absence.HadMembers { // it may have been running, and have read recent records before this commit
		backlogAt = idle.Add(-reset.MaxCommitInterval)
	}
	restart := reset.Restart{
		Start: l.Start(), Unread: loss.To, End: model.Offset(l.Ends().At(backlogAt)), Committed: commit.Offset,
		HadEpoch: q.commit.HasEpoch(), HasEpoch: commit.LeaderEpoch >= 0,
		Running: now.Sub(idle), Unseen: now.Sub(max(idle, p.Absence.Listed)),
	}
	for offsets, took := range q.consumer.Steps {
		restart.AddStep(reset.Step{Offsets: offsets, Took: took})
	}
	if restart.AtEnd() {
		loss.Skipped, loss.MaybeRead = commit.Offset-loss.To, restart.MaybeRead()
	}
	losses := q.count(loss)
	if losses == nil {
		return nil
	}
	q.counter.counted = max(q.counter.counted, l.Start())
	q.resets.tracker, q.resets.jumped = nil, true
	// A tool that commits for a removed group re-creates it without a protocol type.
	byOperator := p.Absence.HadMembers && !p.Group.HasMembers() && p.Group.ProtocolType == ""
	if !loss.MaybeRead && !byOperator {
		q.counter.Last = now
	}
	return losses
}
