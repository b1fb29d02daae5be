package scenario

import (
	"cmp"
	"math"
	"math/rand"
	"slices"
	"strconv"
	"time"
)

// Compressed returns scenarios that compress days of traffic, consumers and incidents into minutes.
// retention must be at least a minute. The result is deterministic for a seed. Most incidents first
// occur within 1.5 retentions and then repeat.
func Compressed(retention time.Duration, seed int64) []Scenario {
	b := builder{retention: retention, every: max(retention/300, 100*time.Millisecond), commitEvery: max(retention/120, 500*time.Millisecond), history: 1.3}
	c := randomBuilder{b, rand.New(rand.NewSource(seed))}
	scenarios := []Scenario{
		b.stopped(), b.slow(), b.healthy(), b.idle(), b.size(), b.both(), b.appendTime(), b.backfill(), b.deleteRecords(), b.recreated(), b.noCommit(),
	}
	scenarios = append(scenarios, c.slowConsumers()...)
	scenarios = append(scenarios, c.traffic()...)
	scenarios = append(scenarios, c.segments()...)
	scenarios = append(scenarios, c.settings()...)
	return append(scenarios, c.consumerPatterns()...)
}

// randomBuilder builds scenarios with randomized parameters.
type randomBuilder struct {
	builder
	*rand.Rand
}

// rounds is the number of times that an incident repeats.
const rounds = 6

// jitter varies a fraction by up to 5 %.
func (c randomBuilder) jitter(fraction float64) float64 { return fraction * (0.95 + 0.1*c.Float64()) }

// withStoppingGroup adds a stopped group that starts behind the log end. With the period every, it
// is reset to the end, keeps up for a while and stops again. behind and every are in retentions.
func (c randomBuilder) withStoppingGroup(s Scenario, behind, every float64) Scenario {
	g := Group{Name: "stops", Kind: Memberless, Every: c.commitEvery, Behind: c.of(c.jitter(behind)), Loses: true}
	s.Groups = append(s.Groups, g)
	every = c.jitter(every)
	for i := range rounds {
		at := every*float64(i+1) - 0.1
		s.Events = append(s.Events, Event{c.of(at), Reset(g.Name, true)}, Event{c.of(at), ConsumeAt(g.Name, Keep)}, Event{c.of(at + 0.25), ConsumeAt(g.Name, 0)})
	}
	s.Events = sorted(s.Events)
	return s
}

// withSlowGroup adds a group that consumes at a fraction of the mean produce rate and resets to the
// log end after a loss. behind is its initial lag in retentions.
func (c randomBuilder) withSlowGroup(s Scenario, name string, rate, behind float64) Scenario {
	return c.with(s, Group{Name: name, ConsumptionRate: c.rate(c.jitter(rate)), Behind: c.of(c.jitter(behind)), ToEnd: true, Stuck: c.of(1.0 / 15), Loses: true})
}

func (c randomBuilder) slowConsumers() []Scenario {
	half := c.withSlowGroup(c.withSlowGroup(c.timed("slow-50"), "first", 0.5, 0.6), "second", 0.5, 0.2)
	four := c.withSlowGroup(c.withSlowGroup(c.timed("slow-80"), "first", 0.8, 0.8), "second", 0.8, 0.6)
	most := c.withSlowGroup(c.withSlowGroup(c.timed("slow-95"), "first", 0.95, 0.93), "second", 0.95, 0.87)
	size := c.withSlowGroup(c.withSlowGroup(c.sized("slow-size", 0.95), "half", 0.5, 0.5), "most", 0.8, 0.7)
	fine, coarse := c.sized("fine-size", 0.9), c.sized("coarse-size", 0.9)
	fine.Configs["internal.segment.bytes"] = strconv.Itoa(int(float64(c.retention/c.every) * recordBytes / 25))
	coarse.Configs["internal.segment.bytes"] = strconv.Itoa(int(float64(c.retention/c.every) * recordBytes / 4))
	fine, coarse = c.withSlowGroup(c.withStoppingGroup(fine, 0.4, 1.4), "slow", 0.6, 0.4), c.withSlowGroup(c.withStoppingGroup(coarse, 0.3, 1.6), "slow", 0.7, 0.3)
	members := c.with(c.sized("members-size", 0.85), keepingUp(Classic), keepingUp(Consumer),
		Group{Name: "slow", Kind: Consumer, ConsumptionRate: c.rate(0.7), Behind: c.of(0.5), Loses: true})
	return []Scenario{half, four, most, size, fine, coarse, members}
}

// periodic returns a Producer.Count with the period day. at maps a phase in [0, 1) to the mean
// records per tick.
func (c randomBuilder) periodic(day time.Duration, at func(phase float64) float64) func(time.Duration) int {
	return func(t time.Duration) int {
		phase := math.Mod(t.Seconds()/day.Seconds()+100, 1)
		// Stochastic rounding preserves the mean.
		return int(math.Floor(at(phase) + float64(hashed(int64(t/c.every)))/math.MaxUint32))
	}
}

// hashed returns a pseudo-random number determined by n.
func hashed(n int64) uint32 {
	x := uint64(n)*0x9e3779b97f4a7c15 + 0x94d049bb133111eb
	x ^= x >> 29
	x *= 0xbf58476d1ce4e5b9
	return uint32(x >> 32)
}

// bursts returns a Producer.Count of ten records in one tick out of thirty, and otherwise one.
func (c randomBuilder) bursts() func(time.Duration) int {
	salt := c.Int63n(1 << 30)
	return func(t time.Duration) int {
		if hashed(int64(t/c.every)+salt)%30 == 0 {
			return 10
		}
		return 1
	}
}

func (c randomBuilder) traffic() []Scenario {
	sine := func(phase float64) float64 { return 1 + 0.8*math.Sin(2*math.Pi*phase) }
	night := func(phase float64) float64 {
		if phase < 0.35 {
			return 0
		}
		return 1.5
	}
	var all []Scenario
	for _, s := range []Scenario{c.timed("bursts"), c.sized("bursts-size", 1.2)} {
		s.Producer.Count = c.bursts()
		all = append(all, c.withSlowGroup(c.withStoppingGroup(c.with(s, keepingUp(Memberless)), 0.3, 1.5), "slow", 0.9, 0.6))
	}
	for _, s := range []Scenario{c.timed("sine"), c.sized("sine-size", 0.9)} {
		s.Producer.Count = c.periodic(c.of(0.5), sine)
		all = append(all, c.withSlowGroup(c.withStoppingGroup(c.with(s, keepingUp(Memberless)), 0.4, 1.45), "slow", 0.7, 0.5))
	}
	idle := c.timed("night")
	idle.Producer.Count = c.periodic(c.of(0.7), night)
	all = append(all, c.withSlowGroup(c.withStoppingGroup(c.with(idle, keepingUp(Memberless)), 0.4, 1.45), "slow", 0.6, 0.5))
	// A consumer faster than the daily mean but slower than the peak.
	peak := c.timed("capacity")
	peak.Producer.Count = c.periodic(c.of(1), sine)
	return append(all, c.withSlowGroup(peak, "mean", 1.1, 0.1), c.transactions())
}

// transactions has a marker after every record.
func (c randomBuilder) transactions() Scenario {
	s := c.timed("transactions")
	s.Producer.Transactional, s.Producer.Every = true, 2*c.every
	s.Groups = nil
	s = c.withStoppingGroup(c.with(s, keepingUp(Memberless), keepingUp(Classic)), 0.4, 1.45)
	return c.with(s, Group{Name: "slow", ConsumptionRate: c.rate(0.7), Behind: c.of(0.3), ToEnd: true, Loses: true})
}

func (c randomBuilder) segments() []Scenario {
	giant, third, rolled := c.timed("giant"), c.timed("third"), c.timed("rolled-by-size")
	giant.Configs["segment.ms"] = millis(c.of(1.2))
	third.Configs["segment.ms"] = millis(c.of(1.0 / 3))
	delete(rolled.Configs, "segment.ms")
	rolled.Configs["internal.segment.bytes"] = strconv.Itoa(int(float64(c.retention/c.every) * recordBytes / 12))
	var all []Scenario
	for _, s := range []Scenario{c.withStoppingGroup(giant, 0.3, 2.6), c.withStoppingGroup(third, 0.3, 1.7), c.withStoppingGroup(rolled, 0.3, 1.45)} {
		all = append(all, c.withSlowGroup(s, "slow", 0.8, 0.7))
	}
	both := c.timed("compact-delete")
	both.Configs["cleanup.policy"] = "compact,delete"
	both.Producer.Every += 10 * time.Millisecond // keys derive from timestamps, and a round interval would use few of the 16
	return append(all, c.withStoppingGroup(c.with(both, keepingUp(Memberless)), 0.3, 1.5))
}

func (c randomBuilder) settings() []Scenario {
	future := c.withStoppingGroup(c.with(c.timed("future"), keepingUp(Memberless)), 0.5, 1.5)
	future.Events = sorted(append(future.Events, Event{c.of(0.4), TimestampsAhead(c.of(0.4))}))
	raised := c.withSlowGroup(c.withStoppingGroup(c.timed("raised"), 0.4, 1.9), "slow", 0.6, 0.4)
	raised.Events = sorted(append(raised.Events, Event{c.of(0.45), Configure(map[string]string{"retention.ms": millis(c.of(1.4))})}))
	lowered := c.withSlowGroup(c.withStoppingGroup(c.timed("lowered"), 0.3, 1.4), "slow", 0.6, 0.4)
	lowered.Events = sorted(append(lowered.Events, Event{c.of(0.55), Configure(map[string]string{"retention.ms": millis(c.of(0.75))})}))
	return []Scenario{future, raised, lowered}
}

func (c randomBuilder) consumerPatterns() []Scenario {
	return []Scenario{c.rolling(), c.killed(), c.stalls(), c.resets(), c.longCommits(), c.batches()}
}

// member returns a healthy group with the given number of members.
func member(name string, kind Kind, clients int, cooperative bool) Group {
	return Group{Name: name, Kind: kind, ConsumptionRate: Keep, Members: clients, Cooperative: cooperative, Healthy: true}
}

func (c randomBuilder) rolling() Scenario {
	s := c.with(c.timed("rolling"), member("eager", Classic, 2, false), member("cooperative", Classic, 2, true), member("served", Consumer, 2, false))
	for i := range rounds {
		at := 0.3 + float64(i)
		s.Events = append(s.Events, Event{c.of(at), Roll("eager", c.of(0.02))}, Event{c.of(at + 0.2), Roll("cooperative", c.of(0.02))}, Event{c.of(at + 0.4), Roll("served", c.of(0.02))})
	}
	return s
}

// killed has three crashed consumers: one restarts in time, one too late and one never.
func (c randomBuilder) killed() Scenario {
	late, soon, never := member("late", Classic, 1, false), member("soon", Consumer, 1, false), member("never", Classic, 1, false)
	late.Healthy, never.Healthy, late.Loses, never.Loses = false, false, true, true
	s := c.with(c.timed("killed"), late, soon, never)
	s.Events = []Event{{c.of(0.2), Kill("late")}, {c.of(0.3), Kill("soon")}, {c.of(0.4), Kill("never")}, {c.of(0.8), Join("soon")}, {c.of(1.45), Join("late")}}
	for i := range rounds {
		at := 2.5 + 2*float64(i)
		s.Events = append(s.Events, Event{c.of(at), Kill("soon")}, Event{c.of(at + 0.1), Kill("late")}, Event{c.of(at + 0.5), Join("soon")}, Event{c.of(at + 1.3), Join("late")})
	}
	return s
}

// stalls has two groups that stall and then catch up, one in time and one too late.
func (c randomBuilder) stalls() Scenario {
	quick := c.rate(2.5)
	s := c.with(c.timed("stalls"),
		Group{Name: "makes-it", ConsumptionRate: quick, Healthy: true}, Group{Name: "fails", ConsumptionRate: quick, Loses: true, ToEnd: true})
	for i := range rounds {
		at := 0.1 + 1.9*float64(i)
		s.Events = append(s.Events,
			Event{c.of(at), ConsumeAt("makes-it", 0)}, Event{c.of(at + 0.05), ConsumeAt("fails", 0)},
			Event{c.of(at + 0.65), ConsumeAt("makes-it", quick)}, Event{c.of(at + 1.25), ConsumeAt("fails", quick)})
	}
	return s
}

// resets has groups that are reset to the log start or end. One of them never consumes.
func (c randomBuilder) resets() Scenario {
	s := c.with(c.timed("resets"), Group{Name: "earliest", ConsumptionRate: c.rate(3), Behind: c.of(0.02)}, Group{Name: "latest", ConsumptionRate: c.rate(0.4), Behind: c.of(0.2)}, Group{Name: "jumps", Behind: c.of(0.3), Loses: true})
	for i := range rounds {
		at := 0.5 + 1.1*float64(i)
		s.Events = append(s.Events, Event{c.of(at), Reset("earliest", false)}, Event{c.of(at + 0.1), Reset("latest", true)}, Event{c.of(1.35 * float64(i+1)), Reset("jumps", true)})
	}
	s.Events = sorted(s.Events)
	return s
}

func (c randomBuilder) longCommits() Scenario {
	s := c.with(c.timed("long-commits"),
		Group{Name: "keeps", ConsumptionRate: Keep, Every: c.of(1.0 / 12)},
		Group{Name: "slow", ConsumptionRate: c.rate(c.jitter(0.5)), Every: c.of(1.0 / 20), Behind: c.of(0.4), ToEnd: true, Loses: true},
		Group{Name: "stalls", ConsumptionRate: Keep, Every: c.of(1.0 / 20), Loses: true})
	s.Events = []Event{{c.of(0.25), ConsumeAt("stalls", 0)}}
	return s
}

// batches has two batch consumers. One always runs on time; the other skips six runs after every
// five and loses records.
func (c randomBuilder) batches() Scenario {
	period, skipped := c.of(0.25), c.of(0.3)
	runs := func(every time.Duration, last int) func(time.Duration) bool {
		return func(at time.Duration) bool {
			n, within := at/every, at%every
			return within < c.of(0.06) && (last == 0 || int(n)%(last+6) < last)
		}
	}
	return c.with(c.timed("batches"),
		Group{Name: "on-time", ConsumptionRate: c.rate(8), Behind: c.of(0.1), Runs: runs(period, 0), Healthy: true},
		Group{Name: "skips", ConsumptionRate: c.rate(8), Behind: c.of(0.1), Runs: runs(skipped, 5), ToEnd: true, Loses: true})
}

// sorted sorts events by time.
func sorted(events []Event) []Event {
	slices.SortStableFunc(events, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
	return events
}
