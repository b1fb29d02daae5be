package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// This file says when a group on a partition is exempt from an alert.

// MayBeMarker reports whether exactly one offset is unread. That offset may be a transaction marker rather than a
// record, so its coming deletion can warn but does not page.
func MayBeMarker(unread model.Maybe[model.Offset]) bool { return unread.Or(0) == 1 }

// OnSchedule reports whether the group is a batch job whose next run comes before any unread record is deleted. Such a
// group gets no alert for a lag that takes up much of the retention (HalfUsed).
func OnSchedule(f *forecast.Pair) bool {
	return f.State == model.Known(forecast.Batch) && f.AtItsRate.At == never()
}
