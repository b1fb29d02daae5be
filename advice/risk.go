package advice

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

// Risk is a pair that has lost unread records or will lose some.
type Risk struct {
	forecast.Forecast
	// Deadline is the time of the loss.
	Deadline model.Instant
	Lost     bool
	// RateKnown is false if the consumption rate is unknown. Deadline then assumes that the group has
	// stopped.
	RateKnown bool
}

// RiskOf says whether a pair has lost records or will within the horizon. If its forecast is unknown, the result has only
// the Forecast, with the reason.
func RiskOf(f forecast.Forecast, now model.Instant, within model.Millis) (r Risk, atRisk, unknown bool) {
	verdict.AssumeSurgeLasts(&f)
	if f.HasOlderRecords() {
		f.Status = forecast.StatusNeverCommitted // The risk is that of the older records, which Kafka deletes first.
	}
	a := f.Assess(now)
	switch deadline, known := verdict.FirstLoss(&f, now).At.Get(); {
	case verdict.LostRecently(&f, now) && !a.Deleted: // the group has since skipped the lost records
		return Risk{f, f.LastLost.Or(0), true, true}, true, false
	case known && deadline <= now.Add(within):
		return Risk{f, deadline, a.Deleted, !a.IfStopped}, true, false
	case !known:
	case f.StaleAge.IsKnown():
		f.Reason = model.Known(forecast.Stale)
	case a.SizeUnknown:
		f.Reason = model.Known(forecast.SizeUnreadable)
	default:
		return Risk{}, false, false
	}
	return Risk{Forecast: f}, false, true
}
