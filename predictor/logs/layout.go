package logs

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// Layout is the estimated list of the segments of a partition on its leader. Callers can pass it to model.Decide to see what other
// retention settings would delete.
type Layout struct {
	Key      model.PartitionKey
	Leader   model.Maybe[model.BrokerID]
	Settings model.Settings
	Marks    model.Marks
	// Segments lists the log's segments, oldest first, and ends with the active one. On a broker that is not Apache Kafka
	// (Settings.Nominal), segments are unknown, and each element is the range between two offsets with known timestamps.
	Segments []model.Segment
	Sized    bool // Sized is set if the segment sizes are known. Otherwise they are 0.
	// Goes holds, for each segment, the time of the retention check that is expected to delete it, or model.Forever.
	// Goes is nil if those times are unknown.
	Goes []model.Instant
	// Laid is set if Segments has one element for every segment of the log. If it is false, the later segment boundaries
	// are unknown, and the last element may cover several segments.
	Laid      bool
	Check     model.Millis         // Check is the interval between retention checks.
	NextCheck model.Instant        // NextCheck is the time of the next retention check.
	ByteRate  model.Maybe[float64] // ByteRate is the long-run produce rate, in bytes per second.
	Arriving  float64              // Arriving is the present produce rate, in bytes per second.
	Gap       model.Millis         // Gap is the present time between two records, or 0 if no records arrive.
	// ActiveSince is the timestamp of the first record in the active segment. It is unknown while no records arrive.
	ActiveSince model.Maybe[model.Instant]
}

// Layout returns the partition's offsets, settings, produce rates and estimated segments. Its offsets and settings must be known.
func (v *View) Layout() Layout {
	key, part, log, now := v.Key, v.State, v.Log, v.Now
	_, hasSize := log.Bytes().Total()
	isMeasured := !log.SizeIsEstimated()
	empty := log.Start() >= log.End()
	rateWindow := currentRatePolls * log.Poll()
	out := Layout{
		Key:       key,
		Leader:    part.Leader().ID,
		Settings:  *log.Settings(),
		Marks:     model.Marks{Start: log.Start(), HighWatermark: log.End(), End: log.End()},
		Sized:     hasSize && isMeasured && (empty || log.Bytes().PerOffset() > 0),
		Laid:      part.Bases().Complete(log), // Laid says that the segment boundaries are estimated up to the log end.
		Check:     part.Checks().Interval,
		NextCheck: part.Checks().Next(now),
	}
	if isMeasured {
		out.ByteRate = perSecond(history.LongRunByteRate(log))
		out.Arriving = perSecond(log.AppendedBytes().Rate(rateWindow)).Or(0)
	}
	if offsetsPerMs, ok := log.HighWatermarks().Rate(rateWindow); ok && offsetsPerMs > 0 {
		out.Gap = model.Millis(1 / offsetsPerMs) // Gap is the mean time between two records.
	}
	bases := part.Bases().All()
	switch {
	case log.Settings().Nominal:
		// Nominal marks a broker that is not Apache Kafka. Its segments are unknown, so the ranges between offsets with
		// known timestamps stand in for them.
		bases = datedOffsets(log)
	case len(bases) == 0:
		bases = []model.Offset{log.Start()}
	case !history.Idle(log, now):
		activeBase := bases[len(bases)-1]
		out.ActiveSince = model.MaybeOf(part.Bases().FirstTimestamp(log.Times(), activeBase))
	}
	out.Segments = estimateSegments(part, bases, now)
	out.Goes = deletionTimes(v.Estimator.Schedule(), &out, now)
	return out
}

// estimateSegments returns a segment for each base offset, with its estimated size and largest timestamp. bases must be
// ascending and not empty.
func estimateSegments(part *logstate.Partition, bases []model.Offset, now model.Instant) (segments []model.Segment) {
	log := part.Log()
	newest, _ := history.LargestTimestamp(log, now)
	ends := append(slices.Clone(bases[1:]), log.End())
	for i, end := range ends {
		segment := model.Segment{Base: bases[i], Size: BytesBetween(log, bases[i], end)}
		if end > log.Start() && !part.AwaitsLookups(end-1, now) {
			segment.Largest, segment.HasTimestamp = log.Times().Estimate(end-1, log.End(), newest)
		}
		if end > log.Start() && !segment.HasTimestamp {
			// The segment's timestamps are unknown or too uncertain. Use an upper bound on them, so that the segment does not
			// count as expired too early. ModTime dates a segment for which Largest is not set.
			segment.ModTime = history.TimestampAtMost(log, end-1, now)
		}
		segments = append(segments, segment)
	}
	return segments
}

// datedOffsets returns, in ascending order, the log start offset and the later offsets whose record timestamps are
// known from ListOffsets lookups.
func datedOffsets(log *history.Log) []model.Offset {
	offsets := []model.Offset{log.Start()}
	record, ok := log.Times().FirstPoint()
	for ok && record.Offset < log.End() && record.Timestamp < model.Forever {
		if record.Offset > log.Start() {
			offsets = append(offsets, record.Offset)
		}
		record, ok = log.Times().FirstSince(record.Timestamp + 1)
	}
	return offsets
}

// BytesBetween estimates the size of the offsets [from, to) from the size reads. It returns 0 without those.
func BytesBetween(log *history.Log, from, to model.Offset) model.Bytes {
	if log.SizeIsEstimated() {
		return 0
	}
	beforeFrom, _ := log.Bytes().At(from)
	beforeTo, _ := log.Bytes().At(to)
	return max(0, beforeTo-beforeFrom)
}

// deletionTimes returns the time of the retention check that deletes each segment, or nil if any is unknown. The times
// never decrease, because a check stops at the first segment that it keeps (UnifiedLog.deleteOldSegments).
func deletionTimes(schedule *deadline.Schedule, layout *Layout, now model.Instant) (times []model.Instant) {
	at := now
	for _, segment := range layout.Segments {
		due, ok := schedule.Due(max(layout.Marks.Start, segment.Base))
		if !ok {
			return nil
		}
		at = max(at, schedule.CheckAfter(due.At))
		times = append(times, at)
	}
	return times
}
