package readers

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/internal/pairstate"
	"kafka-retention-exporter/predictor/internal/replacement"
	"kafka-retention-exporter/predictor/logs"
)

// retireReplacedGroups marks the pairs of a stopped group as abandoned if a new group has taken over from it. That
// happens when a service generates a new group ID at each start.
func (rs *Set) retireReplacedGroups(s *model.Snapshot) {
	rs.successors = nil
	for _, groups := range rs.recentGroupsByPattern(s) {
		for name, successor := range replacement.Successors(groups) {
			rs.groups.MarkSuccessor(successor)
			if rs.rules.IsAtRisk != nil && rs.rules.IsAtRisk(name) && !rs.readsBacklogOf(s.Groups[successor], s.Groups[name]) {
				if rs.successors == nil {
					rs.successors = map[string]string{}
				}
				rs.successors[name] = successor
				continue
			}
			keptUp := rs.wasKeepingUp(rs.lifetimeOf(rs.groups.Get(name), s))
			for key := range s.Groups[name].Offsets.All {
				if pair := rs.pairs.get(model.PairKey{Group: name, PartitionKey: key}); pair != nil {
					pair.Retire(keptUp)
				}
			}
		}
	}
}

// readsBacklogOf reports whether a new group is at or below each offset of an old one that has unread records, or begins at the
// log start.
func (rs *Set) readsBacklogOf(next, old model.Group) bool {
	for key := range old.Offsets.All {
		part := rs.logs.Get(key)
		stoppedAt, _ := old.Offsets.Get(key).Get()
		if part == nil || stoppedAt.Offset >= part.State.Log().End() {
			continue
		}
		commit, hasCommit := next.Offsets.Get(key).Get()
		isAtOrBelow := hasCommit && commit.Offset <= max(stoppedAt.Offset, part.State.Log().Start())
		if !isAtOrBelow && !rs.startsAtEarliest(model.ReaderKey{Group: next.Name, Topic: key.Topic}) {
			return false
		}
	}
	return true
}

// wasKeepingUp reports whether a stopped group has read, on all its partitions, what had arrived shortly before its end.
func (rs *Set) wasKeepingUp(g replacement.Group) bool {
	for key := range g.Offsets.All {
		part, pair := rs.logs.Get(key), rs.pairs.get(model.PairKey{Group: g.Name, PartitionKey: key})
		if part == nil || pair == nil {
			continue
		}
		log := part.State.Log()
		firstRead, _, _ := log.HighWatermarks().First()
		dueEnd, _ := logs.EndAt(log, model.Known(max(firstRead, g.Active.Add(-lastCommitLag))))
		if pair.OffsetValue()+threshold.MaxMarkers < dueEnd {
			return false
		}
	}
	return true
}

// recentGroupsByPattern returns the groups that were created or have stopped lately, by name pattern. A pattern is a
// group ID without its generated parts. Only patterns with a newly created group are included.
func (rs *Set) recentGroupsByPattern(s *model.Snapshot) map[string][]replacement.Group {
	const horizon = 2 * replacement.Window
	byPattern := map[string][]replacement.Group{}
	for _, name := range rs.groups.BeganSince(s.At.Add(-horizon)) {
		if pattern, ok := replacement.Pattern(name); ok {
			byPattern[pattern] = nil // The key marks the pattern as wanted. The next loop adds its groups.
		}
	}
	if len(byPattern) == 0 {
		return nil
	}
	for name := range s.Groups {
		g := rs.lifetimeOf(rs.groups.Get(name), s)
		createdLately := g.Began.IsKnown() && s.At.Sub(g.Began.Or(0)) <= horizon
		stoppedLately := g.Stopped && s.At.Sub(g.Active) <= horizon
		if !createdLately && !stoppedLately {
			continue
		}
		if pattern, _ := replacement.Pattern(name); has(byPattern, pattern) {
			byPattern[pattern] = append(byPattern[pattern], g)
		}
	}
	return byPattern
}

// lifetimeOf returns when a listed group was created, when it was last active, and whether it has stopped. A group that
// commits without having members counts as stopped once it has not been active for silentPolls polls.
func (rs *Set) lifetimeOf(g *model.Group, s *model.Snapshot) replacement.Group {
	began, lastHadMembers := rs.groups.Lifetime(g.Name)
	out := replacement.Group{Group: g, Began: began, Active: max(began.Or(0), lastHadMembers.Or(0))}
	if !lastHadMembers.IsKnown() {
		out.Active = max(out.Active, rs.lastAdvance(g))
	}
	_, fresh := g.OffsetsRead.FreshSince(s.Started)
	silent := !g.HasMembers() && g.Kind != model.KindExternal && s.At.Sub(out.Active) > silentPolls*rs.poll
	out.Stopped = fresh && (pairstate.ConsumersLeft(g) || silent)
	return out
}

// lastAdvance returns when a poll last saw one of a group's committed offsets rise, or 0 if no poll has seen that.
func (rs *Set) lastAdvance(g *model.Group) (last model.Instant) {
	for key := range g.Offsets.All {
		pair := rs.pairs.get(model.PairKey{Group: g.Name, PartitionKey: key})
		if pair == nil {
			continue
		}
		// These count offset changes back from now. There is a previous offset only if polls saw a change.
		const current, previous = 0, 1
		if _, _, advanced := pair.Consumer().OffsetChangesAgo(previous); advanced {
			_, at, _ := pair.Consumer().OffsetChangesAgo(current)
			last = max(last, at)
		}
	}
	return last
}
