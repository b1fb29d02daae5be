package predictor_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
)

// Scaling every duration leaves the forecasts unchanged relative to retention.
func TestForecastsAreScaleInvariant(t *testing.T) {
	var want []float64
	for _, scale := range []model.Millis{1, 60, 1440} {
		got := ratiosAt(t, scale)
		if want == nil {
			want = got
		}
		for i := range got {
			if math.Abs(got[i]-want[i]) > 0.005 {
				t.Errorf("scale %d: ratios are %.4f, want %.4f", scale, got, want)
				break
			}
		}
	}
}

// ratiosAt returns the used ratio and the time until Floor, Stopped and Loss, in retention periods.
func ratiosAt(t *testing.T, scale model.Millis) []float64 {
	retention := 2000 * second * scale
	s := newFixtureWithPoll(t, settings(retention, -1, 200*second*scale), 5*second*scale)
	s.checkInterval = 10 * second * scale
	s.maxTimestamp = evenTimestamps(-2000*second*scale, second*scale/10)
	g := s.addGroup("g", 0)
	s.pollRange(0, 400*second*scale, func(at model.Millis) {
		s.end = model.Offset((at + 2000*second*scale) * 10 / (second * scale))
		s.start = 2000 * model.Offset(at/(200*second*scale))
		g.committed = 12_000 + 7*model.Offset(at/(second*scale))
	})
	f := s.forecast("g")
	used, ok := f.Backlog.Used.Get()
	if !ok {
		t.Fatalf("scale %d: used ratio is unknown", scale)
	}
	ratios := []float64{used}
	for _, m := range []model.Maybe[model.Instant]{f.IfStopped.Floor, f.Stopped(), f.AtItsRate.At} {
		at, ok := m.Get()
		if !ok || at == model.Forever {
			t.Fatalf("scale %d: an instant is %v (known %v)", scale, at, ok)
		}
		ratios = append(ratios, float64(at.Sub(s.now))/float64(retention))
	}
	return ratios
}
