package readers

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
)

// Some services let each instance assign itself a few partitions and commit under a group ID of its own. Such groups
// are siblings: none was ever seen with members, and their sets of partitions are disjoint. A group is not expected to
// read a partition that a sibling reads, because the sibling raises its own alert if it stops. A group that has
// abandoned the topic, or is exempt from reading it, raises no such alert and so does not count as a sibling.

// siblings maps the name of each group on one topic to the partitions that it and its siblings read. Siblings are
// instances of one service that commit under separate group IDs.
type siblings map[string]*partitionSet

// partitionSet is a set of partitions of one topic. It is shared by all groups that have or had offsets on exactly those
// partitions.
type partitionSet struct {
	list []int32 // list holds the partition numbers in ascending order.
	read bool    // read is set if at least one of the set's groups is expected to read the topic.
	// readByOthers is indexed by partition number. It is true for the partitions that sibling groups read: groups that
	// are expected to read the topic and have no partition in common with this set.
	readByOthers []bool
}

// siblingReads reports whether a sibling of key.Group reads key's partition. A sibling is another instance of the same
// service, which commits under its own group ID. Only groups that never had members can have siblings.
func (rs *Set) siblingReads(key model.PairKey) bool {
	if !rs.groups.NeverJoined(key.Group) {
		return false
	}
	if rs.siblings[key.Topic] == nil {
		rs.siblings[key.Topic] = rs.findSiblings(key.Topic)
	}
	set := rs.siblings[key.Topic][key.Group]
	return set != nil && int(key.Partition) < len(set.readByOthers) && set.readByOthers[key.Partition]
}

// findSiblings returns, for each group on the topic, the partitions that its siblings read. Siblings are instances of
// one service with separate group IDs: groups that never had members and have no partition in common. Many groups may
// have the same partitions, so only the distinct sets of partitions are compared.
func (rs *Set) findSiblings(topic string) siblings {
	partitionCount := rs.snapshot.Topics[topic].Partitions
	byGroup := siblings{}
	distinct := map[string]*partitionSet{} // The key is the printed list of partitions.
	for _, part := range rs.logs.Topic(topic) {
		for group, pair := range rs.pairs.onPartition(part.Key) {
			if byGroup[group] != nil || !rs.groups.NeverJoined(group) {
				continue
			}
			reader := model.ReaderKey{Group: group, Topic: topic}
			list := rs.partitionsOf(reader, partitionCount)
			id := fmt.Sprint(list)
			if distinct[id] == nil {
				distinct[id] = &partitionSet{list: list, readByOthers: make([]bool, partitionCount)}
			}
			byGroup[group] = distinct[id]
			// A group counts as a reader unless it has abandoned the topic or is exempt from reading it.
			if !pair.Retired() && !rs.rules.exempts(reader) {
				distinct[id].read = true
			}
		}
	}
	for _, set := range distinct {
		for _, other := range distinct {
			if other.read {
				set.addIfDisjoint(other)
			}
		}
	}
	return byGroup
}

// partitionsOf lists the partitions on which a group has or had offsets.
func (rs *Set) partitionsOf(reader model.ReaderKey, partitionCount int32) (list []int32) {
	for partition := range partitionCount {
		if rs.hasOrHadOffset(reader, partition) {
			list = append(list, partition)
		}
	}
	return list
}

// addIfDisjoint marks the partitions of other as read by others, unless the two sets have a partition in common.
func (s *partitionSet) addIfDisjoint(other *partitionSet) {
	for _, partition := range other.list {
		if _, shared := slices.BinarySearch(s.list, partition); shared {
			return
		}
	}
	for _, partition := range other.list {
		s.readByOthers[partition] = true
	}
}
