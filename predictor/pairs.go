package predictor

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/partmap"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/expiry"
	"kafka-retention-exporter/predictor/internal/pairstate"
)

// pairs holds the pairs by partition and group. It is separate from partitions, because a sidecar keeps the pairs of
// those that it no longer polls. The zero value is empty.
type pairs struct {
	byPartition partmap.Map[partitionPairs]
	// unsorted holds new pairs that do not belong at the end of their partition's list, until the lists are next read.
	// Inserting each by itself would take quadratic time.
	unsorted   map[model.PairKey]*pairstate.Pair
	count      int
	withOffset int // pairs with a committed offset in the last poll
}

// anyWithoutOffset is usually false, which saves several passes over all pairs.
func (ps *pairs) anyWithoutOffset() bool { return ps.withOffset < ps.count }

type partitionPairs struct {
	key    model.PartitionKey
	groups []groupPair // sorted by name
}

type groupPair struct {
	name string
	pair *pairstate.Pair
}

func (on *partitionPairs) find(group string) (int, bool) {
	return slices.BinarySearchFunc(on.groups, group, func(g groupPair, name string) int { return strings.Compare(g.name, name) })
}

// on returns the pairs of one partition.
func (ps *pairs) on(key model.PartitionKey) []groupPair {
	ps.sort()
	if on := ps.byPartition.Get(key); on != nil {
		return on.groups
	}
	return nil
}

// get returns nil if the pair is absent.
func (ps *pairs) get(key model.PairKey) *pairstate.Pair {
	if on := ps.byPartition.Get(key.PartitionKey); on != nil {
		if i, found := on.find(key.Group); found {
			return on.groups[i].pair
		}
	}
	return ps.unsorted[key]
}

// add inserts a pair unless it exists.
func (ps *pairs) add(key model.PairKey, q *pairstate.Pair) {
	on := ps.byPartition.Get(key.PartitionKey)
	if on == nil {
		on = &partitionPairs{key: key.PartitionKey}
		ps.byPartition.Put(on.key, on)
	}
	switch i, found := on.find(key.Group); {
	case found || ps.unsorted[key] != nil:
		return
	case i == len(on.groups):
		on.groups = append(on.groups, groupPair{key.Group, q})
	case ps.unsorted == nil:
		ps.unsorted = map[model.PairKey]*pairstate.Pair{key: q}
	default:
		ps.unsorted[key] = q
	}
	ps.count++
}

// sort merges the unsorted pairs into the lists.
func (ps *pairs) sort() {
	if ps.unsorted == nil {
		return
	}
	added := map[model.PartitionKey][]groupPair{}
	for key, q := range ps.unsorted {
		added[key.PartitionKey] = append(added[key.PartitionKey], groupPair{key.Group, q})
	}
	for key, groups := range added {
		ps.byPartition.Get(key).merge(groups)
	}
	ps.unsorted = nil
}

// merge inserts new groups, moving each existing one at most once.
func (on *partitionPairs) merge(added []groupPair) {
	slices.SortFunc(added, func(a, b groupPair) int { return strings.Compare(a.name, b.name) })
	all := append(on.groups, added...)
	for k, g := range slices.Backward(added) {
		i, _ := on.find(g.name)
		copy(all[i+k+1:], on.groups[i:])
		all[i+k], on.groups = g, on.groups[:i]
	}
	on.groups = all
}

// all yields the pairs by partition and group.
func (ps *pairs) all(yield func(model.PairKey, *pairstate.Pair) bool) {
	ps.sort()
	for _, on := range ps.byPartition.All() {
		for _, g := range on.groups {
			if !yield(model.PairKey{Group: g.name, PartitionKey: on.key}, g.pair) {
				return
			}
		}
	}
}

// deleteFunc calls del once for each pair, and removes those for which it returns true.
func (ps *pairs) deleteFunc(del func(model.PairKey, *pairstate.Pair) bool) {
	ps.sort()
	before := ps.count
	ps.count = 0
	for _, on := range ps.byPartition.All() {
		on.groups = slices.DeleteFunc(on.groups, func(g groupPair) bool { return del(model.PairKey{Group: g.name, PartitionKey: on.key}, g.pair) })
		ps.count += len(on.groups)
	}
	if ps.count < before {
		ps.byPartition.DeleteFunc(func(on *partitionPairs) bool { return len(on.groups) == 0 })
	}
}

// deletePartitions removes the pairs of the partitions for which del returns true.
func (ps *pairs) deletePartitions(del func(*partitionPairs) bool) {
	ps.sort()
	ps.byPartition.DeleteFunc(func(on *partitionPairs) bool {
		deleted := del(on)
		if deleted {
			ps.count -= len(on.groups)
		}
		return deleted
	})
}

// commits returns the last commits of the selected groups, including those whose offset was removed.
func (ps *pairs) commits(selected func(group string) bool) map[string][]expiry.Commit {
	out := map[string][]expiry.Commit{}
	for key, q := range ps.all {
		if c := q.LastCommit(); selected(key.Group) && c.Seen() {
			out[key.Group] = append(out[key.Group], c.On(key.Topic))
		}
	}
	return out
}
