package simulation

import (
	"maps"
	"slices"

	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/sim"
)

// commits checks a commit of offsets as it leaves a process.
func (c *checker) commits(p *process, g *sim.Consumer, offsets map[int32]protect.Commit) {
	c.writes(p, commitOffsets)
	c.counts[recommits]++
	polled, existed := p.step.truth[g]
	rule := ruleOf(p.policy, g)
	if rule == nil || !rule.RestoreOffsets.Or(slices.Contains(rule.Groups, g.Group)) || polled.hasMembers {
		c.fail(1, "%s commits for %s on %s, which has members or no rule that allows it", p.name, g.Group, g.Topic.Name)
	} else if !rule.RestoreOffsets.IsKnown() {
		c.counts[defaultRecommits]++
		if !existed && c.deletedEarly[g] {
			c.fail(1, "%s revives %s on %s without restore_offsets", p.name, g.Group, g.Topic.Name)
		}
	}
	if committedAt, deleted := c.deletedInUse[g.Group]; deleted && committedAt.Sub(p.started) > 4*c.w.Poll {
		c.fail(1, "%s commits for %s, whose commits it has seen until just before its deletion", p.name, g.Group)
	}
	if !existed { // a deletion that may have been an expiry is undone once
		c.counts[revivals]++
		c.revived[g] = true
		return
	}
	if len(offsets) < len(g.Topic.Partitions) {
		c.counts[partialRecommits]++
	}
	for partition, sent := range offsets {
		i, start := int(partition), g.Topic.Partitions[partition].Log.Start()
		// With restore_offsets, the other offsets of a revived group follow once the group is required.
		if c.revived[g] && !hasPosition(g, i) && rule != nil && rule.RestoreOffsets.Or(false) {
			c.counts[revivals]++
			continue
		}
		if _, exists := p.step.fetched[partition]; exists || !slices.Contains(polled.expired, i) {
			c.fail(1, "%s commits for %s on %s/%d, where no offset has expired", p.name, g.Group, g.Topic.Name, i)
		}
		if g.Offsets == nil || g.HasOffset(i) { // since the poll
			continue
		}
		if sent.Offset > max(g.Offsets[i], start) {
			c.fail(1, "%s commits %d for %s, which has read up to %d", p.name, sent.Offset, g.Group, g.Offsets[i])
		}
		if seen := c.watchOf(g).seen[partition].Offset; sent.Offset < min(seen, g.Offsets[i]) {
			c.fail(1, "%s commits %d for %s, which was seen at %d and reads records twice", p.name, sent.Offset, g.Group, seen)
		}
	}
}

// deleting runs just before an operator deletes a consumer's offsets. Polls cannot see that a consumer repeats its commit
// on a quiet partition, so such an offset may look due at any time, unless it lasts as long as its group has members.
func (c *checker) deleting(g *sim.Consumer) {
	if g.Offsets == nil {
		return
	}
	isEarly := true
	for i, part := range g.Topic.Partitions {
		isClose := c.w.ExpiryOf(g, i).Sub(c.w.Now) <= c.w.OffsetsRetention/4+2*c.w.Poll+2*maxSkew
		mayLookDue := part.Quiet && (g.ByCommit || g.Assigns)
		isEarly = isEarly && !(hasPosition(g, i) && (isClose || mayLookDue))
	}
	if c.deletedEarly[g] = isEarly; isEarly {
		c.counts[earlyDeletions]++
	}
}

// checkRestored runs after an undisturbed step of the active instance. An offset of a named group is back within two such
// steps: with restore_offsets always, and by default if that instance has watched a classic group since before its stop.
func (c *checker) checkRestored(p *process, g *sim.Consumer, polled truth) {
	w, rule := c.watchOf(g), ruleOf(p.policy, g)
	if !g.Running {
		maps.Copy(w.seen, polled.committed)
	}
	missing := slices.ContainsFunc(polled.expired, func(i int) bool {
		seen, wasSeen := w.seen[int32(i)]
		return wasSeen && g.HasExpired(i) && seen.Offset == g.Offsets[i]
	})
	if polled.hasMembers && !missing { // Members that come after an expiry do not show that it was one.
		w.memberSeenAt = c.w.Now
	}
	sawStop := w.memberSeenAt > w.since && !g.ByCommit && !c.readsOtherTopics(g) && !slices.Contains(c.w.deniedGroups, g.Group)
	if !missing || !w.named || !rule.RestoreOffsets.Or(sawStop && slices.Contains(rule.Groups, g.Group)) || polled.hasMembers {
		w.unrestored = 0
		return
	}
	if w.unrestored++; w.unrestored > 2 {
		c.fail(10, "the expired offsets of %s on %s are not committed again", g.Group, g.Topic.Name)
	}
}
