package predictor

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// RewindProgress is how far a group has gone back to the offsets that it skipped. The JSON tags are those of the state file.
//
// A member of a group starts from its committed offset, so a move back is proof enough. A consumer that never joins may take
// its offsets from a checkpoint of its own. Its rewind is pending until the next commit, which either lies within the
// skipped range and proves the rewind, or lies beyond it and sets LossRecord.DoubtedAt.
type RewindProgress struct {
	// ReadAgain are the skipped offsets to which the consumer has provably gone back.
	ReadAgain OffsetRange `json:"r,omitzero"`
	// MovedTo is the target of a rewind that is not proven.
	MovedTo model.Offset `json:"m,omitempty"`
	// PendingSince is when that rewind was first seen. It is 0 once the group has committed again.
	PendingSince model.Instant `json:"p,omitempty"`
	// FellShort is set if the group was seen standing at the target of its last rewind, with skipped records before that.
	FellShort bool `json:"s,omitempty"`
}

// target returns where the group was first seen after its last rewind.
func (w RewindProgress) target() model.Offset { return cmp.Or(w.MovedTo, w.ReadAgain.From) }

// observeRewinds compares each skip with the committed offset of the last poll.
func (p *Predictor) observeRewinds() {
	for _, r := range p.losses.all {
		if r.jumpEnd() == 0 {
			continue
		}
		pair, part := p.pairs.get(r.Key()), p.partitions.Get(r.Key().PartitionKey)
		if pair == nil || part == nil || !pair.HasOffset() {
			continue
		}
		o := pair.Offset()
		p.observeRewind(r, o.Topic, model.OffsetSample{At: o.ReadAt, Committed: o.Value, LogStart: part.state.Log().Start()})
		isAtDoubtedTarget := r.Rewound && r.DoubtedAt != 0 && o.Value == r.Rewind.target()
		if isAtDoubtedTarget && p.standsAtToolCommit(r, pair) {
			r.Rewind.FellShort, r.DoubtedAt = true, 0
		}
	}
}

// standsAtToolCommit reports whether a rewound group has read nothing since. A consumer that never joins may run without
// members, so its offset must have been seen twice.
func (p *Predictor) standsAtToolCommit(r *LossRecord, pair *pairstate.Pair) bool {
	isStopped := !p.snapshot.Groups[r.Group].HasMembers() && r.Rewind.PendingSince < pair.Offset().ReadAt
	return isStopped && !pair.LastCommit().HasEpoch()
}

// observeSampledRewind compares a pair's skips with an offset that was read between polls. The next poll could miss a
// rewind, because the group may have caught up again by then.
func (p *Predictor) observeSampledRewind(s model.OffsetSample, topic model.TopicID) {
	for _, r := range p.losses.byPair[s.Key] {
		p.observeRewind(r, topic, s)
	}
}

// observeRewind updates the record of a jump with a reading of its pair's offsets.
func (p *Predictor) observeRewind(r *LossRecord, topic model.TopicID, s model.OffsetSample) {
	isNews := s.At > max(r.Updated, r.DoubtedAt, r.Rewind.PendingSince)
	if topic != r.TopicID || !isNews || r.Merged != nil {
		return
	}
	isBack := s.Committed < r.unreadTo() && r.unreadTo() > r.jumpStart()
	isPending := r.Rewind.PendingSince != 0
	if !isBack && !isPending {
		return
	}
	if !r.Rewound {
		r.Rewound = true
		r.JumpedTo = r.jumpEnd() // A record from an older state file lacks it.
	}
	resumesAt := max(s.Committed, s.LogStart)
	if isPending {
		resumesAt = min(resumesAt, max(r.Rewind.MovedTo, s.LogStart))
	}
	isNewRewind := !isPending || s.Committed < r.Rewind.MovedTo
	restIsInDoubt := (isNewRewind || r.DoubtedAt != 0) && p.leavesRest(r, resumesAt, s.LogStart)
	r.DoubtedAt = 0
	if restIsInDoubt {
		r.DoubtedAt = s.At
	}
	r.Rewind.FellShort = r.Rewind.FellShort && !isNewRewind

	hasAdvancedWithin := isBack && s.Committed > resumesAt
	switch {
	case hasAdvancedWithin || !p.groups.NeverJoined(r.Group):
		from := min(max(resumesAt, r.jumpStart()), r.unreadTo())
		r.Rewind = RewindProgress{ReadAgain: OffsetRange{from, r.jumpEnd()}, FellShort: r.Rewind.FellShort}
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
func (p *Predictor) leavesRest(r *LossRecord, to, logStart model.Offset) bool {
	if r.Skip().doubt == DoubtRewindUnknown || to-max(r.jumpStart(), logStart) <= 1 {
		return false
	}
	state, _ := r.stateAtJump()
	return Skip{State: state}.Holds(p.rules.mustRead(groupTopicOf(r.Key())))
}

// awaitingRewind returns the groups and partitions with skipped offsets that are still in the log, so that a rewind
// could recover them. Normally a skip counts only if it warns and is less than a day old. For a group that must read
// the topic every skip counts, because the protect command keeps retention extended for it.
func (p *Predictor) awaitingRewind(reported []LossRecord, now model.Instant) map[model.PairKey]bool {
	keys := map[model.PairKey]bool{}
	for i := range reported {
		r := &reported[i]
		skip := r.Skip()
		if skip.State == SkipClosed || r.External {
			continue
		}
		required := p.rules.mustRead(groupTopicOf(r.Key()))
		expectsRewind := skip.WarnsWithoutPage() || skip.Holds(required) || skip.State == SkipRewindPending
		if expectsRewind && r.changedLately(now) || required && skip.Holds(required) {
			keys[r.Key()] = true
		}
	}
	return keys
}

// changedLately reports whether the loss has grown, or an unproven rewind was seen, within the last day.
func (r *LossRecord) changedLately(now model.Instant) bool {
	return isUnresolved(max(r.Updated, r.DoubtedAt, r.Rewind.PendingSince), now)
}

func isUnresolved(event, now model.Instant) bool {
	return now.Sub(event).Duration() < threshold.UnresolvedLoss
}
