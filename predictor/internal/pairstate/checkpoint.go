package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
)

// Save returns the state from which Restore rebuilds the pair. Its Ago is the age of the committed offset as of now.
func (q *Pair) Save(key model.PairKey, now model.Instant) Saved {
	offset, commit := q.Offset(), q.commit.Save()
	s := Saved{
		Group:     key.Group,
		Topic:     key.Topic,
		Partition: key.Partition,

		ID:       offset.Topic,
		Ago:      now.Sub(offset.ReadAt),
		Position: offset.Value,
		Expired:  offset.Removed,
		Deleted:  offset.Deleted,
		NoOffset: !offset.Known,

		Lost:      q.counter.Lost,
		Skipped:   q.counter.Skipped,
		LostAt:    q.counter.BelowSince,
		LastLost:  q.counter.Last,
		Counted:   q.counter.countedUpTo,
		PassStart: q.counter.passStart,
		Losing:    q.counter.held.Losing,
		HalfUsed:  q.counter.held.HalfUsed,

		Committed:    commit.After,
		CommitSpread: commit.Spread,
		HasEpoch:     commit.HasEpoch,

		NextTimestamp: q.resets.nextTimestamp,
		Purges:        q.resets.purges,
		Obsolete:      q.resets.obsolete,
		Consumer:      q.consumer.Save(),
		SeenReading:   new(q.consumer.SeenReading()),
		ReadsToEnd:    q.consumer.ReadsToEnd(),
		Activity:      q.activity,
		Remainder:     cloneOf(q.remainder),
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
		Overshoot:     cloneOf(q.rare().overshoot),
		Deletion:      cloneOf(q.Deletion()),
		ReadOlder:     q.HasReadOlder(),
		MarkerStays:   q.rare().markerStays,
		LeftAt:        q.rare().leftAt,
		Leavings:      q.rare().leavings,
		Wakes:         q.rare().wakes,
		Assigned:      q.AssignedWhileCommitting(),
	}
	if a := q.rare().assumption; a != nil {
		s.Position = a.ifRequired.Or(q.offset)
		s.Assumed, s.Added = a.ifRequired.IsKnown(), a.appeared
		s.NoCommitOnTopic, s.OldTopicReadAt = a.noCommitOnTopic, a.oldTopicReadAt
		if from, hasArrived := a.arrived.Get(); hasArrived {
			s.Arrived = &SavedRange{from, a.remainderEnd}
		}
	}
	q.adjustForReset(&s, now)
	if !offset.Known && !q.Assumed() {
		// There is no offset to take the age of, so the age of the last loss decides when the saved pair is dropped.
		s.Ago = now.Sub(s.LastLost)
	}
	if q.share != nil {
		s.Share = &SavedShare{Start: offset.Reported, Episode: int64(q.share.episode)}
	}
	return s
}

// adjustForReset changes the saved offset so that a recent jump of the committed offset over deleted records is counted
// as a loss exactly once, even if the process restarts now.
func (q *Pair) adjustForReset(s *Saved, now model.Instant) {
	tracker := q.resets.tracker
	if tracker == nil {
		return
	}
	// A read between polls may have seen the offset jump and counted the loss. The offset from after the jump is then
	// saved, so that a restart does not count the loss again.
	jumpCountedSincePoll := tracker.JumpedSince(q.readAt) && q.offset < s.Counted
	if jumpCountedSincePoll {
		s.Position = tracker.Committed()
		s.LostAt = 0
	}
	// If a jump of the offset is not counted as a loss yet, the offset from before it is saved, so that the jump is
	// detected again after a restart.
	if before, unconfirmed := tracker.BeforeJump(); unconfirmed {
		s.Position, s.Ago = before.Committed, now.Sub(before.At)
		s.Counted = before.Start
		if s.Consumer != nil {
			s.Consumer.Near = false // Near means "keeps up", which the consumer did not before the jump.
		}
	}
}

// Restore returns the pair that was saved at savedAt. The group may have committed since, so the pair's
// LastCommit().Seen is false until a poll reads its offset. Negative counters, which only a damaged file has, become 0.
func Restore(s Saved, savedAt model.Instant) *Pair {
	readAt := savedAt.Add(-s.Ago)
	q := &Pair{
		topic:     s.ID,
		activity:  s.Activity,
		remainder: cloneOf(s.Remainder),
		counter: lossCounter{
			Counters:    Counters{Lost: max(0, s.Lost), Skipped: max(0, s.Skipped), BelowSince: s.LostAt, Last: max(0, s.LastLost)},
			countedUpTo: max(0, s.Counted),
			hasBaseline: !s.NoOffset,
			held:        Held{Losing: s.Losing, HalfUsed: s.HalfUsed},
			passStart:   s.PassStart,
		},
		resets: resetDetector{nextTimestamp: s.NextTimestamp, purges: s.Purges, obsolete: s.Obsolete},
	}
	if !s.NoOffset || s.HasEpoch { // A pair on a re-created topic has no offset, but knows that its client sends an epoch.
		committed := s.Position
		if s.Overshoot != nil {
			committed = s.Overshoot.Committed
		}
		q.commit = expiry.RestoreCommit(expiry.SavedCommit{After: s.Committed, Spread: s.CommitSpread, HasEpoch: s.HasEpoch}, committed)
	}
	if rare := s.uncommonState(); rare != (uncommonState{}) {
		*q.editRare() = rare
	}
	q.becomeSaved(&s, readAt)
	if s.Share != nil {
		episode := model.Offset(max(0, s.Share.Episode))
		q.share = &shareState{start: s.Share.Start, finished: s.Position, episode: episode}
		if episode > 0 {
			q.share.countedUpTo = s.Position + episode
		}
	}
	if s.Consumer != nil {
		q.consumer.Restore(s.Consumer, readAt, s.Position)
	}
	if s.SeenReading != nil && *s.SeenReading {
		q.consumer.MarkReading()
	}
	if s.ReadsToEnd {
		q.consumer.MarkReadsToEnd()
	}
	return q
}

func (s *Saved) uncommonState() uncommonState {
	rare := uncommonState{
		expires: max(0, s.Expires), restoredAt: max(0, s.Restored), lastRead: cloneOf(s.LastRead), recoveries: cloneOf(s.Recoveries),
		wait: s.Wait.clone(), resetUnproven: s.ResetUnproven, unfollowed: s.Unfollowed,
		replaying: s.Replaying, wakes: s.Wakes, assigned: s.Assigned, overshoot: cloneOf(s.Overshoot), markerStays: s.MarkerStays,
		leftAt: s.LeftAt, leavings: s.Leavings, deletion: cloneOf(s.Deletion), readOlder: s.ReadOlder,
	}
	if s.Replaying {
		rare.replayedFrom = s.Position
	}
	if s.Foreign {
		rare.origin = foreign
	}
	return rare
}

// assumption returns where the group should begin if it has never committed, or else nil.
func (s *Saved) assumption() *assumption {
	if !s.Assumed && s.Arrived == nil {
		return nil
	}
	a := &assumption{ifRequired: model.MaybeOf(s.Position, s.Assumed), appeared: s.Added}
	a.noCommitOnTopic, a.oldTopicReadAt = s.NoCommitOnTopic, max(0, s.OldTopicReadAt)
	if s.Arrived != nil {
		a.arrived, a.remainderEnd = model.Known(s.Arrived.From), s.Arrived.To
	}
	return a
}

// cloneOf returns a pointer to a copy of a value, or nil for nil.
func cloneOf[T any](value *T) *T {
	if value == nil {
		return nil
	}
	return new(*value)
}
