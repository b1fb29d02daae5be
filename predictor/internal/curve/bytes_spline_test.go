package curve_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
)

// Records grow steadily from 100 to 300 bytes. Once the record size is known at both ends of the
// unobserved range, the estimate must be much better than a straight line.
func TestByteCurveInterpolatesUnobservedRecords(t *testing.T) {
	upTo := func(o model.Offset) model.Bytes { return model.Bytes(100*float64(o) + 0.01*float64(o)*float64(o)) }
	const watched, end = model.Offset(8000), model.Offset(10_000)
	var c curve.ByteCurve
	read := func(start, end model.Offset) {
		c.Observe(model.SizeRead{Bytes: upTo(end) - upTo(start), EndBefore: end, EndAfter: end, LogStart: start, Still: true}, true, curve.Filled{})
	}
	maxError := func() (most float64) {
		first, _ := c.At(1000)
		for o := model.Offset(1000); o <= watched; o += 100 {
			at, ok := c.At(o)
			if back, found := c.Offset(at); !ok || !found || back < o-1 || back > o+1 {
				t.Fatalf("At(%d) = %d, %v; its inverse is %d, %v", o, at, ok, back, found)
			}
			most = max(most, math.Abs(float64(at-first)-float64(upTo(o)-upTo(1000))))
		}
		return most
	}
	read(0, watched)
	linear := maxError()
	for o := watched + 100; o <= end; o += 100 {
		read(0, o)
	}
	read(1000, end)
	if curved := maxError(); curved > linear/8 {
		t.Errorf("maximum error %.0f bytes, want at most an eighth of the linear %.0f", curved, linear)
	}
}
