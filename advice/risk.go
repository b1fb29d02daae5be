package advice

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Risk is a pair that has lost unread records or will lose some.
type Risk struct {
	predictor.Forecast
	// Deadline is the time of the loss.
	Deadline model.Instant
	Lost     bool
	// Paced is false if the consumption rate is unknown. Deadline then assumes that the group has
	// stopped.
	Paced bool
}

// Risks returns the pairs that have lost records or will within the horizon, soonest first, and the
// pairs whose forecast is unknown.
func Risks(report *predictor.Report, within model.Millis) (risks []Risk, unsure []predictor.Forecast) {
	if report == nil {
		return nil, nil
	}
	horizon := report.At.Add(within)
	for _, shared := range report.All() {
		f := *shared
		a := f.Assess(report.At)
		switch deadline, known := a.Deadline.Get(); {
		case a.Urgency == predictor.UrgencyLost && !a.Deleted: // the group has since skipped the lost records
			at, _ := f.LastLost.Get()
			risks = append(risks, Risk{f, at, true, true})
		case known && deadline <= horizon:
			risks = append(risks, Risk{f, deadline, a.Deleted, !a.IfStopped})
		case !known:
			unsure = append(unsure, f)
		case f.StaleAge.IsKnown():
			f.Reason = model.Known(predictor.Stale)
			unsure = append(unsure, f)
		case a.SizeUnknown:
			f.Reason = model.Known(predictor.SizeUnreadable)
			unsure = append(unsure, f)
		}
	}
	slices.SortStableFunc(risks, func(a, b Risk) int { return cmp.Compare(a.Deadline, b.Deadline) })
	return risks, unsure
}
