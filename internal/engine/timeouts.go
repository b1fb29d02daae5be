package engine

import (
	"slices"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/model"
)

// noteTimeouts sets r.TimedOut and r.LastWatched for a poll that has reached a broker.
func (r *Result) noteTimeouts(now model.Instant) {
	s := r.Snapshot
	r.hasListedGroups = r.hasListedGroups || !slices.ContainsFunc(s.Problems, isTimeoutOfListing)
	r.TimedOut = timeoutsHideAllEnds(s) || r.timeoutsHideAllGroups()
	if !r.TimedOut {
		r.LastWatched = model.Known(now)
	}
}

func isTimeoutOfListing(p model.Problem) bool { return verdict.IsTimeout(p) && p.IsOfGroupListing() }

func hasTimeoutIn(s *model.Snapshot, stages ...model.Stage) bool {
	return slices.ContainsFunc(s.Problems, func(p model.Problem) bool { return verdict.IsTimeout(p) && slices.Contains(stages, p.Stage) })
}

func timeoutsHideAllEnds(s *model.Snapshot) bool {
	if !hasTimeoutIn(s, model.StageEnds) {
		return false
	}
	for _, p := range s.Partitions {
		if _, read := p.End.FreshSince(s.Started); read {
			return false
		}
	}
	return true
}

// timeoutsHideAllGroups reports whether the poll has read no group's offsets, although there are groups or may be some.
func (r *Result) timeoutsHideAllGroups() bool {
	s := r.Snapshot
	if !hasTimeoutIn(s, model.StageGroups, model.StageOffsets) {
		return false
	}
	hasGroups := false
	for _, g := range s.Groups {
		if _, read := g.OffsetsRead.FreshSince(s.Started); read {
			return false
		}
		hasGroups = hasGroups || g.Refused == "" && !g.Unsupported && g.Kind != model.KindExternal
	}
	silentBrokers := 0
	for _, p := range s.Problems {
		if isTimeoutOfListing(p) {
			silentBrokers++
		}
	}
	return hasGroups || !r.hasListedGroups || silentBrokers >= len(s.Brokers)
}
