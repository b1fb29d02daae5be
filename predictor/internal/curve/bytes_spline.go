package curve

import (
	"sort"

	"kafka-retention-exporter/model"
)

// spline models the records older than the first size read, of which only the total size is known.
// Record sizes tend to drift, so it is a cubic Hermite curve whose slopes, in bytes per offset,
// match the last deleted range (first) and the first observed appends (last). It serves estimates
// only, never bounds.
type spline struct {
	from, to    bytePoint
	first, last float64
}

// unobserved returns the spline for the records older than the first read. ok is false if they have
// been deleted or the curve has too few points.
func (c *ByteCurve) unobserved() (b spline, ok bool) {
	if len(c.points) < 3 || c.points[0].at >= c.observedFrom {
		return spline{}, false
	}
	b.from, b.to = c.points[0], c.points[1]
	offsets, size := b.to.at-b.from.at, b.to.total-b.from.total
	if offsets <= 0 || size <= 0 {
		return spline{}, false
	}
	mean := float64(size) / float64(offsets)
	b.first, b.last = mean, mean
	if c.lastDeleted.offsets > 0 && c.lastDeleted.bytes > 0 {
		b.first = float64(c.lastDeleted.bytes) / float64(c.lastDeleted.offsets)
	}
	after := c.points[1+sort.Search(len(c.points)-2, func(i int) bool { return c.points[1+i].at >= b.to.at+offsets/8 })]
	if after.at > b.to.at && after.total > b.to.total {
		seen := after.at - b.to.at
		weight := float64(seen) / float64(seen+offsets/64)
		b.last = mean + weight*(float64(after.total-b.to.total)/float64(seen)-mean)
	}
	b.first, b.last = min(b.first, 3*mean), min(b.last, 3*mean) // keeps the spline monotonic
	return b, true
}

// at returns the bytes in the given leading fraction of the range.
func (b *spline) at(fraction float64) float64 {
	offsets, size := float64(b.to.at-b.from.at), float64(b.to.total-b.from.total)
	rest := 1 - fraction
	return size*fraction*fraction*(3-2*fraction) + offsets*fraction*rest*(b.first*rest-b.last*fraction)
}

// fraction is the inverse of at.
func (b *spline) fraction(bytes float64) float64 {
	lo, hi := 0.0, 1.0
	for range 40 {
		if mid := (lo + hi) / 2; b.at(mid) <= bytes {
			lo = mid
		} else {
			hi = mid
		}
	}
	return lo
}

// bytesAt returns the curve's total at an offset in the range.
func (b *spline) bytesAt(o model.Offset) model.Bytes {
	return b.from.total + model.Bytes(b.at(float64(o-b.from.at)/float64(b.to.at-b.from.at)))
}

// offset is the inverse of bytesAt.
func (b *spline) offset(total model.Bytes) model.Offset {
	fraction := b.fraction(float64(total - b.from.total))
	return b.from.at + model.Offset(fraction*float64(b.to.at-b.from.at)+roundingSlack)
}
