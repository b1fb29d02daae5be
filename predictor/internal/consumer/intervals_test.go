package consumer

import (
	"math/rand/v2"
	"testing"

	"kafka-retention-exporter/model"
)

func TestTheMedianIsThatOfTheSortedIntervals(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	for _, distinctValues := range []int64{1, 3, 1000, 1 << 40} {
		for range 20 {
			var v *intervals
			for range 5 * maxIntervals {
				v = v.add(model.Millis(random.Int64N(distinctValues)))
				if want := v.quantile(0.5); v.median != want {
					t.Fatalf("the median of %v is %d, want %d", v.ring, v.median, want)
				}
			}
		}
	}
}
