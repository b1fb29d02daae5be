package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/tier"
)

// busyLog has a day of retention, one record per second since t=-10 h, and a group at offset 0.
func busyLog(t *testing.T) (*fixture, *fakeGroup) {
	s := newFixture(t, settings(day, -1, hour))
	s.maxTimestamp = evenTimestamps(-10*hour, second)
	return s, s.addGroup("g", 0)
}

// follow polls throughout [from, to] while the group keeps a constant lag.
func (s *fixture) follow(g *fakeGroup, from, to model.Millis, behind model.Offset) {
	s.pollRange(from, to, func(t model.Millis) {
		s.end = model.Offset((t + 10*hour) / second)
		g.committed = s.end - behind
	})
}

func TestStatesAtTheFirstPoll(t *testing.T) {
	for _, c := range []struct {
		name      string
		group     fakeGroup
		want      forecast.State // 0: unknown
		committed model.Offset
	}{
		{"behind", fakeGroup{state: "Stable", proto: "consumer"}, 0, 500},
		{"rebalancing", fakeGroup{state: "PreparingRebalance", proto: "consumer"}, 0, 500},
		{"only commits", fakeGroup{state: "Empty"}, 0, 500},
		{"no members", fakeGroup{state: "Empty", proto: "consumer"}, forecast.Empty, 500},
		{"at the end", fakeGroup{state: "Stable", proto: "consumer"}, forecast.CaughtUp, 1000},
		{"below the start", fakeGroup{state: "Stable", proto: "consumer"}, forecast.Lost, 50},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, _ := busyLog(t)
			g := c.group
			g.committed = c.committed
			s.groups["g"] = &g
			s.start, s.end = 100, 1000
			s.pollAt(0)
			if c.want == 0 {
				if state, ok := s.forecast("g").State.Get(); ok {
					t.Errorf("state is %v", state)
				}
				return
			}
			s.forecast("g").wantState(c.want)
		})
	}
}

func TestLagWithinACommitIntervalIsCaughtUp(t *testing.T) {
	s, g := busyLog(t)
	s.follow(g, 0, 20*minute, 10)
	s.forecast("g").wantState(forecast.CaughtUp)
	s.forecast("g").wantNever("loss", s.forecast("g").AtItsRate.At)
}

func TestProgressingThenStalledThenEmpty(t *testing.T) {
	s, g := busyLog(t)
	s.follow(g, 0, 20*minute, 5000)
	s.forecast("g").wantState(forecast.Progressing)
	g.state = "PreparingRebalance"
	s.follow(g, 20*minute+pollInterval, 21*minute, 5000)
	s.forecast("g").wantState(forecast.Rebalancing)
	g.state = "Stable"
	stays := func(t model.Millis) { s.end = model.Offset((t + 10*hour) / second) }
	s.pollRange(21*minute+pollInterval, 30*minute, stays)
	s.forecast("g").wantState(forecast.Stalled)
	g.state = "Empty"
	s.pollRange(30*minute+pollInterval, 31*minute, stays)
	s.forecast("g").wantState(forecast.Empty)
	g.committed = s.end
	s.pollAt(32 * minute)
	s.forecast("g").wantState(forecast.Empty)
}

// A group with manual assignment never has members, so only its commits show activity.
func TestCommitOnlyGroupIsProgressing(t *testing.T) {
	s, g := busyLog(t)
	g.state, g.proto = "Empty", ""
	s.follow(g, 0, 20*minute, 5000)
	s.forecast("g").wantState(forecast.Progressing)
}

func TestRewindEndsWithProgressOrTheStallTimeout(t *testing.T) {
	for _, moves := range []bool{true, false} {
		s, g := busyLog(t)
		s.follow(g, 0, 20*minute, 100)
		g.committed -= 20_000
		s.pollAt(20*minute + pollInterval)
		f := s.forecast("g")
		f.wantState(forecast.Rewound)
		f.wantUnknown(forecast.NotEnoughHistory)
		if !f.Stopped().IsKnown() || !f.IfStopped.Floor.IsKnown() {
			t.Errorf("Stopped %v, floor %v of a rewound group", f.Stopped(), f.IfStopped.Floor)
		}
		if moves {
			s.pollRange(21*minute, 30*minute, func(t model.Millis) {
				s.end = model.Offset((t + 10*hour) / second)
				g.committed += 100
			})
			s.forecast("g").wantState(forecast.Progressing)
			continue
		}
		s.pollRange(21*minute, 40*minute, func(t model.Millis) { s.end = model.Offset((t + 10*hour) / second) })
		f = s.forecast("g")
		f.wantState(forecast.Stalled)
		if f.lossInstant() == 0 || f.AtItsRate.At != f.Stopped() {
			t.Errorf("loss %v of a stalled group differs from Stopped %v", f.AtItsRate.At, f.Stopped())
		}
	}
}

// A group with an unknown commit interval may be between commits. If a stall would page, the
// timeout is 1/32 of retention or half the time left.
func TestStallTimeoutWithAnUnknownCommitInterval(t *testing.T) {
	for _, c := range []struct {
		name       string
		written    model.Millis // timestamp of the next unread record
		from, upTo model.Millis // when the state must become Stalled
	}{
		{"far from the end", -10 * hour, 5 * minute, 6 * minute},
		{"four hours from it", -20 * hour, 45 * minute, 46 * minute},
		{"near it", -23*hour - 50*minute, 10 * minute, 11 * minute}, // its segment expires in 20 minutes
	} {
		s := newFixture(t, settings(day, -1, 20*minute))
		s.maxTimestamp = evenTimestamps(-24*hour, second)
		s.addGroup("g", model.Offset((c.written+24*hour)/second))
		stalledAt := model.Millis(0)
		s.pollRange(0, 50*minute, func(at model.Millis) {
			s.end = model.Offset((at + 24*hour) / second)
			if s.report == nil || stalledAt > 0 {
				return
			}
			if f := s.forecast("g"); f.AtItsRate.At.IsKnown() {
				f.wantState(forecast.Stalled)
				stalledAt = at - pollInterval // the report is from the previous poll
			} else {
				f.wantUnknown(forecast.NotEnoughHistory)
			}
		})
		if stalledAt < c.from || stalledAt > c.upTo {
			t.Errorf("%s: stalled after %v, want %v to %v", c.name, stalledAt.Duration(), c.from.Duration(), c.upTo.Duration())
		}
	}
}

// If retention.bytes holds only an hour of records, five minutes are too long to wait for a first
// commit.
func TestStallTimeoutScalesWithEffectiveRetention(t *testing.T) {
	for _, c := range []struct {
		name  string
		age   model.Millis
		limit model.Bytes
		at    model.Millis // when the state must become Stalled
	}{
		{"an hour by size", -1, 3600 * kib, 2*minute + pollInterval},
		{"an hour by size, a week by time", 7 * day, 3600 * kib, 2*minute + pollInterval},
		{"a day by size", -1, 86_400 * kib, 5*minute + pollInterval},
		{"an hour by time, a day by size", hour, 86_400 * kib, 2*minute + pollInterval},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newFixture(t, settings(c.age, c.limit, hour))
			s.recordSize, s.maxTimestamp = kib, evenTimestamps(-30*minute, second)
			s.addGroup("g", 1500)
			s.pollRange(0, c.at-pollInterval, func(t model.Millis) { s.end = model.Offset((t + 30*minute) / second) })
			if state, ok := s.forecast("g").State.Get(); ok {
				t.Errorf("state is %v too early", state)
			}
			s.pollRange(c.at, c.at, func(t model.Millis) { s.end = model.Offset((t + 30*minute) / second) })
			f := s.forecast("g")
			f.wantState(forecast.Stalled)
			if f.lossInstant() == 0 || f.AtItsRate.At != f.Stopped() {
				t.Errorf("loss %v differs from Stopped %v", f.AtItsRate.At, f.Stopped())
			}
		})
	}
}

// After an offset reset without members, Loss equals Stopped for the new offset at once.
func TestResetOfAnEmptyGroup(t *testing.T) {
	s, g := busyLog(t)
	g.state = "Empty"
	s.follow(g, 0, 0, 100)
	s.pollRange(pollInterval, 10*minute, func(t model.Millis) { s.end = model.Offset((t + 10*hour) / second) })
	g.committed -= 20_000
	s.pollAt(10*minute + pollInterval)
	f := s.forecast("g")
	f.wantState(forecast.Rewound)
	if f.lossInstant() == 0 || f.AtItsRate.At != f.Stopped() {
		t.Errorf("loss %v differs from Stopped %v", f.AtItsRate.At, f.Stopped())
	}
}

// Commits below the log start keep the pair in state Lost, even one offset below it.
func TestLostUntilACommitAtTheLogStart(t *testing.T) {
	s, g := busyLog(t)
	s.end, g.committed = 1000, 0
	s.pollAt(0)
	s.start = 500
	for i, committed := range []model.Offset{0, 300, 499} {
		g.committed = committed
		s.pollAt(pollInterval * model.Millis(i+1))
		s.forecast("g").wantState(forecast.Lost)
		s.forecast("g").wantBetween("loss", s.forecast("g").AtItsRate.At, pollInterval, pollInterval)
		s.forecast("g").wantLagAndLost(500, 500)
	}
	g.committed = 500
	s.pollAt(10 * pollInterval)
	s.forecast("g").wantNotLost()
	s.forecast("g").wantLagAndLost(500, 500)
}

// Lost overrides an empty log, unlimited retention and an Empty group.
func TestLostTakesPrecedence(t *testing.T) {
	s, g := busyLog(t)
	g.committed = 0
	s.end, s.start = 1000, 0
	s.pollAt(0)
	s.start = 500
	s.pollAt(pollInterval)
	for i, change := range []func(){
		func() { s.start = 1000 },
		func() { s.settings.RetentionMs = -1 },
		func() { g.state = "Empty" },
	} {
		change()
		s.pollAt(pollInterval * model.Millis(i+2))
		f := s.forecast("g")
		f.wantState(forecast.Lost)
		for what, at := range map[string]model.Maybe[model.Instant]{
			"floor": f.IfStopped.Floor, "stopped": f.Stopped(), "earliest": f.AtItsRate.Earliest, "loss": f.AtItsRate.At, "latest": f.AtItsRate.Latest} {
			f.wantBetween(what, at, pollInterval, pollInterval)
		}
		if used, ok := f.Backlog.Used.Get(); !ok || used < 1 {
			t.Errorf("used ratio %v (known %v) of a lost pair", used, ok)
		}
	}
	g.committed = 1000
	s.pollAt(10 * pollInterval)
	s.forecast("g").wantNotLost()
	s.forecast("g").wantNever("loss", s.forecast("g").AtItsRate.At)
}

// The log start has passed a stale committed offset. The group may have moved since, so the
// forecast is unknown.
func TestStaleCommitBelowANewLogStart(t *testing.T) {
	s, g := busyLog(t)
	s.follow(g, 0, 20*minute, 5000)
	behind := g.committed
	s.editSnapshot = func(snap *model.Snapshot) {
		snap.Groups["g"].Offsets.Put(key, model.ReadAt(model.Commit{Offset: behind}, epoch.Add(20*minute)))
	}
	s.start = behind + 500
	s.pollAt(20*minute + pollInterval)
	f := s.forecast("g")
	f.wantUnknown(forecast.Unreadable)
	if f.IfStopped.Floor.IsKnown() || f.Stopped().IsKnown() || f.State.IsKnown() {
		t.Errorf("floor %v, Stopped %v, state %v for a stale commit below the log start, want all unknown", f.IfStopped.Floor, f.Stopped(), f.State)
	}
	s.editSnapshot, g.committed = nil, behind+600
	s.pollAt(21*minute + pollInterval)
	s.forecast("g").wantState(forecast.Progressing)
}

// Resets to the log end that are further apart than retention.ms are not a safe commit interval.
func TestRareResetsAreNotACommitInterval(t *testing.T) {
	tier.Run(t)
	s, g := busyLog(t)
	produced := func(t model.Millis) {
		s.end = model.Offset((t + 10*hour) / second)
		s.start = max(0, model.Offset((t+10*hour-day)/second))
	}
	const every, short = 30 * hour, 380
	for i := range model.Millis(4) {
		produced(i * every)
		g.committed = s.end - short
		until := (i+1)*every - s.poll
		if i == 3 {
			until = i*every + 13*hour
		}
		s.pollRange(i*every, until, produced)
	}
	f := s.forecast("g")
	f.wantState(forecast.Stalled)
	loss, ok := f.AtItsRate.At.Get()
	if !ok || loss == model.Forever {
		t.Errorf("13 hours after its last commit, at a day of retention, its loss is %v", f.AtItsRate.At)
	}
}
