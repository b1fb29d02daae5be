package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/expiry"
)

// Checkpoint is the saved state of a Pair. predictor.PairMemory is its form in the state file and explains the fields.
type Checkpoint struct {
	Offset        Offset
	Counters      Counters
	Counted       model.Offset
	NextTimestamp uint32
	Purges        bool
	Obsolete      bool
	SeenReading   bool
	ReadsToEnd    bool
	PassStart     uint32
	Commit        expiry.SavedCommit
	Activity      Activity
	Held          Held
	Remainder     *Remainder
	Consumer      *checkpoint.Consumer
	ShareEpisode  model.Maybe[int64] // known for share groups
	Assumed       bool
	Expires       model.Instant
	Restored      model.Instant
}

// Save returns the pair's checkpoint.
func (q *Pair) Save() Checkpoint {
	c := Checkpoint{
		Offset: q.Offset(), Counters: q.counter.Counters, Counted: q.counter.counted, NextTimestamp: q.resets.nextTimestamp,
		Purges: q.resets.purges, Obsolete: q.resets.obsolete, Activity: q.activity, Held: q.counter.held, Remainder: q.remainder.clone(), Consumer: q.consumer.Save(),
		SeenReading: q.consumer.SeenReading(), ReadsToEnd: q.consumer.ReadsToEnd(), PassStart: q.counter.pass, Commit: q.commit.Save(),
		Assumed: q.Assumed(), Expires: q.Expiry(), Restored: q.rare().restoredAt,
	}
	// A reset that was counted since the last poll must not be found again after a restart.
	if t := q.resets.tracker; t != nil && t.JumpedSince(q.readAt) && q.offset < c.Counted {
		c.Offset.Value, c.Counters.BelowSince = t.Committed(), 0
	}
	// One that is not counted yet must.
	if t := q.resets.tracker; t != nil {
		if r, ok := t.BeforeJump(); ok {
			c.Offset.Value, c.Offset.ReadAt, c.Counted = r.Committed, r.At, r.Start
			if c.Consumer != nil {
				c.Consumer.Near = false // it keeps up only since the jump
			}
		}
	}
	if q.share != nil {
		c.ShareEpisode = model.Known(int64(q.share.episode))
	}
	return c
}

// Restore is the inverse of Save. The group may have committed in the meantime, so the last commit is not Seen.
func Restore(c Checkpoint) *Pair {
	o := c.Offset
	q := &Pair{
		topic: o.Topic, activity: c.Activity, remainder: c.Remainder.clone(),
		counter: lossCounter{Counters: c.Counters, counted: c.Counted, started: o.Known, held: c.Held, pass: c.PassStart},
		resets:  resetDetector{nextTimestamp: c.NextTimestamp, purges: c.Purges, obsolete: c.Obsolete},
	}
	if o.Known {
		q.offset, q.readAt, q.known, q.removed = o.Value, o.ReadAt, true, o.Removed
		q.commit = expiry.RestoreCommit(c.Commit, o.Value)
	}
	assumed := c.Assumed && !o.Known
	if assumed {
		q.offset, q.readAt = o.Value, o.ReadAt
	}
	if rare := (uncommonState{assumed: assumed, expires: c.Expires, restoredAt: c.Restored}); rare != (uncommonState{}) {
		*q.editRare() = rare
	}
	if o.Deleted {
		q.commit.MarkDeleted()
	}
	if episode, ok := c.ShareEpisode.Get(); ok {
		q.share = &shareState{start: o.Reported, finished: o.Value, episode: model.Offset(episode)}
		if episode > 0 {
			q.share.counted = o.Value + model.Offset(episode)
		}
	}
	if c.Consumer != nil {
		q.consumer.Restore(c.Consumer, o.ReadAt, o.Value)
	}
	if c.SeenReading {
		q.consumer.MarkReading()
	}
	if c.ReadsToEnd {
		q.consumer.MarkReadsToEnd()
	}
	return q
}
