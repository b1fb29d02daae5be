package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// Coverage says how much of a cluster gets forecasts, for doctor and the exporter's log.
type Coverage struct {
	Platform  string   `json:"platform"`
	Lacks     []string `json:"platform_lacks,omitempty"`
	Brokers   int      `json:"brokers"`
	BrokersUp int      `json:"brokers_up"`
	Topics    int      `json:"topics"`
	Groups    int      `json:"groups"`

	// A pair is a group and a partition. Each pair counts in exactly one of Full, Reduced and None. A forecast is
	// reduced if it is simplified because the log's size, the record timestamps or the broker's retention rules are
	// unknown. None counts the pairs without a forecast. A pair that only needs more polls counts in WarmingUp, and
	// also in Full or Reduced.
	Full      int    `json:"pairs_full"`
	Reduced   int    `json:"pairs_reduced"`
	None      int    `json:"pairs_none"`
	WarmingUp int    `json:"pairs_warming_up"`
	ByBasis   Counts `json:"reduced_by_basis"`
	ByReason  Counts `json:"none_by_reason"`

	// UnknownGroups counts, by reason, the groups for which it is unknown which partitions they read.
	UnknownGroups Counts `json:"unknown_groups"`
	// NamedNotFound lists the groups that were named with the flag --group.name, but have no committed offsets.
	NamedNotFound []string `json:"named_groups_not_found,omitempty"`
	// TimedOut is set if timeouts have left the poll without any group's offsets or any log end.
	TimedOut bool `json:"-"`
}

// Counts holds a count for each label, such as the number of pairs for each reason.
type Counts map[string]int

// String lists the counts in the order of their labels, for example "2 no_commit, 1 stale".
func (c Counts) String() string {
	var parts []string
	for _, label := range slices.Sorted(maps.Keys(c)) {
		parts = append(parts, fmt.Sprintf("%d %s", c[label], label))
	}
	return strings.Join(parts, ", ")
}

// Coverage counts the brokers, topics, groups and forecasts of the result. r.Report must not be nil.
func (r *Result) Coverage() Coverage {
	snap, report := r.Snapshot, r.Report
	coverage := Coverage{
		Platform: snap.Platform.String(), Lacks: snap.Platform.Lacks.Names(),
		Brokers: len(snap.Brokers), Topics: len(snap.Topics), Groups: len(snap.Groups),
		ByBasis: Counts{}, ByReason: Counts{}, UnknownGroups: Counts{}, TimedOut: r.Obstacle.Or(model.Problem{}).IsTimeout(),
	}
	for _, b := range snap.Brokers {
		if b.Up {
			coverage.BrokersUp++
		}
	}
	for _, f := range report.All() {
		coverage.addPair(f)
	}
	for _, reason := range report.UnknownGroups {
		coverage.UnknownGroups[reason.String()]++
	}
	for _, name := range snap.GroupsNamed {
		// Shard is this exporter's shard of the cluster. A group in another shard is not expected in the snapshot.
		if _, found := snap.Groups[name]; !found && snap.Shard.Owns(name) {
			coverage.NamedNotFound = append(coverage.NamedNotFound, name)
		}
	}
	return coverage
}

// addPair counts the forecast of one group and partition as full, as reduced (simplified because an input is missing),
// or as none (the loss time is unknown).
func (c *Coverage) addPair(f *forecast.Pair) {
	reason, lossUnknown := f.Quality.Reason.Get()
	if reason == forecast.NotEnoughHistory {
		c.WarmingUp++ // The pair only needs more polls, so it also counts as Full or Reduced below.
	} else if lossUnknown {
		c.None++
		c.ByReason[reason.String()]++
		return
	}
	usesFullModel := f.Log.Basis == 0 // Basis is the set of simplifications that the forecast had to make.
	if usesFullModel {
		c.Full++
		return
	}
	c.Reduced++
	c.ByBasis[strings.Join(f.Log.Basis.Names(), "+")]++
}
