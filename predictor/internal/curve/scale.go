package curve

import (
	"math"

	"kafka-retention-exporter/model"
)

// Assume replaces the curve with that of a log whose offsets all have perOffset bytes. The total goes on from the previous one.
func (c *ByteCurve) Assume(start, end model.Offset, perOffset float64) {
	bytesOf := func(offsets model.Offset) model.Bytes {
		return model.Saturate[model.Bytes](math.Round(perOffset * float64(offsets)))
	}
	total := bytesOf(end - start)
	if n := len(c.points); n > 0 {
		total = c.points[n-1].total + bytesOf(max(0, end-c.points[n-1].at))
	}
	first := min(start, end-1) // Even an empty log needs two points for a slope.
	*c = ByteCurve{
		points: append(c.points[:0], bytePoint{at: first, total: total - bytesOf(end-first), margin: exact}, bytePoint{at: end, total: total, margin: exact}),
		last:   model.SizeRead{Bytes: bytesOf(end - start), LogStart: start, EndBefore: end, EndAfter: end, Still: true},
	}
}

// Scale multiplies the totals by a positive factor.
func (c *ByteCurve) Scale(factor float64) {
	for i := range c.points {
		c.points[i].total = model.Saturate[model.Bytes](factor * float64(c.points[i].total))
	}
}

// Scale multiplies the samples by a positive factor.
func (g *Growth) Scale(factor float64) {
	scaled := Growth{lastIncrease: g.lastIncrease, gapMean: g.gapMean, increased: g.increased}
	for at, value := range g.Samples() {
		scaled.appendPoint(growthPoint{at, model.Saturate[int64](factor * float64(value))})
	}
	*g = scaled
}
