package metrics

import (
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// The full rule set judges the series of a pair by itself. By topic it gets one row for several pairs, and this file
// keeps its alerts the same there. It is kept for compatibility with those rules, and no verdict depends on it.

// kinds says which kinds of pair a row has.
type kinds struct{ noFloor, noForecast, canPage, critical, lagging bool }

func survey(pairs []predictor.Forecast, status predictor.Status, now model.Instant) (k kinds) {
	for i := range pairs {
		f := &pairs[i]
		k.noFloor = k.noFloor || !f.Floor.IsKnown() && !setAside(f, status) && f.Status != predictor.StatusNeverCommitted
		if f.Status.Expected() {
			_, missing := f.Missing(now)
			k.noForecast = k.noForecast || missing
			k.canPage = k.canPage || canPage(f)
			k.critical = k.critical || canPage(f) && f.Assess(now).Urgency == predictor.UrgencyCritical
			k.lagging = k.lagging || f.Used.Or(0) > 0 && !verdict.OnSchedule(f)
		}
	}
	return k
}

// withhold clears the values of a pair that the rules exempt from an alert. The row would extend the exemption to the
// other pairs, or lose it.
func (k kinds) withhold(f *predictor.Forecast, status predictor.Status, now model.Instant) {
	switch {
	case setAside(f, status):
		*f = predictor.Forecast{Key: f.Key, Lag: f.Lag, ExpiredUnread: f.ExpiredUnread, Unsubscribed: f.Unsubscribed}
	case k.critical && lostLongAgo(f, now): // the state lost would silence the coming loss
		f.State, f.Loss, f.Earliest, f.Latest, f.Stopped = unknown.State, unknown.Loss, unknown.Earliest, unknown.Latest, unknown.Stopped
	case k.canPage && lossAhead(f) && !canPage(f):
		f.Loss, f.Earliest, f.Latest = unknown.Loss, unknown.Earliest, unknown.Latest
	case k.lagging && verdict.OnSchedule(f): // KafkaRetentionHalfUsed must judge only the others
		f.State, f.Used = unknown.State, unknown.Used
	}
}

func canPage(f *predictor.Forecast) bool { return lossAhead(f) && !verdict.MayBeMarker(f.Lag) }

func lostLongAgo(f *predictor.Forecast, now model.Instant) bool {
	return f.State == model.Known(predictor.Lost) && now.Sub(f.LastLost.Or(0)) >= model.MillisOf(threshold.UnresolvedLoss)
}
