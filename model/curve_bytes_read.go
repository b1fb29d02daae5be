package model

import (
	"math"
	"sort"
)

// Observe takes in a size and tells whether it did. base tells whether the log start is a segment
// base (it is, after a retention step; it may not be after DeleteRecords): then the bytes below it
// are known exactly. A size read while the start moved is not used: it may be wrong by a whole
// segment. Nor is, while a sharper one may follow, the first after a deletion if records came
// while it was read: what is left says where the new base lies, and one record more or less puts
// all bases behind it one record off. full is how segments end, as far as they are known to fill up.
func (c *ByteCurve) Observe(r SizeRead, base bool, full Filled) bool {
	if !r.Still || r.EndAfter < r.EndBefore {
		return false
	}
	prev, ok := c.last.Get()
	if !ok && len(c.points) > 1 {
		c.join(r)
		return true
	}
	if !ok || len(c.points) == 0 {
		c.last, c.watched = Known(r), r.EndAfter
		c.points = append(c.points[:0],
			bytePoint{at: r.LogStart, blur: sharp}, r.point(r.Bytes))
		return true
	}
	deleted := r.LogStart != prev.LogStart || r.Bytes < prev.Bytes
	if deleted && r.EndBefore < r.EndAfter && c.passed < maxBlurred {
		c.passed++
		return false
	}
	if !deleted {
		c.uneven.observe(r, prev, c.PerOffset())
	}
	c.last, c.passed = Known(r), 0
	next := c.following(r, prev, deleted)
	c.went = portion{}
	if deleted && base && c.based {
		next = c.weigh(next, r, full)
	}
	c.extend(next)
	switch {
	case deleted && base:
		c.rebase(r.LogStart, next.total-r.Bytes)
	case deleted:
		c.based = false
	}
	return true
}

// following is the point of a reading after another one.
func (c *ByteCurve) following(r, prev SizeRead, deleted bool) bytePoint {
	tip := c.points[len(c.points)-1]
	next := r.point(tip.total + r.Bytes - prev.Bytes)
	next.slack = tip.slack
	if deleted {
		from := c.settled()
		offsets := next.at - from.at
		usual, inferred := c.infer(offsets), c.lately(from, offsets)
		slack := c.uneven.slack(usual) + max(usual-inferred, inferred-usual)
		next.total, next.slack = max(tip.total, from.total+inferred), tip.slack+float32(slack)
	}
	return next
}

// point is a reading on the curve.
func (r SizeRead) point(total Bytes) bytePoint {
	p := bytePoint{at: r.middle(), total: total, blur: sharp}
	if r.EndBefore != r.EndAfter {
		p.blur = blur(p.at, r.EndAfter)
	}
	return p
}

// uneven is how far the bytes of an offset, from one reading to the next, are off their mean at most.
type uneven struct {
	readings int
	share    float64
}

// observe takes in two readings between which nothing was deleted.
func (u *uneven) observe(r, prev SizeRead, perOffset float64) {
	n := r.EndAfter - prev.EndAfter
	if n <= 0 || perOffset <= 0 || r.EndBefore != r.EndAfter || prev.EndBefore != prev.EndAfter {
		return
	}
	u.readings++
	off := math.Abs(float64(r.Bytes-prev.Bytes)/float64(n)/perOffset - 1)
	u.share = max(0.99*u.share, off)
}

// slack is how far off bytes may be that were inferred from the mean.
func (u *uneven) slack(inferred Bytes) Bytes {
	if u.readings < evenReadings {
		return inferred / 4
	}
	return Bytes(math.Ceil(float64(inferred) * max(1.5*u.share, 1.0/64)))
}

// settled is the newest point that a later reading does not give up: the last sharp one, or the
// tip where records always come while sizes are read. The first point is the log start, not a reading.
func (c *ByteCurve) settled() bytePoint {
	n := len(c.points)
	for i := n - 1; i >= max(1, n-1-maxBlurred); i-- {
		if c.points[i].sharp() {
			return c.points[i]
		}
	}
	return c.points[n-1]
}

func (r SizeRead) middle() Offset { return r.EndBefore + (r.EndAfter-r.EndBefore)/2 }

func (c *ByteCurve) extend(p bytePoint) {
	for i := 0; i < maxBlurred && p.sharp() && len(c.points) > 1 && !c.points[len(c.points)-1].sharp(); i++ {
		c.points = c.points[:len(c.points)-1]
	}
	tip := &c.points[len(c.points)-1]
	if p.at <= tip.at || p.total <= tip.total {
		if after := max(tip.after(), p.after()); after > tip.at {
			tip.blur = blur(tip.at, after)
		}
		tip.total = max(tip.total, p.total)
		return
	}
	c.points = append(room(c.points, maxBytePoints), p)
	if len(c.points) > maxBytePoints {
		i := narrowest(len(c.points), func(i int) int64 { return int64(c.points[i+1].total - c.points[i-1].total) }, none)
		c.points = append(c.points[:i], c.points[i+1:]...)
	}
}

// rebase puts an exact point at the new log start and forgets what lies below it.
func (c *ByteCurve) rebase(start Offset, total Bytes) {
	i := sort.Search(len(c.points), func(i int) bool {
		return c.points[i].at > start && c.points[i].total > total
	})
	if c.based = i < len(c.points); !c.based {
		return
	}
	if old := c.points[0]; start > old.at && total > old.total {
		c.gone = stretch{start - old.at, total - old.total}
	}
	first := bytePoint{at: start, blur: sharp, total: total, slack: c.points[i].slack}
	c.points = replace(c.points, 0, i, first, maxBytePoints)
}
