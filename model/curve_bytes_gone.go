package model

import "math"

// Filled is what a segment holds that fills up, and by how much that varies. Without bytes, segments end for
// another reason or for one that is not known.
type Filled struct{ Bytes, Off Bytes }

// portion is a number of bytes and by how much it may be off.
type portion struct{ bytes, off Bytes }

// Gone is how many bytes were deleted before the last reading, as inferred from what came meanwhile, and by how
// much that may be off; 0 where nothing was, or not from base to base.
func (c *ByteCurve) Gone() (gone, off Bytes) { return c.went.bytes, c.went.off }

// weigh sets the bytes that are inferred across a deletion against those that were deleted: as many as were seen
// to come then, or else whole segments, as far as those are known better. What is inferred is off by more the more
// came meanwhile, and without this all bases behind would stay off by as much until they are deleted.
func (c *ByteCurve) weigh(next bytePoint, r SizeRead, full Filled) bytePoint {
	tip, base := c.points[len(c.points)-1], c.points[0].total
	off := float64(next.slack-tip.slack) / 3 // slack is hardly ever reached
	off += c.PerOffset() * float64(c.settled().uncertainty()+next.uncertainty())
	c.went = portion{next.total - r.Bytes - base, Bytes(off)}
	if r.LogStart >= c.watched { // all that was deleted last was seen to come
		upTo, _ := c.At(r.LogStart)
		return next.moved(max(tip.total, upTo+r.Bytes) - next.total)
	}
	if full.Bytes <= 0 {
		return next
	}
	n, ok := c.segments(r.LogStart, float64(full.Bytes))
	if !ok {
		return next
	}
	told := max(tip.total, base+Bytes(n*float64(full.Bytes))+r.Bytes)
	weight := off * off / (off*off + n*float64(full.Off)*float64(full.Off))
	return next.moved(Bytes(weight * float64(told-next.total)))
}

// moved corrects a point's total: as far as it was thought to be off, it may still be.
func (p bytePoint) moved(by Bytes) bytePoint {
	p.total += by
	p.slack += float32(max(by, -by))
	return p
}

// segments is how many were deleted up to a new log start, by the older readings or, where these fit no whole
// number, by what was inferred.
func (c *ByteCurve) segments(start Offset, one float64) (n float64, ok bool) {
	upTo, _ := c.At(start)
	for _, gone := range [...]Bytes{upTo - c.points[0].total, c.went.bytes} {
		n = math.Round(float64(gone) / one)
		if n >= 1 && math.Abs(float64(gone)-n*one) < one/5 {
			return n, true
		}
	}
	return 0, false
}
