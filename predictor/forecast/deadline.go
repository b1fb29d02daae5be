package forecast

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
)

// This file gives the one time left that every page, screen and command shows, and by which protect acts. Kafka deletes
// whole segments, and an estimate of where one ends can be days late. Unless the segment is known, that estimate therefore says
// only whether a group will lose records, and their age says from when.

// Deadline is when retention may delete an unread record.
type Deadline struct {
	// At is model.Forever if no loss is forecast.
	At model.Maybe[model.Instant]
	// ByAge is set if At is when the record is as old as retention.ms, and its deletion is estimated to come later.
	ByAge bool
}

// DeadlineOf chooses between the estimate by segments and the time at which a record is as old as retention.ms. That time
// is unknown where the estimate counts. The result is not after the estimate, nor before the floor.
func DeadlineOf(estimate, aged model.Maybe[model.Instant], floor, now model.Instant) Deadline {
	byAge := max(now, floor, aged.Or(model.Forever))
	if at := estimate.Or(model.Forever); at == model.Forever || at <= byAge {
		return Deadline{At: estimate}
	}
	return Deadline{At: model.Known(byAge), ByAge: true}
}

// FirstLoss returns when a group first loses records at its present consumption rate, or when it was seen to. A surge is assumed to last.
func (f *Pair) FirstLoss(now model.Instant) Deadline {
	if f.Status.Expected() && f.SurgeHastensLoss() {
		return f.DeadlineAtItsRate(f.AtItsRate.IfSurgeLasts, now)
	}
	return f.DeadlineAtItsRate(f.Assess(now).Deadline, now)
}

// NextLoss is FirstLoss, but also covers a group that is below the log start, or whose offset has expired.
func (f *Pair) NextLoss(outlook logs.Outlook, now model.Instant) Deadline {
	if f.Position.HasExpired() || f.Assess(now).Deleted {
		return f.FurtherLoss(outlook, now)
	}
	return f.FirstLoss(now)
}

// FurtherLoss returns when retention next deletes unread records of a group that has no valid offset.
func (f *Pair) FurtherLoss(outlook logs.Outlook, now model.Instant) Deadline {
	estimate := outlook.NextDeletion
	if f.Position.HasExpired() {
		estimate = f.IfStopped.At
	} else if f.Lag() == model.Known[model.Offset](0) {
		estimate = Never()
	}
	// The estimate assumes that records go on arriving, and keep the active segment. Only its files show when that expires.
	isIdle := now.Sub(outlook.Rose.Or(now)) > idleLogAfter
	if isIdle && !f.IfStopped.SegmentEnd.IsKnown() && !f.IfStopped.ActiveSegmentExpires.IsKnown() {
		return DeadlineOf(estimate, f.IfStopped.ByAge, f.IfStopped.Floor.Or(now), now)
	}
	return f.atAge(estimate, f.IfStopped.ByAge, now)
}

// LossIfStopped returns when a group would first lose records if it read no more.
func (f *Pair) LossIfStopped(now model.Instant) Deadline {
	return f.atAge(f.Stopped(), f.IfStopped.ByAge, now)
}

// LossOfSkipped returns until when the first record that a group may have skipped can be read.
func LossOfSkipped(loss *losses.Record, now model.Instant) Deadline {
	return DeadlineOf(loss.ReadableUntil, loss.ReadableByAge, now, now)
}

// LossOfSkippedUnder is LossOfSkipped under other retention limits. outlook is the partition's under those limits, and
// addedAge is how much longer their retention.ms is, unless they have none.
func LossOfSkippedUnder(loss *losses.Record, outlook logs.Outlook, addedAge model.Maybe[model.Millis], now model.Instant) Deadline {
	aged, known := loss.ReadableByAge.Get()
	return DeadlineOf(outlook.NextDeletion, model.MaybeOf(aged.Add(addedAge.Or(0)), known && addedAge.IsKnown()), now, now)
}

// DeadlineAtItsRate returns the deadline for an estimate of the loss at the present consumption rate.
func (f *Pair) DeadlineAtItsRate(estimate model.Maybe[model.Instant], now model.Instant) Deadline {
	return f.atAge(estimate, f.AgedAt(), now)
}

func (f *Pair) atAge(estimate, aged model.Maybe[model.Instant], now model.Instant) Deadline {
	// The files tell only where closed segments end. The active one ends when the producer does, which may be now.
	if expires, isActive := f.IfStopped.ActiveSegmentExpires.Get(); isActive && !f.KeepsUp() && !f.ignoresAge(now) {
		return DeadlineOf(estimate, aged, expires, now)
	}
	if f.GoesByEstimate(now) {
		return Deadline{At: estimate}
	}
	return DeadlineOf(estimate, aged, f.IfStopped.Floor.Or(now), now)
}

// MayBeReading reports whether the group lacks history, and nothing suggests that it stands still.
func (f *Pair) MayBeReading() bool { return f.LacksHistory() && !f.Pace.StoodStillAtRisk }

// AgedAt returns when a group first has an unread record that is as old as retention.ms, at its present consumption rate.
func (f *Pair) AgedAt() model.Maybe[model.Instant] {
	switch {
	case f.Pace.Rate.IsKnown():
		return f.AtItsRate.ByAge
	case f.MayBeReading():
		return f.IfStopped.DueByAge // It counts as stopped only once it has used half of the retention.
	}
	return f.IfStopped.ByAge
}

// GoesByEstimate reports whether the estimate by segments also says when a pair loses records, while the producer goes on.
func (f *Pair) GoesByEstimate(now model.Instant) bool {
	return f.IfStopped.SegmentsKnown || f.ignoresAge(now)
}

// ignoresAge reports whether the age of a pair's records would alert for nothing. Nobody awaits those of a retired group.
func (f *Pair) ignoresAge(now model.Instant) bool {
	return f.Status.Retired() || f.isExcusedReplay(now) || f.hasJustArrivedOld(now)
}

// isExcusedReplay reports whether a group reads records that were older than retention.ms when it began. Their age would page
// it at each pause. A required group, for which FirstUnread is known, is excused only while it advances.
func (f *Pair) isExcusedReplay(now model.Instant) bool {
	standsStill := now.Sub(f.Pace.ProgressAt.Or(0)).Duration() >= threshold.FirstCommitWait
	mustNotWait := f.Position.FirstUnread.IsKnown() && standsStill
	return f.Pace.Replaying && !mustNotWait
}

// hasJustArrivedOld reports whether the oldest unread record arrived so old that its age could page a restart of the consumer.
func (f *Pair) hasJustArrivedOld(now model.Instant) bool {
	retention, waited := f.Log.RetentionMs.Or(0), f.Backlog.Age.Or(0)
	longestRestart := retention / 2
	leftOnArrival := f.IfStopped.ByAge.Or(now).Sub(now) + waited
	couldPage := leftOnArrival < longestRestart+retention/threshold.PageDivisor
	isNew := !f.OutlastsRestart() && waited < longestRestart && f.Status != StatusRemainder // A remainder has no Age.
	return couldPage && isNew
}

// OutlastsRestart reports whether the oldest unread record may have waited for longer than a restart of its consumer takes.
func (f *Pair) OutlastsRestart() bool {
	waited, known := f.Backlog.Age.Get()
	return !known || waited.Duration() >= threshold.TimeToRestart
}

// KeepsUp reports whether a pair counts as caught up, or has no lag at all.
func (f *Pair) KeepsUp() bool {
	return f.State == model.Known(CaughtUp) || f.Lag() == model.Known[model.Offset](0)
}

// LacksHistory reports whether a pair has no loss forecast because it has not been watched for long enough.
func (f *Pair) LacksHistory() bool {
	return f.Quality.Reason == model.Known(NotEnoughHistory)
}
