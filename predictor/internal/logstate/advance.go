package logstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/checktime"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Advance is a rise of the log start offset, with the evidence on what caused it.
type Advance struct {
	To           model.Offset  // To is the new log start offset.
	After, Until model.Instant // The log start offset rose between these two times.
	// Check is when the broker ran the retention check that may have raised the log start offset, on the broker's
	// clock. It is unknown unless exactly one check is known to have run between After and Until.
	Check       model.Maybe[model.Instant]
	ByRetention bool // Retention explains the rise. Otherwise it was probably DeleteRecords.
	AtSizeLimit bool // The log had reached retention.bytes.
	NearBase    bool // The new log start is near an estimated segment base, or too few are known.
	AtBase      bool // The new log start is exactly the estimated base offset of a segment.
	Emptied     bool // The log is now empty: its start has reached the high watermark.
}

// wasDue reports whether retention can explain the deletion of all records below the log start offset. It can if they
// may have exceeded retention.ms by one poll interval after at, or if the log is near retention.bytes. at is on the
// broker's clock.
func wasDue(l *history.Log, at model.Instant) bool {
	if retentionMs, timed := l.Settings().TimeLimit(); timed {
		// newestDeleted is a lower bound on the largest timestamp among the deleted records.
		newestDeleted, _ := l.Times().Newest(l.Start() - 1)
		timestamp, known := newestDeleted.Get()
		if !known || retention.Expiry(timestamp, retentionMs) <= at.Add(l.Poll()) {
			return true
		}
	}
	return isFull(l)
}

// limitsExplainAll reports whether wasDue knows all that lets the broker delete records by itself. It does not if the
// log is compacted or not Apache Kafka's, or if retention.bytes applies to an unknown size.
func limitsExplainAll(l *history.Log) bool {
	if !l.HasSettings() || l.Settings().Nominal || l.Settings().Policy.Compacts() {
		return false
	}
	_, sizeKnown := l.BytesFrom(l.Start())
	return !retention.Sized(l.Settings()) || sizeKnown && !l.Settings().Tiered && !l.SizeIsEstimated()
}

// isFull reports whether the log's size is at or near retention.bytes.
func isFull(l *history.Log) bool {
	limit, sized := l.Settings().SizeLimit()
	n, known := l.BytesFrom(l.Start())
	return sized && known && float64(n) >= fullShare*float64(limit)
}

// isMeasuredFull reports whether a size that was read after the last deletion is at or near retention.bytes. Such a log was
// not purged, even if the estimated sizes say otherwise because its records have grown.
func isMeasuredFull(l *history.Log, r model.Read[model.SizeRead]) bool {
	limit, sized := l.Settings().SizeLimit()
	size, read := r.Get()
	isAfterDeletion := read && size.Still && size.LogStart == l.Start()
	return sized && isAfterDeletion && float64(size.Bytes) >= fullShare*float64(limit)
}

// deletion describes a deletion by retention that happened between after and until. Package checktime learns from such
// deletions when the broker runs its retention checks. MinExpiry and MaxExpiry bound when the deleted records exceeded
// retention.ms. They are valid (Dated) only if both are known and retention.bytes does not apply.
func deletion(l *history.Log, after, until model.Instant) checktime.Deletion {
	retentionMs, timed := l.Settings().TimeLimit()
	onlyTimed := timed && !retention.Sized(l.Settings())
	// atLeast <= the largest timestamp among the deleted records < below.
	atLeast, below := l.Times().Newest(l.Start() - 1)
	return checktime.Deletion{
		After:     after,
		Until:     until,
		MinExpiry: retention.Expiry(atLeast.Or(0), retentionMs),
		MaxExpiry: retention.Expiry(below.Or(0)-1, retentionMs),
		Dated:     onlyTimed && atLeast.IsKnown() && below.IsKnown(),
	}
}
