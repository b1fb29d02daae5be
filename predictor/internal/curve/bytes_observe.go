package curve

import (
	"math"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
)

// Observe adds a size read and reports whether it was used. base is true if the log start is a
// segment base, which holds after retention but not always after DeleteRecords. full is the size of
// a full segment, if known.
//
// Two kinds of read are skipped. A size read while the log start moved may be off by a whole
// segment. The first read after a deletion locates the new base, so an append during it would shift
// every later base; Observe waits up to maxInexactReads reads for an exact one.
func (c *ByteCurve) Observe(r model.SizeRead, base bool, full Filled) bool {
	if !r.Still || r.EndAfter < r.EndBefore {
		return false
	}
	prev, ok := c.Size()
	if !ok && len(c.points) > 1 {
		c.observeNewReplica(r)
		return true
	}
	if !ok || len(c.points) == 0 {
		c.last, c.observedFrom = r, r.EndAfter
		c.points = append(c.points[:0],
			bytePoint{at: r.LogStart, margin: exact}, pointOf(r, r.Bytes))
		return true
	}
	deleted := r.LogStart != prev.LogStart || r.Bytes < prev.Bytes
	if deleted && r.EndBefore < r.EndAfter && c.skipped < maxInexactReads {
		c.skipped++
		return false
	}
	if !deleted {
		c.variation.observe(r, prev, c.PerOffset())
	}
	c.last, c.skipped = r, 0
	next := c.nextPoint(r, prev, deleted)
	if deleted && base && c.startsAtBase {
		next = c.correctForDeletion(next, r, full)
	}
	c.extend(next)
	switch {
	case deleted && base:
		c.rebase(r.LogStart, next.total-r.Bytes)
	case deleted:
		c.startsAtBase = false
	}
	return true
}

// nextPoint converts r to a point. Across a deletion the appended bytes have to be inferred.
func (c *ByteCurve) nextPoint(r, prev model.SizeRead, deleted bool) bytePoint {
	tip := c.points[len(c.points)-1]
	next := pointOf(r, tip.total+r.Bytes-prev.Bytes)
	next.slack = tip.slack
	if deleted {
		from := c.settled()
		offsets := next.at - from.at
		usual, inferred := c.infer(offsets), c.inferRecent(from, offsets)
		slack := c.variation.slack(usual) + max(usual-inferred, inferred-usual)
		next.total, next.slack = max(tip.total, from.total+inferred), tip.slack+float32(slack)
	}
	return next
}

// pointOf places the read midway between the high watermarks before and after it.
func pointOf(r model.SizeRead, total model.Bytes) bytePoint {
	p := bytePoint{at: middleOf(r), total: total, margin: exact}
	if r.EndBefore != r.EndAfter {
		p.margin = offsetMargin(p.at, r.EndAfter)
	}
	return p
}

// sizeVariation tracks the largest relative deviation of bytes per offset from its mean, between
// consecutive reads. The maximum decays slowly.
type sizeVariation struct {
	reads     int
	deviation float64
}

// observe adds two consecutive reads with no deletion between them.
func (u *sizeVariation) observe(r, prev model.SizeRead, perOffset float64) {
	n := r.EndAfter - prev.EndAfter
	if n <= 0 || perOffset <= 0 || r.EndBefore != r.EndAfter || prev.EndBefore != prev.EndAfter {
		return
	}
	u.reads++
	off := math.Abs(float64(r.Bytes-prev.Bytes)/float64(n)/perOffset - 1)
	u.deviation = max(0.99*u.deviation, off)
}

// slack returns the possible error of bytes inferred from the mean.
func (u *sizeVariation) slack(inferred model.Bytes) model.Bytes {
	if u.reads < minVariationReads {
		return inferred / 4
	}
	return model.Bytes(math.Ceil(float64(inferred) * max(1.5*u.deviation, 1.0/64)))
}

// settled returns the newest point that a later read will not replace: the last exact one, or the
// last point if no recent read was exact. Point 0 is the log start, not a read.
func (c *ByteCurve) settled() bytePoint {
	n := len(c.points)
	for i := n - 1; i >= max(1, n-1-maxInexactReads); i-- {
		if c.points[i].isExact() {
			return c.points[i]
		}
	}
	return c.points[n-1]
}

func middleOf(r model.SizeRead) model.Offset { return r.EndBefore + (r.EndAfter-r.EndBefore)/2 }

func (c *ByteCurve) extend(p bytePoint) {
	for i := 0; i < maxInexactReads && p.isExact() && len(c.points) > 1 && !c.points[len(c.points)-1].isExact(); i++ {
		c.points = c.points[:len(c.points)-1]
	}
	tip := &c.points[len(c.points)-1]
	if p.at <= tip.at || p.total <= tip.total {
		if after := max(tip.maxOffset(), p.maxOffset()); after > tip.at {
			tip.margin = offsetMargin(tip.at, after)
		}
		tip.total = max(tip.total, p.total)
		return
	}
	c.points = append(growCapped(c.points, maxBytePoints), p)
	if len(c.points) > maxBytePoints {
		i := narrowest(len(c.points), func(i int) int64 { return int64(c.points[i+1].total - c.points[i-1].total) }, nonePinned)
		c.points = slices.Delete(c.points, i, i+1)
	}
}

// rebase puts an exact point at the new log start and drops the points below it.
func (c *ByteCurve) rebase(start model.Offset, total model.Bytes) {
	i := sort.Search(len(c.points), func(i int) bool {
		return c.points[i].at > start && c.points[i].total > total
	})
	if c.startsAtBase = i < len(c.points); !c.startsAtBase {
		return
	}
	if old := c.points[0]; start > old.at && total > old.total {
		c.lastDeleted = logRange{start - old.at, total - old.total}
	}
	first := bytePoint{at: start, margin: exact, total: total, slack: c.points[i].slack}
	c.points = replace(c.points, 0, i, first, maxBytePoints)
}
