package curve

import (
	"math"
	"sort"

	"kafka-retention-exporter/model"
)

// ByteCurve maps the offsets of a partition's leader to totals: cumulative bytes appended, counted
// from an arbitrary origin. Each size read adds a point. The zero value is ready to use.
type ByteCurve struct {
	points    []bytePoint    // increasing in offset and total
	last      model.SizeRead // zero if there is none; any other is Still
	variation sizeVariation
	// observedFrom is the log end at the first read. Of earlier records only the total size is known.
	observedFrom model.Offset
	skipped      uint8    // consecutive reads that Observe skipped
	startsAtBase bool     // the first point is a segment base
	lastDeleted  logRange // the most recently deleted range
}

// logRange is the length of a part of the log.
type logRange struct {
	offsets model.Offset
	bytes   model.Bytes
}

// bytePoint is the total at one offset. slack is the possible error of total, accumulated since the
// origin by bytes that were inferred instead of read.
type bytePoint struct {
	at     model.Offset
	total  model.Bytes
	slack  float32
	margin int32 // the true offset is at most at+margin; exact if at is certain
}

// exact is the margin of a point whose offset is certain.
const exact = -1

func (p bytePoint) isExact() bool { return p.margin < 0 }

func (p bytePoint) maxOffset() model.Offset { return p.at + model.Offset(max(0, p.margin)) }

// uncertainty is the possible error of the point's offset, caused by appends during the size read.
func (p bytePoint) uncertainty() model.Offset { return p.maxOffset() - p.at }

// tooClose reports that the uncertainty of two points is more than 2 % of their distance, which
// is then too short to measure the bytes per offset.
func tooClose(a, b bytePoint) bool { return 50*(a.uncertainty()+b.uncertainty()) > b.at-a.at }

// offsetMargin returns b-a, clamped to a non-negative int32.
func offsetMargin(a, b model.Offset) int32 { return int32(min(max(0, b-a), math.MaxInt32)) }

// maxBytePoints bounds the memory of a ByteCurve.
const maxBytePoints = 56

// maxInexactReads is the number of consecutive inexact reads that may be dropped for an exact one.
const maxInexactReads = 2

// minVariationReads is the number of reads needed before sizeVariation is trusted.
const minVariationReads = 8

// Size returns the last size read that Observe accepted.
func (c *ByteCurve) Size() (model.SizeRead, bool) { return c.last, c.last.Still }

// Reset empties the curve.
func (c *ByteCurve) Reset() { *c = ByteCurve{} }

// Total returns the total at the latest size read.
func (c *ByteCurve) Total() (model.Bytes, bool) {
	if len(c.points) == 0 {
		return 0, false
	}
	return c.points[len(c.points)-1].total, true
}

// Settled returns the total at the newest point that later reads will not replace.
func (c *ByteCurve) Settled() (model.Bytes, bool) {
	if len(c.points) == 0 {
		return 0, false
	}
	return c.settled().total, true
}

// End returns the estimated offset of the latest size read.
func (c *ByteCurve) End() (model.Offset, bool) {
	if len(c.points) == 0 {
		return 0, false
	}
	return c.points[len(c.points)-1].at, true
}

// At estimates the total at an offset. Past the end it extrapolates with PerOffset.
func (c *ByteCurve) At(o model.Offset) (model.Bytes, bool) {
	n := len(c.points)
	if n < 2 || c.points[n-1].at == c.points[0].at {
		return c.Total()
	}
	i := sort.Search(n, func(i int) bool { return c.points[i].at > o })
	switch {
	case i == 0:
		i = 1
	case i == n:
		end := c.points[n-1]
		return end.total + model.Bytes(c.PerOffset()*float64(o-end.at)), true
	}
	if i == 1 && o > c.points[0].at {
		if unobserved, ok := c.unobserved(); ok {
			return unobserved.bytesAt(o), true
		}
	}
	a, b := c.points[i-1], c.points[i]
	if b.at == a.at {
		return b.total, true
	}
	fraction := float64(o-a.at) / float64(b.at-a.at)
	return a.total + model.Bytes(fraction*float64(b.total-a.total)), true
}

// roundingSlack is the fraction of a record added before rounding down to an offset. It absorbs the
// error of bytes inferred across a deletion.
const roundingSlack = 0.1

// Offset is the inverse of At, rounded down to a whole record.
func (c *ByteCurve) Offset(total model.Bytes) (model.Offset, bool) {
	n := len(c.points)
	if n < 2 {
		return 0, false
	}
	i := sort.Search(n, func(i int) bool { return c.points[i].total > total })
	switch i {
	case 0:
		i = 1
	case n:
		rate, end := c.PerOffset(), c.points[n-1]
		if rate <= 0 {
			return 0, false
		}
		return end.at + model.Offset(float64(total-end.total)/rate+roundingSlack), true
	}
	if i == 1 && total >= c.points[0].total {
		if unobserved, ok := c.unobserved(); ok {
			return unobserved.offset(total), true
		}
	}
	a, b := c.points[i-1], c.points[i]
	if b.total == a.total {
		return a.at, true
	}
	fraction := float64(total-a.total) / float64(b.total-a.total)
	return a.at + model.Offset(fraction*float64(b.at-a.at)+roundingSlack), true
}

// AtMost returns an upper bound on the bytes from an offset to the log end at the last size read.
func (c *ByteCurve) AtMost(from model.Offset) (model.Bytes, bool) {
	size, ok := c.Size()
	if !ok {
		return 0, false
	}
	i := sort.Search(len(c.points), func(i int) bool { return c.points[i].maxOffset() > from }) - 1
	if i < 1 { // before the first size read only the whole size is known
		return size.Bytes, true
	}
	tip := c.points[len(c.points)-1]
	return min(size.Bytes, tip.total-c.points[i].total+c.totalError(i)), true
}

// PerOffset returns the mean bytes per offset over the newer half of the points, or 0 if unknown.
func (c *ByteCurve) PerOffset() float64 {
	n := len(c.points)
	if n < 2 {
		return 0
	}
	a, b := c.points[n/2-1+n%2], c.settled()
	if b.at <= a.at || b.total <= a.total || tooClose(a, b) {
		a = c.points[0]
	}
	if b.at <= a.at {
		return 0
	}
	return float64(b.total-a.total) / float64(b.at-a.at)
}
