package logs

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Tail is the part of a log from one offset to its end. Backlog in package forecast describes the fields that it shares.
type Tail struct {
	Offsets, FailoverExposed model.Maybe[model.Offset]
	Bytes                    model.Maybe[model.Bytes]
	Used                     model.Maybe[float64]
	NextTimestamp            model.Maybe[model.Instant]
	// ReadAt is the older of the times as of which the log start offset and the high watermark are known.
	ReadAt   model.Maybe[model.Instant]
	Deletion Deletion // Deletion is when retention deletes the first offset.
}

// From describes the log from an offset on, or from the log start offset if that is higher. The result is empty if the log's
// offsets are unknown.
func (v *View) From(offset model.Offset) (t Tail) {
	if from := max(offset, v.Log.Start()); v.Log.HasOffsets() {
		t = v.Measure(from)
		v.Estimate(from, &t.Deletion)
	}
	return t
}

// Measure is From without what needs a prediction, which Estimate adds. from must not be below the log start offset.
func (v *View) Measure(from model.Offset) Tail { return *v.lastMeasure.get(from, v.measure) }

func (v *View) measure(from model.Offset) (t Tail) {
	log, d := v.Log, &t.Deletion
	_, startAt := v.State.StartUnchanged()
	endAt, _ := log.EndRead().At()
	t.ReadAt = model.Known(min(startAt, endAt))
	t.Offsets = log.Unread(from)
	t.Used = model.Known(0.0)
	startAfterFailover := min(v.failoverStart.Or(0), log.End())
	t.FailoverExposed = model.MaybeOf(max(0, startAfterFailover-from), v.failoverStart.IsKnown())
	d.SegmentsKnown = v.State.KnowsSegmentOf(from)
	if !log.Settings().Nominal {
		d.SegmentBase, d.SegmentEnd = v.State.Bases().Around(from)
	}
	retentionMs, timed := log.Settings().TimeLimit()
	if from >= log.End() {
		d.ByAge = model.MaybeOf(v.Now.Add(retentionMs-log.TimestampDelay()), timed)
		return t
	}
	if newest, isActive := v.State.NewestIfActive(from); isActive && timed {
		d.ActiveSegmentExpires = model.Known(retention.Expiry(newest, retentionMs))
	}
	tolerance := v.State.Lookups().Tolerance(log, from, v.Now)
	t.NextTimestamp = model.MaybeOf(v.timestamp(from, tolerance))
	// The size of the records that arrived since the log's size was last read is estimated from the mean record size.
	total, hasTotal := log.Bytes().At(log.End())
	read, hasRead := log.Bytes().At(from)
	t.Bytes = model.MaybeOf(max(1, total-read), hasTotal && hasRead && log.Bytes().PerOffset() > 0)
	timestamp := t.NextTimestamp
	if timed && !timestamp.IsKnown() {
		timestamp = model.MaybeOf(v.roughTimestamp(from))
	}
	t.Used = v.usedRatio(timestamp, t.Bytes)
	if log.SizeIsEstimated() {
		t.Bytes = model.Maybe[model.Bytes]{}
	}
	if at, dated := timestamp.Get(); timed && dated {
		d.ByAge = model.Known(at.Add(retentionMs))
		d.DueByAge = model.MaybeOf(at.Add(retentionMs), v.Now.Sub(at) > retentionMs/2)
	} else if timed {
		// The timestamp may be too uncertain for a single poll, in which the deadline must not jump to the estimate.
		at, dated = v.interpolatedTimestamp(from)
		d.ByAge = model.MaybeOf(at.Add(retentionMs), dated)
	}
	return t
}

// timestamp returns a lower bound on the largest record timestamp up to an offset, and whether that bound is accurate
// to within tolerance. If compaction has removed the offset and all before it, it returns the first remaining record's
// timestamp. Far from a loss, the polls may stand in for the bound.
func (v *View) timestamp(offset model.Offset, tolerance model.Millis) (model.Instant, bool) {
	if first, ok := v.State.Compacted().FirstSurvivorTimestamp(v.Log, offset); ok {
		return first, true
	}
	if polled, ok := v.State.Lookups().TimestampByPolls(v.Log, offset); ok {
		return polled, true
	}
	// The largest record timestamp up to offset lies in [atLeast, below), so a width of 1 means that it is known exactly.
	atLeast, below := v.Log.Times().Newest(offset)
	width := below.Or(v.Now).Sub(atLeast.Or(0))
	return atLeast.Or(0), atLeast.IsKnown() && width <= max(tolerance, v.minTolerance)+1
}

// roughTimestamp returns an approximate timestamp for an offset. Where timestamp lookups are impossible or were not made,
// it uses the time at which the offset arrived, or interpolates between known timestamps.
func (v *View) roughTimestamp(offset model.Offset) (model.Instant, bool) {
	log := v.Log
	if at, ok := v.timestamp(offset, lookup.CoarseTolerance(log.Settings())); ok {
		return at, true
	}
	switch {
	case v.State.Arrivals() != nil: // The records have no timestamps, so use the time at which they arrived.
		return v.State.Arrivals().ArrivedAfter(offset)
	// On a tiered topic, the timestamps of recent offsets are not looked up. Use the last poll before the offset arrived.
	case lookup.SkippedAsRecent(log, offset):
		return log.HighWatermarks().Before(int64(offset) + 1)
	case log.Settings().Tiered && !v.State.AwaitsLookups(offset, v.Now):
		// No further lookup is awaited for this offset of a tiered log, so interpolate.
		return v.interpolatedTimestamp(offset)
	}
	return 0, false
}

func (v *View) interpolatedTimestamp(offset model.Offset) (model.Instant, bool) {
	newest, _ := history.LargestTimestamp(v.Log, v.Now)
	return v.Log.Times().Estimate(offset, v.Log.End(), newest)
}

// usedRatio returns the share of retention that the unread records take up: their age over retention.ms, or
// their size over retention.bytes, whichever is larger. It is unknown if a limit applies whose input is missing.
func (v *View) usedRatio(nextTimestamp model.Maybe[model.Instant], unreadBytes model.Maybe[model.Bytes]) model.Maybe[float64] {
	ratio := 0.0
	known := v.Log.HasSettings()
	if ageLimit, applies := v.Log.Settings().TimeLimit(); applies {
		timestamp, dated := nextTimestamp.Get()
		ratio = max(ratio, shareOfLimit(float64(v.Now.Sub(timestamp)), float64(ageLimit)))
		known = known && dated
	}
	if sizeLimit, applies := v.Estimator.Schedule().SizeLimit(); applies {
		ratio = max(ratio, shareOfLimit(float64(unreadBytes.Or(0)), float64(sizeLimit)))
		// SizeIsLocal means that the log is tiered and its known sizes omit the remote segments.
		known = known && unreadBytes.IsKnown() && !v.State.SizeIsLocal()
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
