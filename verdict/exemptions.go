package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// This file says when a group on a partition is exempt from an alert. The advice on lowering a retention again, the
// commands protect and check, and the per-topic metrics all call these functions, so that they agree.

// Reads reports whether the group is expected to read the partition from a committed offset, or from an expired one. It
// is false if that offset is just one below the log start (SingleOffsetGap), because the one deleted offset may have
// been a transaction marker, unless the group has stopped with a backlog.
func Reads(f *forecast.Pair) bool {
	mayHaveReadAll := f.Quality.Reason == model.Known(forecast.SingleOffsetGap) && !hasStoppedOutOfRange(f)
	return f.Status.Expected() && !mayHaveReadAll
}

// hasStoppedOutOfRange reports whether a stopped group has a backlog, which auto.offset.reset may skip when it starts.
func hasStoppedOutOfRange(f *forecast.Pair) bool {
	return f.Status == forecast.StatusStopped && f.Lag().Or(0) > 0 && isOutOfRange(f)
}

// MayBeMarker reports whether exactly one offset is unread. That offset may be a transaction marker rather than a
// record, so its coming deletion can warn but does not page.
func MayBeMarker(unread model.Maybe[model.Offset]) bool { return unread.Or(0) == 1 }

// OnSchedule reports whether the group is a batch job whose next run comes before any unread record is deleted. Such a
// group gets no alert for a lag that takes up much of the retention (HalfUsed).
func OnSchedule(f *forecast.Pair) bool {
	return f.State == model.Known(forecast.Batch) && f.AtItsRate.At == never()
}
