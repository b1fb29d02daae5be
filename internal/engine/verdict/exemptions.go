package verdict

import (
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// This file says which pairs are exempt from an alert. The rollback advice, protect, check and the metrics by topic
// ask these functions instead of repeating them.

// StatusOf returns a pair's status. A forecast that was built outside the predictor may have Unsubscribed set but no
// Status; such a pair counts as having left the topic.
func StatusOf(f *predictor.Forecast) predictor.Status {
	if f.Unsubscribed && f.Status.Expected() {
		return predictor.StatusLeft
	}
	return f.Status
}

// Reads reports whether a pair has a committed offset, or an expired one, from which its group is expected to read.
func Reads(f *predictor.Forecast) bool {
	return StatusOf(f).Expected() && f.Reason != model.Known(predictor.SingleOffsetGap)
}

// MayBeMarker reports whether exactly one offset is unread. That offset may be a transaction marker, so it can warn
// but does not page.
func MayBeMarker(unread model.Maybe[model.Offset]) bool { return unread.Or(0) == 1 }

// mayBeMarker reports whether the group's only unread offset may be a transaction marker. It is false for a required
// group, because the predictor has already left the markers out of that group's position.
func (s *subject) mayBeMarker(unread model.Maybe[model.Offset]) bool {
	return !s.required && MayBeMarker(unread)
}

// expiryCanPage reports whether the expiry of a stopped pair's committed offset can page. The pair must have unread
// records, and must have been seen reading: any other group may have been retired long ago.
func (s *subject) expiryCanPage(f *predictor.Forecast, unread model.Offset) bool {
	return f.SeenReading && unread > 0 && !s.mayBeMarker(model.Known(unread))
}

// OnSchedule reports whether a pair belongs to a batch job that will run in time. Such a pair gets no HalfUsed alert.
func OnSchedule(f *predictor.Forecast) bool {
	return f.State == model.Known(predictor.Batch) && f.Loss == never()
}

// LostRecently reports whether a loss is recent enough to page, even if the group has moved past it.
func LostRecently(f *predictor.Forecast, now model.Instant) bool {
	lostAt, counted := f.LastLost.Get()
	return counted && now.Sub(lostAt).Duration() < threshold.RecentLoss && !StatusOf(f).Retired()
}
