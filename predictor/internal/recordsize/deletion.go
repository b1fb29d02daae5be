package recordsize

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
)

// Deletion is a rise of the log start offset to its present value.
type Deletion struct {
	From          model.Offset  // From is the previous log start offset.
	After, Until  model.Instant // The deletion happened between these times.
	CheckInterval model.Millis  // This is the time between two retention checks, or 0 if it is unknown.
}

// isEarly reports whether the deleted records were clearly younger than retention.ms.
func (d Deletion) isEarly(l *history.Log) bool {
	retentionMs, timed := l.Settings().TimeLimit()
	if !timed {
		return true
	}
	newestAtLeast, _ := l.Times().Newest(l.Start() - 1)
	timestamp, known := newestAtLeast.Get()
	return known && d.Until.Sub(timestamp) < retention.Fraction(retentionMs, earlyShare)
}

// fitsSegments reports whether the deletion is as large as one by retention.bytes, if an offset has that many bytes. The broker
// deletes at least one whole segment, and at most one beyond what has arrived since its previous check.
func (d Deletion) fitsSegments(l *history.Log, perOffset float64) bool {
	deleted := float64(l.Start() - d.From)
	arrived := float64(l.End()) - l.HighWatermarks().At(d.After.Add(-d.CheckInterval))
	isTooLarge := (deleted-arrived)*perOffset > segmentSlack*largestSegment(l.Settings())
	return !isTooLarge && d.mayBeWholeSegment(l, perOffset)
}

// mayBeWholeSegment reports whether the deleted records may have reached segment.bytes or segment.ms.
func (d Deletion) mayBeWholeSegment(l *history.Log, perOffset float64) bool {
	set := l.Settings()
	oldest, dated := history.OldestDated(l, d.Until)
	if !dated || !segments.FollowsRollRules(set) {
		return true
	}
	bytes := float64(l.Start()-d.From) * perOffset
	longestSpan := history.TimestampAtMost(l, l.Start(), d.Until).Sub(oldest.Timestamp)
	return segmentSlack*bytes >= float64(set.SegmentBytes) || segmentSlack*longestSpan >= segments.RollAge(set)
}

// largestSegment returns by how many bytes a log can exceed retention.bytes. Other brokers may ignore segment.bytes.
func largestSegment(set *model.Settings) float64 {
	if set.Nominal {
		return float64(max(set.SegmentBytes, set.RetentionBytes))
	}
	return float64(set.SegmentBytes)
}

// oldestSegment returns how many bytes the oldest segment can have, if an offset has perOffset. It may have rolled by segment.ms.
func oldestSegment(l *history.Log, perOffset float64) float64 {
	set := l.Settings()
	first, dated := l.Times().FirstPoint()
	if !dated || !segments.FollowsRollRules(set) {
		return largestSegment(set)
	}
	_, rolledBy := l.Times().First(first.Timestamp.Add(set.SegmentMs).Add(1))
	if end, known := rolledBy.Get(); known {
		return min(largestSegment(set), perOffset*float64(end-l.Start()))
	}
	return largestSegment(set)
}
