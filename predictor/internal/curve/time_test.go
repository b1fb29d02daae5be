package curve_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
)

func TestTimeCurveReached(t *testing.T) {
	var c curve.TimeCurve
	for _, r := range []model.OffsetAndTimestamp{{Offset: 0, Timestamp: 1000}, {Offset: 100, Timestamp: 2000}, {Offset: 400, Timestamp: 3000}} {
		r.Found = true
		c.Learn(model.LookupResult{OffsetAndTimestamp: r, At: r.Timestamp}, 500)
	}
	for at, want := range map[model.Instant]float64{1000: 0, 1500: 50, 2000: 100, 2500: 250, 3000: 400} {
		if got, ok := c.Reached(at); !ok || got != want {
			t.Errorf("Reached(%d) = %v, %v; want %v", at, got, ok, want)
		}
	}
	for _, at := range []model.Instant{999, 3001} {
		if got, ok := c.Reached(at); ok {
			t.Errorf("Reached(%d) = %v, want unknown", at, got)
		}
	}
}

func TestTimeCurveKeepsRecentLookups(t *testing.T) {
	var c curve.TimeCurve
	learn := func(o model.Offset, at model.Instant) {
		c.Learn(model.LookupResult{At: at, Offset: o, Timestamp: at, Found: true}, 1_000_000)
	}
	for o := range model.Offset(2000) {
		learn(o*100, model.Instant(o)*1000)
	}
	learn(150_010, 1_500_100)
	learn(150_020, 1_500_200)
	learn(199_950, 1_999_500)
	at, below := c.Newest(150_015)
	lo, _ := at.Get()
	hi, ok := below.Get()
	if !ok || lo != 1_500_100 || hi != 1_500_200 {
		t.Errorf("Newest(150015) = [%d, %d), %v; want [1500100, 1500200)", lo, hi, ok)
	}
}
