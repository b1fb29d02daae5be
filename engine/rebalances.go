package engine

import (
	"slices"

	"kafka-retention-exporter/model"
)

// endlessRebalance is how long a group must have been rebalancing before rollback no longer waits for it. A rebalance
// normally ends within max.poll.interval.ms, and a group that never settles must not block every rollback.
const endlessRebalance = model.Millis(3_600_000)

// noteRebalances replaces r.rebalancingSince. A poll that may have missed a group's state starts the count again.
func (r *Result) noteRebalances() {
	s, before := r.Snapshot, r.rebalancingSince
	r.rebalancingSince = map[string]model.Instant{}
	if !s.Reached || slices.ContainsFunc(s.Problems, model.Problem.IsOfGroupListing) {
		return
	}
	for name, group := range s.Groups {
		if group.Rebalancing() {
			since, wasRebalancing := before[name]
			r.rebalancingSince[name] = model.MaybeOf(since, wasRebalancing).Or(s.At)
		}
	}
}

// EndlessRebalances returns the sorted groups that every poll of the last hour has found in a rebalance.
func (r *Result) EndlessRebalances() (groups []string) {
	for name, since := range r.rebalancingSince {
		if r.Snapshot.At.Sub(since) >= endlessRebalance {
			groups = append(groups, name)
		}
	}
	slices.Sort(groups)
	return groups
}
