// Package floor computes the floor of an offset: a lower bound on when retention deletes it. It uses neither the
// timing of retention checks nor any consumption rate. docs/design/decisions.md lists the conditions under which it holds.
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

// Inputs are the parts of one partition's state from which its floors are computed.
type Inputs struct {
	Log       *history.Log
	Segments  *segments.Estimator
	Compacted *segments.Compacted
	Bounds    *bounds.Evidence
	Peak      *traffic.Peak
	Lookups   *lookup.Planner
	Files     *model.LocalReplica // Files is nil unless the leader's segment files were read in the last poll.
}

// Calculator computes the floors (earliest possible deletion times) of one partition's offsets at one instant.
type Calculator struct {
	in     Inputs
	now    model.Instant
	files  segments.Files
	bounds bounds.Iterator

	// The remaining fields are set only if retention.bytes applies.
	priorRate float64 // priorRate is the bytes per millisecond that the log's timestamps imply, or 0 if unknown.
	sparse    bool    // The known timestamps have long gaps, which may hide a peak in the traffic.
	warmingUp bool    // Lookups are still filling the gaps between the known timestamps.
}

// Reset prepares the calculator for a partition, reusing its memory.
func (c *Calculator) Reset(in Inputs, now model.Instant) {
	c.in = in
	c.now = now
	c.files = c.files.Load(in.Files)
	c.bounds.Reset(in.Log, in.Segments, in.Bounds)
	if retention.Sized(in.Log.Settings()) {
		c.priorRate = history.PriorByteRate(in.Log, now).Or(0)
		// sparse means that the known timestamps have long gaps, and warmingUp that lookups are still filling them.
		c.sparse, c.warmingUp = in.Lookups.Coverage(in.Log)
	}
}

// Of returns the earliest possible time at which retention deletes offset o, or model.Forever if the topic has no
// limit. ok is false if an input is missing.
//
// retention.ms cannot delete o while an unexpired record, the protector, is in o's segment or an earlier one. That
// protection ends when the protector expires or when retention.bytes deletes it, so the result is the earlier of those
// two times.
func (c *Calculator) Of(o model.Offset) (floor model.Instant, ok bool) {
	set := c.in.Log.Settings()
	floor, ok = model.Forever, c.in.Log.HasSettings()
	if retention.Timed(set) {
		var protector model.OffsetAndTimestamp
		protector, ok = c.protectingRecord(o)
		o = protector.Offset
		floor = retention.Expiry(protector.Timestamp, set.RetentionMs)
	}
	if ok && retention.Sized(set) {
		bySize, known := c.bySize(o, set.RetentionBytes)
		// The size of a tiered log with its remote segments is at best an estimate, so it gives no bound.
		return min(floor, bySize), known && !set.Tiered
	}
	return floor, ok
}

// protectingRecord returns the newest known record that is certainly in o's segment or an earlier one. retention.ms
// cannot delete o before that record expires. For an empty log it returns a record that arrives now.
func (c *Calculator) protectingRecord(o model.Offset) (model.OffsetAndTimestamp, bool) {
	l := c.in.Log
	atEndOfEmptyLog := l.Start() >= l.End() && o >= l.End()
	if !l.HasOffsets() || atEndOfEmptyLog {
		endReadAt, _ := l.EndRead().At()
		return model.OffsetAndTimestamp{Offset: o, Timestamp: min(endReadAt, c.now)}, l.HasOffsets()
	}
	o = min(max(o, l.Start()), l.End()-1)
	if i, ok := c.files.ClosedIndex(o); ok {
		return model.OffsetAndTimestamp{Offset: c.files[i+1].Base - 1, Timestamp: c.files[i].Newest}, true
	}
	// If compaction has removed o, its segment either holds the log's first remaining record or is empty. An empty
	// segment expires by its modification time (LogSegment.largestTimestamp), which is no earlier than o's arrival. The
	// earlier of that record's timestamp and o's arrival is therefore a safe bound.
	if firstTimestamp, ok := c.in.Compacted.FirstSurvivorTimestamp(l, o); ok {
		if arrived, seen := l.HighWatermarks().Before(int64(o) + 1); seen {
			return model.OffsetAndTimestamp{Offset: o, Timestamp: min(firstTimestamp, arrived.Add(-l.Poll()))}, true
		}
	}
	atOrBefore, ok := l.Times().Protector(o) // This is the last known record at or before o.
	if newest, _ := l.Times().Head(); newest.Offset <= o {
		return atOrBefore, ok // No later record is known, as for a group that keeps up.
	}
	// A later record keeps o from expiring too, if the bounds on the segment bases prove that it is in o's segment.
	if end, certain := c.bounds.SegmentEnd(o); ok && certain {
		// end is a lower bound on the next segment's base, so this is the last known record in o's segment or before
		// it.
		last, _ := l.Times().Protector(max(o, end-1))
		if !l.SawArrive(end) { // Batches from before the first poll have unknown lengths, so a margin is subtracted.
			last.Timestamp = last.Timestamp.Add(-bounds.BatchSpan(l))
		}
		if last.Timestamp > atOrBefore.Timestamp {
			return last, true
		}
	}
	return atOrBefore, ok
}

// bySize returns the earliest possible time at which the bytes after o's segment reach limit, which is retention.bytes.
// It assumes that producers write at their peak rate. The bytes are counted from a proven lower bound on the end of the
// segment, or else from a likely one, or else from o. It returns false if the size or the peak rate is unknown.
func (c *Calculator) bySize(o model.Offset, limit model.Bytes) (model.Instant, bool) {
	l := c.in.Log
	maxBatch := c.in.Bounds.MaxBatch()
	if end, ok := c.bounds.SegmentEnd(o); ok {
		o = max(o, end-maxBatch)
	} else if end, ok := c.in.Segments.LikelyEnd(o, maxBatch); ok {
		o = max(o, end)
	}
	bytesAfter, ok := l.Bytes().AtMost(o)
	peakRateUnknown := l.AppendedBytes().Span() == 0 || c.warmingUp // A peak needs two size reads and finished lookups.
	if !ok || peakRateUnknown {
		return 0, false
	}
	room := limit - min(bytesAfter, assumedBytesAfter(l, o))
	timeToFill, ok := c.in.Peak.MinTime(l, room, c.priorRate, c.sparse)
	_, sizeReadAt, _ := l.AppendedBytes().Last()
	floor := earliestFull(l, sizeReadAt, timeToFill)

	// The size may be several polls old, and the high watermark may show faster traffic since.
	endAtSizeRead, _ := l.Bytes().End()
	if endReadAt, _ := l.EndRead().At(); l.End() > endAtSizeRead && endReadAt > sizeReadAt {
		appended := l.Bytes().PerOffset() * float64(l.End()-endAtSizeRead)
		rate := max(c.priorRate, appended/float64(max(endReadAt.Sub(sizeReadAt), l.Poll())))
		if timeToFill, ok := c.in.Peak.MinTime(l, room-model.Bytes(appended), rate, c.sparse); ok {
			floor = min(floor, earliestFull(l, endReadAt, timeToFill))
		}
	}
	return floor, ok
}

// earliestFull returns the earliest instant at which retention.bytes can delete a segment, if the log needs at least
// timeToFill after readAt to reach that limit. If timeToFill is 0, the log may be at the limit already, and any
// retention check since the log start offset was read may have deleted the segment.
func earliestFull(l *history.Log, readAt model.Instant, timeToFill model.Millis) model.Instant {
	if startReadAt, ok := l.StartRead().At(); ok && timeToFill == 0 {
		return min(readAt, startReadAt)
	}
	if timeToFill >= model.UnlimitedAge {
		return model.Forever
	}
	return readAt.Add(timeToFill)
}

// assumedBytesAfter returns an upper bound on the bytes after an offset that was appended before the first poll. Only
// the total size of such old records is known, so they are assumed to be within unevenFactor of their mean size. It
// returns math.MaxInt64 if that gives no bound.
func assumedBytesAfter(l *history.Log, o model.Offset) model.Bytes {
	size, sized := l.Bytes().Size()
	_, end, polled := l.HighWatermarks().First()
	if !sized || !polled {
		return math.MaxInt64
	}
	firstSeen := model.Offset(end) // Polls have seen the records from this offset on arrive.
	if firstSeen <= max(o, size.LogStart) {
		return math.MaxInt64 // All records after o arrived after the first poll, so their size is measured.
	}
	if l.AppendedBytes().Span() < minMeanPolls*l.Poll() {
		return math.MaxInt64 // Sizes have been read for too short a time to trust the mean record size.
	}
	seenBytes, ok := l.BytesFrom(firstSeen)
	if !ok {
		return math.MaxInt64
	}
	meanOldRecord := float64(size.Bytes-seenBytes) / float64(firstSeen-size.LogStart)
	mostAfter := unevenFactor * (float64(seenBytes) + meanOldRecord*float64(firstSeen-o))
	leastBefore := meanOldRecord / unevenFactor * float64(max(0, o-size.LogStart))
	return model.Bytes(math.Ceil(min(mostAfter, float64(size.Bytes)-leastBefore)))
}
