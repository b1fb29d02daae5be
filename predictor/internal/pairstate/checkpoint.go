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
	Counted       model.Offset // Counted is the log start up to which deleted offsets are accounted for in Counters.
	NextTimestamp uint32       // NextTimestamp is a Unix time in seconds at or before the first unread record, or 0.
	Purges        bool         // The group itself deletes the records that it has read.
	// The last commit moved back to a long deleted offset. It is ignored, and Offset.Value is the offset from before
	// it.
	Obsolete    bool
	SeenReading bool // A consumer of the group was seen to read the partition.
	ReadsToEnd  bool // Each recent commit reached the log end of the poll before.
	// PassStart is when the group began to read a compacted log or last rewound on it, in Unix seconds, or 0.
	PassStart uint32
	Commit    expiry.SavedCommit
	Activity  Activity
	Held      Held
	Remainder *Remainder
	Consumer  *checkpoint.Consumer
	// ShareEpisode is known only for a share group. It counts the offsets lost since the log last held all of the
	// group's unacknowledged offsets.
	ShareEpisode model.Maybe[int64]
	// The group has no committed offset, and Offset.Value is where it should begin if it must read the topic.
	Assumed bool
	// Arrived, RemainderEnd and Appeared are the other facts of a pair that has never committed; see [assumption].
	Arrived      model.Maybe[model.Offset]
	RemainderEnd model.Offset
	Appeared     bool
	Expires      model.Instant // Expires is the earliest time at which the committed offset can expire, or 0.
	// Restored is when the protect feature last committed the group's expired offset again, or 0.
	Restored      model.Instant
	LastRead      *expiry.LastRead
	Recoveries    *Recoveries
	Wait          *Wait
	ResetUnproven bool
	Cleared       bool
	Unfollowed    bool
	Replaying     bool
	Foreign       bool
	Wakes         uint8
	Assigned      int32
}

// Save returns the checkpoint of the pair (one group on one partition), from which Restore rebuilds it after a restart.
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
		Remainder:     cloneOf(q.remainder),
		Consumer:      q.consumer.Save(),
		Expires:       q.Expiry(),
		Restored:      q.RestoredAt(),
		LastRead:      cloneOf(q.LastRead()),
		Recoveries:    cloneOf(q.rare().recoveries),
		Wait:          q.rare().wait.clone(),
		ResetUnproven: q.ResetUnproven(),
		Cleared:       q.Cleared(),
		Unfollowed:    q.Unfollowed(),
		Replaying:     q.Replaying(),
		Foreign:       q.rare().origin == foreign,
		Wakes:         q.rare().wakes,
		Assigned:      q.AssignedWhileCommitting(),
	}
	if a := q.rare().assumption; a != nil {
		c.Arrived, c.RemainderEnd, c.Appeared = a.arrived, a.remainderEnd, a.appeared
		c.Assumed, c.Offset.Value = a.ifRequired.IsKnown(), a.ifRequired.Or(q.offset)
	}
	q.adjustForReset(&c)
	if q.share != nil {
		c.ShareEpisode = model.Known(int64(q.share.episode))
	}
	return c
}

// adjustForReset changes the offset in a checkpoint so that a recent jump of the committed offset over deleted records
// is counted as a loss exactly once, even if the process restarts now. c.Counted is the log start up to which losses
// are counted.
func (q *Pair) adjustForReset(c *Checkpoint) {
	tracker := q.resets.tracker
	if tracker == nil {
		return
	}
	// A read between polls may have seen the offset jump and counted the loss. The checkpoint then gets the offset from
	// after the jump, so that a restart does not count the loss again.
	jumpCountedSincePoll := tracker.JumpedSince(q.readAt) && q.offset < c.Counted
	if jumpCountedSincePoll {
		c.Offset.Value = tracker.Committed()
		c.Counters.BelowSince = 0
	}
	// If a jump of the offset is not counted as a loss yet, the checkpoint gets the offset from before it, so that the
	// jump is detected again after a restart.
	if before, unconfirmed := tracker.BeforeJump(); unconfirmed {
		c.Offset.Value, c.Offset.ReadAt = before.Committed, before.At
		c.Counted = before.Start
		if c.Consumer != nil {
			c.Consumer.Near = false // Near means "keeps up", which the consumer did not before the jump.
		}
	}
}

// Restore returns the pair that a checkpoint was saved from. The group may have committed since the save, so the pair's
// LastCommit().Seen is false until a poll reads its offset. For a share group, c.ShareEpisode is the number of offsets
// lost in an ongoing loss.
func Restore(c Checkpoint) *Pair {
	saved := c.Offset
	q := &Pair{
		topic:     saved.Topic,
		activity:  c.Activity,
		remainder: cloneOf(c.Remainder),
		counter:   lossCounter{Counters: c.Counters, countedUpTo: c.Counted, hasBaseline: saved.Known, held: c.Held, passStart: c.PassStart},
		resets:    resetDetector{nextTimestamp: c.NextTimestamp, purges: c.Purges, obsolete: c.Obsolete},
	}
	if saved.Known {
		q.commit = expiry.RestoreCommit(c.Commit, saved.Value)
	}
	rare := uncommonState{
		expires: c.Expires, restoredAt: c.Restored, lastRead: cloneOf(c.LastRead), recoveries: cloneOf(c.Recoveries),
		wait: c.Wait.clone(), resetUnproven: c.ResetUnproven, unfollowed: c.Unfollowed,
		replaying: c.Replaying, wakes: c.Wakes, assigned: c.Assigned,
	}
	if c.Replaying {
		rare.replayedFrom = saved.Value
	}
	if c.Foreign {
		rare.origin = foreign
	}
	if rare != (uncommonState{}) {
		*q.editRare() = rare
	}
	q.becomeSaved(&c)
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

// assumption returns where the group should begin if it has never committed, or else nil.
func (c *Checkpoint) assumption() *assumption {
	if !c.Assumed && !c.Arrived.IsKnown() {
		return nil
	}
	return &assumption{
		arrived: c.Arrived, ifRequired: model.MaybeOf(c.Offset.Value, c.Assumed), remainderEnd: c.RemainderEnd, appeared: c.Appeared,
	}
}

// cloneOf returns a pointer to a copy of a value, or nil for nil.
func cloneOf[T any](value *T) *T {
	if value == nil {
		return nil
	}
	return new(*value)
}
