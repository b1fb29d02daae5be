package engine

import (
	"slices"

	"kafka-retention-exporter/model"
)

// noteWatched sets r.Obstacle and r.LastWatched for a poll that has reached a broker. A poll watches something if it has read
// a log end and a group's offsets, or if it has a good reason for lacking them.
func (r *Result) noteWatched(now model.Instant) {
	s := r.Snapshot
	_, listingFailed := firstFailure(s, model.Problem.IsOfGroupListing).Get()
	r.hasListedGroups = r.hasListedGroups || !listingFailed
	if !hasReadAnEnd(s) {
		r.Obstacle = firstFailure(s, func(p model.Problem) bool { return p.Stage == model.StageEnds })
	}
	if !r.Obstacle.IsKnown() && !hasReadAGroup(s) {
		r.Obstacle = firstFailure(s, func(p model.Problem) bool { return isOfAGroup(p) || p.IsOfGroupListing() && !r.knowsTheGroups() })
	}
	if !r.Obstacle.IsKnown() {
		r.LastWatched = model.Known(now)
	}
}

func hasReadAnEnd(s *model.Snapshot) bool {
	for _, p := range s.Partitions.All {
		if _, read := p.End.FreshSince(s.Started); read {
			return true
		}
	}
	return false
}

// hasReadAGroup leaves out external offsets, which say nothing about the coordinators.
func hasReadAGroup(s *model.Snapshot) bool {
	for _, g := range s.Groups {
		if _, read := g.OffsetsRead.FreshSince(s.Started); read && g.Kind != model.KindExternal {
			return true
		}
	}
	return false
}

// knowsTheGroups reports whether all brokers have listed their groups in one poll, and some broker has in this one.
func (r *Result) knowsTheGroups() bool {
	s := r.Snapshot
	for id, b := range s.Brokers {
		_, hasAnswered := b.LastAnswer.FreshSince(s.Started)
		failure := firstFailure(s, func(p model.Problem) bool { return p.IsOfGroupListing() && p.Broker == id })
		if hasAnswered && !failure.IsKnown() {
			return r.hasListedGroups
		}
	}
	return false
}

// isOfAGroup reports whether a problem has kept a coordinator's offsets from being read, or this exporter from getting its shard.
func isOfAGroup(p model.Problem) bool {
	isOfCoordinator := p.Stage == model.StageOffsets && (p.HasBroker || p.Class == model.ProblemCoordinator)
	isOfShard := p.Stage == model.StageGroups && p.Group != "" && !p.HasBroker
	return isOfCoordinator || isOfShard
}

// firstFailure returns the first problem of some kind that has no excuse.
func firstFailure(s *model.Snapshot, isOfKind func(model.Problem) bool) model.Maybe[model.Problem] {
	i := slices.IndexFunc(s.Problems, func(p model.Problem) bool { return isOfKind(p) && !isExcused(p) })
	if i < 0 {
		return model.Maybe[model.Problem]{}
	}
	return model.Known(s.Problems[i])
}

// isExcused reports whether a broker has answered that an ACL is missing, that it does not offer a request, or that there is nothing
// to read.
func isExcused(p model.Problem) bool {
	return p.IsDenied() || p.Class == model.ProblemUnsupported || p.Class == model.ProblemNothingToRead
}
