package advice

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
)

// Risk is a pair that has lost unread records or will lose some.
type Risk struct {
	forecast.Pair
	// Deadline is the time of the loss.
	Deadline model.Instant
	Lost     bool
	// RateKnown is false if the consumption rate is unknown. Deadline then assumes that the group has
	// stopped.
	RateKnown bool
	// Unknown says why there is no deadline.
	Unknown forecast.Reason
}

// RiskOf says whether a pair has lost records or will within the horizon. If its forecast is unknown, the result has only
// the Pair and the reason.
func RiskOf(f forecast.Pair, now model.Instant, within model.Millis) (r Risk, atRisk, unknown bool) {
	f = f.IfSurgeLasts()
	if f.HasOlderRecords() {
		f = f.ForOlderRecords() // Kafka deletes those first.
	}
	a := f.Assess(now)
	switch deadline, known := f.FirstLoss(now).At.Get(); {
	case f.LostRecently(now) && !a.Deleted: // the group has since skipped the lost records
		return Risk{Pair: f, Deadline: f.Losses.Last.Or(0), Lost: true, RateKnown: true}, true, false
	case known && deadline <= now.Add(within):
		return Risk{Pair: f, Deadline: deadline, Lost: a.Deleted, RateKnown: !a.IfStopped}, true, false
	case !known:
		return Risk{Pair: f, Unknown: f.Quality.Reason.Or(0)}, false, true
	case f.Quality.StaleAge.IsKnown():
		return Risk{Pair: f, Unknown: forecast.Stale}, false, true
	case f.Position.BeforeOvershoot.IsKnown():
		return Risk{Pair: f, Unknown: forecast.BeyondEnd}, false, true
	case a.SizeUnknown, f.Log.Basis.Has(logs.Unconfirmed) && f.IsBehind(now):
		return Risk{Pair: f, Unknown: forecast.SizeUnreadable}, false, true
	}
	return Risk{}, false, false
}
