package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// InputsAt returns when the offsets that a forecast rests on were read. reported is the time of its report.
func InputsAt(f *predictor.Forecast, reported model.Instant) model.Instant {
	return f.InputsAt.Or(reported)
}

// ClearStale makes the values of a forecast unknown whose inputs were read before since. Past losses, with their
// times and counts, stay as long as the pair exists. reported is the time of the forecast's report.
func ClearStale(f *predictor.Forecast, reported, since model.Instant) {
	if f.PositionAt.Or(since) < since {
		f.Position = model.Maybe[model.Offset]{}
	}
	if InputsAt(f, reported) >= since {
		return
	}
	noOffset, noTime := model.Maybe[model.Offset]{}, model.Maybe[model.Instant]{}
	f.Lag, f.FailoverExposed, f.ExpiredUnread, f.ExpiredOffset = noOffset, noOffset, noOffset, noOffset
	f.NextStamp, f.ExpiredDeadline, f.OffsetExpires, f.TombstonesExpire = noTime, noTime, noTime, noTime
	f.Used = model.Maybe[float64]{}
	f.Incomplete, f.OpenTransaction = true, false
	if f.State == model.Known(predictor.Lost) { // keep Unsubscribed too, or the alerts would page for an old loss
		return
	}
	f.Unsubscribed, f.Unconsumed = false, predictor.Unconsumed{}
	f.Loss, f.Earliest, f.Latest, f.Stopped, f.Floor = noTime, noTime, noTime, noTime, noTime
	f.LossIfSurgeLasts = noTime
	f.State, f.Rule = model.Maybe[predictor.State]{}, model.Maybe[predictor.Rule]{}
	f.StaleAge, f.Closest = model.Maybe[model.Millis]{}, model.Maybe[model.Millis]{}
	if reason := f.Reason.Or(0); reason != predictor.NoCommit && reason != predictor.ExpiredPosition {
		f.Reason = model.Known(predictor.Stale)
	}
}
