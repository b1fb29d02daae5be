package model

import (
	"cmp"
	"slices"
)

// Partitions holds the partitions of a snapshot. Those of a topic are adjacent in memory, because a poll visits them
// together many times. The zero value is empty. Like a map, a copy shares its content.
type Partitions struct {
	byTopic map[string][]Partition // Each slice is sorted by partition number, and none is empty.
}

// PartitionsOf takes over partitions, which must be sorted by key.
func PartitionsOf(sorted ...Partition) Partitions {
	byTopic := map[string][]Partition{}
	for from, to := 0, 0; from < len(sorted); from = to {
		topic := sorted[from].Key.Topic
		for to < len(sorted) && sorted[to].Key.Topic == topic {
			to++
		}
		byTopic[topic] = sorted[from:to:to]
	}
	return Partitions{byTopic}
}

// Topic returns the partitions of a topic by number. Callers must not modify them.
func (ps Partitions) Topic(name string) []Partition { return ps.byTopic[name] }

// Topics yields the partitions of each topic as Topic returns them. The topics come in no particular order.
func (ps Partitions) Topics(yield func(string, []Partition) bool) {
	for name, partitions := range ps.byTopic {
		if !yield(name, partitions) {
			return
		}
	}
}

// All yields every partition. The topics come in no particular order.
func (ps Partitions) All(yield func(PartitionKey, Partition) bool) {
	for _, partitions := range ps.byTopic {
		for i := range partitions {
			if !yield(partitions[i].Key, partitions[i]) {
				return
			}
		}
	}
}

// SortedKeys returns the keys by topic and partition.
func (ps Partitions) SortedKeys() []PartitionKey {
	keys := make([]PartitionKey, 0, ps.Len())
	for key := range ps.All {
		keys = append(keys, key)
	}
	slices.SortFunc(keys, PartitionKey.Compare)
	return keys
}

// Len counts the partitions. Its time grows with the number of topics.
func (ps Partitions) Len() (count int) {
	for _, partitions := range ps.byTopic {
		count += len(partitions)
	}
	return count
}

// Has reports whether there is a partition with this key.
func (ps Partitions) Has(key PartitionKey) bool {
	_, found := position(ps.byTopic[key.Topic], key.Partition)
	return found
}

// Lookup returns a partition, and whether it exists.
func (ps Partitions) Lookup(key PartitionKey) (Partition, bool) {
	partitions := ps.byTopic[key.Topic]
	if i, found := position(partitions, key.Partition); found {
		return partitions[i], true
	}
	return Partition{}, false
}

// Get returns a partition, or the zero value if it does not exist.
func (ps Partitions) Get(key PartitionKey) Partition {
	p, _ := ps.Lookup(key)
	return p
}

// position searches only in a topic of which some partitions are not watched.
func position(partitions []Partition, number int32) (i int, found bool) {
	if i = int(number); 0 <= i && i < len(partitions) && partitions[i].Key.Partition == number {
		return i, true
	}
	return slices.BinarySearchFunc(partitions, number, func(p Partition, number int32) int {
		return cmp.Compare(p.Key.Partition, number)
	})
}

// Put adds or replaces a partition, and sets its key.
func (ps *Partitions) Put(key PartitionKey, p Partition) {
	if ps.byTopic == nil {
		ps.byTopic = map[string][]Partition{}
	}
	p.Key = key
	partitions := ps.byTopic[key.Topic]
	if i, found := position(partitions, key.Partition); found {
		partitions[i] = p
	} else {
		ps.byTopic[key.Topic] = slices.Insert(partitions, i, p)
	}
}

// Filter returns a copy with the partitions that keep accepts.
func (ps Partitions) Filter(keep func(PartitionKey) bool) (kept Partitions) {
	for key, p := range ps.All {
		if keep(key) {
			kept.Put(key, p)
		}
	}
	return kept
}
