package consumer

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
)

// offsetHistory holds ascending committed offsets with the polls that first saw them; older ones are thinned out.
// Points are 32-bit distances from the first, so it spans at most 24 days, and offsets lose low bits beyond 2^32.
type offsetHistory struct {
	n          int32
	shift      uint8 // low bits dropped from deltas
	rewound    bool  // the first point is below an earlier committed offset
	begin      model.Instant
	base       model.Offset
	last       model.Offset // exact
	*distances              // nil until there is a second point
}

type distances struct {
	millis [maxPoints]int32
	deltas [maxPoints]uint32
}

func (h *offsetHistory) len() int { return int(h.n) }

func (h *offsetHistory) at(i int) model.Instant {
	if i == 0 {
		return h.begin
	}
	return h.begin.Add(model.Millis(h.millis[i]))
}

func (h *offsetHistory) lastAt() model.Instant { return h.at(h.len() - 1) }

// age returns the milliseconds from point i to the last one.
func (h *offsetHistory) age(i int) float64 { return float64(h.millis[h.n-1] - h.millis[i]) }

func (h *offsetHistory) offset(i int) model.Offset {
	if i == h.len()-1 {
		return h.last
	}
	return h.base + model.Offset(h.deltas[i])<<h.shift
}

func (h *offsetHistory) move(d model.Millis, n model.Offset) {
	h.begin, h.base, h.last = h.begin.Add(d), h.base+n, h.last+n
}

func (h *offsetHistory) add(at model.Instant, o model.Offset) {
	if h.n > 0 && h.distances == nil {
		h.distances = &distances{}
	}
	for h.n > 0 && at.Sub(h.begin) > math.MaxInt32 {
		h.drop(0)
	}
	if h.n == maxPoints {
		h.drop(h.densest())
	}
	if h.n == 0 {
		*h = offsetHistory{n: 1, begin: at, base: o, last: o}
		return
	}
	for ; (o-h.base)>>h.shift > math.MaxUint32; h.shift++ {
		for i := range h.n {
			h.deltas[i] >>= 1
		}
	}
	h.millis[h.n], h.deltas[h.n] = int32(at.Sub(h.begin)), uint32(max(0, o-h.base)>>h.shift)
	h.last, h.n = o, h.n+1
}

func (h *offsetHistory) drop(i int) {
	copy(h.millis[i:], h.millis[i+1:h.n])
	copy(h.deltas[i:], h.deltas[i+1:h.n])
	if h.n--; i > 0 || h.n == 0 {
		return
	}
	h.rewound = false
	ms, delta := h.millis[0], h.deltas[0]
	h.begin, h.base = h.begin.Add(model.Millis(ms)), h.base+model.Offset(delta)<<h.shift
	for k := range h.n {
		h.millis[k] -= ms
		h.deltas[k] -= delta
	}
}

// densest returns the older point whose neighbours are closest together, relative to its age.
func (h *offsetHistory) densest() int {
	best, least := 1, math.Inf(1)
	for i := 1; i < h.len()-recentPoints; i++ {
		if gap := float64(h.millis[i+1]-h.millis[i-1]) / h.age(i); gap < least {
			best, least = i, gap
		}
	}
	return best
}

// offsetBefore interpolates the offset d before the last point. d must be positive and within the history.
func (h *offsetHistory) offsetBefore(d model.Millis) float64 {
	x := h.millis[h.n-1] - int32(d)
	i, _ := slices.BinarySearch(h.millis[:h.n], x+1)
	share := float64(x-h.millis[i-1]) / float64(h.millis[i]-h.millis[i-1])
	return float64(h.offset(i-1)) + share*float64(h.offset(i)-h.offset(i-1))
}
