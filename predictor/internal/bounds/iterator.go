package bounds

import (
	"sort"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/segments"
)

// timeIndexEntryBytes is the size of one entry in a segment's time index (TimeIndex.ENTRY_SIZE).
const timeIndexEntryBytes = 12

// baseBounds brackets a segment base offset: lo <= base <= hi.
type baseBounds struct{ lo, hi model.Offset }

// Iterator derives the bounds of one segment base offset after another, only as far as its caller asks. It applies
// LogSegment.shouldRoll to the earliest and to the latest possible start of each segment, under the assumptions in
// tuning.go.
type Iterator struct {
	log      *history.Log
	bases    *segments.Bases
	evidence *Evidence
	all      []baseBounds // all holds the bounds derived so far, ascending. It is empty if none can be derived.
	done     bool         // The offset ranges of the last two bases overlap, so no more are derived.

	// These fields bound the last base in all: its offset, the total of bytes appended before it, and the timestamp of
	// its first batch.
	offset   baseBounds
	minBytes model.Bytes
	maxBytes model.Maybe[model.Bytes]
	minTime  model.Instant
	maxTime  model.Maybe[model.Instant]
}

// Reset prepares the iterator for a partition, reusing its memory. The iterator finds no bounds unless the log's first
// segment base is certain and deletions have confirmed earlier bounds.
func (it *Iterator) Reset(l *history.Log, est *segments.Estimator, e *Evidence) {
	it.all = it.all[:0]
	if base, exact := est.Bases().ExactFirstBase(); exact && e.valid && !est.MayBeDeleteRecords() {
		it.start(l, est, e, base)
	}
}

// SegmentEnd returns a lower bound on the base offset of the segment that follows o's segment. ok is true only if o's
// segment is certain: o is at or above the upper bound of one base, and below the lower bound of the next.
func (it *Iterator) SegmentEnd(o model.Offset) (end model.Offset, ok bool) {
	all := it.extendPast(o)
	i := sort.Search(len(all), func(i int) bool { return all[i].lo > o })
	if i == 0 || i == len(all) || o < all[i-1].hi {
		return 0, false
	}
	return all[i].lo, true
}

// start makes base the first segment base, from which the bounds of the later ones are derived. It leaves the iterator
// unchanged if no bounds can be derived from that base.
func (it *Iterator) start(l *history.Log, est *segments.Estimator, e *Evidence, base model.Offset) {
	if !l.HasSettings() || !l.HasEnd() {
		return
	}
	if set := l.Settings(); set.Policy.Compacts() || set.Tiered || set.Nominal {
		return // The segments of a compacted, tiered or non-Kafka (Nominal) log do not follow from the roll settings.
	}
	if base < max(e.ledFrom, est.ConfiguredFrom()) {
		return // The segment may have been written by a follower, or under other settings.
	}
	if e.batchOffsets <= 0 {
		return // No append has been seen, so nothing bounds the size of a batch.
	}
	first, dated := l.Times().Protector(base) // This is the last known record at or before base.
	if !dated || first.Offset != base {
		return // The timestamp of the segment's first record is unknown.
	}
	exactly := baseBounds{lo: base, hi: base}
	*it = Iterator{log: l, bases: est.Bases(), evidence: e, all: append(it.all, exactly), offset: exactly}
	it.minBytes, it.maxBytes = l.Bytes().Least(base), model.MaybeOf(l.Bytes().Most(base))
	it.minTime, it.maxTime = first.Timestamp, it.maxBatchTimestamp(base)
}

// extendPast derives bounds until a segment base is certainly above o, or no more can be derived. It returns the bounds
// of all bases so far.
func (it *Iterator) extendPast(o model.Offset) []baseBounds {
	for it.canExtend() && it.offset.lo <= o {
		previous := it.offset
		it.next()
		it.all = append(it.all, it.offset)
		it.done = it.offset.lo <= previous.hi // Overlapping ranges cannot tell two segment bases apart.
	}
	return it.all
}

// canExtend reports whether the bounds of one more segment base can be derived.
func (it *Iterator) canExtend() bool {
	if len(it.all) == 0 || it.done {
		return false
	}
	return len(it.all) < segments.MaxBases && it.offset.hi < it.log.End()
}

// next replaces the bounds on the last segment base with the bounds on the following base. A segment rolls by size or
// by time, whichever comes first, so each bound is the lower of the bounds by the two rules.
func (it *Iterator) next() {
	bytes := it.log.Bytes()
	hi, maxBytes := it.latestSizeRoll()
	if tooNew, ok := it.latestTimeRoll(); ok && tooNew.Offset < hi {
		hi = tooNew.Offset
		if most, ok := bytes.Most(hi); ok {
			maxBytes = model.Known(min(most, maxBytes.Or(most)))
		}
	}
	loBySize, sizeRollBytes := it.earliestSizeRoll()
	loByTime, timeRollTime := it.earliestTimeRoll()
	beforeSizeRoll, _ := it.log.Times().Protector(loBySize) // This is the last known record at or before loBySize.
	// This is a lower bound on the first timestamp of a segment that a roll by size begins. Timestamps may be out of
	// order, so a part of segment.ms is subtracted from the timestamp of the earlier record.
	sizeRollTime := beforeSizeRoll.Timestamp.Add(-it.log.Settings().SegmentMs / disorderDivisor)
	lo := min(loBySize, loByTime)
	switch {
	case lo > hi: // The lower bound exceeds the upper bound, so the lower bounds of the previous base are kept.
		lo = it.offset.lo
	case loByTime > hi: // The segment certainly rolled by size.
		it.minBytes = sizeRollBytes
		it.minTime = sizeRollTime
	case loBySize > hi: // The segment certainly rolled by time.
		it.minBytes = bytes.Least(loByTime)
		it.minTime = timeRollTime
	default:
		it.minBytes = min(sizeRollBytes, bytes.Least(loByTime))
		it.minTime = min(timeRollTime, sizeRollTime)
	}
	it.offset = baseBounds{lo: min(lo, it.log.End()), hi: min(hi, it.log.End())}
	it.maxBytes = maxBytes
	it.maxTime = it.maxBatchTimestamp(hi)
}

// earliestSizeRoll returns lower bounds on the offset, and on the total of appended bytes, at which the current segment
// rolls by size. The segment cannot roll while the largest possible batch still fits. If a known batch boundary is
// certainly within the size limit, the segment also reaches at least that boundary.
func (it *Iterator) earliestSizeRoll() (model.Offset, model.Bytes) {
	set, bytes := it.log.Settings(), it.log.Bytes()
	limit := set.SegmentBytes
	// A full time index also rolls a segment. The index gets at most one entry per index.interval.bytes.
	if entries := set.SegmentIndexBytes/timeIndexEntryBytes - 1; entries > 0 && set.IndexIntervalBytes > 0 {
		limit = min(limit, entries*set.IndexIntervalBytes)
	}
	largestBatch := max(it.evidence.batchBytes, min(defaultMaxBatch, set.SegmentBytes/minBatchesPerSegment))
	rollBytes := it.minBytes + max(0, limit-largestBatch)
	rollOffset := max(it.offset.lo, bytes.NotBefore(rollBytes))
	if boundary, _ := it.batchBoundaries(bytes.NotBefore(it.minBytes + limit)); boundary > rollOffset {
		return boundary, max(rollBytes, bytes.Least(boundary))
	}
	return rollOffset, rollBytes
}

// latestSizeRoll returns upper bounds on the offset, and on the total of appended bytes, at which the current segment
// rolls by size. If the sizes give no bound on the offset, it returns the high watermark.
func (it *Iterator) latestSizeRoll() (model.Offset, model.Maybe[model.Bytes]) {
	begin, bounded := it.maxBytes.Get()
	limit := it.log.Settings().SegmentBytes
	if !bounded || limit <= 0 {
		return it.log.End(), model.Maybe[model.Bytes]{}
	}
	rollBytes := begin + limit
	rollOffset := model.MaybeOf(it.log.Bytes().NotAfter(rollBytes)).Or(it.log.End())
	return rollOffset, model.Known(rollBytes)
}

// earliestTimeRoll returns lower bounds on the offset and timestamp of the batch that rolls the segment by time.
func (it *Iterator) earliestTimeRoll() (model.Offset, model.Instant) {
	set := it.log.Settings()
	if set.SegmentMs <= 0 {
		return it.log.End(), model.Forever
	}
	rollTime := it.minTime.Add(max(0, set.SegmentMs-set.SegmentJitterMs)).Add(1)
	firstTooNew := it.log.Times().NotBefore(rollTime)
	if record, ok := it.bases.RollAt(rollTime); ok {
		firstTooNew = record.Offset
		// The record is certainly in this segment or later, so its timestamp is a bound.
		if record.Offset >= it.offset.hi {
			rollTime = record.Timestamp
		}
	}
	// The new segment begins with the whole batch that holds the first record past the segment.ms limit.
	boundary, _ := it.batchBoundaries(firstTooNew)
	return max(it.offset.lo, firstTooNew-it.evidence.batchOffsets+1, boundary), rollTime
}

// latestTimeRoll returns a record that is certainly too new for the current segment under segment.ms, so that the next
// segment begins at or before that record. It returns false if no such record is known.
func (it *Iterator) latestTimeRoll() (model.OffsetAndTimestamp, bool) {
	firstTimestamp, ok := it.maxTime.Get()
	if !ok || it.log.Settings().SegmentMs <= 0 {
		return model.OffsetAndTimestamp{}, false
	}
	rollTime := firstTimestamp.Add(it.log.Settings().SegmentMs).Add(1)
	if record, ok := it.bases.RollAt(rollTime); ok {
		return record, true
	}
	return it.log.Times().FirstSince(rollTime)
}

// maxBatchTimestamp returns an upper bound on the timestamps in all batches that begin at or before offset o.
func (it *Iterator) maxBatchTimestamp(o model.Offset) model.Maybe[model.Instant] {
	_, boundary := it.batchBoundaries(o)
	batchEnd := min(o+it.evidence.batchOffsets, boundary)
	below, bounded := it.log.Times().Below(batchEnd)
	// A batch from before the first poll may have more offsets than any batch seen since. The bound is then at least
	// the bound on the timestamp at o, plus the time that such a batch is assumed to span.
	if belowAtOffset, ok := it.log.Times().Below(o + 1); ok && !it.log.SawArrive(o) {
		below = max(below, belowAtOffset.Add(BatchSpan(it.log)))
	}
	return model.MaybeOf(below-1, bounded)
}

// batchBoundaries returns the nearest known batch boundaries with below <= o < above. Every high watermark that was
// read is a batch boundary, because replicas fetch whole batches. If no such boundaries are known around o, it returns
// 0 and the present high watermark.
func (it *Iterator) batchBoundaries(o model.Offset) (below, above model.Offset) {
	if lo, hi, ok := it.log.HighWatermarks().Around(int64(o)); ok {
		return model.Offset(lo), model.Offset(hi)
	}
	return 0, it.log.End()
}
