package consumer

import (
	"math"
	"slices"

	"kafka-retention-exporter/model"
)

// intervals holds a consumer's latest commit intervals. Each is how long the consumer had unread records before it
// committed. A nil pointer is an empty set.
type intervals struct {
	ring   [maxIntervals]int32 // ring holds milliseconds. The next interval goes to index n % maxIntervals.
	n      int32               // n counts all intervals ever added.
	median model.Millis        // median is cached, because it is needed several times a poll.
}

// add stores an interval, in place of the oldest if the ring is full. It returns the set, which is new if v is nil.
func (v *intervals) add(interval model.Millis) *intervals {
	if v == nil {
		v = &intervals{}
	}
	v.ring[v.n%maxIntervals] = int32(min(interval, math.MaxInt32))
	v.n++
	v.updateMedian()
	return v
}

// updateMedian needs no sort, because one new interval moves the median at most to the next lower or higher value.
func (v *intervals) updateMedian() {
	stored, median := v.ring[:min(v.n, maxIntervals)], int32(v.median)
	below, notAbove := 0, 0
	lower, higher := int32(math.MinInt32), int32(math.MaxInt32)
	for _, interval := range stored {
		if interval < median {
			below++
			lower = max(lower, interval)
		}
		if interval <= median {
			notAbove++
		} else {
			higher = min(higher, interval)
		}
	}
	switch rank := (len(stored) + 1) / 2; {
	case rank <= below:
		v.median = model.Millis(lower)
	case rank > notAbove:
		v.median = model.Millis(higher)
	}
}

// count returns how many intervals were ever added, including the overwritten ones.
func (v *intervals) count() int32 {
	if v == nil {
		return 0
	}
	return v.n
}

// quantile returns the q-quantile of the stored intervals by nearest rank, or 0 if there are none.
func (v *intervals) quantile(q float64) model.Millis {
	if v == nil {
		return 0
	}
	sorted := v.ring // This copies the array, so the ring keeps its order.
	stored := min(v.n, maxIntervals)
	slices.Sort(sorted[:stored])
	rank := int(math.Ceil(q * float64(stored)))
	return model.Millis(sorted[max(0, rank-1)])
}
