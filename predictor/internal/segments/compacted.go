package segments

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Compacted takes the place of Bases for a compacted log. The log cleaner merges adjacent segments
// (Cleaner.groupSegmentsBySize) at boundaries that cannot be derived, so Compacted learns only the usual time span of a
// merged segment, from the deletions by retention.
//
// A partition's Compacted is nil until WithOldest has recorded the log's first record. All methods accept nil.
type Compacted struct {
	span    model.Millis             // span is a moving average of the time that a deleted segment covered.
	samples int                      // samples counts the deletions in that average, up to maxMergedSamples.
	oldest  model.OffsetAndTimestamp // oldest is the first record that the log cleaner has left.
}

// WithOldest records r as the first record that the log cleaner has left. It returns c, or a new Compacted if c is nil.
func (c *Compacted) WithOldest(r model.OffsetAndTimestamp) *Compacted {
	if c == nil {
		c = &Compacted{}
	}
	c.oldest = r
	return c
}

// ObserveAdvance learns the time span of a merged segment from a deletion by retention. Call it when l has the new log
// start offset, but still has the timestamps of the deleted records.
func (c *Compacted) ObserveAdvance(l *history.Log, now model.Instant) {
	if c == nil || !l.Settings().Policy.Compacts() {
		return
	}
	newest, _ := history.LargestTimestamp(l, now)
	firstDeleted, hasFirst := l.Times().FirstPoint()
	lastDeletedAt, hasLast := l.Times().Estimate(l.Start()-1, l.End(), newest)
	if hasFirst && hasLast && lastDeletedAt > firstDeleted.Timestamp {
		c.samples = min(c.samples+1, maxMergedSamples)
		c.span += (lastDeletedAt.Sub(firstDeleted.Timestamp) - c.span) / model.Millis(c.samples)
	}
}

// Span returns the time that a merged segment usually covers. Until a deletion has been seen, it assumes a multiple of
// age, which is the topic's retention.ms.
func (c *Compacted) Span(age model.Millis) model.Millis {
	if c == nil || c.samples == 0 {
		return retention.Fraction(age, defaultMergedSpan)
	}
	return c.span
}

// FirstSurvivorTimestamp returns the timestamp of the first record that the log cleaner has left. It returns false
// unless the cleaner has removed offset o and all earlier records.
func (c *Compacted) FirstSurvivorTimestamp(l *history.Log, o model.Offset) (model.Instant, bool) {
	if c == nil || !l.Settings().Policy.Compacts() {
		return 0, false
	}
	deletedSince := c.oldest.Offset < l.Start()
	if deletedSince || o >= c.oldest.Offset {
		return 0, false
	}
	return c.oldest.Timestamp, true
}
