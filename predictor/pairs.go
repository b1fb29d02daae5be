package predictor

import (
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/partmap"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// pairs holds the state of every pair, which is one group on one partition. The zero value is empty. It is separate
// from Predictor.partitions, because an exporter that runs beside one broker stops polling a partition whose leader has
// moved away, but keeps that partition's pairs.
//
// Invariant: each pair is either in its partition's sorted list or in unsorted, and count is the total of both.
type pairs struct {
	byPartition partmap.Map[partitionPairs]
	// unsorted buffers new pairs that would have to be inserted in the middle of their partition's sorted list. They are
	// merged in together before the lists are next iterated, because inserting them one by one would take quadratic time.
	unsorted   map[model.PairKey]*pairstate.Pair
	count      int
	withOffset int // withOffset counts the pairs that had a committed offset in the last poll.
}

// anyWithoutOffset reports whether some pair had no committed offset in the last poll. Usually all pairs have one, and
// callers can then skip several passes over them.
func (ps *pairs) anyWithoutOffset() bool { return ps.withOffset < ps.count }

// partitionPairs holds the state of each group on one partition.
type partitionPairs struct {
	key    model.PartitionKey
	groups []groupPair // groups is sorted by name.
	next   int         // next is the position after the last group that was found.
}

// groupPair is one group's state on a partition, with the group's name.
type groupPair struct {
	name string
	pair *pairstate.Pair
}

// find returns the position of a group in the sorted list, or the position at which it would be inserted. A poll asks for
// the groups in order, so find tries the next one first.
func (list *partitionPairs) find(group string) (i int, found bool) {
	i = list.next
	found = i < len(list.groups) && list.groups[i].name == group
	if !found {
		i, found = slices.BinarySearchFunc(list.groups, group, func(g groupPair, name string) int {
			return strings.Compare(g.name, name)
		})
	}
	list.next = i + 1
	return i, found
}

// onPartition returns the pairs of one partition, sorted by group.
func (ps *pairs) onPartition(key model.PartitionKey) []groupPair {
	ps.sort()
	if list := ps.byPartition.Get(key); list != nil {
		return list.groups
	}
	return nil
}

// get returns the state of a pair, or nil if the pair is not tracked.
func (ps *pairs) get(key model.PairKey) *pairstate.Pair {
	if list := ps.byPartition.Get(key.PartitionKey); list != nil {
		if i, found := list.find(key.Group); found {
			return list.groups[i].pair
		}
	}
	return ps.unsorted[key]
}

// add inserts a pair, unless a pair with that key exists.
func (ps *pairs) add(key model.PairKey, pair *pairstate.Pair) {
	list := ps.byPartition.Get(key.PartitionKey)
	if list == nil {
		list = &partitionPairs{key: key.PartitionKey}
		ps.byPartition.Put(list.key, list)
	}
	i, found := list.find(key.Group)
	if found || ps.unsorted[key] != nil {
		return
	}
	ps.count++
	if i == len(list.groups) {
		list.groups = append(list.groups, groupPair{key.Group, pair})
		return
	}
	if ps.unsorted == nil {
		ps.unsorted = map[model.PairKey]*pairstate.Pair{}
	}
	ps.unsorted[key] = pair
}

// sort merges the unsorted pairs into the sorted lists of their partitions.
func (ps *pairs) sort() {
	if ps.unsorted == nil {
		return
	}
	added := map[model.PartitionKey][]groupPair{}
	for key, pair := range ps.unsorted {
		added[key.PartitionKey] = append(added[key.PartitionKey], groupPair{key.Group, pair})
	}
	for key, groups := range added {
		ps.byPartition.Get(key).merge(groups)
	}
	ps.unsorted = nil
}

// merge inserts new groups into the sorted list. It fills the list from the end, so each old group moves at most once.
func (list *partitionPairs) merge(added []groupPair) {
	slices.SortFunc(added, func(a, b groupPair) int { return strings.Compare(a.name, b.name) })
	merged := append(list.groups, added...)
	// During the loop, list.groups holds only the old groups that have not been moved yet.
	for addedBefore, g := range slices.Backward(added) {
		oldBefore, _ := list.find(g.name)
		position := oldBefore + addedBefore
		copy(merged[position+1:], list.groups[oldBefore:])
		merged[position] = g
		list.groups = list.groups[:oldBefore]
	}
	list.groups = merged
}

// all yields the pairs, ordered by partition and group.
func (ps *pairs) all(yield func(model.PairKey, *pairstate.Pair) bool) {
	ps.sort()
	for _, list := range ps.byPartition.All() {
		for _, g := range list.groups {
			if !yield(model.PairKey{Group: g.name, PartitionKey: list.key}, g.pair) {
				return
			}
		}
	}
}

// deleteFunc calls del once for each pair, and removes the pair if del returns true.
func (ps *pairs) deleteFunc(del func(model.PairKey, *pairstate.Pair) bool) {
	ps.sort()
	before := ps.count
	ps.count = 0
	for _, list := range ps.byPartition.All() {
		list.groups = slices.DeleteFunc(list.groups, func(g groupPair) bool {
			return del(model.PairKey{Group: g.name, PartitionKey: list.key}, g.pair)
		})
		ps.count += len(list.groups)
	}
	if ps.count < before {
		ps.byPartition.DeleteFunc(func(list *partitionPairs) bool { return len(list.groups) == 0 })
	}
}

// deletePartitions removes the pairs of the partitions for which del returns true.
func (ps *pairs) deletePartitions(del func(*partitionPairs) bool) {
	ps.sort()
	ps.byPartition.DeleteFunc(func(list *partitionPairs) bool {
		deleted := del(list)
		if deleted {
			ps.count -= len(list.groups)
		}
		return deleted
	})
}
