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
	// The last result of bounds. Most groups on a partition are in the same segment.
	cached bool
	base   model.Maybe[model.Offset]
	lo, hi model.Instant
}

func (r *sizeRule) due(c *locator, seg segment) (model.Instant, bool) {
	_, sized := c.log.Bytes().Total()
	if _, _, seen := c.log.Volume().Last(); !sized || !seen {
		return 0, false
	}
	return r.reached(c, float64(bytesAfter(c, seg))), true
}

// bounds allows for half a segment of bytes more or less.
func (r *sizeRule) bounds(c *locator, seg segment) (lo, hi model.Instant) {
	if !c.complete || !r.cached || r.base != seg.base {
		after, half := float64(bytesAfter(c, seg)), float64(meanSegmentBytes(c))/2
		r.cached, r.base, r.lo, r.hi = true, seg.base, r.reached(c, after+half), r.reached(c, after-half)
	}
	return r.lo, r.hi
}

// reached returns when the given bytes will have grown to the limit.
func (r *sizeRule) reached(c *locator, bytes float64) model.Instant {
	if r.limit == 0 { // deletes the active segment too
		bytes = 0
	}
	return c.part.Traffic().When(c.log, float64(r.limit)-bytes, c.priorRate, c.surge)
}

// unblocks returns when o is due if an earlier segment holds a future timestamp. The check that deletes that
// segment by size goes on by time (UnifiedLog.deleteOldSegments). No lookup reaches past the future timestamp, so o
// is dated by its arrival, or taken to be old.
func (r *sizeRule) unblocks(c *locator, o model.Offset, age model.Millis) (model.Instant, bool) {
	blocker, ok := c.log.Times().Protector(o)
	if !ok || !retention.Blocks(blocker.Stamp, age, c.now) || c.index(o) <= c.index(blocker.Offset) {
		return 0, false
	}
	at, ok := r.due(c, c.locate(blocker.Offset))
	if arrived, seen := c.log.Ends().Passed(int64(o) + 1); seen {
		at = max(at, retention.Expiry(arrived, age))
	}
	return at, ok
}

// bytesAfter returns the bytes after a segment. For the active one it is minus what will arrive before it rolls.
func bytesAfter(c *locator, seg segment) model.Bytes {
	if i, ok := c.files.Closed(seg.offset); ok {
		return c.files[i].After
	}
	switch n, _ := c.log.BytesFrom(seg.next.Or(seg.offset)); {
	case seg.next.IsKnown():
		return n
	case !c.complete:
		return max(0, n-meanSegmentBytes(c)/2)
	case seg.roll == model.Forever:
		return 0
	}
	rate := model.MaybeOf(history.Rate(c.log.Volume(), history.RateWindow(c.log))).Or(c.priorRate.Or(0))
	return model.Saturate[model.Bytes](-rate * float64(seg.roll.Sub(c.now)))
}

func meanSegmentBytes(c *locator) model.Bytes {
	bases := c.part.Bases().All()
	if len(bases) < 2 {
		return c.log.Settings().SegmentBytes
	}
	from, _ := c.log.Bytes().At(bases[0])
	to, _ := c.log.Bytes().At(bases[len(bases)-1])
	return (to - from) / model.Bytes(len(bases)-1)
}
