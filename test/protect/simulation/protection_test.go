package simulation

import (
	"encoding/json"
	"maps"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict/alertconfig"
)

// watch is what a checker remembers of one consumer, for invariant 10. It counts the records that the consumer truly
// misses, and takes no status from the product.
type watch struct {
	// recorded is set if the present extension has been for it, and skipped if an instance has seen it skip during that.
	recorded, skipped bool
	// named is set once an instance whose policy names it has seen its offsets. Expired ones leave no trace in Kafka.
	named bool
	// saved is set once the state topic has had its offsets.
	saved bool
	// existed is set if it had committed anywhere by the last step. Before that, nobody can see what it skips.
	existed bool
	// skipIsUncommitted is set while it has skipped on a partition where it has yet to commit. A later instance that finds
	// a commit there cannot know of that skip.
	skipIsUncommitted bool
	// by is the process whose steps have been active and undisturbed from since on.
	by    *process
	since model.Instant
	// At its last step, the consumer had missed this many records, and Kafka had deleted this many more.
	missed, deleted model.Offset
	pagedAt         model.Instant
	// skippedAt is when that process last saw it skip, or 0.
	skippedAt model.Instant
	// seen has the last offsets that an active instance has read, and unrestored counts its steps since one expired.
	seen       map[int32]protect.Commit
	unrestored int
	// memberSeenAt is when an active instance last saw a member in its group, while it still had its offsets.
	memberSeenAt model.Instant
}

// warmUp is how long an instance must have seen a group to page before its loss.
const warmUp = 30 * second

func (c *checker) watchOf(g *sim.Consumer) *watch {
	if c.watches[g] == nil || g.Offsets == nil {
		c.watches[g] = &watch{seen: map[int32]protect.Commit{}}
	}
	return c.watches[g]
}

func isNamed(g *sim.Consumer, p *policy.Policy) bool {
	return slices.ContainsFunc(p.Rules, func(r policy.Rule) bool {
		return r.Topic.MatchString(g.Topic.Name) && slices.Contains(r.Groups, g.Group)
	})
}

func (c *checker) isRecorded(g *sim.Consumer, r record) bool {
	return c.watchOf(g).recorded || slices.ContainsFunc(r.Groups, func(other struct{ Name string }) bool { return other.Name == g.Group })
}

func (c *checker) isProtected(g *sim.Consumer, p *policy.Policy, r record) bool {
	return isNamed(g, p) || c.isRecorded(g, r)
}

// mayLookRetired reports whether a group has lost records or reads several topics. Unless it is protected, the product
// may take it for one that was abandoned or has left a topic.
func (c *checker) mayLookRetired(g *sim.Consumer) bool {
	_, deleted := g.Unread()
	return deleted > 0 || c.readsOtherTopics(g)
}

func (c *checker) readsOtherTopics(g *sim.Consumer) bool {
	return slices.ContainsFunc(c.w.Consumers, func(other *sim.Consumer) bool { return other != g && other.Group == g.Group })
}

// checkProtection runs after each step of an instance.
func (c *checker) checkProtection(p *process, g *sim.Consumer, active bool) {
	w, h := c.watchOf(g), c.topics[g.Topic]
	w.named = w.named && isNamed(g, p.policy)
	if !active && w.by != p {
		return
	}
	stored, _ := recordOf(c.w.store.asOf(c.w.Now).values, g.Topic)
	extended := g.Topic.Config().Extended()
	w.recorded = extended && stored.Wait == nil && c.isRecorded(g, stored)
	if !active || p.step.missing != (sim.Gaps{}) || h.overwritten {
		w.by = nil
		return
	}
	truth := p.step.truth[g]
	w.named = isNamed(g, p.policy) && (w.named || p.step.groups[g] && !g.Running)
	if w.by != p {
		w.by, w.since, w.skippedAt = p, c.w.Now, 0
		w.skipped = w.skipped && !w.skipIsUncommitted
	} else if skips := truth.missed - w.missed; w.existed && truth.skipped && skips > w.deleted && c.w.Now.Sub(w.since) > 3*c.w.Poll {
		w.skippedAt = c.w.Now
		w.skipped = w.skipped || extended && w.recorded
		c.counts[seenSkips]++
	}
	if truth.deleted > w.deleted && (w.named || isNamed(g, p.policy) && p.step.groups[g]) && c.w.Now.Sub(max(w.since, h.surprisedAt)) > warmUp {
		c.counts[pagedLosses]++
		if w.pagedAt < max(w.since, c.w.Now.Add(-max(warmUp, 2*c.w.Poll))) {
			c.fail(10, "%s loses records of %s without a page before", g.Group, g.Topic.Name)
		}
	}
	if firstLoss := w.deleted == 0 && truth.deleted > 0; firstLoss && c.w.Now.Sub(max(w.since, h.surprisedAt)) > warmUp {
		c.checkRaisedFor(p, g, w)
	}
	w.saved = w.saved || hasSavedOffsets(c.w.store.asOf(c.w.Now).values, g)
	w.skipIsUncommitted = slices.ContainsFunc(slices.Collect(maps.Keys(g.Skipped)), func(i int) bool { return !hasPosition(g, i) })
	_, w.existed = p.step.groups[g]
	w.missed, w.deleted = truth.missed, truth.deleted
	c.checkRestored(p, g, truth)
	critical := func(q protect.Problem) bool { return q.Critical && (q.Topic == "" || q.Topic == g.Topic.Name) }
	if p.exporter.verdictOf(g).Severity == alertconfig.Critical || slices.ContainsFunc(p.status.Problems, critical) {
		w.pagedAt = c.w.Now
	}
	c.checkSkipPaged(g)
}

// hasPosition reports whether a consumer has or had an offset on a partition. Only a protected group is followed elsewhere.
func hasPosition(g *sim.Consumer, partition int) bool {
	return g.Offsets != nil && (g.HasOffset(partition) || g.HasExpired(partition))
}

func hasSavedOffsets(values map[string][]byte, g *sim.Consumer) bool {
	var saved struct{ Groups map[string]json.RawMessage }
	return json.Unmarshal(values["offsets/"+g.Topic.Name], &saved) == nil && saved.Groups[g.Group] != nil
}

// checkRaisedFor runs when a group begins to lose records. If it has stopped and its offsets were saved, protect must
// have raised the retention or say why not, whether a rule names the group or only matches it.
func (c *checker) checkRaisedFor(p *process, g *sim.Consumer, w *watch) {
	_, wasRaised := recordOf(c.w.store.asOf(c.w.Now).values, g.Topic)
	lostAtOffset := slices.ContainsFunc(g.Topic.Partitions, func(part *sim.Partition) bool {
		i := int(part.Key.Partition)
		return hasPosition(g, i) && g.Offsets[i] < part.Log.Start()
	})
	isOwedARaise := w.saved && lostAtOffset && !g.Running && ruleOf(p.policy, g) != nil && !c.readsOtherTopics(g)
	if isOwedARaise && !wasRaised && len(p.status.Problems) == 0 {
		c.fail(10, "%s loses records of %s, which was never raised although its offsets were saved", g.Group, g.Topic.Name)
	}
}

// checkSkipPaged expects a page between a named group's skip and the deletion of the last of those records.
func (c *checker) checkSkipPaged(g *sim.Consumer) {
	w := c.watchOf(g)
	if w.skippedAt == 0 || !w.named || w.pagedAt >= w.skippedAt || c.w.Now.Sub(max(w.skippedAt, c.topics[g.Topic].surprisedAt)) < warmUp {
		return
	}
	for i, skipped := range g.Skipped {
		if skipped.To <= g.Topic.Partitions[i].Log.Start() && skipped.At >= w.since {
			c.fail(10, "%s has skipped records of %s, which are deleted without a page", g.Group, g.Topic.Name)
		}
	}
}

// truth is a consumer at the time of a poll.
type truth struct {
	missed, deleted model.Offset
	skipped         bool
	hasMembers      bool
	// committed has the offsets that the coordinator had, and expired the partitions on which they had expired.
	committed map[int32]protect.Commit
	expired   []int
}

func truthOf(w *world, g *sim.Consumer) truth {
	_, deleted := g.Unread()
	return truth{g.Missed, deleted, len(g.Skipped) > 0, w.HasMembers(g.Group), w.FetchOffsets(g.Group, g.Topic.Name), g.ExpiredPartitions()}
}
