package metrics

import (
	"slices"
	"testing"
)

func TestSamplesKeepTheirOrderAcrossBlocks(t *testing.T) {
	for _, count := range []labelID{1, maxBlockSeries - 1, maxBlockSeries, 3 * maxBlockSeries} {
		var s samples
		for i := range count {
			s.add(labelSet{i, i + 1}, float64(i))
		}
		var next labelID
		for labels, value := range s.all {
			if value != float64(next) || !slices.Equal(labels, labelSet{next, next + 1}) {
				t.Fatalf("series %d of %d has the labels %v and the value %v", next, count, labels, value)
			}
			next++
		}
		if next != count {
			t.Errorf("got %d series, want %d", next, count)
		}
	}
}
