package curve

import (
	"math"
	"sort"

	"kafka-retention-exporter/model"
)

// The bounds in this file make one assumption: bytes per offset vary about as much between two
// points as they do from one size read to the next.

// NotBefore returns a lower bound on the offset at which the curve exceeds total.
func (c *ByteCurve) NotBefore(total model.Bytes) model.Offset {
	i := sort.Search(len(c.points), func(i int) bool { return c.points[i].total+c.totalError(i) > total }) - 1
	if i < 0 {
		return 0
	}
	a := c.points[i]
	if rate, off, ok := c.slope(i); ok {
		return max(a.minOffset(), a.at+model.Offset(float64(total-a.total-c.totalError(i)-off)/rate))
	}
	return a.minOffset()
}

// NotAfter returns an upper bound on the offset at which the curve exceeds total. ok is false if no
// size read proves that it has.
func (c *ByteCurve) NotAfter(total model.Bytes) (o model.Offset, ok bool) {
	i := sort.Search(len(c.points), func(i int) bool { return c.points[i].total-c.totalError(i) > total })
	if i == len(c.points) {
		return 0, false
	}
	b := c.points[i]
	if rate, off, ok := c.slope(i - 1); ok {
		return min(b.maxOffset(), b.at-model.Offset(float64(b.total-c.totalError(i)-off-total)/rate)+1), true
	}
	return b.maxOffset(), true
}

// Least returns a lower bound on the total at an offset.
func (c *ByteCurve) Least(o model.Offset) model.Bytes {
	i := sort.Search(len(c.points), func(i int) bool { return c.points[i].maxOffset() > o }) - 1
	if i < 0 {
		return 0
	}
	a := c.points[i]
	least := a.total - c.totalError(i)
	if rate, off, ok := c.slope(i); ok {
		least = max(least, least-off+model.Bytes(rate*float64(o-a.at)))
	}
	return least
}

// Most returns an upper bound on the total at an offset. ok is false beyond the last size read.
func (c *ByteCurve) Most(o model.Offset) (total model.Bytes, ok bool) {
	i := sort.Search(len(c.points), func(i int) bool { return c.points[i].minOffset() >= o })
	if i == len(c.points) {
		return 0, false
	}
	b := c.points[i]
	most := b.total + c.totalError(i)
	if rate, off, ok := c.slope(i - 1); ok {
		most = min(most, most+off-model.Bytes(rate*float64(b.at-o)))
	}
	return most, true
}

// slope returns the bytes per offset between points i and i+1, and the maximum error of
// interpolating between them. ok is false if the error is unknown, as it is before the first read.
func (c *ByteCurve) slope(i int) (perOffset float64, off model.Bytes, ok bool) {
	if i < 0 || i+1 >= len(c.points) || c.variation.reads < minVariationReads {
		return 0, 0, false
	}
	a, b := c.points[i], c.points[i+1]
	if !a.isExact() || !b.isExact() || a.at < c.observedFrom || b.at <= a.at || b.total <= a.total {
		return 0, 0, false
	}
	size := float64(b.total - a.total)
	return size / float64(b.at-a.at), model.Bytes(math.Ceil(size * max(3*c.variation.deviation, 1.0/64))), true
}

// totalError is the possible error of point i's total relative to the newest point.
func (c *ByteCurve) totalError(i int) model.Bytes {
	return model.Bytes(math.Ceil(float64(c.points[len(c.points)-1].slack - c.points[i].slack)))
}

// minOffset is a lower bound on the point's true offset.
func (p bytePoint) minOffset() model.Offset {
	if p.isExact() {
		return p.at
	}
	return p.at - model.Offset(p.margin) - 1
}
