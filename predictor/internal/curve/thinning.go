package curve

import (
	"iter"
	"math"
	"slices"

	"kafka-retention-exporter/model"
)

// Curves bound their memory by dropping the entry whose neighbours are closest together.

// Keep replaces the offsets whose brackets (see Newest) must survive thinning. The curve grows with
// their number. Otherwise the searches for many offsets would keep dropping each other's results.
func (c *TimeCurve) Keep(offsets iter.Seq[model.Offset]) {
	c.kept = slices.AppendSeq(c.kept[:0], offsets)
	slices.Sort(c.kept)
	c.kept = slices.Compact(c.kept)
}

// extra returns the room for the entries that keeps pins.
func (c *TimeCurve) extra() int { return 3 * len(c.kept) }

// keeps reports whether a kept offset is in [from, to).
func (c *TimeCurve) keeps(from, to model.Offset) bool {
	i, _ := slices.BinarySearch(c.kept, from)
	return i < len(c.kept) && c.kept[i] < to
}

// thinPoints spares the last point up to a kept offset and the two after it, which a consumer
// reaches next.
func (c *TimeCurve) thinPoints() {
	for p := c.points; len(p) > maxTimePoints+c.extra(); p = c.points {
		i := narrowest(len(p),
			func(i int) int64 { return int64(p[i+1].timestamp.Sub(p[i-1].timestamp)) },
			func(i int) bool { return c.recent.has(p[i].offset) || c.keeps(p[max(0, i-2)].offset, p[i+1].offset) })
		c.points = slices.Delete(p, i, i+1)
	}
}

// thinLimits spares the three limits after a kept offset.
func (c *TimeCurve) thinLimits() {
	for l := c.limits; len(l) > maxTimeLimits+c.extra(); l = c.limits {
		i := narrowest(len(l),
			func(i int) int64 { return int64(l[i+1].below.Sub(l[i-1].below)) },
			func(i int) bool {
				return c.recent.has(l[i].offset()) || c.keeps(l[max(0, i-3)].offset(), l[i].offset())
			})
		c.limits = slices.Delete(l, i, i+1)
	}
}

// narrowest returns the index in [1, n-1) with the smallest span that is not pinned, or 1 if all
// are. pinned may be slow, so it is called only for candidates.
func narrowest(n int, span func(i int) int64, pinned func(i int) bool) int {
	best, least := 1, int64(math.MaxInt64)
	for i := 1; i < n-1; i++ {
		if d := span(i); d < least && !pinned(i) {
			best, least = i, d
		}
	}
	return best
}

func nonePinned(int) bool { return false }

// replace replaces s[from:to] with v. Unlike slices.Replace it caps the capacity; see growCapped.
func replace[T any](s []T, from, to int, v T, maxLen int) []T {
	if from == to {
		s = growCapped(s, maxLen)
	}
	return slices.Replace(s, from, to, v)
}

// growCapped makes room for one more element. Curves are most of the heap, so the capacity grows by
// only a quarter, and stops at maxLen+1, the most that a curve holds before it drops an entry.
func growCapped[T any](s []T, maxLen int) []T {
	if len(s) < cap(s) {
		return s
	}
	return append(slices.Grow([]T(nil), max(len(s)+1, min(len(s)*5/4+2, maxLen+1))), s...)
}
