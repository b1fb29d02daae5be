package lag

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
)

// A series covers at most span with at most maxPoints.
const (
	span      = model.Millis(6 * 3_600_000)
	maxPoints = 32
)

// Series is the lag of a group on a topic over time, as the corners of a line. The oldest point comes first.
type Series []Point

// Point is the lag at one poll.
type Point struct {
	At  model.Instant
	Age float32 // Age is in milliseconds.
	// AfterGap is set if the lag is unknown for some time before this point.
	AfterGap bool
	behind   bool // See [verdict.Lag.IsBehind].
}

func (s Series) last() Point { return s[len(s)-1] }

func (s Series) wasBehind() bool {
	return slices.ContainsFunc(s, func(p Point) bool { return p.behind })
}

// within cuts the series to the times [from, to), in place. A point is later only if the clock was set back.
func (s Series) within(from, to model.Instant) Series {
	first := slices.IndexFunc(s, func(p Point) bool { return p.At > from })
	if first > 0 && !s[first].AfterGap {
		s[first-1].At, s[first-1].Age = from, ageBetween(s[first-1], s[first], from)
	}
	return slices.DeleteFunc(s, func(p Point) bool { return p.At < from || p.At >= to })
}

func ageBetween(before, after Point, at model.Instant) float32 {
	share := float32(at.Sub(before.At)) / float32(after.At.Sub(before.At))
	return before.Age + share*(after.Age-before.Age)
}

// with appends a point, in place. A straight line, such as that of a stopped group, keeps only its ends.
func (s Series) with(p Point, poll model.Millis) Series {
	n := len(s)
	tolerance := float64(poll) / 50 // A larger one would hide a change of the consumption rate.
	if n >= 2 && deviation(s[n-2], s[n-1], p) < tolerance {
		s[n-1] = p
		return s
	}
	if n == maxPoints {
		i := s.leastVisible(p.At)
		s = slices.Delete(s, i, i+1)
	}
	return append(s, p)
}

// deviation returns by how many milliseconds the line moves if the middle point is dropped. It is infinite next to a gap.
func deviation(before, middle, after Point) float64 {
	if middle.AfterGap || after.AfterGap {
		return math.Inf(1)
	}
	return math.Abs(float64(middle.Age - ageBetween(before, after, middle.At)))
}

// leastVisible returns the index of the point that changes the line least, where recent points count for more. If gaps
// take up half of the points, it returns the oldest.
func (s Series) leastVisible(now model.Instant) (index int) {
	least, candidates := math.Inf(1), 0
	for i := 1; i < len(s)-1; i++ {
		weight := deviation(s[i-1], s[i], s[i+1]) / math.Sqrt(float64(now.Sub(s[i].At)))
		if weight < least {
			index, least = i, weight
		}
		if !math.IsInf(weight, 1) {
			candidates++
		}
	}
	if candidates < len(s)/2 {
		return 0
	}
	return index
}
