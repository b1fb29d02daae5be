package verdict

// This file finds what the command check needs besides the forecasts: the deletion of skipped records, and the losses that it
// can neither count nor rule out.

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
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
	possibleSkip  = "possible_skip"
)

func (v *Verdict) isUnsureOfExpiry(partition int32) bool {
	return slices.ContainsFunc(v.Unsure, func(l UnsureLoss) bool { return l.Partition == partition && l.Reason == expiryUnknown })
}

// unsureLosses returns at most one loss for each partition and reason.
func (r *risks) unsureLosses(open alerts) (losses []UnsureLoss) {
	for _, f := range r.pairs {
		if from, isUnsure := r.unsureExpiry(f).Get(); isUnsure {
			losses = append(losses, UnsureLoss{f.Key.Partition, expiryUnknown, from})
		}
		if len(r.losses.OnPartition(f.Key.Partition)) == 0 {
			continue
		}
		isUnsureSkip := func(c *condition) bool { return c.pair == f && c.isReportedSkip(open) && !c.isDatedCertainSkip() }
		if from, isUnsure := r.firstDeadline(isUnsureSkip).Get(); isUnsure {
			losses = append(losses, UnsureLoss{f.Key.Partition, possibleSkip, from})
		}
	}
	return losses
}

// firstDeletionOfSkipped returns the value of [Verdict.SkippedDeadline].
func (r *risks) firstDeletionOfSkipped(open alerts) model.Maybe[model.Instant] {
	return r.firstDeadline(func(c *condition) bool { return c.isReportedSkip(open) && c.isDatedCertainSkip() })
}

// firstDeadline returns the earliest deadline of the conditions that accept is true for. An unknown one counts as now.
func (r *risks) firstDeadline(accept func(*condition) bool) (first model.Maybe[model.Instant]) {
	for i := range r.conditions {
		if c := &r.conditions[i]; accept(c) {
			first = model.Known(min(first.Or(model.Forever), c.deadline.Or(r.now)))
		}
	}
	return first
}

// isReportedSkip reports whether the condition is about skipped records, and its alert is open.
func (c *condition) isReportedSkip(open alerts) bool { return c.risk == Skipped && open.hasID(c.id) }

func (c *condition) isDatedCertainSkip() bool { return c.isCertainSkip && c.deadline.IsKnown() }

// unsureExpiry returns from when the offset of f may expire with records unread, if nothing shows when its group stopped.
func (r *risks) unsureExpiry(f *forecast.Pair) (from model.Maybe[model.Instant]) {
	if r.mayExpireAtAnyTime(f) || r.mayHaveStoppedLongAgo(f) {
		return model.Known(r.now)
	}
	c := r.conditionOf(f, OffsetsExpire)
	if c == nil || c.secondary {
		return from
	}
	if isOverdue := r.pager.forRiskAlone().decide(*c, toRaise).why == NoPageIfRenewed; isOverdue {
		return c.deadline
	}
	return from
}

// mayHaveStoppedLongAgo reports whether a group without members leaves old records unread, and nothing shows yet that its
// offset is recent. An alert waits until the group is known to have stopped, but check without an exporter cannot wait.
func (s *situation) mayHaveStoppedLongAgo(f *forecast.Pair) bool {
	hasNoDate := f.Position.DeletionLooksLikeExpiry && !f.Expiry.At.IsKnown() && !f.Expiry.Estimate.IsKnown()
	if !hasNoDate || !f.Pace.Unmoved {
		return false
	}
	hasOldRecords := s.hasRecordsAtStake(f) && s.now.Sub(f.Backlog.NextTimestamp.Or(s.now)).Duration() >= threshold.FirstCommitWait
	return hasOldRecords && f.Status.Expected() && !s.pager.holdsForVisitor()
}
