// Package nearness sorts single forecasts by how near their loss is, so that a test of the predictor can state what it
// expects in one word. Whether a group alerts is for the verdict to say.
package nearness

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
)

// Level is smaller for a nearer loss.
type Level int

// These are the levels of a forecast, by the default thresholds.
const (
	Lost     Level = iota // Records were lost lately.
	Critical              // A certain loss is within the horizon of a page.
	Warning               // The forecast is near a loss, as Pair.IsNearLoss defines it.
	Later                 // A loss is forecast for a later time.
	Unknown               // There is no usable forecast.
	Safe                  // No loss is forecast.
)

func (l Level) String() string {
	return [...]string{"lost", "critical", "warning", "later", "unknown", "safe"}[l]
}

// Of returns the level of f at now.
func Of(f forecast.Pair, now model.Instant) Level {
	a := f.Assess(now)
	deadline, known := a.Deadline.Get()
	horizon := min(model.MillisOf(threshold.PageHorizon), f.Log.Lifetime.Or(model.UnlimitedAge)/threshold.PageDivisor)
	isCertain := known && f.Status.Expected() && !a.IfStopped && f.Lag().Or(0) != 1
	switch {
	case f.Status.Expected() && a.Deleted, f.LostRecently(now):
		return Lost
	case isCertain && deadline <= now.Add(horizon):
		return Critical
	case f.IsNearLoss(now):
		return Warning
	case !known || a.IfStopped:
		return Unknown
	case deadline != model.Forever:
		return Later
	case a.SizeUnknown:
		return Unknown
	}
	return Safe
}
