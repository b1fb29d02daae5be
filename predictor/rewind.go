package predictor

import (
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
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
}

// observeRewinds compares each skip with the committed offset of the last poll.
func (p *Predictor) observeRewinds() {
	for _, r := range p.losses.all {
		pair, part := p.pairs.get(r.Key()), p.partitions.Get(r.Key().PartitionKey)
		if pair == nil || part == nil || !pair.HasOffset() {
			continue
		}
		o := pair.Offset()
		p.observeRewind(r, o.Topic, model.OffsetSample{At: o.ReadAt, Committed: o.Value, LogStart: part.state.Log().Start()})
	}
}

// observeSampledRewind compares a pair's skips with an offset that was read between polls. The next poll could miss a
// rewind, because the group may have caught up again by then.
func (p *Predictor) observeSampledRewind(s model.OffsetSample, topic model.TopicID) {
	if p.losses.newest[s.Key] == nil {
		return
	}
	for _, r := range p.losses.all {
		if r.Key() == s.Key {
			p.observeRewind(r, topic, s)
		}
	}
}

// observeRewind updates the record of a skip with a reading of its pair's offsets.
func (p *Predictor) observeRewind(r *LossRecord, topic model.TopicID, s model.OffsetSample) {
	isNews := s.At > max(r.Updated, r.DoubtedAt, r.Rewind.PendingSince)
	if r.Skipped.Len() == 0 || topic != r.TopicID || !isNews {
		return
	}
	unreadTo := min(r.Skipped.To, r.unreadTo())
	isBack := s.Committed < unreadTo && unreadTo > r.Skipped.From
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
	hasAdvancedWithin := isBack && s.Committed > resumesAt
	r.DoubtedAt = 0
	switch {
	case hasAdvancedWithin || !p.groups.NeverJoined(r.Group):
		from := min(max(resumesAt, r.Skipped.From), r.unreadTo())
		r.Rewind = RewindProgress{ReadAgain: OffsetRange{from, r.jumpEnd()}}
	case !isBack:
		r.Rewind.PendingSince, r.DoubtedAt = 0, s.At
	case isPending:
		r.Rewind.MovedTo = resumesAt
	default:
		r.Rewind.MovedTo, r.Rewind.PendingSince = resumesAt, s.At
	}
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
		expectsRewind := skip.WarnsWithoutPage() || skip.HoldsRollback() || skip.State == SkipRewindPending
		if expectsRewind && r.changedLately(now) || skip.HoldsExtension() && p.required.mustRead(groupTopicOf(r.Key())) {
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
