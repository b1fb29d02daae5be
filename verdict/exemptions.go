package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// This file says when a group on a partition is exempt from an alert.

// MayBeMarker reports whether a pair has exactly one unread offset, which may be a transaction marker rather than a record. Its
// coming deletion can warn, but does not page.
func MayBeMarker(f *forecast.Pair) bool { return f.Lag().Or(0) == 1 && !f.Backlog.HasLoneRecord }

// OnSchedule reports whether the group is a batch job whose next run comes before any unread record is deleted. Such a
// group gets no alert for a lag that takes up much of the retention (HalfUsed).
func OnSchedule(f *forecast.Pair) bool {
	return f.State == model.Known(forecast.Batch) && f.AtItsRate.At == never()
}
