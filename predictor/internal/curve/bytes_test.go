package curve_test

import (
	"math/rand"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
)

// With equal record sizes, segment bases are exact multiples (LogSegment.shouldRoll). Stepping from
// base to base along the curve must not accumulate rounding errors.
func TestByteCurveHasNoRoundingDrift(t *testing.T) {
	const perSegment = 30
	for record := model.Bytes(200); record < 400; record++ {
		var c curve.ByteCurve
		for end := model.Offset(7); end < 5000; end += 3 + end%5 {
			c.Observe(model.SizeRead{Bytes: model.Bytes(end) * record, EndBefore: end, EndAfter: end, Still: true}, true, curve.Filled{})
		}
		for base := model.Offset(0); base < 4900; base += perSegment {
			at, _ := c.At(base)
			if next, ok := c.Offset(at + perSegment*record); !ok || next != base+perSegment {
				t.Fatalf("records of %d: the base after %d is at %d (%t), want %d", record, base, next, ok, base+perSegment)
			}
		}
	}
}

// An append during a size read makes the read's offset uncertain. Estimated bases must stay exact,
// also across deletions, as long as one read in three is exact.
func TestByteCurveWithAppendsDuringSizeReads(t *testing.T) {
	const record, perSegment, kept = 271, 30, 270
	for seed := range int64(50) {
		random := rand.New(rand.NewSource(seed))
		var c curve.ByteCurve
		var start model.Offset
		inexact := 0
		for end := model.Offset(300); end < 3000; end += model.Offset(3 + random.Intn(5)) {
			if end-start >= kept+perSegment {
				start += perSegment
			}
			r := model.SizeRead{EndBefore: end, EndAfter: end, LogStart: start, Still: true}
			counted := end
			if inexact++; inexact > 2 || random.Intn(4) > 0 {
				inexact = 0
			} else {
				r.EndAfter++
				counted += model.Offset(random.Intn(2))
			}
			r.Bytes = record * model.Bytes(counted-start)
			if !c.Observe(r, true, curve.Filled{}) || end < 400 {
				continue
			}
			for base := start; base+perSegment <= end; base += perSegment {
				at, _ := c.At(base)
				if settled, _ := c.Settled(); at+perSegment*record > settled {
					break
				}
				if next, ok := c.Offset(at + perSegment*record); !ok || next != base+perSegment {
					t.Fatalf("seed %d, log [%d, %d): the base after %d is at %d (%t)", seed, start, end, base, next, ok)
				}
			}
		}
	}
}
