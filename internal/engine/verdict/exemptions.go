package verdict

import (
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// This file says which pairs are exempt from an alert. The rollback advice, protect, check and the metrics by topic
// ask these functions instead of repeating them.

// StatusOf returns a pair's status. It also covers a forecast that was built outside the predictor, without one.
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

// MayBeMarker reports whether so few offsets are unread that they may be a transaction marker. They warn, but do not page.
func MayBeMarker(unread model.Maybe[model.Offset]) bool { return unread.Or(0) == 1 }

// mayBeMarker is MayBeMarker for any group. The position of a required one leaves the markers out already.
func (s *subject) mayBeMarker(unread model.Maybe[model.Offset]) bool {
	return !s.required && MayBeMarker(unread)
}

// expiryPages reports whether the expiry of a stopped pair's offset can page. A group that was never seen reading may
// have been retired long ago.
func (s *subject) expiryPages(f *predictor.Forecast, unread model.Offset) bool {
	return f.SeenReading && unread > 0 && !s.mayBeMarker(model.Known(unread))
}

// OnSchedule reports whether a pair belongs to a batch job that will run in time. Its used ratio does not warn.
func OnSchedule(f *predictor.Forecast) bool {
	return f.State == model.Known(predictor.Batch) && f.Loss == never()
}

// LostRecently reports whether a loss is recent enough to page, even if the group has moved past it.
func LostRecently(f *predictor.Forecast, now model.Instant) bool {
	last, counted := f.LastLost.Get()
	return counted && now.Sub(last).Duration() < threshold.RecentLoss && !StatusOf(f).Retired()
}
