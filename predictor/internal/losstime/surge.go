package losstime

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/retention"
)

// AtRate returns the deadline by retention.bytes of a consumer at offset from, if bytes arrive at the rate written and
// it reads at the rate read. Both are bytes per millisecond. The result is model.Forever if the consumer keeps up.
//
// A consumer that reads is taken to be overtaken as soon as its backlog reaches the limit. It may leave its segment in
// time once or twice after that, but on uneven traffic that is luck.
func (e *Estimator) AtRate(from model.Offset, written, read float64) model.Instant {
	if written <= read {
		return model.Forever
	}
	limit, _ := e.schedule.SizeLimit()
	unread, _ := e.part.Log().BytesFrom(from)
	margin := surgeMargin * float64(limit)
	untilSegmentIsDue := (e.schedule.BytesUntilDue(from, written) - margin) / written
	untilLimit := (float64(limit-unread) - margin) / (written - read)
	left := model.Saturate[model.Millis](max(0, untilSegmentIsDue, untilLimit))
	if left >= model.UnlimitedAge {
		return model.Forever
	}
	return e.now.Add(left)
}

// Hastened returns the deadline d, or a deadline by retention.bytes at the given time if that is earlier.
func Hastened(d deadline.Deadline, at model.Instant) deadline.Deadline {
	if at < d.At {
		d.At, d.Lo, d.Rule = at, min(d.Lo, at), retention.BySize
	}
	return d
}
