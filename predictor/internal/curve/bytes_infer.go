package curve

import (
	"math"
	"sort"

	"kafka-retention-exporter/model"
)

// infer estimates the size of a number of offsets from PerOffset.
func (c *ByteCurve) infer(offsets model.Offset) model.Bytes {
	return model.Bytes(math.Round(c.PerOffset() * float64(max(0, offsets))))
}

// recentWindowFactor is the length of inferRecent's window, as a multiple of the offsets inferred.
const recentWindowFactor = 4

// inferRecent estimates the size of a number of offsets from the records just before a point. If
// record sizes drift over the day, a long-term mean errs in the same direction at every deletion,
// and the errors add up in the older segment bases.
func (c *ByteCurve) inferRecent(to bytePoint, offsets model.Offset) model.Bytes {
	i := sort.Search(len(c.points), func(i int) bool { return c.points[i].at > to.at-recentWindowFactor*offsets }) - 1
	if i < 1 || offsets <= 0 || tooClose(c.points[i], to) { // point 0 is the log start, not a read
		return c.infer(offsets)
	}
	from := c.points[i]
	return model.Bytes(math.Round(float64(to.total-from.total) / float64(to.at-from.at) * float64(offsets)))
}
