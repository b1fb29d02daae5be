package verdict

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/forecast"
)

// This file says when a group on a partition is exempt from an alert. The advice on lowering a retention again, the
// commands protect and check, and the per-topic metrics all call these functions, so that they agree.

// StatusOf returns the status of a group on a partition. It is f.Status, except that a group whose members have all
// unsubscribed from the topic always counts as having left it, unless its status already says that it need not read. A
// forecast that was built outside the predictor may have Unsubscribed set and Status unset.
func StatusOf(f *forecast.Forecast) forecast.Status {
	if f.Unsubscribed && f.Status.Expected() {
		return forecast.StatusLeft
	}
	return f.Status
}

// Reads reports whether the group is expected to read the partition from a committed offset, or from an expired one. It
// is false if that offset is just one below the log start (SingleOffsetGap), because the one deleted offset may have
// been a transaction marker, unless the group has stopped with a backlog.
func Reads(f *forecast.Forecast) bool {
	mayHaveReadAll := f.Reason == model.Known(forecast.SingleOffsetGap) && !hasStoppedOutOfRange(f)
	return StatusOf(f).Expected() && !mayHaveReadAll
}

// hasStoppedOutOfRange reports whether a stopped group has a backlog, which auto.offset.reset may skip when it starts.
func hasStoppedOutOfRange(f *forecast.Forecast) bool {
	return StatusOf(f) == forecast.StatusStopped && f.Lag.Or(0) > 0 && isOutOfRange(f)
}

// MayBeMarker reports whether exactly one offset is unread. That offset may be a transaction marker rather than a
// record, so its coming deletion can warn but does not page.
func MayBeMarker(unread model.Maybe[model.Offset]) bool { return unread.Or(0) == 1 }

// ExpiryCounts reports whether no inferred doubt would hold back the page for the expiry of a pair's offset. The
// group's Requirement must have been applied to f.
func ExpiryCounts(f *forecast.Forecast) bool {
	_, held := inferredDoubts(f).holding(expiry, ByEvidence.Required())
	return !held
}

// OnSchedule reports whether the group is a batch job whose next run comes before any unread record is deleted. Such a
// group gets no alert for a lag that takes up much of the retention (HalfUsed).
func OnSchedule(f *forecast.Forecast) bool {
	return f.State == model.Known(forecast.Batch) && f.Loss == never()
}

// LostRecently reports whether a loss is recent enough to page, even if the group has moved past it. It is false for a
// retired group, which is one that is abandoned or has left the topic.
func LostRecently(f *forecast.Forecast, now model.Instant) bool {
	lostAt, counted := f.LastLost.Get()
	return counted && now.Sub(lostAt).Duration() < threshold.RecentLoss && !StatusOf(f).Retired()
}
