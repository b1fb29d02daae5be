package curve_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
)

func TestGrowthBefore(t *testing.T) {
	var g curve.Growth
	for i, v := range []int64{10, 10, 20, 30} {
		g.Add(model.Instant(100*i), v)
	}
	for value, want := range map[int64]model.Maybe[model.Instant]{
		5: {}, 10: {}, // reached before the first sample
		11: model.Known[model.Instant](100), 20: model.Known[model.Instant](100), 21: model.Known[model.Instant](200),
		31: {}, // not yet
	} {
		at, ok := g.Before(value)
		if got := (model.Maybe[model.Instant]{}); ok && model.Known(at) != want || !ok && got != want {
			t.Errorf("%d: %v %v, want %v", value, at, ok, want)
		}
	}
}

func TestGrowthAround(t *testing.T) {
	var g curve.Growth
	if _, _, ok := g.Around(5); ok {
		t.Error("Around succeeded without samples")
	}
	for i, v := range []int64{10, 20, 20, 40} {
		g.Add(model.Instant(i), v)
	}
	for value, want := range map[int64][2]int64{5: {0, 10}, 10: {10, 20}, 19: {10, 20}, 20: {20, 40}, 39: {20, 40}} {
		if below, above, ok := g.Around(value); !ok || below != want[0] || above != want[1] {
			t.Errorf("Around(%d) = %d, %d, %v; want %v", value, below, above, ok, want)
		}
	}
	if _, _, ok := g.Around(40); ok {
		t.Error("Around succeeded at the newest value")
	}
}

func TestASlowCounterNeverGrowsByAHugeAmount(t *testing.T) {
	var g curve.Growth
	g.Add(0, 0)
	g.Add(1000, 500)
	for _, amount := range []int64{1e13, 1e18 - 1, math.MaxInt64} {
		if d, ok := g.TimeFor(amount, model.Maybe[float64]{}); ok {
			t.Errorf("%d takes %d ms", amount, d)
		}
	}
	if d, ok := g.TimeFor(1e12, model.Maybe[float64]{}); !ok || d != 2e12 {
		t.Errorf("1e12 takes %d ms (%t)", d, ok)
	}
}

func growthOf(perPoll ...int64) *curve.Growth {
	var g curve.Growth
	value := int64(0)
	for i, n := range perPoll {
		value += n
		g.Add(model.Instant(1000*i), value)
	}
	return &g
}

func TestGrowthPassed(t *testing.T) {
	g := growthOf(5, 5, 0, 5)
	for value, want := range map[int64]model.Instant{6: 1000, 10: 1000, 11: 3000, 15: 3000} {
		if at, ok := g.Passed(value); !ok || at != want {
			t.Errorf("%d passed at %d (%v), want %d", value, at, ok, want)
		}
	}
	for _, value := range []int64{3, 5, 16} {
		if at, ok := g.Passed(value); ok {
			t.Errorf("Passed(%d) = %d, want unknown", value, at)
		}
	}
}
