package sim

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

// cleaner models the log cleaner's effect on retention in a compact,delete log. All keys are
// unique, so no record is removed. Once half of the log is dirty (LogCleanerManager), segments are
// merged up to segment.bytes (Cleaner.groupSegmentsBySize) and then expire together.
type cleaner struct {
	bases []model.Offset // The base offsets of the merged segments.
	upTo  model.Offset   // Segments with a lower base offset are clean.
}

// minDirtyRatio is min.cleanable.dirty.ratio.
const minDirtyRatio = 0.5

// clean merges segments if the log is dirty enough, then applies retention.
func (c *cleaner) clean(log *kafkalog.Log, now model.Instant) {
	segments := log.Segments()
	closed := segments[:len(segments)-1]
	if c.dirty(closed) {
		c.merge(closed, log.Settings().SegmentBytes)
	}
	verdict := model.Decide(c.view(segments), log.Marks(), log.Settings(), now, model.Release{})
	if verdict.Deleted > 0 {
		_ = log.RaiseStart(verdict.Start) // This cannot fail: the new start is never above the high watermark.
	}
	dropBelowStart(log, now)
}

// dirty reports whether the segments that were not yet cleaned hold more than minDirtyRatio of the closed bytes.
func (c *cleaner) dirty(closed []model.Segment) bool {
	var dirty, all model.Bytes
	for _, s := range closed {
		all += s.Size
		if s.Base >= c.upTo {
			dirty += s.Size
		}
	}
	return all > 0 && float64(dirty) > minDirtyRatio*float64(all)
}

// merge groups consecutive closed segments into merged ones of up to limit bytes, and marks them all as clean.
func (c *cleaner) merge(closed []model.Segment, limit model.Bytes) {
	c.bases = c.bases[:0]
	var size model.Bytes
	for i, s := range closed {
		if i == 0 || size+s.Size > limit {
			c.bases = append(c.bases, s.Base)
			size = 0
		}
		size += s.Size
	}
	if n := len(closed); n > 0 {
		c.upTo = closed[n-1].Base + 1
	}
}

// view returns the segments as the broker would have them, with each merged group as one segment.
func (c *cleaner) view(segments []model.Segment) []model.Segment {
	var out []model.Segment
	next := 0 // This indexes the first of c.bases that is not below the present segment.
	for _, s := range segments {
		for next < len(c.bases) && c.bases[next] < s.Base {
			next++
		}
		beginsGroup := next < len(c.bases) && c.bases[next] == s.Base
		joinsPrevious := s.Base < c.upTo && !beginsGroup
		if n := len(out); joinsPrevious && n > 0 {
			out[n-1].Size += s.Size
			out[n-1].Largest = max(out[n-1].Largest, s.Largest)
			continue
		}
		out = append(out, s)
	}
	return out
}
