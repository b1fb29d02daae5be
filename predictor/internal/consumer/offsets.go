package consumer

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
)

// offsetHistory holds up to maxPoints points, oldest first. A point is a committed offset with the time of the poll
// that first saw it. Neither times nor offsets decrease. When the history is full, an older point makes room for each
// new one, so that the points grow sparser with age.
//
// To save memory, points are stored as 32-bit distances from the first. The history therefore spans at most 24 days,
// and if it spans more than 2^32 offsets, all but the last lose their low bits.
type offsetHistory struct {
	n int32 // n is the number of points.
	// shift is how many low bits were dropped from each stored offset difference, so that it fits into 32 bits.
	shift uint8
	// The history begins with a rewind: its first offset is lower than the offset that was committed before.
	rewound    bool
	begin      model.Instant // begin is the time of the first point.
	base       model.Offset  // base is the offset of the first point.
	last       model.Offset  // last is the offset of the last point, and is always exact.
	*distances               // distances is nil until there is a second point.
}

// distances holds how far each point of an offsetHistory is from the first.
type distances struct {
	millis [maxPoints]int32  // millis[i] is the time of point i minus offsetHistory.begin.
	deltas [maxPoints]uint32 // deltas[i] is (the offset of point i - offsetHistory.base) >> offsetHistory.shift.
}

func (h *offsetHistory) len() int { return int(h.n) }

// at returns the time of point i.
func (h *offsetHistory) at(i int) model.Instant {
	if i == 0 {
		return h.begin
	}
	return h.begin.Add(model.Millis(h.millis[i]))
}

// lastAt returns the time of the last point. The history must not be empty.
func (h *offsetHistory) lastAt() model.Instant { return h.at(h.len() - 1) }

// age returns the milliseconds from point i to the last point.
func (h *offsetHistory) age(i int) float64 { return float64(h.millis[h.n-1] - h.millis[i]) }

// offset returns the committed offset of point i.
func (h *offsetHistory) offset(i int) model.Offset {
	if i == h.len()-1 {
		return h.last
	}
	return h.base + model.Offset(h.deltas[i])<<h.shift
}

// move shifts every point of the history: by is added to its time, and offsets to its committed offset.
func (h *offsetHistory) move(by model.Millis, offsets model.Offset) {
	h.begin = h.begin.Add(by)
	h.base += offsets
	h.last += offsets
}

// add appends a point. Times are stored as 32-bit milliseconds after the first point, so it first drops the points that
// are too old for that. If the history is still full, it drops one more.
func (h *offsetHistory) add(at model.Instant, offset model.Offset) {
	if h.n > 0 && h.distances == nil {
		h.distances = &distances{}
	}
	for h.n > 0 && at.Sub(h.begin) > math.MaxInt32 {
		h.drop(0)
	}
	if h.n == maxPoints {
		h.drop(h.mostRedundant())
	}
	if h.n == 0 {
		*h = offsetHistory{n: 1, begin: at, base: offset, last: offset}
		return
	}
	for (offset-h.base)>>h.shift > math.MaxUint32 { // Drop low bits until the new delta fits into 32 bits.
		for i := range h.n {
			h.deltas[i] >>= 1
		}
		h.shift++
	}
	h.millis[h.n] = int32(at.Sub(h.begin))
	h.deltas[h.n] = uint32(max(0, offset-h.base) >> h.shift)
	h.last = offset
	h.n++
}

// drop removes point i.
func (h *offsetHistory) drop(i int) {
	copy(h.millis[i:], h.millis[i+1:h.n])
	copy(h.deltas[i:], h.deltas[i+1:h.n])
	h.n--
	if i > 0 || h.n == 0 {
		return
	}
	// The second point has become the first, so all distances must be measured from there.
	h.rewound = false
	millis, delta := h.millis[0], h.deltas[0]
	h.begin = h.begin.Add(model.Millis(millis))
	h.base += model.Offset(delta) << h.shift
	for k := range h.n {
		h.millis[k] -= millis
		h.deltas[k] -= delta
	}
}

// mostRedundant returns the index of the point whose neighbours are closest together in time, relative to its age. It
// never picks the first point, nor one of the recentPoints newest.
func (h *offsetHistory) mostRedundant() int {
	best, smallestGap := 1, math.Inf(1)
	for i := 1; i < h.len()-recentPoints; i++ {
		gap := float64(h.millis[i+1]-h.millis[i-1]) / h.age(i)
		if gap < smallestGap {
			best, smallestGap = i, gap
		}
	}
	return best
}

// offsetBefore interpolates the committed offset as it was ago milliseconds before the last point. ago must be
// positive, and must not reach back beyond the first point.
func (h *offsetHistory) offsetBefore(ago model.Millis) float64 {
	target := h.millis[h.n-1] - int32(ago)
	next, _ := slices.BinarySearch(h.millis[:h.n], target+1) // next is the first point after target.
	previous := next - 1
	share := float64(target-h.millis[previous]) / float64(h.millis[next]-h.millis[previous])
	return float64(h.offset(previous)) + share*float64(h.offset(next)-h.offset(previous))
}
