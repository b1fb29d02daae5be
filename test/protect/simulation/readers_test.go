package simulation

import (
	"math/rand/v2"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/sim"
)

// TestRandomReaders varies the consumers and what operators do to them, where TestRandomRuns varies the faults.
func TestRandomReaders(t *testing.T) {
	playSeeds(t, playReaders, []string{
		string(protect.AtRisk), string(protect.Recovered), string(protect.MaxDuration), recommits, partialRecommits, seenSkips, pagedLosses,
		earlierValues, defaultRecommits, earlyDeletions,
	})
}

// In this run, a new instance pages at its first poll for a group that has no commit on one partition.
func TestNewInstanceSaysHowLongAGroupIsProtected(t *testing.T) {
	t.Parallel()
	playReaders(t, 1093)
}

func playReaders(t *testing.T, seed uint64) *world {
	c := &chance{Rand: rand.New(rand.NewPCG(seed, 1))}
	s := seconds
	s.Poll, s.Tick = 3*second, second
	c.world = newWorld(t, s)
	c.OffsetsRetention = pick(c, 50*second, 100*second, 100*second, 150*second, c.OffsetsRetention)
	orders := c.AddTopic("orders", pick(c, 2, 3), byTime)
	c.setRules(c.addReader("billing", orders), c.addReader("reports", orders))
	c.drawTraffic(orders)
	for _, g := range c.Consumers {
		c.After(c.between(10*second, minute)-c.Elapsed(), func() { c.outage(g) })
	}
	if c.happens(0.5) {
		c.addRebuiltService()
	}
	c.Until(0)
	c.maybeOften(minute, func() { c.setEarlierValue(orders) })
	c.restartOften()
	c.Until(troubled)
	c.settle()
	return c.world
}

// addReader adds a group of a random kind, and returns its rule.
func (c *chance) addReader(group string, t *sim.Topic) policy.Rule {
	g := c.AddConsumer(group, t)
	g.Lazy, g.Latest = c.happens(0.6), c.happens(0.6)
	g.ByCommit = c.happens(0.4)
	g.Assigns = !g.ByCommit && c.happens(0.25)
	c.Logf("%s is lazy: %t, latest: %t, KIP-848: %t, assigns: %t", group, g.Lazy, g.Latest, g.ByCommit, g.Assigns)
	rule := c.rule(t.Name, pick(c, group, group, group+".*"))
	rule.MaxDuration, rule.Page, rule.RestoreOffsets = pick(c, minute, 3*minute, 8*minute), c.happens(0.5), c.drawRestoreOffsets()
	return rule
}

// addRebuiltService adds a group of a random kind that reads a busy topic and a quiet one. Now and then its operator
// deletes it, so that it reads everything again.
func (c *chance) addRebuiltService() {
	busy, quiet := c.AddTopic("events", 1, byTime), c.AddTopic("rates", 1, sim.Overrides{ms: int64(day)})
	quiet.Partitions[0].Quiet = true
	c.Produce(quiet.Partitions[0], 10)
	consumers := []*sim.Consumer{c.AddConsumer("rebuilt", busy), c.AddConsumer("rebuilt", quiet)}
	byCommit, assigns, noEpoch := c.happens(0.5), c.happens(0.5), c.happens(0.3)
	for _, g := range consumers {
		g.ByCommit, g.Assigns, g.NoEpoch = byCommit, assigns && !byCommit, noEpoch
	}
	rule := c.rule("events|rates", pick(c, "rebuilt", "rebuilt.*"))
	rule.RestoreOffsets, rule.Caps.Age = model.MaybeOf(true, c.happens(0.7)), 2*day
	c.setRules(append(c.policy.Rules, rule)...)
	c.After(10*second-c.Elapsed(), func() { c.rebuild(consumers) })
}

// rebuild stops a group's consumers, deletes the group long before its offsets are due, and starts it again. It repeats.
func (c *chance) rebuild(consumers []*sim.Consumer) {
	each := func(do func(*sim.Consumer)) {
		for _, g := range consumers {
			do(g)
		}
	}
	c.unlessCalm(c.between(30*second, 2*minute), func() {
		each(c.Stop)
		stoppedAt := c.Now
		c.After(c.between(second, 30*second), func() {
			each(c.Delete)
			c.checker.deletedInUse[consumers[0].Group] = stoppedAt
			c.After(20*second, func() {
				delete(c.checker.deletedInUse, consumers[0].Group)
				each(func(g *sim.Consumer) { c.Read(g, 1000) })
				c.rebuild(consumers)
			})
		})
	})
}

// setEarlierValue sets a value that protect has written before, as a person does who takes it from the log. The
// original comes back a little later.
func (c *chance) setEarlierValue(t *sim.Topic) {
	written := slices.DeleteFunc(slices.Clone(t.Versions), func(v *sim.Version) bool { return !v.Ours(ms) })
	if len(written) == 0 || t.Config().Extended() || t.Config().Foreign {
		return
	}
	c.Set(t, ms, sim.Override(pick(c, written...).Overrides[ms]))
	c.checker.counts[earlierValues]++
	c.After(c.between(10*second, 30*second), func() { c.Set(t, ms, sim.Override(byTime[ms])) })
}

// drawTraffic makes the partitions busy or quiet. A quiet one gets a few records now and then, but none before time 0.
// They are more than two, which may count as transaction markers.
func (c *chance) drawTraffic(t *sim.Topic) {
	for i, p := range t.Partitions {
		if p.Quiet = c.happens(0.6); !p.Quiet {
			continue
		}
		produce := func() { c.Produce(p, model.Offset(3+c.IntN(10))) }
		if i == 0 { // a group is protected only where it has or had an offset
			c.After(5*second-c.Elapsed(), produce)
		}
		c.After(10*second-c.Elapsed(), func() { c.often(pick(c, 40*second, 2*minute), produce) })
	}
}

// outage stops or stalls a consumer, and lets it return. Another outage follows, perhaps at once.
func (c *chance) outage(g *sim.Consumer) {
	length := pick(c, c.between(20*second, 2*minute), c.between(2*minute, 4*minute))
	if c.happens(0.25) {
		c.Read(g, 0)
	} else {
		c.Stop(g)
		length = c.duringStop(g, length)
	}
	c.unlessCalm(length, func() {
		c.Read(g, pick[float64](c, 10, 1000))
		c.unlessCalm(pick(c, c.between(5*second, 20*second), c.between(minute, 2*minute)), func() { c.outage(g) })
	})
}

// unlessCalm does something after a wait, if the faults still go on.
func (c *chance) unlessCalm(wait model.Millis, do func()) {
	c.After(wait, func() {
		if !c.calm {
			do()
		}
	})
}

// duringStop lets an operator reset or delete a stopped group, or ends the stop just after the expiry. It returns how
// long the stop lasts.
func (c *chance) duringStop(g *sim.Consumer, length model.Millis) model.Millis {
	sometime := c.between(second, length)
	switch {
	case c.happens(0.2):
		c.unlessCalm(sometime, func() { c.shift(g) })
	case c.happens(0.25):
		c.unlessCalm(sometime, func() { c.Delete(g) })
	case g.HasOffset(0) && c.OffsetsRetention < troubled && c.happens(0.4):
		// After one tick, usually no poll sees the offsets missing.
		return max(0, c.ExpiryOf(g, 0).Sub(c.Now)) + pick(c, c.Tick, c.Tick, c.between(c.Tick, 2*c.Poll))
	}
	return length
}

// shift moves a stopped group's offsets back by a few records, as an operator does.
func (c *chance) shift(g *sim.Consumer) {
	for i, offset := range g.Offsets {
		if to := offset - 3; g.HasOffset(i) && !g.Running && to >= g.Topic.Partitions[i].Log.Start() && len(g.Skipped) == 0 {
			c.Reset(g, i, to)
			c.checker.topics[g.Topic].surprisedAt = c.Now // The next retention check may delete those records.
		}
	}
}

// restartOften keeps one instance running. Its successor knows only the state topic.
func (c *chance) restartOften() {
	p := c.start()
	c.maybeOften(3*minute, func() {
		p.stopping = true
		p = c.start()
	})
}
