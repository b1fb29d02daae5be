package verdict

// This file lists the losses that the command check can neither count nor rule out.

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// UnsureLoss is a loss on one partition that may come from a time on.
type UnsureLoss struct {
	Partition int32
	Reason    string
	From      model.Instant
}

// These are the reasons of an UnsureLoss, as the JSON of check gives them.
const (
	expiryUnknown = "expiry_unknown"
)

func (v *Verdict) isUnsureOfExpiry(partition int32) bool {
	return slices.ContainsFunc(v.Unsure, func(l UnsureLoss) bool { return l.Partition == partition && l.Reason == expiryUnknown })
}

// unsureLosses returns at most one loss for each partition and reason.
func (r *risks) unsureLosses() (losses []UnsureLoss) {
	for _, f := range r.pairs {
		if from, isUnsure := r.unsureExpiry(f).Get(); isUnsure {
			losses = append(losses, UnsureLoss{f.Key.Partition, expiryUnknown, from})
		}
	}
	return losses
}

// unsureExpiry returns from when the offset of f may expire with records unread, if nothing shows when its group stopped.
func (r *risks) unsureExpiry(f *predictor.Forecast) (from model.Maybe[model.Instant]) {
	if r.mayExpireAtAnyTime(f) || r.mayHaveStoppedLongAgo(f) {
		return model.Known(r.now)
	}
	c := r.conditionOf(f, OffsetsExpire)
	if c == nil || c.secondary {
		return from
	}
	if why := r.pager.forRiskAlone().decide(*c, toRaise).why; why == NoPageIfUnused || why == NoPageIfRenewed {
		return c.deadline
	}
	return from
}

// mayHaveStoppedLongAgo reports whether a group without members leaves old records unread, and nothing shows yet that its
// offset is recent. An alert waits until the group is known to have stopped, but check without an exporter cannot wait.
func (s *situation) mayHaveStoppedLongAgo(f *predictor.Forecast) bool {
	hasNoDate := f.DeletionLooksLikeExpiry && !f.OffsetExpires.IsKnown() && !f.OffsetMayExpire.IsKnown()
	if !hasNoDate || !f.Unmoved {
		return false
	}
	hasOldRecords := s.hasRecordsAtStake(f) && s.now.Sub(f.NextStamp.Or(s.now)).Duration() >= threshold.FirstCommitWait
	return hasOldRecords && StatusOf(f).Expected() && !s.pager.holdsForVisitor()
}
