package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// InputsAt returns when the offsets behind a forecast were read. If the forecast does not say, it returns reportTime,
// the time of the forecast's report.
func InputsAt(f *forecast.Forecast, reportTime model.Instant) model.Instant {
	return f.InputsAt.Or(reportTime)
}

// ClearStale makes the values of a forecast unknown if their inputs were read before cutoff, and then marks the
// forecast as incomplete. The times and counts of past losses stay. reportTime is the time of the forecast's report.
func ClearStale(f *forecast.Forecast, reportTime, cutoff model.Instant) {
	var unknownOffset model.Maybe[model.Offset]
	var unknownTime model.Maybe[model.Instant]
	if f.CommittedReadAt.Or(cutoff) < cutoff {
		f.Committed = unknownOffset
	}
	if InputsAt(f, reportTime) >= cutoff {
		return
	}
	f.Incomplete = true
	f.Lag = unknownOffset
	f.FailoverExposed = unknownOffset
	f.ExpiredUnread = unknownOffset
	f.ExpiredOffset = unknownOffset
	f.NextTimestamp = unknownTime
	f.StoppedByAge, f.DueByAge, f.LossByAge = unknownTime, unknownTime, unknownTime
	f.ActiveSegmentExpires = unknownTime
	f.ExpiredDeadline = unknownTime
	f.OffsetExpires = unknownTime
	f.OffsetMayExpire, f.ExpiryUndated = unknownTime, false
	f.TombstonesExpire = unknownTime
	f.Used = model.Maybe[float64]{}
	f.Waited = model.Maybe[model.Millis]{}
	f.Age, f.AgeMargin = model.Maybe[model.Millis]{}, 0
	f.OpenTransaction = false
	if f.State == model.Known(forecast.Lost) {
		// A group below the log start stays so, however old the inputs are, so its state and loss time are kept.
		return
	}
	f.Unsubscribed = false
	f.Unconsumed = forecast.Unconsumed{}
	// These are the estimates and bounds of the loss time.
	f.Loss = unknownTime
	f.Earliest = unknownTime
	f.Latest = unknownTime
	f.Stopped = unknownTime
	f.Floor = unknownTime
	f.LossIfSurgeLasts = unknownTime
	f.State = model.Maybe[forecast.State]{}
	f.Rule = model.Maybe[forecast.Rule]{}
	f.StaleAge = model.Maybe[model.Millis]{}
	f.Closest = model.Maybe[model.Millis]{}
	if reason := f.Reason.Or(0); reason != forecast.NoCommit && reason != forecast.ExpiredPosition {
		f.Reason = model.Known(forecast.Stale)
	}
}
