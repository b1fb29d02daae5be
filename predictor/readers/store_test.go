package readers

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"unsafe"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/logs"
)

func TestPairsAddedInAnyOrderAreFoundAndSorted(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var ps store
	want := map[model.PairKey]*pairstate.Pair{}
	for range 50 {
		for range r.IntN(40) {
			key := model.PairKey{Group: fmt.Sprint(r.IntN(300)), Topic: "t", Partition: r.Int32N(3)}
			q := &pairstate.Pair{}
			ps.add(key, q)
			want[key] = cmp.Or(want[key], q)
			if ps.get(key) != want[key] {
				t.Fatalf("%v is not the pair that was added first", key)
			}
		}
		var keys []model.PairKey
		for key, q := range ps.all {
			keys = append(keys, key)
			if q != want[key] {
				t.Fatalf("%v has another pair", key)
			}
		}
		sorted := slices.SortedFunc(maps.Keys(want), func(a, b model.PairKey) int {
			return cmp.Or(cmp.Compare(a.Group, b.Group), a.Compare(b.PartitionKey))
		})
		if !slices.Equal(keys, sorted) || ps.count != len(want) {
			t.Fatalf("%d pairs %v, want %v", ps.count, keys, sorted)
		}
	}
}

// One more byte would move each to the allocator's next size class. Objects over 512 bytes have an 8-byte header.
func TestPartitionsAndPairsStayInTheirSizeClass(t *testing.T) {
	if got := unsafe.Sizeof(logs.Partition{}); got > 1024-8 {
		t.Errorf("a partition takes %d bytes, want at most 1016", got)
	}
	if got := unsafe.Sizeof(pairstate.Pair{}); got > 320 {
		t.Errorf("a pair takes %d bytes, want at most 320", got)
	}
}
