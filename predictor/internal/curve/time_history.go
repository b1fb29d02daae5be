package curve

import (
	"sort"

	"kafka-retention-exporter/model"
)

// Record timestamps are the only evidence of traffic before the exporter started. The methods in
// this file derive that history.

// Widest returns the longest timestamp range [from, below) that holds records with unknown
// timestamps. A lookup inside it adds the most information.
func (c *TimeCurve) Widest() (from, below model.Instant) {
	if c.widest == (gap{}) {
		c.widest.from, c.widest.below = c.findWidest()
	}
	return c.widest.from, c.widest.below
}

// gap is the timestamp range [from, below).
type gap struct{ from, below model.Instant }

func (c *TimeCurve) findWidest() (from, below model.Instant) {
	j := 0
	for i := 0; i+1 < len(c.points); i++ {
		a, b := c.points[i], c.points[i+1]
		for j < len(c.limits) && c.limits[j].offset() < b.offset {
			j++
		}
		upTo := b.timestamp
		if j < len(c.limits) {
			upTo = min(upTo, c.limits[j].below)
		}
		if b.offset-a.offset > 1 && upTo.Sub(a.timestamp) > below.Sub(from) {
			from, below = a.timestamp, upTo
		}
	}
	return from, below
}

// Fastest returns the highest produce rate, in offsets per millisecond, between two points at least
// window apart. It is 0 if there are no such points.
func (c *TimeCurve) Fastest(window model.Millis) float64 {
	best := 0.0
	for i := range c.points {
		a := c.points[i]
		j := i + 1 + sort.Search(len(c.points)-i-1, func(k int) bool { return c.points[i+1+k].timestamp.Sub(a.timestamp) >= window })
		if j < len(c.points) {
			b := c.points[j]
			best = max(best, float64(b.offset-a.offset)/float64(b.timestamp.Sub(a.timestamp)))
		}
	}
	return best
}

// Reached interpolates the offset at which P reaches t. ok is false if t is outside the known
// points.
func (c *TimeCurve) Reached(t model.Instant) (o float64, ok bool) {
	i := sort.Search(len(c.points), func(i int) bool { return c.points[i].timestamp > t }) - 1
	if i < 0 || i+1 == len(c.points) && c.points[i].timestamp < t {
		return 0, false
	}
	a := c.points[i]
	if i+1 == len(c.points) {
		return float64(a.offset), true
	}
	b := c.points[i+1]
	fraction := float64(t.Sub(a.timestamp)) / float64(b.timestamp.Sub(a.timestamp))
	return float64(a.offset) + fraction*float64(b.offset-a.offset), true
}
