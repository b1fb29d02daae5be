package predictor

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/retention"
)

// perSecond converts a rate per millisecond to a rate per second. The result is unknown if ok is false.
func perSecond(perMs float64, ok bool) model.Maybe[float64] { return model.MaybeOf(perMs*1000, ok) }

// inputsOf returns the fields of Inputs that are the same for all groups on a partition.
func inputsOf(part *logstate.Partition, now model.Instant) forecast.Facts {
	log := part.Log()
	settings := log.Settings()
	size, sized := log.Bytes().Size()
	in := forecast.Facts{
		Start:          model.MaybeOf(log.StartRead().Get()),
		End:            model.MaybeOf(log.EndRead().Get()),
		Size:           model.MaybeOf(size.Bytes, sized),
		RetentionMs:    model.MaybeOf(settings.TimeLimit()),
		RetentionBytes: model.MaybeOf(settings.SizeLimit()),
		Lifetime:       history.Lifetime(log, now),
		// Only Apache Kafka is known to run periodic retention checks. Nominal marks any other broker.
		CheckInterval:   model.MaybeOf(part.Checks().Interval, !settings.Nominal),
		Leader:          part.Leader().ID,
		DeleteRetention: settings.DeleteRetentionMs,
	}
	in.ProduceRate, in.ByteRate = reportedRates(part)
	in.UsualLifetime = usualLifetime(part, in.Lifetime)
	return in
}

// failoverStart returns the highest log start offset among the in-sync replicas. Each replica applies retention to its
// own segments, and a new leader keeps its own log start offset, so a failover can raise that offset to this value. The
// result is unknown unless all in-sync followers have responded recently.
func failoverStart(s *model.Snapshot, polled *model.Partition, poll model.Millis) model.Maybe[model.Offset] {
	highest, known := polled.LogStart.Get()
	if !known || !polled.LeaderKnown || len(polled.ISR) == 0 {
		return model.Maybe[model.Offset]{}
	}
	for _, id := range polled.ISR {
		if id == polled.Leader {
			continue
		}
		start, read := polled.FollowerLogStart[id].Get()
		_, responds := s.Brokers[id].LastAnswer.FreshSince(s.Started.Add(-silentPolls * poll))
		if !read || !responds {
			return model.Maybe[model.Offset]{}
		}
		highest = max(highest, start)
	}
	return model.Known(highest)
}

// measure fills in the fields of f that need no prediction, such as the lag, the unread bytes and the share of retention
// used. from is the first unread offset that is still in the log.
func (fc *forecaster) measure(f *forecast.Pair, from model.Offset) {
	log := fc.log
	// InputsAt is the oldest of the times as of which the log start, the log end and the committed offset are known.
	_, startAt := fc.part.StartUnchanged()
	endAt, _ := log.EndRead().At()
	offsetAt := f.Position.ReadAt.Or(fc.now)
	if f.Standing.GroupKind == model.KindExternal {
		// An offset stored outside Kafka may be old without invalidating the forecast. f.StaleAge reports its age.
		offsetAt = fc.now
	}
	f.Quality.InputsAt = model.Known(min(offsetAt, startAt, endAt))
	f.Backlog.Offsets = log.Unread(from)
	f.IfStopped.SegmentsKnown = fc.part.KnowsSegmentOf(from)
	f.Backlog.Used = model.Known(0.0)
	// FailoverExposed counts the unread offsets that the in-sync replica with the highest log start has already deleted.
	startAfterFailover := min(fc.failoverStart.Or(0), log.End())
	f.Backlog.FailoverExposed = model.MaybeOf(max(0, startAfterFailover-from), fc.failoverStart.IsKnown())
	// Nominal marks a broker that is not Apache Kafka, whose segments are unknown.
	if !log.Settings().Nominal {
		f.IfStopped.SegmentBase, f.IfStopped.SegmentEnd = fc.part.Bases().Around(from)
	}
	retentionMs, timed := log.Settings().TimeLimit()
	if from >= log.End() {
		f.IfStopped.ByAge = model.MaybeOf(fc.now.Add(retentionMs-log.TimestampDelay()), timed)
		return
	}
	if newest, isActive := fc.part.NewestIfActive(from); isActive && timed {
		f.IfStopped.ActiveSegmentExpires = model.Known(retention.Expiry(newest, retentionMs))
	}
	tolerance := fc.part.Lookups().Tolerance(log, from, fc.now)
	f.Backlog.NextTimestamp = model.MaybeOf(fc.timestamp(from, tolerance))
	// The size of the records that arrived since the log's size was last read is estimated from the mean record size.
	total, hasTotal := log.Bytes().At(log.End())
	read, hasRead := log.Bytes().At(from)
	f.Backlog.Bytes = model.MaybeOf(max(1, total-read), hasTotal && hasRead && log.Bytes().PerOffset() > 0)
	timestamp := f.Backlog.NextTimestamp
	if timed && !timestamp.IsKnown() {
		timestamp = model.MaybeOf(fc.roughTimestamp(from))
	}
	f.Backlog.Used = fc.usedRatio(timestamp, f.Backlog.Bytes)
	if at, dated := timestamp.Get(); timed && dated {
		f.IfStopped.ByAge = model.Known(at.Add(retentionMs))
		f.IfStopped.DueByAge = model.MaybeOf(at.Add(retentionMs), fc.now.Sub(at) > retentionMs/2)
	} else if timed {
		// The timestamp may be too uncertain for a single poll, in which the deadline must not jump to the estimate.
		at, dated = fc.interpolatedTimestamp(from)
		f.IfStopped.ByAge = model.MaybeOf(at.Add(retentionMs), dated)
	}
}

// measureProgress fills in when a group that is behind last made progress, and how much it has lately read of what was
// written.
func (fc *forecaster) measureProgress(f *forecast.Pair, pair *pairstate.Pair) {
	tracker := pair.Consumer()
	f.Pace.ProgressAt = model.MaybeOf(tracker.ProgressAt(), tracker.ProgressAt() != 0)
	// Unmoved means that no poll has seen progress. Backdated means that ProgressAt precedes the first poll of the group.
	f.Pace.Unmoved = tracker.State().Unmoved
	f.Pace.Backdated = tracker.Backdated()
	var readPerMs, writtenPerMs float64
	var period model.Millis
	waitUnit := consumer.WaitUnit(fc.log, fc.now) // WaitUnit is usually the poll interval.
	switch {
	case has(fc.turns, pair):
		readPerMs, period = tracker.RecentRate(waitUnit)
		writtenPerMs, _ = fc.log.HighWatermarks().Rate(period)
	case f.State == model.Known(forecast.Batch):
		f.Pace.RunPeriod = model.MaybeOf(tracker.RunPeriod(), tracker.RunPeriod() > 0)
		if schedule, known := tracker.BatchSchedule(fc.now, fc.log.Poll()); known {
			_, latest := schedule.NextRun(fc.log.Poll())
			f.Pace.RunDueBy = model.Known(latest)
		}
		// The rate of earlier runs says nothing about a surge that has begun since.
		if runRate, runPeriod, known := tracker.RunRate(); known && !surgeOf(fc.part).IsKnown() {
			readPerMs, period = runRate, runPeriod
			writtenPerMs, _ = fc.log.HighWatermarks().Rate(period)
		}
	case f.State == model.Known(forecast.Progressing):
		trend, known := fc.fitTrend(tracker)
		if !known {
			return
		}
		// A period of a few seconds may fall between two batches of a producer.
		if steady := tracker.SteadyFor(trend, waitUnit); steady >= waitUnit {
			writtenPerMs, period = fc.writtenWhileSteady(steady, waitUnit)
			readPerMs = tracker.MeanRate(max(1, min(period, steady)))
		}
	}
	if period > 0 {
		f.Pace.RecentRead = model.Known(readPerMs * 1000)
		f.Pace.RecentWritten = model.Known(writtenPerMs * 1000)
	}
}

// writtenWhileSteady returns the offsets appended per millisecond, to compare with a consumption rate that has held for the
// time steady. It also returns the period of that mean.
func (fc *forecaster) writtenWhileSteady(steady, waitUnit model.Millis) (perMs float64, period model.Millis) {
	usualWindow := history.RateWindow(fc.log)
	if present, known := presentTraffic(fc.part); known {
		// A surge has a measured mean, even if it comes in pulses. A group begins to lag only some time after it has begun.
		if surgeOf(fc.part).IsKnown() && present.Length <= 2*steady {
			return history.OffsetRate(fc.log, present.PerMs, present.Length), present.Length
		}
		usualWindow = present.Length // It leaves out a surge that has ended.
	}
	// The higher of two means neither takes a pause of the producers for a recovery, nor hides a rise.
	ends := fc.log.HighWatermarks()
	usual, usualPeriod := ends.RateWithin(min(steady, usualWindow))
	recent, recentPeriod := ends.RateWithin(min(steady, consumer.RecentPeriod(waitUnit)))
	if recent > usual {
		return recent, recentPeriod
	}
	return usual, usualPeriod
}

// timestamp returns a lower bound on the largest record timestamp up to an offset, and whether that bound is accurate
// to within tolerance. If compaction has removed the offset and all before it, it returns the first remaining record's
// timestamp. Far from a loss, the polls may stand in for the bound.
func (fc *forecaster) timestamp(offset model.Offset, tolerance model.Millis) (model.Instant, bool) {
	if first, ok := fc.part.Compacted().FirstSurvivorTimestamp(fc.log, offset); ok {
		return first, true
	}
	if polled, ok := fc.part.Lookups().TimestampByPolls(fc.log, offset); ok {
		return polled, true
	}
	// The largest record timestamp up to offset lies in [atLeast, below), so a width of 1 means that it is known exactly.
	atLeast, below := fc.log.Times().Newest(offset)
	width := below.Or(fc.now).Sub(atLeast.Or(0))
	return atLeast.Or(0), atLeast.IsKnown() && width <= max(tolerance, fc.minTolerance)+1
}

// roughTimestamp returns an approximate timestamp for an offset. Where timestamp lookups are impossible or were not made,
// it uses the time at which the offset arrived, or interpolates between known timestamps.
func (fc *forecaster) roughTimestamp(offset model.Offset) (model.Instant, bool) {
	log := fc.log
	if at, ok := fc.timestamp(offset, lookup.CoarseTolerance(log.Settings())); ok {
		return at, true
	}
	switch {
	case fc.part.Arrivals() != nil: // The records have no timestamps, so use the time at which they arrived.
		return fc.part.Arrivals().ArrivedAfter(offset)
	// On a tiered topic, the timestamps of recent offsets are not looked up. Use the last poll before the offset arrived.
	case lookup.SkippedAsRecent(log, offset):
		return log.HighWatermarks().Before(int64(offset) + 1)
	case log.Settings().Tiered && !fc.part.AwaitsLookups(offset, fc.now):
		// No further lookup is awaited for this offset of a tiered log, so interpolate.
		return fc.interpolatedTimestamp(offset)
	}
	return 0, false
}

func (fc *forecaster) interpolatedTimestamp(offset model.Offset) (model.Instant, bool) {
	newest, _ := history.LargestTimestamp(fc.log, fc.now)
	return fc.log.Times().Estimate(offset, fc.log.End(), newest)
}

// usedRatio returns the share of retention that the unread records take up: their age over retention.ms, or
// their size over retention.bytes, whichever is larger. It is unknown if a limit applies whose input is missing.
func (fc *forecaster) usedRatio(nextTimestamp model.Maybe[model.Instant], unreadBytes model.Maybe[model.Bytes]) model.Maybe[float64] {
	ratio := 0.0
	known := fc.log.HasSettings()
	if ageLimit, applies := fc.log.Settings().TimeLimit(); applies {
		timestamp, dated := nextTimestamp.Get()
		ratio = max(ratio, shareOfLimit(float64(fc.now.Sub(timestamp)), float64(ageLimit)))
		known = known && dated
	}
	if sizeLimit, applies := fc.estimator.Schedule().SizeLimit(); applies {
		ratio = max(ratio, shareOfLimit(float64(unreadBytes.Or(0)), float64(sizeLimit)))
		// SizeIsLocal means that the log is tiered and its known sizes omit the remote segments.
		known = known && unreadBytes.IsKnown() && !fc.part.SizeIsLocal()
	}
	return model.MaybeOf(ratio, known)
}

// shareOfLimit returns used over limit. A limit of 0 is always used up.
func shareOfLimit(used, limit float64) float64 {
	if limit <= 0 {
		return 1
	}
	return used / limit
}
