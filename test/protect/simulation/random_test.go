package simulation

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	quickRuns, fullRuns = 16, 400

	// Faults go on for troubled. Then all groups catch up, and one instance has until settled to restore everything.
	troubled = 8 * minute
	settled  = troubled + 8*minute
)

func TestRandomRuns(t *testing.T) {
	wanted := []string{
		string(protect.AtRisk), string(protect.Recovered), string(protect.MaxDuration), waits,
		string(protect.LowDiskSpace), string(protect.Released), takeovers, lateRaises, lossyRestores, comparedPages, overwrittenRisk, oldValueRisk,
	}
	if tier.IsFull() { // these are rare
		wanted = append(wanted, string(protect.DefaultRaised), renewals, recommits, pagedLosses, seenSkips)
	}
	playSeeds(t, playRandom, wanted)
}

// playSeeds begins at the seed SEED, or 1. Each subtest is named after its seed. Some run must count each of wanted.
func playSeeds(t *testing.T, play func(*testing.T, uint64) *world, wanted []string) {
	first, runs := uint64(1), uint64(quickRuns)
	if tier.IsFull() {
		runs = fullRuns
	}
	if text := os.Getenv("SEED"); text != "" {
		var err error
		if first, err = strconv.ParseUint(text, 10, 64); err != nil {
			t.Fatal(err)
		}
	}
	var mu sync.Mutex
	var finished uint64
	counts := map[string]int{}
	t.Run("seed", func(t *testing.T) {
		for seed := first; seed < first+runs; seed++ {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				if os.Getenv("INVARIANT") == "" { // -failfast does not stop parallel tests
					t.Parallel()
				}
				w := play(t, seed)
				mu.Lock()
				defer mu.Unlock()
				finished++
				for name, n := range w.checker.counts {
					counts[name] += n
				}
			})
		}
	})
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%8d %s", counts[name], name)
	}
	for _, name := range wanted {
		if counts[name] == 0 && finished == runs {
			t.Errorf("no run had this: %s", name)
		}
	}
}

func TestRunsRepeat(t *testing.T) {
	t.Parallel()
	if !slices.Equal(playRandom(t, 1).Trace, playRandom(t, 1).Trace) {
		t.Error("two runs with one seed differ")
	}
}

// chance disturbs a world at random.
type chance struct {
	*world
	*rand.Rand
	calm bool
	// The probabilities of a crash, a pause and a foreign change at a call boundary, and of a failure of a call.
	// Each run leaves some at 0, so that the others are not always hidden by them.
	crashes, pauses, races, failures float64
	// holds is the probability that a change waits for the end of its extension.
	holds float64
}

func pick[T any](c *chance, options ...T) T { return options[c.IntN(len(options))] }

func (c *chance) happens(probability float64) bool { return !c.calm && c.Float64() < probability }

func (c *chance) between(least, most model.Millis) model.Millis {
	return least + model.Millis(c.Int64N(int64(most-least)))
}

// often repeats something at random intervals with a given mean, while faults go on.
func (c *chance) often(mean model.Millis, do func()) {
	c.After(1+model.Millis(c.ExpFloat64()*float64(mean)), func() {
		if !c.calm {
			do()
			c.often(mean, do)
		}
	})
}

// maybeOften is often in half of the runs.
func (c *chance) maybeOften(mean model.Millis, do func()) {
	if c.happens(0.5) {
		c.often(mean, do)
	}
}

func playRandom(t *testing.T, seed uint64) *world {
	c := &chance{Rand: rand.New(rand.NewPCG(seed, 0))}
	s := seconds
	s.Poll, s.Tick = pick(c, 2*second, 3*second), second
	s.Check, s.Configs = pick(c, second, 5*second), pick(c, s.Poll, minute)
	c.world = newWorld(t, s)
	c.populate()
	c.Until(0)
	c.disturbClients()
	c.disturbConfigs()
	c.disturbBrokers()
	c.disturbCalls()
	c.runProcesses()
	c.Until(troubled)
	c.settle()
	return c.world
}

func (c *chance) drawOverrides() sim.Overrides {
	return pick(c, byTime, bySize, byBoth, nil, nil, sim.Overrides{size: retentionBytes})
}

// populate adds two named topics and one that no rule names. The group billing reads all three, and two have another.
func (c *chance) populate() {
	c.OffsetsRetention = pick(c, c.OffsetsRetention, 100*second, 150*second)
	for i, name := range []string{"orders", "payments", "other"} {
		t := c.AddTopic(name, pick(c, 1, 1, 2), c.drawOverrides())
		c.AddConsumer("billing", t).Latest = c.happens(0.5)
		if i < 2 {
			c.AddConsumer(pick(c, "audit-", "guest-")+name, t)
		}
	}
	for _, b := range c.Brokers {
		b.Total = pick[model.Bytes](c, 20_000_000, 100_000_000, 100_000_000)
	}
	c.drawPolicy()
}

// drawRestoreOffsets returns true, false or no value.
func (c *chance) drawRestoreOffsets() model.Maybe[bool] {
	var unset model.Maybe[bool]
	return pick(c, model.Known(true), model.Known(true), model.Known(false), unset, unset)
}

func (c *chance) drawPolicy() {
	rules := []policy.Rule{c.rule(pick(c, "orders|payments", "orders|payments", "orders"), pick(c, "billing", "bill.*")), c.rule("orders|payments", "audit-.*")}
	for i := range rules {
		r, times := &rules[i], pick[int64](c, 2, 4, 4)
		r.Caps.Age, r.Caps.Size = model.Millis(times)*c.Retention, model.Bytes(times*retentionBytes)
		switch c.IntN(8) {
		case 0:
			r.Caps.Size = retentionBytes / 2
		case 1:
			r.Caps.Size = 0
		case 2:
			r.Caps.Age = 0
		}
		r.MaxDuration, r.Page, r.ReleaseAfter = pick(c, minute, 2*minute, 5*minute), c.IntN(5) > 0, pick(c, c.Poll, 10*second)
		r.RestoreOffsets = c.drawRestoreOffsets()
	}
	c.setRules(rules...)
}

// fallBehind makes some consumers stop, stall or slow down again and again, with at most a pause in between.
func (c *chance) fallBehind(consumers []*sim.Consumer, pause model.Millis) {
	each := func(do func(*sim.Consumer)) {
		for _, g := range consumers {
			do(g)
		}
	}
	read := func(factor float64) func(*sim.Consumer) { return func(g *sim.Consumer) { c.Read(g, factor) } }
	c.After(c.between(0, pause), func() {
		if c.calm {
			return
		}
		each(pick(c, c.Stop, c.Stop, read(0), read(0.3)))
		if c.happens(0.1) { // long before they could expire
			c.After(c.between(second, minute), func() { each(c.Delete) })
		}
		c.After(pick(c, c.between(70*second, 130*second), c.between(70*second, 190*second), c.between(minute, 5*minute)), func() {
			each(read(10))
			c.After(30*second, func() { c.fallBehind(consumers, pause) })
		})
	})
}

func (c *chance) disturbClients() {
	// Either billing stops as a whole, or it leaves its topics one by one.
	whole, together := c.happens(0.5), map[string][]*sim.Consumer{}
	for _, g := range c.Consumers {
		name := g.Group
		if !whole {
			name += "/" + g.Topic.Name
		}
		together[name] = append(together[name], g)
	}
	for _, name := range slices.Sorted(maps.Keys(together)) {
		c.fallBehind(together[name], pick(c, 20*second, minute, 5*minute))
	}
	c.maybeOften(4*minute, func() {
		g := c.AddConsumer(fmt.Sprint(pick(c, "audit-", "guest-"), len(c.Consumers)), pick(c, c.Topics...))
		c.Read(g, 3)
	})
	c.maybeOften(2*minute, func() {
		if t := pick(c, c.Topics...); t.Rate == c.Rate {
			c.Logf("%s surges", t.Name)
			t.Rate, c.checker.topics[t].surprisedAt = 3*t.Rate, c.Now
			c.After(20*second, func() { t.Rate = c.Rate })
		}
	})
}

// meddle makes a foreign change. Its values are round, unlike those of protect.
func (c *chance) meddle(t *sim.Topic) {
	switch c.IntN(6) {
	case 0, 1:
		c.Revert(t)
	case 2:
		c.Set(t, ms, pick(c, sim.Override(60_000), sim.Override(200_000), sim.Override(200_000), sim.Override(900_000), sim.Override(-1), topicconfig.Setting{}))
	case 3:
		c.Set(t, size, pick(c, sim.Override(700_000), sim.Override(2_000_000), sim.Override(-1), topicconfig.Setting{}))
	case 4:
		c.Create(t, c.drawOverrides())
	default:
		c.Create(t, t.Config().Overrides)
	}
}

func (c *chance) disturbConfigs() {
	c.maybeOften(2*minute, func() { c.meddle(pick(c, c.Topics...)) })
	c.maybeOften(minute, func() {
		c.SetDefault(ms, pick[int64](c, 110_000, 400_000, 400_000, -1))
		c.After(c.between(5*second, 20*second), func() { c.SetDefault(ms, pick[int64](c, 70_000, 90_000)) })
	})
}

func (c *chance) disturbBrokers() {
	c.maybeOften(3*minute, func() {
		if b := pick(c, c.Brokers...); !slices.ContainsFunc(c.Brokers, func(b *sim.Broker) bool { return b.Down }) {
			c.Logf("broker %d goes down", b.ID)
			b.Down = true
			c.After(c.between(second, 30*second), func() { b.Down = false })
		}
	})
	c.maybeOften(minute, func() {
		b := pick(c, c.Brokers...)
		c.LeaveFree(b, pick(c, 0.05, 0.09, 0.22))
		c.After(c.between(5*second, 40*second), func() { b.Other = 0 })
	})
	c.maybeOften(minute, func() {
		b := pick(c, c.Brokers...)
		b.Lag = pick[model.Millis](c, 20, 115, 115, 4*second)
		c.Logf("broker %d lags by %d ms", b.ID, b.Lag)
	})
}

func (c *chance) disturbCalls() {
	c.crashes, c.pauses, c.races, c.failures = pick(c, 0, 0.001), pick(c, 0, 0.0005, 0.001), pick(c, 0, 0.03), pick(c, 0, 0.005, 0.02)
	c.holds = pick(c, 0, 0.5)
	// The calls around a config change are few, and they matter most.
	weight := func(p *process, made call) float64 {
		switch {
		case made == alter:
			return 100
		case made == acquire || p.changing() != nil:
			return 20
		}
		return 1
	}
	c.faults.boundary = func(p *process, made call, after bool) {
		switch weight := weight(p, made); {
		case made == alter && !after && p.changing() != nil && p.changing().Config().Extended() && c.happens(c.holds):
			p.stopping = true // so that it is replaced
			for t, end := p.changing(), c.Now.Add(4*minute); t.Config().Extended() && c.Now < end; {
				p.pause(10 * second)
			}
		case c.happens(weight * c.crashes):
			p.crash()
		case c.happens(weight * c.pauses):
			p.pause(pick(c, c.between(100, 5*second), c.between(5*second, 30*second), c.between(30*second, 3*minute)))
		case p.changing() != nil && c.happens(c.races):
			c.meddle(p.changing())
			p.sleep(pick[model.Millis](c, 0, 200, 200)) // the brokers may show it before the next read
		}
	}
	c.faults.failure = func(p *process, made call) (failure, model.Millis) {
		if !c.happens(min(10, weight(p, made)) * c.failures) {
			return none, 0
		}
		return pick(c, refused, unheard, delayed), pick(c, c.between(1, 5*second), c.between(5*second, 2*minute))
	}
	var missing sim.Gaps
	c.faults.gaps = func() sim.Gaps { return missing }
	c.maybeOften(40*second, func() {
		t, g := pick(c, c.Topics...), pick(c, c.Consumers...)
		missing = pick(c, sim.Gaps{Topic: t}, sim.Gaps{Group: g.Group}, sim.Gaps{Group: g.Group, Unlisted: true})
		c.Logf("polls lack the topic %s: %t, the group %s: %t, the list: %t", t.Name, missing.Topic != nil, g.Group, missing.Group != "", missing.Unlisted)
		c.After(c.between(second, 40*second), func() { missing = sim.Gaps{} })
	})
}

// runProcesses keeps one or two instances running, and adds dry runs and subcommands.
func (c *chance) runProcesses() {
	instances := make([]*process, pick(c, 1, 2, 2))
	skewed := func(p *process) *process {
		p.skew = c.between(-maxSkew, maxSkew)
		return p
	}
	c.Every(c.Poll+137, func() {
		for i, p := range instances {
			if (p == nil || p.ended || p.stopping) && c.happens(0.6) {
				instances[i] = skewed(c.start())
			}
		}
	})
	c.maybeOften(3*minute, func() {
		if c.happens(0.5) {
			c.drawPolicy()
		}
		if p := pick(c, instances...); p != nil {
			p.stopping = true
		}
	})
	dryRun := func(start func() *process) *process {
		c.policy = new(*c.policy)
		c.policy.DryRun = true
		defer func() { c.setRules(c.policy.Rules...) }()
		return start()
	}
	release := func() *process {
		return skewed(c.release(pick(c, "", "orders"), c.happens(0.4), func([]protect.Outcome, error) {}))
	}
	c.maybeOften(minute, func() { release() })
	c.often(2*minute, func() {
		p := pick(c, c.inspect, func() *process { return dryRun(c.start) }, func() *process { return dryRun(release) })()
		c.After(10*second, func() { p.stopping = true })
	})
}

// settle ends the faults, and expects every topic to get its original back.
func (c *chance) settle() {
	c.calm = true
	c.Logf("the faults end")
	for _, p := range c.processes {
		p.stopping = true
	}
	for _, g := range c.Consumers {
		g.Latest = false
		c.Read(g, 30)
	}
	c.Until(troubled + 5*second)
	c.setRules(c.rule(".*", ".*"))
	p := c.start()
	c.Until(troubled + 20*second)
	c.rereadSkipped()
	for c.Until(troubled + 30*second); c.unsettled(p) != ""; c.Until(c.Elapsed() + c.Poll) {
		if c.Elapsed() > settled {
			c.checker.fail(0, "at the end %s", c.unsettled(p))
			return
		}
	}
}

// rereadSkipped does what an operator does to end the extensions that wait for skipped records.
func (c *chance) rereadSkipped() {
	for _, g := range c.Consumers {
		if !bytes.Contains(c.store.asOf(c.Now).values["topic/"+g.Topic.Name], []byte(`"skipped"`)) {
			continue
		}
		c.Logf("%s reads %s again", g.Group, g.Topic.Name)
		for i := range g.Offsets {
			c.Reset(g, i, g.Topic.Partitions[i].Log.Start())
		}
		c.After(2*c.Poll, func() { c.Read(g, 30) })
	}
}

// unsettled says what the last instance has yet to end, or returns "".
func (c *chance) unsettled(p *process) string {
	for _, t := range c.Topics {
		if t.Config().Extended() && !c.checker.topics[t].overwritten {
			return fmt.Sprintf("%s is extended: %+v", t.Name, p.status.Topics)
		}
	}
	for _, problem := range p.status.Problems {
		if problem.Reason != protect.Ended {
			return fmt.Sprintf("a problem remains: %+v", problem)
		}
	}
	return ""
}
