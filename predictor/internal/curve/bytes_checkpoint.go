package curve

import (
	"slices"

	"kafka-retention-exporter/model"
)

// ByteCheckpoint is the checkpoint of a ByteCurve. A curve restored from it has fewer points.
type ByteCheckpoint struct {
	// End, Size and Start are the log end, size and log start at the last read.
	End   model.Offset `json:"e"`
	Size  model.Bytes  `json:"s"`
	Start model.Offset `json:"l"`
	Based bool         `json:"b,omitempty"`
	// Watched is the number of offsets appended since the first read. Uneven is the variation of
	// bytes per offset in millionths, and Even the number of reads it is based on.
	Watched model.Offset `json:"w"`
	Even    int          `json:"n"`
	Uneven  int64        `json:"u"`
	// Back is the distance from the first point to End.
	Back model.Offset `json:"f"`
	// Points holds, for each point, the increase in offset, total and slack up to the next point, and
	// the point's own offset margin.
	Points [][4]int64 `json:"p"`
}

// maxSavedPoints bounds the size of a checkpoint.
const maxSavedPoints = 24

// Checkpoint returns a checkpoint of the curve, or nil if it has no read of the current replica.
func (c *ByteCurve) Checkpoint() *ByteCheckpoint {
	last, ok := c.Size()
	if !ok || len(c.points) < 2 {
		return nil
	}
	s := &ByteCheckpoint{
		End: last.EndAfter, Size: last.Bytes, Start: last.LogStart, Based: c.startsAtBase, Back: last.EndAfter - c.points[0].at,
		Watched: last.EndAfter - c.observedFrom, Even: c.variation.reads, Uneven: int64(c.variation.deviation * 1e6),
	}
	var scratch [maxBytePoints]bytePoint
	points := append(scratch[:0], c.points...)
	for len(points) > maxSavedPoints {
		i := narrowest(len(points), func(i int) int64 { return int64(points[i+1].total - points[i-1].total) }, nonePinned)
		points = slices.Delete(points, i, i+1)
	}
	s.Points = make([][4]int64, len(points))
	for i, p := range points {
		next := p
		if i+1 < len(points) {
			next = points[i+1]
		}
		s.Points[i] = [4]int64{int64(next.at - p.at), int64(next.total - p.total), int64(next.slack - p.slack), int64(p.margin)}
	}
	return s
}

// Restore restores the curve from a checkpoint. It ignores a nil or invalid one.
func (c *ByteCurve) Restore(s *ByteCheckpoint) {
	if s == nil || len(s.Points) < 2 || len(s.Points) > maxBytePoints || s.Size < 0 || s.Start > s.End || s.Even < 0 || s.Uneven < 0 {
		return
	}
	points := make([]bytePoint, len(s.Points))
	at, total, slack := int64(s.End-s.Back), int64(0), int64(0)
	for i, p := range s.Points {
		if last := i+1 == len(s.Points); !last && (p[0] <= 0 || p[1] <= 0 || p[2] < 0) || p[3] < exact {
			return
		}
		points[i] = bytePoint{at: model.Offset(at), total: model.Bytes(total), slack: float32(slack), margin: int32(p[3])}
		at, total, slack = at+p[0], total+p[1], slack+p[2]
	}
	*c = ByteCurve{
		points: points, observedFrom: s.End - s.Watched, startsAtBase: s.Based, variation: sizeVariation{reads: s.Even, deviation: float64(s.Uneven) / 1e6},
		last: model.SizeRead{Bytes: s.Size, EndBefore: s.End, EndAfter: s.End, LogStart: s.Start, Still: true},
	}
}
