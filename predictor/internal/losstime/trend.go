package losstime

import (
	"kafka-retention-exporter/model"
)

// Trend extrapolates a committed offset along a straight line. For a consumer that commits rarely, it also models the
// steps in which the committed offset rises.
type Trend struct {
	PerMs  float64 // PerMs is the consumption rate, in offsets per millisecond.
	StdErr float64 // StdErr is the standard error of PerMs.
	// Span is for how long the consumer has read at that rate. It is 0 if the trend was not fitted to its offsets.
	Span model.Millis
	// The line passes through the point (LineAt, LineOffset).
	LineAt     model.Instant
	LineOffset float64
	// Interval is the commit interval if the offset is modelled as rising in steps, and otherwise 0. With steps, the
	// offset equals Committed until NextCommit, and then rises once per interval.
	Interval   model.Millis
	Committed  float64
	NextCommit model.Instant
}

// OffsetOnLine returns the offset on the straight line at the given time, ignoring the steps between commits.
func (t *Trend) OffsetOnLine(at model.Instant) float64 {
	return t.LineOffset + t.PerMs*float64(at.Sub(t.LineAt))
}

// At returns the committed offset that is expected at the given time.
func (t *Trend) At(at model.Instant) float64 {
	switch {
	case t.Interval <= 0:
		return t.OffsetOnLine(at)
	case at < t.NextCommit:
		return t.Committed
	}
	commits := 1 + at.Sub(t.NextCommit)/t.Interval
	return t.Committed + t.PerMs*float64(t.Interval)*float64(commits)
}

// WithAddedRate returns the trend with perMs added to its rate. perMs may be negative, but the rate does not fall below
// 0.
func (t *Trend) WithAddedRate(perMs float64) Trend {
	changed := *t
	changed.PerMs = max(0, t.PerMs+perMs)
	return changed
}

// Reaches returns when the consumer will have committed offset, or now if the trend line has passed it. It adds
// t.Interval, the longest wait for a commit of a consumer that commits rarely. ok is false if the consumer never gets
// there.
func (t *Trend) Reaches(offset model.Offset, now model.Instant) (at model.Instant, ok bool) {
	const never = 1e15 // This many milliseconds are over 30,000 years. The limit keeps an Instant from overflowing.
	remaining := float64(offset) - t.OffsetOnLine(now)
	if remaining <= 0 {
		return now, true
	}
	if t.PerMs <= 0 || remaining/t.PerMs > never {
		return now, false
	}
	return now.Add(model.Millis(remaining/t.PerMs) + t.Interval), true
}
