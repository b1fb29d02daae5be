package curve

import (
	"math/rand/v2"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

func TestGrowthPointsAreExactAtAnyDistance(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var packed Growth
		var want []growthPoint
		p := growthPoint{model.Instant(r.Int64N(1<<42) - 1<<41), r.Int64N(1<<60) - 1<<59}
		maxMillis, maxAmount := int64(1)<<r.IntN(34), int64(1)<<r.IntN(40)
		for range 2 * maxGrowthPoints {
			if len(want) == maxGrowthPoints {
				i := 1 + r.IntN(len(want)-1)
				packed.deletePoint(i)
				want = slices.Delete(want, i, i+1)
			}
			packed.appendPoint(p)
			want = append(want, p)
			got := make([]growthPoint, packed.len())
			for i := range got {
				got[i] = packed.point(i)
			}
			if !slices.Equal(got, want) {
				t.Fatalf("points are %v, want %v", got, want)
			}
			p = growthPoint{p.at + 1 + model.Instant(r.Int64N(maxMillis)), p.value + r.Int64N(maxAmount)}
		}
	}
}
