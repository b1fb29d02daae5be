package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checkpoint"
	"kafka-retention-exporter/predictor/internal/expiry"
)

// Checkpoint is the saved state of a Pair. predictor.PairMemory is its form in the state file.
type Checkpoint struct {
	Offset        Offset
	Counters      Counters
	Counted       model.Offset // Counted is the highest log start that Counters accounts for.
	NextTimestamp uint32       // NextTimestamp is a Unix time in seconds at or before the first unread record, or 0.
	Purges        bool         // The group deletes what it has read.
	Obsolete      bool         // The coordinator has a long deleted offset in place of Offset.Value.
	SeenReading   bool         // A consumer of the group was seen to read the partition.
	ReadsToEnd    bool         // Each recent commit reached the log end of the poll before.
	PassStart     uint32       // PassStart is Pair.PassStart as a Unix time in seconds, or 0.
	Commit        expiry.SavedCommit
	Activity      Activity
	Held          Held
	Remainder     *Remainder
	Consumer      *checkpoint.Consumer
	// ShareEpisode is known only for a share group. It counts the offsets lost since the group was last within the log.
	ShareEpisode model.Maybe[int64]
	Assumed      bool          // Offset.Value is where a required group without an offset should begin to read.
	Expires      model.Instant // Expires is the earliest expiry of the committed offset, or 0.
	Restored     model.Instant // Restored is when protect last committed the expired offset again, or 0.
}

// Save returns the pair's checkpoint.
func (q *Pair) Save() Checkpoint {
	c := Checkpoint{
		Offset:        q.Offset(),
		Counters:      q.counter.Counters,
		Counted:       q.counter.countedUpTo,
		NextTimestamp: q.resets.nextTimestamp,
		Purges:        q.resets.purges,
		Obsolete:      q.resets.obsolete,
		SeenReading:   q.consumer.SeenReading(),
		ReadsToEnd:    q.consumer.ReadsToEnd(),
		PassStart:     q.counter.passStart,
		Commit:        q.commit.Save(),
		Activity:      q.activity,
		Held:          q.counter.held,
		Remainder:     q.remainder.clone(),
		Consumer:      q.consumer.Save(),
		Assumed:       q.Assumed(),
		Expires:       q.Expiry(),
		Restored:      q.rare().restoredAt,
	}
	q.adjustForReset(&c)
	if q.share != nil {
		c.ShareEpisode = model.Known(int64(q.share.episode))
	}
	return c
}

// adjustForReset changes the offset in a checkpoint so that a recent jump of the committed offset over deleted records
// is counted exactly once, even if the process restarts now.
func (q *Pair) adjustForReset(c *Checkpoint) {
	tracker := q.resets.tracker
	if tracker == nil {
		return
	}
	// A jump that was counted since the last poll must not be found again after a restart.
	jumpCountedSincePoll := tracker.JumpedSince(q.readAt) && q.offset < c.Counted
	if jumpCountedSincePoll {
		c.Offset.Value = tracker.Committed()
		c.Counters.BelowSince = 0
	}
	// A jump that is not counted yet must be found again, so the checkpoint gets the offset from before it.
	if before, unconfirmed := tracker.BeforeJump(); unconfirmed {
		c.Offset.Value, c.Offset.ReadAt = before.Committed, before.At
		c.Counted = before.Start
		if c.Consumer != nil {
			c.Consumer.Near = false // The consumer keeps up only since the jump.
		}
	}
}

// Restore returns the pair that a checkpoint was saved from. The group may have committed in the meantime, so the
// pair's LastCommit().Seen is false.
func Restore(c Checkpoint) *Pair {
	saved := c.Offset
	q := &Pair{
		topic:     saved.Topic,
		activity:  c.Activity,
		remainder: c.Remainder.clone(),
		counter:   lossCounter{Counters: c.Counters, countedUpTo: c.Counted, hasBaseline: saved.Known, held: c.Held, passStart: c.PassStart},
		resets:    resetDetector{nextTimestamp: c.NextTimestamp, purges: c.Purges, obsolete: c.Obsolete},
	}
	assumed := c.Assumed && !saved.Known
	if saved.Known || assumed {
		q.offset, q.readAt = saved.Value, saved.ReadAt
	}
	if saved.Known {
		q.offsetKnown = true
		q.offsetRemoved = saved.Removed
		q.commit = expiry.RestoreCommit(c.Commit, saved.Value)
	}
	rare := uncommonState{assumed: assumed, expires: c.Expires, restoredAt: c.Restored}
	if rare != (uncommonState{}) {
		*q.editRare() = rare
	}
	if saved.Deleted {
		q.commit.MarkDeleted()
	}
	if episode, isShareGroup := c.ShareEpisode.Get(); isShareGroup {
		q.share = &shareState{start: saved.Reported, finished: saved.Value, episode: model.Offset(episode)}
		if episode > 0 {
			q.share.countedUpTo = saved.Value + model.Offset(episode)
		}
	}
	if c.Consumer != nil {
		q.consumer.Restore(c.Consumer, saved.ReadAt, saved.Value)
	}
	if c.SeenReading {
		q.consumer.MarkReading()
	}
	if c.ReadsToEnd {
		q.consumer.MarkReadsToEnd()
	}
	return q
}
