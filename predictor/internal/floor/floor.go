// Package floor computes the floor of an offset: a lower bound on when retention deletes it. It uses neither the
// timing of retention checks nor any consumption rate. The documentation of package predictor lists its conditions.
package floor

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/bounds"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/lookup"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/segments"
	"kafka-retention-exporter/predictor/internal/traffic"
)

// Inputs are the components of one partition that floors rest on.
type Inputs struct {
	Log       *history.Log
	Segments  *segments.Estimator
	Compacted *segments.Compacted
	Bounds    *bounds.Evidence
	Peak      *traffic.Peak
	Lookups   *lookup.Planner
	Files     *model.LocalReplica
}

// Calculator computes the floors of one partition at one instant.
type Calculator struct {
	in     Inputs
	now    model.Instant
	files  segments.Files
	bounds bounds.Iterator
	// Set under retention.bytes only.
	priorRate         float64
	sparse, warmingUp bool
}

// Reset starts over on a partition, reusing memory.
func (c *Calculator) Reset(in Inputs, now model.Instant) {
	c.in, c.now, c.files = in, now, c.files.Load(in.Files)
	c.bounds.Reset(in.Log, in.Segments, in.Bounds)
	if retention.Sized(in.Log.Settings()) {
		c.priorRate = history.PriorByteRate(in.Log, now).Or(0)
		c.sparse, c.warmingUp = in.Lookups.Coverage(in.Log)
	}
}

// Of returns the floor of o, which is model.Forever without a limit. ok is false if an input is missing.
//
// A record keeps its segment and all later ones until it expires. retention.bytes may delete that record first and
// so expose o to retention.ms, which is why both limits are applied to the protecting record.
func (c *Calculator) Of(o model.Offset) (floor model.Instant, ok bool) {
	set := c.in.Log.Settings()
	floor, ok = model.Forever, c.in.Log.HasSettings()
	if retention.Timed(set) {
		var r model.Stamped
		r, ok = c.protector(o)
		o, floor = r.Offset, retention.Expiry(r.Stamp, set.RetentionMs)
	}
	if ok && retention.Sized(set) {
		bySize, known := c.bySize(o, set.RetentionBytes)
		return min(floor, bySize), known && !set.Tiered
	}
	return floor, ok
}

// protector returns the newest known record that is certainly in o's segment or an earlier one. In an empty log
// that is a record that arrives now.
func (c *Calculator) protector(o model.Offset) (model.Stamped, bool) {
	l := c.in.Log
	if !l.HasOffsets() || l.Start() >= l.End() && o >= l.End() {
		at, _ := l.EndRead().At()
		return model.Stamped{Offset: o, Stamp: min(at, c.now)}, l.HasOffsets()
	}
	o = min(max(o, l.Start()), l.End()-1)
	if i, ok := c.files.Closed(o); ok {
		return model.Stamped{Offset: c.files[i+1].Base - 1, Stamp: c.files[i].Newest}, true
	}
	// If o was compacted away, its segment holds the log's first record or is empty. An empty segment expires by
	// its modification time (LogSegment.largestTimestamp), which is no earlier than o's arrival.
	if first, ok := c.in.Compacted.Survivor(l, o); ok {
		if arrived, seen := l.Ends().Before(int64(o) + 1); seen {
			return model.Stamped{Offset: o, Stamp: min(first, arrived.Add(-l.Poll()))}, true
		}
	}
	own, ok := l.Times().Protector(o)
	if end, certain := c.bounds.SegmentEnd(o); ok && certain {
		last, _ := l.Times().Protector(max(o, end-1))
		if !l.SawArrive(end) { // the next segment's first batch may begin earlier
			last.Stamp = last.Stamp.Add(-bounds.BatchSpan(l))
		}
		if last.Stamp > own.Stamp {
			return last, true
		}
	}
	return own, ok
}

// bySize returns the earliest instant at which the bytes after o's segment can reach limit. It assumes a peak rate
// anyway, so it also accepts a likely segment end.
func (c *Calculator) bySize(o model.Offset, limit model.Bytes) (model.Instant, bool) {
	l, batch := c.in.Log, c.in.Bounds.MaxBatch()
	if end, ok := c.bounds.SegmentEnd(o); ok {
		o = max(o, end-batch)
	} else if end, ok := c.in.Segments.LikelyEnd(o, batch); ok {
		o = max(o, end)
	}
	after, ok := l.Bytes().AtMost(o)
	if !ok || l.Volume().Span() == 0 || c.warmingUp {
		return 0, false
	}
	missing := limit - min(after, assumedBytesAfter(l, o))
	d, ok := c.in.Peak.MinTime(l, missing, c.priorRate, c.sparse)
	_, sizedAt, _ := l.Volume().Last()
	floor := earliestFull(l, sizedAt, d)

	// The size may be several polls old, and the high watermark may show faster traffic since.
	sizedTo, _ := l.Bytes().End()
	if at, _ := l.EndRead().At(); l.End() > sizedTo && at > sizedAt {
		appended := l.Bytes().PerOffset() * float64(l.End()-sizedTo)
		rate := max(c.priorRate, appended/float64(max(at.Sub(sizedAt), l.Poll())))
		if d, ok := c.in.Peak.MinTime(l, missing-model.Bytes(appended), rate, c.sparse); ok {
			floor = min(floor, earliestFull(l, at, d))
		}
	}
	return floor, ok
}

// earliestFull returns the floor of a log that needs at least d after a read to reach retention.bytes. If it may have
// reached it already, any retention check since the log start was read may have deleted records.
func earliestFull(l *history.Log, read model.Instant, d model.Millis) model.Instant {
	if at, ok := l.StartRead().At(); ok && d == 0 {
		return min(read, at)
	}
	if d >= model.UnlimitedAge {
		return model.Forever
	}
	return read.Add(d)
}

// assumedBytesAfter bounds the bytes after an offset from before the first poll, by unevenFactor.
func assumedBytesAfter(l *history.Log, o model.Offset) model.Bytes {
	size, sized := l.Bytes().Size()
	_, end, polled := l.Ends().First()
	firstSeen := model.Offset(end)
	if !sized || !polled || firstSeen <= max(o, size.LogStart) || l.Volume().Span() < minMeanPolls*l.Poll() {
		return math.MaxInt64
	}
	seen, ok := l.BytesFrom(firstSeen)
	if !ok {
		return math.MaxInt64
	}
	mean := float64(size.Bytes-seen) / float64(firstSeen-size.LogStart)
	after := unevenFactor * (float64(seen) + mean*float64(firstSeen-o))
	before := mean / unevenFactor * float64(max(0, o-size.LogStart))
	return model.Bytes(math.Ceil(min(after, float64(size.Bytes)-before)))
}
