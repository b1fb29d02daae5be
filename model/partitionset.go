package model

import "slices"

// PartitionSet holds the sorted numbers of some partitions, by topic. It takes far less memory than a map by partition.
type PartitionSet map[string][]int32

// Add adds partitions of a topic.
func (s PartitionSet) Add(topic string, partitions ...int32) {
	numbers := slices.Grow(s[topic], len(partitions))
	for _, partition := range partitions {
		if i, found := slices.BinarySearch(numbers, partition); !found {
			numbers = slices.Insert(numbers, i, partition)
		}
	}
	if len(numbers) > 0 {
		s[topic] = numbers
	}
}

// Has reports whether the set has a partition.
func (s PartitionSet) Has(key PartitionKey) bool {
	_, found := slices.BinarySearch(s[key.Topic], key.Partition)
	return found
}
