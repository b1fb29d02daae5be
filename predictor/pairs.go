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
	count       int
	withOffset  int // pairs with a committed offset in the last poll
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
	return nil
}

// add inserts a pair unless it exists.
func (ps *pairs) add(key model.PairKey, q *pairstate.Pair) {
	on := ps.byPartition.Get(key.PartitionKey)
	if on == nil {
		on = &partitionPairs{key: key.PartitionKey}
		ps.byPartition.Put(on.key, on)
	}
	if i, found := on.find(key.Group); !found {
		on.groups = slices.Insert(on.groups, i, groupPair{key.Group, q})
		ps.count++
	}
}

// all yields the pairs by partition and group.
func (ps *pairs) all(yield func(model.PairKey, *pairstate.Pair) bool) {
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

// commits returns the last commits of each group, including those whose offset was removed.
func (ps *pairs) commits() map[string][]expiry.Commit {
	out := map[string][]expiry.Commit{}
	for key, q := range ps.all {
		if c := q.LastCommit(); c.Seen() {
			out[key.Group] = append(out[key.Group], c.On(key.Topic))
		}
	}
	return out
}
