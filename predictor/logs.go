package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// Logs returns the estimated segments of each partition of a topic, with the groups that read it, in partition order.
// It leaves out partitions whose offsets or settings are unknown.
func (p *Predictor) Logs(topic string, now model.Instant) []forecast.Log {
	entries := p.entries(map[string]forecast.Reason{})
	var readers []forecast.GroupOnLog // This buffer is reused and copied, so that each Log gets a slice of the exact size.
	return p.logs(topic, now, func(part *partition, fc *forecaster, layout *forecast.Log) {
		readers = readers[:0]
		for i := p.index.firstEntry[part.rank]; i >= 0; i = entries[i].next {
			if r, ok := fc.reader(&entries[i], layout.Segments[0].Base); ok {
				readers = append(readers, r)
			}
		}
		layout.Readers = append(layout.Readers, readers...)
	})
}

// LogsWithoutReaders is like Logs, but leaves Log.Readers empty, so its cost does not grow with the number of groups.
func (p *Predictor) LogsWithoutReaders(topic string, now model.Instant) []forecast.Log {
	return p.logs(topic, now, func(*partition, *forecaster, *forecast.Log) {})
}

// logs returns the estimated segments and their deletion times (Log.Goes) for each partition of a topic whose offsets
// and settings are known. It calls addReaders on each Log, with a forecaster that is set to the partition.
func (p *Predictor) logs(topic string, now model.Instant, addReaders func(*partition, *forecaster, *forecast.Log)) (out []forecast.Log) {
	for _, part := range p.partitions.Topic(topic) {
		if log := part.state.Log(); !log.HasSettings() || !log.HasOffsets() {
			continue
		}
		fc := p.forecasters[0].reset(part, now)
		layout := describeLog(part.key, fc.part, now)
		layout.Goes = deletionTimes(fc.estimator.Schedule(), &layout, now)
		addReaders(part, fc, &layout)
		out = append(out, layout)
	}
	return out
}

// describeLog returns a partition's offsets, settings, produce rates and estimated segments. The caller fills in the
// segments' deletion times (Log.Goes) and the groups that read the partition (Log.Readers).
func describeLog(key model.PartitionKey, part *logstate.Partition, now model.Instant) forecast.Log {
	log := part.Log()
	_, hasSize := log.Bytes().Total()
	empty := log.Start() >= log.End()
	rateWindow := currentRatePolls * log.Poll()
	out := forecast.Log{
		Key:       key,
		Leader:    part.Leader().ID,
		Settings:  *log.Settings(),
		Marks:     model.Marks{Start: log.Start(), HighWatermark: log.End(), End: log.End()},
		Sized:     hasSize && (empty || log.Bytes().PerOffset() > 0),
		Laid:      part.Bases().Complete(log), // Laid says that the segment boundaries are estimated up to the log end.
		Check:     part.Checks().Interval,
		NextCheck: part.Checks().Next(now),
		ByteRate:  perSecond(history.LongRunByteRate(log)),
		Arriving:  perSecond(log.AppendedBytes().Rate(rateWindow)).Or(0), // Arriving is the present byte rate.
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
	return out
}

// estimateSegments returns a segment for each base offset, with its estimated size and largest timestamp. bases must be
// ascending and not empty.
func estimateSegments(part *logstate.Partition, bases []model.Offset, now model.Instant) (segments []model.Segment) {
	log := part.Log()
	newest, _ := history.LargestTimestamp(log, now)
	ends := append(slices.Clone(bases[1:]), log.End())
	for i, end := range ends {
		segment := model.Segment{Base: bases[i], Size: bytesBetween(log, bases[i], end)}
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

// bytesBetween estimates the size of the offsets [from, to).
func bytesBetween(log *history.Log, from, to model.Offset) model.Bytes {
	beforeFrom, _ := log.Bytes().At(from)
	beforeTo, _ := log.Bytes().At(to)
	return max(0, beforeTo-beforeFrom)
}

// deletionTimes returns the time of the retention check that deletes each segment, or nil if any is unknown. The times
// never decrease, because a check stops at the first segment that it keeps (UnifiedLog.deleteOldSegments).
func deletionTimes(schedule *deadline.Schedule, layout *forecast.Log, now model.Instant) (times []model.Instant) {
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

// reader returns the position and lag of an entry's group on the partition. firstBase is the base offset of the oldest
// segment. ok is false if the group has no records to lose there.
func (fc *forecaster) reader(e *entry, firstBase model.Offset) (r forecast.GroupOnLog, ok bool) {
	log, pair := fc.log, e.pair
	r = forecast.GroupOnLog{Group: e.group.Name, Position: log.Start(), Progress: fc.progress(e)}
	uncommitted := pair == nil || pair.Assumed()
	if uncommitted || pair.Offset().Removed || pair.Offset().Recreated {
		// Without a usable offset, the group counts only if it commits elsewhere, and if no other instance of the same
		// service (a sibling) reads this partition under its own group ID.
		ok = r.Status == forecast.StatusNeverCommitted && commitsOffsets(e.group) && !e.readBySibling
	} else {
		// Take the lowest offset if several consumers overwrite each other's commits, and skip transaction markers after
		// it.
		r.Position = pair.Remainder().FirstRecord(pair.SlowestOffset(log))
		ok = pair.Offset().Known
	}
	from := min(max(r.Position, log.Start()), log.End())
	// This is a lower bound on the largest record timestamp up to offset from.
	timestamp, _ := log.Times().Newest(from)
	if polled, ok := fc.part.Lookups().TimestampByPolls(log, from); ok {
		timestamp = model.Known(polled)
	}
	age, dated := model.RecordAge(timestamp.Or(0), fc.now)
	r.SegmentsKnown = fc.part.KnowsSegmentOf(from)
	r.Before = bytesBetween(log, min(firstBase, log.Start()), from)
	r.Lag = model.MaybeOf(max(0, age), from < log.End() && timestamp.IsKnown() && dated)
	return r, ok
}

// progress returns how an entry's group is advancing: its status, its consumption rate, and whether it keeps up.
func (fc *forecaster) progress(e *entry) forecast.Progress {
	var f forecast.Pair
	fc.forecast(&f, e)
	out := forecast.Progress{Status: f.Status}
	state := f.State.Or(0)
	switch {
	case f.Status == forecast.StatusStopped, f.Status.Retired(), f.Unconsumed.AtRisk():
		out.Rate = model.Known(0.0)
	case state == forecast.CaughtUp:
		out.KeepsUp = true
	case state == forecast.Progressing:
		if trend, ok := e.pair.Consumer().FitTrend(fc.now, fc.log.Poll()); ok {
			// Prefer the consumption rate that the forecast used (ConsumptionRate). It used none if retention is unlimited.
			rate := f.Pace.Rate.Or(trend.PerMs * 1000)
			out.Rate = model.Known(rate)
			out.FallsBehind = rate < fallsBehindRatio*f.Log.ProduceRate.Or(0)
		}
	case state == forecast.Batch, e.pair == nil, e.pair.Assumed():
		// Leave the rate unknown: a batch job has no steady rate, and a group that never committed has none to measure.
	case !f.BarelyBehind(fc.now): // The group is behind and was not seen to advance.
		out.Rate = model.Known(0.0)
	default: // The lag is small. That shows a healthy consumer only if the group has members and records are arriving.
		out.KeepsUp = e.group.HasMembers() && !history.Idle(fc.log, fc.now) && f.Backlog.NextTimestamp.IsKnown()
	}
	return out
}
