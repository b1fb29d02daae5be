package pairstate

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
)

// shareState tracks a share group. Its start offset is only a lower bound: it is written one round of
// acknowledgements late, so a finished group without members can stay below the log start. The count of
// unacknowledged offsets is exact (verified on Kafka 4.4.0).
type shareState struct {
	start    model.Offset
	finished model.Offset              // all below is acknowledged
	end      model.Maybe[model.Offset] // the log end at the previous poll
	episode  model.Offset              // counted as lost since the group was last within the log
	counted  model.Offset              // the log start at the last call of lost
	doubt    Doubt
}

// skipFinished returns the first offset from start on that may be unacknowledged. s may be nil.
func (s *shareState) skipFinished(start model.Offset) model.Offset {
	if s == nil {
		return start
	}
	return max(start, s.finished)
}

// observe returns the first offset that may be unacknowledged. If none is, that is the log end before the request.
func (s *shareState) observe(c model.Commit, l *history.Log) model.Offset {
	if s.start = c.Offset; l.HasEnd() {
		n, counted := c.Unfinished.Get()
		if counted && n == 0 {
			s.finished = max(s.finished, s.end.Or(l.End()))
		}
		if s.finished > l.End() || counted && n > l.End()-s.finished {
			s.finished = 0 // the log was truncated or the group rewound
		}
		s.end = model.Known(l.End())
	}
	return s.skipFinished(s.start)
}

// lost returns the newly lost offsets. A loss is certain only if more are unacknowledged than the log holds; its
// upper bound is then counted. The log start must have been read before the group's offsets, and the end after.
func (s *shareState) lost(c *lossCounter, l *history.Log, offset model.Offset, unfinished model.Maybe[model.Offset], now model.Instant) (n model.Offset) {
	start := l.Start()
	c.begin(start)
	s.doubt, s.counted = NoDoubt, start
	switch gap := min(unfinished.Or(0), start-offset); {
	case offset >= start || unfinished.IsKnown() && unfinished.Or(0) <= l.End()-start:
		if offset >= start || c.Below() {
			c.counted, s.episode = max(c.counted, start), 0
		}
		c.BelowSince = 0
	case !unfinished.IsKnown():
		s.doubt, c.BelowSince = NoShareCount, 0
	case gap == 1 && !c.Below():
		s.doubt = MaybeMarker
	default:
		n = max(0, min(gap, start-c.counted)-s.episode)
		s.episode += n
		c.markBelow(now)
	}
	return n
}
