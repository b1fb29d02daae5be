package model

import (
	"maps"
	"math"
	"unicode/utf16"
)

// Shard is one exporter's shard of a cluster: the groups and topics whose names hash to a set of
// __consumer_offsets partitions. It is immutable. The zero value is the whole cluster.
type Shard struct {
	total int32 // partitions of __consumer_offsets; 0 for the whole cluster
	owned map[int32]bool
}

// ShardOf returns the shard made of the given partitions of __consumer_offsets, which has total
// partitions. If total is 0 (not known yet) the shard is empty.
func ShardOf(total int32, partitions []int32) Shard {
	p := Shard{total: max(total, 1), owned: map[int32]bool{}}
	for _, partition := range partitions {
		if partition >= 0 && partition < total {
			p.owned[partition] = true
		}
	}
	return p
}

// Whole reports whether the shard is the whole cluster.
func (p Shard) Whole() bool { return len(p.owned) == int(p.total) }

// Owns reports whether the named group or topic is in the shard.
func (p Shard) Owns(name string) bool { return p.Whole() || p.owned[OffsetsPartition(name, p.total)] }

// Keeps reports whether a partition of __consumer_offsets is in the shard.
func (p Shard) Keeps(partition int32) bool { return p.Whole() || p.owned[partition] }

// Equal reports whether two shards are the same.
func (p Shard) Equal(other Shard) bool {
	return p.total == other.total && maps.Equal(p.owned, other.owned)
}

// OffsetsTopic is the topic in which coordinators store groups and committed offsets.
const OffsetsTopic = "__consumer_offsets"

// OffsetsPartition returns the partition of __consumer_offsets, out of total, that stores a group.
// It uses Java's String.hashCode, like GroupMetadataManager.partitionFor.
func OffsetsPartition(group string, total int32) int32 {
	var hash int32
	for _, unit := range utf16.Encode([]rune(group)) {
		hash = 31*hash + int32(unit)
	}
	switch {
	case hash == math.MinInt32: // has no positive counterpart; Utils.abs makes it 0
		return 0
	case hash < 0:
		hash = -hash
	}
	return hash % total
}
