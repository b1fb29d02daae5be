package deadline

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// sizeRule applies retention.bytes: a segment is due once the bytes after it reach the limit
// (UnifiedLog.deleteRetentionSizeBreachedSegments).
type sizeRule struct {
	limit   model.Bytes
	applies bool
	// The remaining fields cache the last result of bounds, for the segment at base. Most groups on a partition are in
	// the same segment.
	cached bool
	base   model.Maybe[model.Offset]
	lo, hi model.Instant
}

// due returns when retention.bytes makes a segment deletable. It returns false if the log's size is unknown.
func (r *sizeRule) due(c *locator, seg segment) (model.Instant, bool) {
	_, sized := c.log.Bytes().Total()
	if _, _, seen := c.log.AppendedBytes().Last(); !sized || !seen {
		return 0, false
	}
	return r.limitReachedAt(c, float64(bytesAfter(c, seg))), true
}

// bounds returns the earliest and the latest likely time at which retention.bytes makes a segment deletable. The
// segment's end is an estimate, so the bytes after it are assumed to be wrong by up to half a segment either way.
func (r *sizeRule) bounds(c *locator, seg segment) (lo, hi model.Instant) {
	if c.complete && r.cached && r.base == seg.base {
		return r.lo, r.hi
	}
	after := float64(bytesAfter(c, seg))
	halfSegment := float64(meanSegmentBytes(c)) / 2
	r.cached = true
	r.base = seg.base
	r.lo = r.limitReachedAt(c, after+halfSegment)
	r.hi = r.limitReachedAt(c, after-halfSegment)
	return r.lo, r.hi
}

// limitReachedAt returns when the bytes after a segment will have grown from the given number to retention.bytes.
func (r *sizeRule) limitReachedAt(c *locator, bytes float64) model.Instant {
	if r.limit == 0 { // A limit of 0 deletes even the active segment, without waiting for it to roll.
		bytes = 0
	}
	return c.part.Traffic().WhenAppended(c.log, float64(r.limit)-bytes, c.priorRate)
}

// BytesUntilDue returns how many more bytes make offset o deletable by retention.bytes, if they arrive at that many bytes
// per millisecond. The rate decides only how full an active segment gets before it rolls.
func (s *Schedule) BytesUntilDue(o model.Offset, perMs float64) float64 {
	seg := s.loc.locate(o)
	if seg.next.IsKnown() || !s.loc.complete {
		return float64(s.size.limit - bytesAfter(&s.loc, seg))
	}
	active, _ := s.loc.log.BytesFrom(seg.base.Or(o))
	untilFull := max(0, s.loc.log.Settings().SegmentBytes-active)
	return float64(s.size.limit) + min(float64(untilFull), perMs*float64(s.UntilRoll()))
}

// unblockedAt returns when retention.ms (age) can delete offset o, if an earlier segment has a future timestamp and so
// blocks deletion by time. The block ends when retention.bytes deletes that segment (UnifiedLog.deleteOldSegments). The
// result is that time, or o's arrival plus age if polls saw o arrive and that is later. The arrival stands in for o's
// timestamp, which ListOffsets cannot find after a larger one. It returns false if no earlier segment blocks o, or if
// the log's size is unknown.
func (r *sizeRule) unblockedAt(c *locator, o model.Offset, age model.Millis) (model.Instant, bool) {
	blocker, ok := c.log.Times().Protector(o) // This record has the largest known timestamp at or before o.
	if !ok || !retention.Blocks(blocker.Timestamp, age, c.now) || c.index(o) <= c.index(blocker.Offset) {
		return 0, false
	}
	at, ok := r.due(c, c.locate(blocker.Offset))
	if arrived, seen := c.log.HighWatermarks().Passed(int64(o) + 1); seen {
		at = max(at, retention.Expiry(arrived, age))
	}
	return at, ok
}

// bytesAfter estimates the bytes in the log after a segment. For an active segment that is expected to roll, the result
// is negative: it is minus the bytes that the segment itself will still get.
func bytesAfter(c *locator, seg segment) model.Bytes {
	if i, ok := c.files.ClosedIndex(seg.offset); ok {
		return c.files[i].After
	}
	following, _ := c.log.BytesFrom(seg.next.Or(seg.offset))
	switch {
	case seg.next.IsKnown():
		return following
	case !c.complete: // The segment's end is unknown. On average, half a segment follows the offset.
		return max(0, following-meanSegmentBytes(c)/2)
	case seg.roll == model.Forever:
		return 0
	}
	rate := model.MaybeOf(c.log.AppendedBytes().Rate(history.RateWindow(c.log))).Or(c.priorRate.Or(0))
	return model.Saturate[model.Bytes](-rate * float64(seg.roll.Sub(c.now)))
}

// meanSegmentBytes returns the mean size of the log's closed segments, or segment.bytes if no such segment is known.
func meanSegmentBytes(c *locator) model.Bytes {
	bases := c.part.Bases().All()
	if len(bases) < 2 {
		return c.log.Settings().SegmentBytes
	}
	from, _ := c.log.Bytes().At(bases[0])
	to, _ := c.log.Bytes().At(bases[len(bases)-1])
	return (to - from) / model.Bytes(len(bases)-1)
}
