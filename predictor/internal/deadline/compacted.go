package deadline

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// locateMerged estimates the largest timestamp that the segment of seg.offset will get in a compacted log, where the
// log cleaner merges segments. span is the time that a merged segment usually covers. The log's first segment is
// expected to end one span after its first record, and any later segment half a span after the record at the offset.
// seg.dated stays false if no timestamp is known.
func (c *locator) locateMerged(seg *segment) {
	age := c.log.Settings().RetentionMs
	first, hasFirst := c.log.Times().FirstPoint()
	timestamp, dated := c.timestamp(max(seg.offset, first.Offset))
	if seg.offset >= c.log.End() { // The offset belongs to a record that arrives now.
		timestamp, dated = c.now, true
	}
	if !hasFirst || !dated {
		return
	}
	span := c.part.Compacted().Span(age)
	final := first.Timestamp.Add(span)
	if timestamp > final {
		final = timestamp.Add(span / 2)
	}
	// The estimate has passed without a deletion, so the segment is assumed to expire soon.
	if retention.Expiry(final, age) < c.now {
		final = c.now.Add(-retention.Fraction(age, 1-overdueMerged))
	}
	seg.final = min(final, max(c.minFinalTimestamp(seg.offset), c.mergeLimit(seg.offset)))
	seg.next = model.Known(seg.offset + 1)
	seg.newest = timestamp
	seg.dated = true
}

// mergeLimit estimates the largest timestamp that the log cleaner can merge into o's segment before that segment
// expires. It returns model.Forever if records that have yet to arrive can be merged into the segment.
func (c *locator) mergeLimit(o model.Offset) model.Instant {
	l := c.log
	set := l.Settings()
	limit := model.Forever
	idle := history.Idle(l, c.now) || history.ExpiresBetweenAppends(l)
	if idle {
		limit = c.newest
	}
	// A record that came more than segment.ms after all earlier records began a new active segment. The log cleaner
	// cannot merge that segment with the earlier ones until it rolls, and they may expire before then.
	active, found := l.Times().FirstSince(c.newest.Add(-set.SegmentMs))
	lo, hi := l.Times().Newest(active.Offset - 1) // The largest timestamp before that segment is between lo and hi.
	bracketed := found && lo.IsKnown() && hi.IsKnown()
	followsGap := bracketed && active.Timestamp.Sub(hi.Or(0)) > set.SegmentMs
	if followsGap && o < active.Offset {
		expiresBeforeRoll := retention.Expiry(lo.Or(0), set.RetentionMs) < active.Timestamp.Add(set.SegmentMs)
		if idle || expiresBeforeRoll {
			limit = lo.Or(0)
		}
	}
	// A merged segment holds at most segment.bytes, so it gets no record from further than that after o.
	if size, ok := l.Bytes().Size(); ok && set.SegmentBytes > 0 && size.Bytes > set.SegmentBytes {
		fullAt := o + model.Offset(float64(size.EndAfter-size.LogStart)*float64(set.SegmentBytes)/float64(size.Bytes))
		if timestamp, ok := c.timestamp(fullAt); ok && fullAt < l.End() {
			limit = min(limit, timestamp)
		}
	}
	return limit
}
