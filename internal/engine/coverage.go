package engine

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/predictor"
)

// Coverage says how much of a cluster gets forecasts, for doctor and the exporter's log.
type Coverage struct {
	Platform  string   `json:"platform"`
	Lacks     []string `json:"platform_lacks,omitempty"`
	Brokers   int      `json:"brokers"`
	BrokersUp int      `json:"brokers_up"`
	Topics    int      `json:"topics"`
	Groups    int      `json:"groups"`

	// Every pair counts in one of Full, Reduced and None. A pair that only needs more polls counts by
	// the forecast that it will get, and also in WarmingUp.
	Full      int    `json:"pairs_full"`
	Reduced   int    `json:"pairs_reduced"`
	None      int    `json:"pairs_none"`
	WarmingUp int    `json:"pairs_warming_up"`
	ByBasis   Counts `json:"reduced_by_basis"`
	ByReason  Counts `json:"none_by_reason"`

	// UnknownGroups counts by reason the groups whose pairs cannot be determined.
	UnknownGroups Counts `json:"unknown_groups"`
	// NamedNotFound lists the groups of --group.name that have no committed offsets.
	NamedNotFound []string `json:"named_groups_not_found,omitempty"`
}

// Counts maps label values to numbers.
type Counts map[string]int

// String returns, for example, "2 no_commit, 1 stale".
func (c Counts) String() string {
	var parts []string
	for _, label := range slices.Sorted(maps.Keys(c)) {
		parts = append(parts, fmt.Sprintf("%d %s", c[label], label))
	}
	return strings.Join(parts, ", ")
}

// Coverage summarises a result that has a report.
func (r *Result) Coverage() Coverage {
	snap, report := r.Snapshot, r.Report
	s := Coverage{
		Platform: snap.Platform.String(), Lacks: snap.Platform.Lacks.Names(),
		Brokers: len(snap.Brokers), Topics: len(snap.Topics), Groups: len(snap.Groups),
		ByBasis: Counts{}, ByReason: Counts{}, UnknownGroups: Counts{},
	}
	for _, b := range snap.Brokers {
		if b.Up {
			s.BrokersUp++
		}
	}
	for _, f := range report.All() {
		s.addPair(f)
	}
	for _, reason := range report.UnknownGroups {
		s.UnknownGroups[reason.String()]++
	}
	for _, name := range snap.GroupsNamed {
		if _, found := snap.Groups[name]; !found && snap.Portion.Owns(name) {
			s.NamedNotFound = append(s.NamedNotFound, name)
		}
	}
	return s
}

func (s *Coverage) addPair(f *predictor.Forecast) {
	switch reason, unknown := f.Reason.Get(); {
	case reason == predictor.NotEnoughHistory:
		s.WarmingUp++
	case unknown:
		s.None++
		s.ByReason[reason.String()]++
		return
	}
	if f.Basis == 0 {
		s.Full++
		return
	}
	s.Reduced++
	s.ByBasis[strings.Join(f.Basis.Names(), "+")]++
}
