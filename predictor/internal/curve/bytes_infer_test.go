package curve_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
)

// Records are large by day and small by night. Bytes appended during a deletion are inferred, and
// the errors add up in the oldest segments. Their estimated size must stay close and within the
// bounds.
func TestByteCurveWithDriftingRecordSizes(t *testing.T) {
	const perSegment, kept, period = 100, 1500, 3000
	total := func(o model.Offset) model.Bytes { // the integral of 3000 + 600 sin
		x := 2 * math.Pi / period
		return model.Bytes(3000*float64(o) + 600/x*(1-math.Cos(x*float64(o))))
	}
	var c curve.ByteCurve
	start, worst := model.Offset(0), 0.0
	for end := model.Offset(20); end < 4*period; end += 20 {
		if end-start >= kept+perSegment {
			start += perSegment
		}
		c.Observe(model.SizeRead{Bytes: total(end) - total(start), EndBefore: end, EndAfter: end, LogStart: start, Still: true}, true, curve.Filled{})
		if end < 2*period {
			continue
		}
		from, _ := c.At(start)
		upTo, _ := c.At(start + perSegment)
		held := total(start+perSegment) - total(start)
		worst = max(worst, math.Abs(float64(upTo-from)/float64(held)-1))
		if most, ok := c.Most(start + perSegment); ok && most-from < held {
			t.Fatalf("log [%d, %d): the oldest segment has upper bound %d, true size %d", start, end, most-from, held)
		}
		if least := c.Least(start + perSegment); least-from > held {
			t.Fatalf("log [%d, %d): the oldest segment has lower bound %d, true size %d", start, end, least-from, held)
		}
	}
	if worst > 0.05 {
		t.Errorf("the oldest segment is off by up to %.1f %%", 100*worst)
	}
}

// On a busy partition records arrive during every size read. A deletion right after the first
// reads must not drop the bytes that were appended meanwhile.
func TestByteCurveOfABusyPartitionAcrossAnEarlyDeletion(t *testing.T) {
	const record = 100
	for readsBefore := model.Offset(1); readsBefore <= 3; readsBefore++ {
		var c curve.ByteCurve
		var start, end model.Offset
		for i := range readsBefore + 3 {
			if end = 3000 + 50*i; i >= readsBefore {
				start = 300
			}
			c.Observe(model.SizeRead{Bytes: record * model.Bytes(end-start), EndBefore: end - 1, EndAfter: end + 1, LogStart: start, Still: true}, true, curve.Filled{})
			if got := c.PerOffset(); got != record {
				t.Errorf("deletion after %d reads: %g bytes per offset at read %d, want %d", readsBefore, got, i+1, record)
			}
		}
		if total, _ := c.Total(); total != record*model.Bytes(end) {
			t.Errorf("deletion after %d reads: %d bytes appended, want %d", readsBefore, total, record*end)
		}
	}
}
