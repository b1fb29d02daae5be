package curve

import (
	"math"

	"kafka-retention-exporter/model"
)

// Filled is the size of a segment that rolled because it was full (Bytes), and how much that size
// varies (Off). Bytes is 0 if segments roll for another or an unknown reason.
type Filled struct{ Bytes, Off model.Bytes }

// correctForDeletion corrects a total inferred across a deletion with the size of the deleted
// range. That size was either observed as the range was appended, or is a multiple of the segment
// size. The error of an inferred total grows with the bytes appended meanwhile; uncorrected, it
// would shift every later segment base until that segment is deleted.
func (c *ByteCurve) correctForDeletion(next bytePoint, r model.SizeRead, full Filled) bytePoint {
	tip, base := c.points[len(c.points)-1], c.points[0].total
	off := float64(next.slack-tip.slack) / 3 // slack is a bound; the typical error is smaller
	off += c.PerOffset() * float64(c.settled().uncertainty()+next.uncertainty())
	if r.LogStart >= c.observedFrom { // the deleted range ends in observed appends
		upTo, _ := c.At(r.LogStart)
		return next.shifted(max(tip.total, upTo+r.Bytes) - next.total)
	}
	if full.Bytes <= 0 {
		return next
	}
	n, ok := c.deletedSegments(r.LogStart, next.total-r.Bytes-base, float64(full.Bytes))
	if !ok {
		return next
	}
	bySegments := max(tip.total, base+model.Bytes(n*float64(full.Bytes))+r.Bytes)
	weight := off * off / (off*off + n*float64(full.Off)*float64(full.Off))
	return next.shifted(model.Bytes(weight * float64(bySegments-next.total)))
}

// shifted corrects the point's total and widens its slack by the same amount.
func (p bytePoint) shifted(by model.Bytes) bytePoint {
	p.total += by
	p.slack += float32(max(by, -by))
	return p
}

// deletedSegments returns the number of segments deleted up to start. It tries the earlier size
// reads first, then the inferred bytes. ok is false if neither is close to a whole number.
func (c *ByteCurve) deletedSegments(start model.Offset, inferred model.Bytes, segmentBytes float64) (n float64, ok bool) {
	upTo, _ := c.At(start)
	for _, deleted := range [...]model.Bytes{upTo - c.points[0].total, inferred} {
		n = math.Round(float64(deleted) / segmentBytes)
		if n >= 1 && math.Abs(float64(deleted)-n*segmentBytes) < segmentBytes/5 {
			return n, true
		}
	}
	return 0, false
}
