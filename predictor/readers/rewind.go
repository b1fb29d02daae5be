package readers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/losses"
)

// observeRewinds compares each skip with the committed offset of the last poll.
func (rs *Set) observeRewinds() {
	for _, r := range rs.losses.All() {
		if r.JumpEnd() == 0 {
			continue
		}
		pair, part := rs.pairs.get(r.Key()), rs.logs.Get(r.Key().PartitionKey)
		if pair == nil || part == nil || !pair.HasOffset() {
			continue
		}
		o := pair.Offset()
		rs.observeRewind(r, o.Topic, model.OffsetSample{At: o.ReadAt, Committed: o.Value, LogStart: part.State.Log().Start()})
		isAtDoubtedTarget := r.Rewound && r.DoubtedAt != 0 && o.Value == r.Rewind.Target()
		if isAtDoubtedTarget && rs.standsAtToolCommit(r, pair) {
			r.Rewind.FellShort, r.DoubtedAt = true, 0
		}
	}
}

// standsAtToolCommit reports whether a rewound group has read nothing since. A consumer that never joins may run without
// members, so its offset must have been seen twice.
func (rs *Set) standsAtToolCommit(r *losses.Record, pair *pairstate.Pair) bool {
	isStopped := !rs.snapshot.Groups[r.Group].HasMembers() && r.Rewind.PendingSince < pair.ReadAt()
	return isStopped && !pair.LastCommit().HasEpoch()
}

// observeSampledRewind compares a pair's skips with an offset that was read between polls. The next poll could miss a
// rewind, because the group may have caught up again by then.
func (rs *Set) observeSampledRewind(s model.OffsetSample, topic model.TopicID) {
	for _, r := range rs.losses.OfPair(s.Key) {
		rs.observeRewind(r, topic, s)
	}
}

// observeRewind updates the record of a jump with a reading of its pair's offsets.
func (rs *Set) observeRewind(r *losses.Record, topic model.TopicID, s model.OffsetSample) {
	isNews := s.At > max(r.Updated, r.DoubtedAt, r.Rewind.PendingSince)
	if topic != r.TopicID || !isNews || r.Merged != nil {
		return
	}
	isBack := s.Committed < r.UnreadTo() && r.UnreadTo() > r.JumpStart()
	isPending := r.Rewind.PendingSince != 0
	if !isBack && !isPending {
		return
	}
	if !r.Rewound {
		r.Rewound = true
		r.JumpedTo = r.JumpEnd() // A record from an older state file lacks it.
	}
	resumesAt := max(s.Committed, s.LogStart)
	if isPending {
		resumesAt = min(resumesAt, max(r.Rewind.MovedTo, s.LogStart))
	}
	isNewRewind := !isPending || s.Committed < r.Rewind.MovedTo
	restIsInDoubt := (isNewRewind || r.DoubtedAt != 0) && rs.leavesRest(r, resumesAt, s.LogStart)
	r.DoubtedAt = 0
	if restIsInDoubt {
		r.DoubtedAt = s.At
	}
	r.Rewind.FellShort = r.Rewind.FellShort && !isNewRewind

	hasAdvancedWithin := isBack && s.Committed > resumesAt
	switch {
	case hasAdvancedWithin || !rs.groups.NeverJoined(r.Group):
		from := min(max(resumesAt, r.JumpStart()), r.UnreadTo())
		r.Rewind = losses.RewindProgress{ReadAgain: losses.OffsetRange{From: from, To: r.JumpEnd()}, FellShort: r.Rewind.FellShort}
	case !isBack:
		r.Rewind.PendingSince, r.DoubtedAt = 0, s.At
	case isPending:
		r.Rewind.MovedTo = resumesAt
	default:
		r.Rewind.MovedTo, r.Rewind.PendingSince = resumesAt, s.At
	}
}

// leavesRest reports whether a rewind to an offset leaves out readable records of a skip that holds up a rollback. A single
// offset may be a transaction marker.
func (rs *Set) leavesRest(r *losses.Record, to, logStart model.Offset) bool {
	if r.Skip().Doubt == losses.DoubtRewindUnknown || to-max(r.JumpStart(), logStart) <= 1 {
		return false
	}
	state, _ := r.StateAtJump()
	return losses.Skip{State: state}.Holds(rs.rules.mustRead(r.Key().Reader()))
}

// AwaitingRewind returns the groups and partitions with skipped offsets that are still in the log, so that a rewind
// could recover them. Normally a skip counts only if it warns and is less than a day old. For a group that must read
// the topic every skip counts, because the protect command keeps retention extended for it.
func (rs *Set) AwaitingRewind(reported []losses.Record, now model.Instant) map[model.PairKey]bool {
	keys := map[model.PairKey]bool{}
	for i := range reported {
		r := &reported[i]
		skip := r.Skip()
		if skip.State == losses.SkipClosed || r.External {
			continue
		}
		required := rs.rules.mustRead(r.Key().Reader())
		expectsRewind := skip.WarnsWithoutPage() || skip.Holds(required) || skip.State == losses.SkipRewindPending
		if expectsRewind && r.ChangedLately(now) || required && skip.Holds(required) {
			keys[r.Key()] = true
		}
	}
	return keys
}
