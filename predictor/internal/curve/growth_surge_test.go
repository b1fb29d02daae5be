package curve_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
)

func growthOf(perPoll ...int64) *curve.Growth {
	var g curve.Growth
	value := int64(0)
	for i, n := range perPoll {
		value += n
		g.Add(model.Instant(1000*i), value)
	}
	return &g
}

func repeated(polls int, perPoll int64) []int64 {
	return slices.Repeat([]int64{perPoll}, polls)
}

// An old burst still counts after thinning has dropped its samples.
func TestRecurringBurstIsNotASurge(t *testing.T) {
	quiet, burst := repeated(300, 10), repeated(4, 1000)
	if _, ok := growthOf(slices.Concat(quiet, burst)...).Surge(); !ok {
		t.Error("the first burst was not detected as a surge")
	}
	if rate, ok := growthOf(slices.Concat(quiet, burst, quiet, burst)...).Surge(); ok {
		t.Errorf("the second burst is a surge of %v", rate)
	}
	if _, ok := growthOf(slices.Concat(quiet, burst, quiet, repeated(4, 10_000))...).Surge(); !ok {
		t.Error("a burst ten times as fast was not detected as a surge")
	}
}

func TestSurgeDetection(t *testing.T) {
	for _, c := range []struct {
		name   string
		growth *curve.Growth
		want   float64
	}{
		{"import", growthOf(0, 10, 10, 10, 10, 10, 1000, 1000, 1000), 1},
		{"import at a varying rate", growthOf(0, 10, 10, 10, 10, 10, 800, 1000, 1200), 1},
		{"steady", growthOf(0, 10, 10, 10, 10, 10, 10, 10, 10), 0},
		{"one step", growthOf(0, 10, 10, 10, 10, 10, 10, 10, 1000), 0},
		{"seen before", growthOf(0, 10, 10, 1000, 1000, 1000, 10, 10, 10, 1000, 1000, 1000), 0},
		{"from the start", growthOf(0, 1000, 1000, 1000, 1000), 0},
		{"over", growthOf(0, 10, 10, 10, 10, 10, 1000, 1000, 1000, 10), 0},
		{"twice as fast", growthOf(0, 10, 10, 10, 10, 10, 20, 20, 20), 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got, ok := c.growth.Surge(); ok != (c.want > 0) || got != c.want {
				t.Errorf("surge %v (%v), want %v", got, ok, c.want)
			}
		})
	}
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
