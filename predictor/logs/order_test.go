package logs

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

// A sidecar watches only the partitions that its broker leads.
func TestRankFindsEachWatchedPartition(t *testing.T) {
	order := NewOrder([]model.PartitionKey{{Topic: "a"}, {Topic: "a", Partition: 2}, {Topic: "b", Partition: 1}, {Topic: "c"}, {Topic: "c", Partition: 1}})
	for _, topic := range []string{"a", "b", "c", "other"} {
		for n := int32(-1); n < 7; n++ {
			key := model.PartitionKey{Topic: topic, Partition: n}
			want := slices.Index(order.keys, key)
			if rank, found := order.Rank(key); found != (want >= 0) || found && int(rank) != want {
				t.Errorf("%v has the rank %d (found: %t), want %d", key, rank, found, want)
			}
		}
	}
}
