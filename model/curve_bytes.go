package model

import (
	"math"
	"sort"
)

// ByteCurve is the bytes of a partition's log against its offsets, on the leader: how many were
// appended up to an offset, counted from an arbitrary origin. Every size read extends it.
type ByteCurve struct {
	points []bytePoint // rising in offset and bytes
	last   Maybe[SizeRead]
	passed int // readings passed over since the last one that was taken in
	uneven uneven
	// watched is the end at the first reading: how the bytes lie before it was never seen.
	watched Offset
	based   bool    // the first point is a segment base
	gone    stretch // what was deleted last
	went    portion // what was deleted before the last reading, as it was inferred
}

// stretch is a piece of the log.
type stretch struct {
	offsets Offset
	bytes   Bytes
}

// bytePoint says that the log held total bytes up to an offset that is most likely at, and not
// beyond it by more than blur. slack is by how many of them it may be off, added up since the
// origin: those that were inferred instead of read.
type bytePoint struct {
	at    Offset
	total Bytes
	slack float32
	blur  int32 // how far beyond at it may be; less than 0 where it is at for certain
}

// sharp is a point that is where it is for certain.
const sharp = -1

func (p bytePoint) sharp() bool { return p.blur < 0 }

func (p bytePoint) after() Offset { return p.at + Offset(max(0, p.blur)) }

// uncertainty is by how many offsets the point may be off: records arrived while its size was read.
func (p bytePoint) uncertainty() Offset { return p.after() - p.at }

// tooClose reports that the uncertainty of two points is more than 2 % of their distance, which
// is then too short to measure the bytes per offset.
func tooClose(a, b bytePoint) bool { return 50*(a.uncertainty()+b.uncertainty()) > b.at-a.at }

// blur is how far b lies beyond a.
func blur(a, b Offset) int32 { return int32(min(max(0, b-a), math.MaxInt32)) }

// maxBytePoints is what the curve keeps at most.
const maxBytePoints = 56

// maxBlurred is how many readings in a row are given up for a sharp one.
const maxBlurred = 2

// evenReadings is how many it takes to tell how even bytes come.
const evenReadings = 8

// Size is the last size taken in.
func (c *ByteCurve) Size() (SizeRead, bool) { return c.last.Get() }

// Reset forgets everything.
func (c *ByteCurve) Reset() { *c = ByteCurve{} }

// Total is the bytes up to the newest size read.
func (c *ByteCurve) Total() (Bytes, bool) {
	if len(c.points) == 0 {
		return 0, false
	}
	return c.points[len(c.points)-1].total, true
}

// Settled is the bytes up to the newest point that later readings will not move.
func (c *ByteCurve) Settled() (Bytes, bool) {
	if len(c.points) == 0 {
		return 0, false
	}
	return c.settled().total, true
}

// End is the offset that Total goes up to, as nearly as it is known.
func (c *ByteCurve) End() (Offset, bool) {
	if len(c.points) == 0 {
		return 0, false
	}
	return c.points[len(c.points)-1].at, true
}

// At interpolates the bytes up to an offset. It extends past the end at the mean rate.
func (c *ByteCurve) At(o Offset) (Bytes, bool) {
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
		return end.total + Bytes(c.PerOffset()*float64(o-end.at)), true
	}
	if unseen, ok := c.unseen(); i == 1 && ok && o >= c.points[0].at {
		return unseen.bytesAt(o), true
	}
	a, b := c.points[i-1], c.points[i]
	if b.at == a.at {
		return b.total, true
	}
	share := float64(o-a.at) / float64(b.at-a.at)
	return a.total + Bytes(share*float64(b.total-a.total)), true
}

// inferredSlack is how much of a record the bytes inferred across a deletion may be off: so much
// less than a whole one still counts as one.
const inferredSlack = 0.1

// Offset is the inverse of At: the offset up to which whole records make no more than the bytes.
func (c *ByteCurve) Offset(total Bytes) (Offset, bool) {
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
		return end.at + Offset(float64(total-end.total)/rate+inferredSlack), true
	}
	if unseen, ok := c.unseen(); i == 1 && ok && total >= c.points[0].total {
		return unseen.offset(total), true
	}
	a, b := c.points[i-1], c.points[i]
	if b.total == a.total {
		return a.at, true
	}
	share := float64(total-a.total) / float64(b.total-a.total)
	return a.at + Offset(share*float64(b.at-a.at)+inferredSlack), true
}

// AtMost is an upper bound of the bytes from an offset to the end of the log as it was at the
// last size read.
func (c *ByteCurve) AtMost(from Offset) (Bytes, bool) {
	size, ok := c.last.Get()
	if !ok {
		return 0, false
	}
	i := sort.Search(len(c.points), func(i int) bool { return c.points[i].after() > from }) - 1
	if i < 1 { // below the first size read the shape of the log is not known: count it all
		return size.Bytes, true
	}
	tip := c.points[len(c.points)-1]
	return min(size.Bytes, tip.total-c.points[i].total+c.blunt(i)), true
}

// PerOffset is the mean bytes of one offset over the newer half of what is known.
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
