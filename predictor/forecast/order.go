package forecast

import (
	"slices"

	"kafka-retention-exporter/model"
)

// PartitionOrder maps between partition keys and their positions in key order. Reports share it, so it is immutable.
type PartitionOrder struct {
	keys  []model.PartitionKey
	first map[string]int32 // first has the position of each topic's first key.
}

// NewPartitionOrder returns the order of keys, which must be sorted and must not change afterwards.
func NewPartitionOrder(keys []model.PartitionKey) *PartitionOrder {
	order := &PartitionOrder{keys: keys, first: map[string]int32{}}
	for rank, key := range slices.Backward(keys) {
		order.first[key.Topic] = int32(rank)
	}
	return order
}

// rank returns the position of a key. It searches only on a topic of which some partitions are not watched.
func (o *PartitionOrder) rank(key model.PartitionKey) (_ int32, found bool) {
	if i := o.first[key.Topic] + key.Partition; 0 <= i && int(i) < len(o.keys) && o.keys[i] == key {
		return i, true
	}
	i, found := slices.BinarySearchFunc(o.keys, key, model.PartitionKey.Compare)
	return int32(i), found
}
