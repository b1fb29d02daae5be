package logstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Advance is a rise of the log start offset, with the evidence on what caused it.
type Advance struct {
	To           model.Offset               // To is the new log start offset.
	After, Until model.Instant              // The log start offset rose between these two times.
	Check        model.Maybe[model.Instant] // Check is the retention check between those times, on the broker's clock.
	ByRetention  bool                       // Retention explains the rise. Otherwise it was probably DeleteRecords.
	AtSizeLimit  bool                       // The log had reached retention.bytes.
	NearBase     bool                       // The new log start may be a segment's base offset, as far as estimates show.
	AtBase       bool                       // The new log start is exactly the estimated base offset of a segment.
	Emptied      bool                       // The new log start is the high watermark.
}

// wasDue reports whether retention can explain why all records below the log start offset were deleted by the time
// at, which is on the broker's clock.
func wasDue(l *history.Log, at model.Instant) bool {
	if retentionMs, timed := l.Settings().TimeLimit(); timed {
		newestDeleted, _ := l.Times().Newest(l.Start() - 1)
		timestamp, known := newestDeleted.Get()
		if !known || retention.Expiry(timestamp, retentionMs) <= at.Add(l.Poll()) {
			return true
		}
	}
	return isFull(l)
}

// isFull reports whether the log's size is at or near retention.bytes.
func isFull(l *history.Log) bool {
	limit, sized := l.Settings().SizeLimit()
	n, known := l.BytesFrom(l.Start())
	return sized && known && float64(n) >= fullShare*float64(limit)
}

// deletion describes a deletion by retention between after and until, from which the times of the broker's retention
// checks are learned. The expiry of the deleted records counts only if retention.bytes cannot have been the cause.
func deletion(l *history.Log, after, until model.Instant) checktime.Deletion {
	retentionMs, timed := l.Settings().TimeLimit()
	onlyTimed := timed && !retention.Sized(l.Settings())
	atLeast, below := l.Times().Newest(l.Start() - 1) // These bound the largest timestamp that was deleted.
	return checktime.Deletion{
		After:     after,
		Until:     until,
		MinExpiry: retention.Expiry(atLeast.Or(0), retentionMs),
		MaxExpiry: retention.Expiry(below.Or(0)-1, retentionMs),
		Dated:     onlyTimed && atLeast.IsKnown() && below.IsKnown(),
	}
}
