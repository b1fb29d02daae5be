package logs

import (
	"slices"

	"kafka-retention-exporter/model"
)

// Order maps between partition keys and their positions in key order. Reports share it, so it is immutable.
type Order struct {
	keys  []model.PartitionKey
	first map[string]int32 // first has the position of each topic's first key.
}

// NewOrder returns the order of keys, which must be sorted and must not change afterwards.
func NewOrder(keys []model.PartitionKey) *Order {
	order := &Order{keys: keys, first: map[string]int32{}}
	for rank, key := range slices.Backward(keys) {
		order.first[key.Topic] = int32(rank)
	}
	return order
}

// Keys returns the keys in order. The caller must not change them.
func (o *Order) Keys() []model.PartitionKey { return o.keys }

// Rank returns the position of a key. It searches only on a topic of which some partitions are not watched.
func (o *Order) Rank(key model.PartitionKey) (_ int32, found bool) {
	if i := o.first[key.Topic] + key.Partition; 0 <= i && int(i) < len(o.keys) && o.keys[i] == key {
		return i, true
	}
	i, found := slices.BinarySearchFunc(o.keys, key, model.PartitionKey.Compare)
	return int32(i), found
}
