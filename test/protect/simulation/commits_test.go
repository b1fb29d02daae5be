package simulation

import (
	"maps"
	"slices"

	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/test/internal/sim"
)

// commits checks a commit of offsets as it leaves a process.
func (c *checker) commits(p *process, g *sim.Consumer, offsets map[int32]protect.Commit) {
	c.writes(p, commitOffsets)
	c.counts[recommits]++
	polled, existed := p.step.truth[g]
	if rule := ruleOf(p.policy, g); rule == nil || !rule.RestoreOffsets || polled.hasMembers {
		c.fail(1, "%s commits for %s on %s, which has members or no restore_offsets", p.name, g.Group, g.Topic.Name)
	}
	if committedAt, deleted := c.deletedInUse[g.Group]; deleted && committedAt.Sub(p.started) > 4*c.w.Poll {
		c.fail(1, "%s commits for %s, whose commits it has seen until just before its deletion", p.name, g.Group)
	}
	if !existed { // a deletion that may have been an expiry is undone once
		c.counts[revivals]++
		return
	}
	if len(offsets) < len(g.Topic.Partitions) {
		c.counts[partialRecommits]++
	}
	for partition, sent := range offsets {
		i, start := int(partition), g.Topic.Partitions[partition].Log.Start()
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

// checkRestored runs after an undisturbed step of the active instance. With restore_offsets, an offset of a named group
// is back within two such steps.
func (c *checker) checkRestored(p *process, g *sim.Consumer, polled truth) {
	w, rule := c.watchOf(g), ruleOf(p.policy, g)
	if !g.Running {
		maps.Copy(w.seen, polled.committed)
	}
	missing := slices.ContainsFunc(polled.expired, func(i int) bool {
		seen, wasSeen := w.seen[int32(i)]
		return wasSeen && g.HasExpired(i) && seen.Offset == g.Offsets[i]
	})
	if !missing || !w.named || !rule.RestoreOffsets || polled.hasMembers {
		w.unrestored = 0
		return
	}
	if w.unrestored++; w.unrestored > 2 {
		c.fail(10, "the expired offsets of %s on %s are not committed again", g.Group, g.Topic.Name)
	}
}
