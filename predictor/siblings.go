package predictor

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/model"
)

// Some services let each replica assign itself a few partitions and commit under a group ID of its own. Such groups are
// siblings: none was ever seen with members, and their sets of partitions are disjoint. A group is not expected to read
// a partition that a sibling reads. A sibling that stops pages by itself, so one that cannot page does not count.

// siblings has, by group, the partitions of one topic that the group's siblings read.
type siblings map[string]*partitionSet

// partitionSet is the partitions on which one or more groups have or had offsets.
type partitionSet struct {
	list []int32 // sorted
	read bool    // one of its groups is expected to read
	// others marks the partitions of all sets that are read, and disjoint from this one.
	others []bool
}

// siblingReads reports whether a sibling of the group reads a partition.
func (p *Predictor) siblingReads(key model.PairKey) bool {
	if !p.groups.NeverJoined(key.Group) {
		return false
	}
	if p.siblings[key.Topic] == nil {
		p.siblings[key.Topic] = p.findSiblings(key.Topic)
	}
	set := p.siblings[key.Topic][key.Group]
	return set != nil && int(key.Partition) < len(set.others) && set.others[key.Partition]
}

// findSiblings compares the distinct sets of partitions, since many groups may have the same one.
func (p *Predictor) findSiblings(topic string) siblings {
	partitions := p.snapshot.Topics[topic].Partitions
	byGroup, distinct := siblings{}, map[string]*partitionSet{}
	for _, part := range p.partitions.Topic(topic) {
		for _, g := range p.pairs.on(part.key) {
			if byGroup[g.name] != nil || !p.groups.NeverJoined(g.name) {
				continue
			}
			on := groupTopic{g.name, topic}
			list := p.partitionsOf(on, partitions)
			id := fmt.Sprint(list)
			if distinct[id] == nil {
				distinct[id] = &partitionSet{list: list, others: make([]bool, partitions)}
			}
			byGroup[g.name] = distinct[id]
			if !retired(g.pair) && !p.required.exempts(on) {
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
func (p *Predictor) partitionsOf(on groupTopic, partitions int32) (list []int32) {
	for partition := range partitions {
		if p.hasOrHadOffset(on, partition) {
			list = append(list, partition)
		}
	}
	return list
}

func (s *partitionSet) addIfDisjoint(other *partitionSet) {
	for _, partition := range other.list {
		if _, shared := slices.BinarySearch(s.list, partition); shared {
			return
		}
	}
	for _, partition := range other.list {
		s.others[partition] = true
	}
}
