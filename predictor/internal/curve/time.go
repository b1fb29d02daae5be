package curve

import (
	"slices"
	"sort"

	"kafka-retention-exporter/model"
)

// Memory bounds of a TimeCurve, besides what Keep adds. A dropped point is looked up again when needed.
const (
	maxTimePoints    = 104
	maxTimeLimits    = 63 // plus one before thinning: exactly 1 KiB
	maxRecentOffsets = 32
)

// TimeCurve holds what is known of P(o), the largest timestamp in [log start, o] of a partition. P
// determines when o expires, because a retention check compares each segment's largest timestamp
// and stops at the first segment it must keep (UnifiedLog.deletableSegments).
//
// The curve is built from timestamp lookups (ListOffsets, UnifiedLog.fetchOffsetByTimestamp). A
// lookup of T that returns offset o with timestamp s gives a point, P(o) = s, and a limit: every
// record before o is older than T. Both hold while o is in the log. The zero value is ready to use.
type TimeCurve struct {
	points []timePoint // increasing in offset and timestamp
	limits []limit     // increasing in offset and below
	recent recentOffsets
	kept   []model.Offset // ascending; see Keep
	widest gap            // cached result of Widest; zero if outdated
}

// recentOffsets lists the latest lookup results, which thinning must keep. A binary search yields
// points close together, and those would otherwise be dropped first. The low 32 bits of an offset are
// enough to distinguish them.
type recentOffsets []uint32

func (r *recentOffsets) add(o model.Offset) {
	if len(*r) == maxRecentOffsets {
		*r = slices.Delete(*r, 0, 1)
	}
	*r = append(*r, uint32(o))
}

func (r *recentOffsets) has(o model.Offset) bool { return slices.Contains(*r, uint32(o)) }

// timePoint is a record with P(offset) = timestamp.
type timePoint struct {
	offset    model.Offset
	timestamp model.Instant
}

// limit states that every record before an offset is older than below. To save memory, packed holds
// the offset shifted left by one; its low bit marks a limit from an empty lookup result, which is
// not proof (see LookupResult).
type limit struct {
	packed uint64
	below  model.Instant
}

func limitAt(o model.Offset, below model.Instant, unproven bool) limit {
	l := limit{packed: uint64(o) << 1, below: below}
	if unproven {
		l.packed |= 1
	}
	return l
}

func (l limit) offset() model.Offset { return model.Offset(l.packed >> 1) }

func (l limit) unproven() bool { return l.packed&1 != 0 }

// Learn adds a lookup result. end is a high watermark read before the lookup. An empty result
// usually means that all records before end are older, but not always (see LookupResult), so it is
// used for estimates and never for the floor.
func (c *TimeCurve) Learn(a model.LookupResult, end model.Offset) {
	if !a.Found {
		c.recent.add(end)
		c.addLimit(limitAt(end, a.At, true))
		return
	}
	c.recent.add(a.Offset)
	c.addPoint(timePoint{a.Offset, a.Timestamp})
	c.addLimit(limitAt(a.Offset, a.At, false))
}

// LearnOldest adds the record at the log start.
func (c *TimeCurve) LearnOldest(r model.OffsetAndTimestamp) {
	if k := (timePoint{r.Offset, r.Timestamp}); r.Found && (len(c.points) == 0 || c.points[0] != k) {
		c.addPoint(k)
	}
}

// Trim drops the points and limits below the log start.
func (c *TimeCurve) Trim(start model.Offset) {
	c.widest = gap{}
	i := sort.Search(len(c.points), func(i int) bool { return c.points[i].offset >= start })
	c.points = append(c.points[:0], c.points[i:]...)
	j := sort.Search(len(c.limits), func(j int) bool { return c.limits[j].offset() > start })
	c.limits = append(c.limits[:0], c.limits[j:]...)
}

// Reset empties the curve. Call it when the log has been replaced.
func (c *TimeCurve) Reset() { *c = TimeCurve{} }

// Newest brackets P(o): at <= P(o) < below. The bracket is exact if the curve has a point at o.
func (c *TimeCurve) Newest(o model.Offset) (at, below model.Maybe[model.Instant]) {
	if i := c.lastPoint(o); i >= 0 {
		at = model.Known(c.points[i].timestamp)
		if c.points[i].offset == o {
			return at, model.Known(c.points[i].timestamp + 1)
		}
	}
	if j := c.firstLimit(o); j < len(c.limits) {
		below = model.Known(c.limits[j].below)
	}
	return at, below
}

// Protector returns the last point at or before o. While that record is in the log and unexpired,
// time retention cannot delete o.
func (c *TimeCurve) Protector(o model.Offset) (r model.OffsetAndTimestamp, ok bool) {
	return c.record(c.lastPoint(o))
}

// FirstPoint returns the point with the lowest offset.
func (c *TimeCurve) FirstPoint() (r model.OffsetAndTimestamp, ok bool) { return c.record(0) }

// Head returns the point with the highest offset.
func (c *TimeCurve) Head() (r model.OffsetAndTimestamp, ok bool) { return c.record(len(c.points) - 1) }

// record returns point i. ok is false if there is no such point.
func (c *TimeCurve) record(i int) (r model.OffsetAndTimestamp, ok bool) {
	if i < 0 || i >= len(c.points) {
		return r, false
	}
	return model.OffsetAndTimestamp{Offset: c.points[i].offset, Timestamp: c.points[i].timestamp, Found: true}, true
}

// Estimate interpolates P(o) between the points around o, using (end, endTimestamp) after the last
// point. ok is false before the first point.
func (c *TimeCurve) Estimate(o, end model.Offset, endTimestamp model.Instant) (model.Instant, bool) {
	i := c.lastPoint(o)
	if i < 0 {
		return 0, false
	}
	a, b := c.points[i], timePoint{end, endTimestamp}
	if i+1 < len(c.points) {
		b = c.points[i+1]
	}
	est := a.timestamp
	if b.offset > a.offset && b.timestamp > a.timestamp {
		fraction := float64(o-a.offset) / float64(b.offset-a.offset)
		est += model.Instant(fraction * float64(b.timestamp.Sub(a.timestamp)))
	}
	if j := c.firstLimit(o); j < len(c.limits) && est >= c.limits[j].below {
		est = max(a.timestamp, c.limits[j].below-1)
	}
	return est, true
}

// First brackets the first offset with a timestamp >= t: lo <= offset <= hi. Unlike NotBefore, lo
// trusts empty lookup results.
func (c *TimeCurve) First(t model.Instant) (lo model.Offset, hi model.Maybe[model.Offset]) {
	j := sort.Search(len(c.limits), func(j int) bool { return c.limits[j].below > t })
	if j > 0 {
		lo = c.limits[j-1].offset()
	}
	i := c.firstPointSince(t)
	if i > 0 {
		lo = max(lo, c.points[i-1].offset+1)
	}
	if i < len(c.points) {
		hi = model.Known(c.points[i].offset)
	}
	return lo, hi
}

// NotBefore returns a proven lower bound on the first offset with a timestamp >= t.
func (c *TimeCurve) NotBefore(t model.Instant) (lo model.Offset) {
	j := sort.Search(len(c.limits), func(j int) bool { return c.limits[j].below > t }) - 1
	for j >= 0 && c.limits[j].unproven() {
		j--
	}
	if j >= 0 {
		lo = c.limits[j].offset()
	}
	if i := c.firstPointSince(t); i > 0 {
		lo = max(lo, c.points[i-1].offset+1)
	}
	return lo
}

// Below returns a proven exclusive upper bound on the timestamps before o. ok is false if none is
// known.
func (c *TimeCurve) Below(o model.Offset) (t model.Instant, ok bool) {
	t = model.Forever
	for j := c.firstLimit(o - 1); j < len(c.limits); j++ {
		if !c.limits[j].unproven() {
			t = c.limits[j].below
			break
		}
	}
	if i := sort.Search(len(c.points), func(i int) bool { return c.points[i].offset >= o-1 }); i < len(c.points) {
		t = min(t, c.points[i].timestamp.Add(1))
	}
	return t, t < model.Forever
}

func (c *TimeCurve) lastPoint(o model.Offset) int {
	return sort.Search(len(c.points), func(i int) bool { return c.points[i].offset > o }) - 1
}

func (c *TimeCurve) firstPointSince(t model.Instant) int {
	return sort.Search(len(c.points), func(i int) bool { return c.points[i].timestamp >= t })
}

func (c *TimeCurve) firstLimit(o model.Offset) int {
	return sort.Search(len(c.limits), func(j int) bool { return c.limits[j].offset() > o })
}

// addPoint inserts r and drops the points that contradict it.
func (c *TimeCurve) addPoint(r timePoint) {
	c.widest = gap{}
	i := sort.Search(len(c.points), func(i int) bool { return c.points[i].offset >= r.offset })
	from := i
	for from > 0 && c.points[from-1].timestamp > r.timestamp {
		from--
	}
	to := i
	for to < len(c.points) && (c.points[to].offset == r.offset || c.points[to].timestamp < r.timestamp) {
		to++
	}
	c.points = replace(c.points, from, to, r, maxTimePoints+c.extra())
	c.thinPoints()
}

// addLimit inserts l unless an existing limit implies it, and drops the limits that l implies.
func (c *TimeCurve) addLimit(l limit) {
	j := c.firstLimit(l.offset() - 1)
	if j < len(c.limits) && c.limits[j].below <= l.below {
		return
	}
	c.widest = gap{}
	from := j
	for from > 0 && c.limits[from-1].below >= l.below {
		from--
	}
	to := j
	if to < len(c.limits) && c.limits[to].offset() == l.offset() {
		to++
	}
	c.limits = replace(c.limits, from, to, l, maxTimeLimits+c.extra())
	c.thinLimits()
}

// FirstSince returns the first known record with a timestamp >= t. If ok is false the log may still
// hold one.
func (c *TimeCurve) FirstSince(t model.Instant) (r model.OffsetAndTimestamp, ok bool) {
	return c.record(c.firstPointSince(t))
}
