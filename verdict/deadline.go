package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
)

// This file gives the one time left that every page, screen and command shows, and by which protect acts. Kafka deletes
// whole segments, and an estimate of where one ends can be days late. Unless the segment is known, that estimate therefore says
// only whether a group will lose records, and their age says from when.

// DeletionTime is when retention may delete an unread record.
type DeletionTime struct {
	// At is model.Forever if no loss is forecast.
	At model.Maybe[model.Instant]
	// ByAge is set if At is when the record is as old as retention.ms, and its deletion is estimated to come later.
	ByAge bool
}

// deletionTime chooses between the estimate by segments and the time at which a record is as old as retention.ms. That time
// is unknown where the estimate counts. The result is not after the estimate, nor before the floor.
func deletionTime(estimate, aged model.Maybe[model.Instant], floor, now model.Instant) DeletionTime {
	byAge := max(now, floor, aged.Or(model.Forever))
	if at := estimate.Or(model.Forever); at == model.Forever || at <= byAge {
		return DeletionTime{At: estimate}
	}
	return DeletionTime{At: model.Known(byAge), ByAge: true}
}

// FirstLoss returns when a group first loses records at its present consumption rate, or when it was seen to. A surge is assumed to last.
func FirstLoss(f *forecast.Pair, now model.Instant) DeletionTime {
	if f.Status.Expected() && f.SurgeHastensLoss() {
		return atItsRate(f, f.AtItsRate.IfSurgeLasts, now)
	}
	return atItsRate(f, f.Assess(now).Deadline, now)
}

// NextLoss is FirstLoss, but also covers a group that is below the log start, or whose offset has expired.
func NextLoss(f *forecast.Pair, outlook logs.Outlook, now model.Instant) DeletionTime {
	if f.Position.HasExpired() || f.Assess(now).Deleted {
		return FurtherLoss(f, outlook, now)
	}
	return FirstLoss(f, now)
}

// FurtherLoss returns when retention next deletes unread records of a group that has no valid offset.
func FurtherLoss(f *forecast.Pair, outlook logs.Outlook, now model.Instant) DeletionTime {
	estimate := outlook.NextDeletion
	if f.Position.HasExpired() {
		estimate = f.IfStopped.At
	} else if f.Lag() == model.Known[model.Offset](0) {
		estimate = never()
	}
	return atAge(f, estimate, f.IfStopped.ByAge, now)
}

// furtherLoss is FurtherLoss for a forecast of the report that is being judged.
func (rf *riskFinder) furtherLoss(f *forecast.Pair) DeletionTime {
	outlook, _ := rf.report.Outlook(f.Key.PartitionKey)
	return FurtherLoss(f, outlook, rf.report.At)
}

// LossIfStopped returns when a group would first lose records if it read no more.
func LossIfStopped(f *forecast.Pair, now model.Instant) DeletionTime {
	return atAge(f, f.Stopped(), f.IfStopped.ByAge, now)
}

// LossOfSkipped returns until when the first record that a group may have skipped can be read.
func LossOfSkipped(loss *losses.Record, now model.Instant) DeletionTime {
	return deletionTime(loss.ReadableUntil, loss.ReadableByAge, now, now)
}

func atItsRate(f *forecast.Pair, estimate model.Maybe[model.Instant], now model.Instant) DeletionTime {
	return atAge(f, estimate, agedAt(f), now)
}

func atAge(f *forecast.Pair, estimate, aged model.Maybe[model.Instant], now model.Instant) DeletionTime {
	// The files tell only where closed segments end. The active one ends when the producer does, which may be now.
	if expires, isActive := f.IfStopped.ActiveSegmentExpires.Get(); isActive && !keepsUp(f) && !ignoresAge(f, now) {
		return deletionTime(estimate, aged, expires, now)
	}
	if GoesByEstimate(f, now) {
		return DeletionTime{At: estimate}
	}
	return deletionTime(estimate, aged, f.IfStopped.Floor.Or(now), now)
}

// agedAt returns when a group first has an unread record that is as old as retention.ms, at its present consumption rate.
func agedAt(f *forecast.Pair) model.Maybe[model.Instant] {
	switch {
	case f.Pace.Rate.IsKnown():
		return f.AtItsRate.ByAge
	case lacksHistory(f):
		return f.IfStopped.DueByAge // It may be reading, so it counts as stopped only once it has used half of the retention.
	}
	return f.IfStopped.ByAge
}

// GoesByEstimate reports whether the estimate by segments also says when a pair loses records, while the producer goes on.
func GoesByEstimate(f *forecast.Pair, now model.Instant) bool {
	return f.IfStopped.SegmentsKnown || ignoresAge(f, now)
}

// ignoresAge reports whether the age of a pair's records would alert for nothing. Nobody awaits those of a retired group.
func ignoresAge(f *forecast.Pair, now model.Instant) bool {
	return f.Status.Retired() || isExcusedReplay(f, now) || hasJustArrivedOld(f, now)
}

// isExcusedReplay reports whether a group reads records that were older than retention.ms when it began. Their age would page
// it at each pause. A required group, for which FirstUnread is known, is excused only while it advances.
func isExcusedReplay(f *forecast.Pair, now model.Instant) bool {
	standsStill := now.Sub(f.Pace.ProgressAt.Or(0)).Duration() >= threshold.FirstCommitWait
	mustNotWait := f.Position.FirstUnread.IsKnown() && standsStill
	return f.Pace.Replaying && !mustNotWait
}

// hasJustArrivedOld reports whether the oldest unread record arrived so old that its age could page a restart of the consumer.
func hasJustArrivedOld(f *forecast.Pair, now model.Instant) bool {
	retention, waited := f.Log.RetentionMs.Or(0), f.Backlog.Age.Or(0)
	longestRestart := retention / 2
	leftOnArrival := f.IfStopped.ByAge.Or(now).Sub(now) + waited
	couldPage := leftOnArrival < longestRestart+retention/threshold.PageDivisor
	isNew := !outlastsRestart(f) && waited < longestRestart && f.Status != forecast.StatusRemainder // A remainder has no Age.
	return couldPage && isNew
}

// outlastsRestart reports whether the oldest unread record may have waited for longer than a restart of its consumer takes.
func outlastsRestart(f *forecast.Pair) bool {
	waited, known := f.Backlog.Age.Get()
	return !known || waited.Duration() >= threshold.TimeToRestart
}
