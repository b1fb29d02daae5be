package predictor_test

import (
	"math/rand"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// states polls like pollRange and returns the states of group "g" without consecutive repeats; 0 is
// unknown.
func (s *fixture) states(from, to model.Millis, set func(t model.Millis)) (states []forecast.State) {
	for t := from; t <= to; t += s.poll {
		s.pollRange(t, t, set)
		state, _ := s.forecast("g").State.Get()
		if len(states) == 0 || states[len(states)-1] != state {
			states = append(states, state)
		}
	}
	return states
}

func wantStates(t *testing.T, got []forecast.State, want ...forecast.State) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("states were %v, want %v", got, want)
	}
}

// produceUntil sets the log end of busyLog at t.
func (s *fixture) produceUntil(t model.Millis) { s.end = model.Offset((t + 10*hour) / second) }

// One commit gives no rate. Ending the stall on it would make the forecast flap.
func TestStalledUntilTheSecondCommit(t *testing.T) {
	s, g := busyLog(t)
	s.follow(g, 0, 20*minute, 5000)
	wantStates(t, s.states(20*minute+pollInterval, hour, func(t model.Millis) {
		s.produceUntil(t)
		if t >= 40*minute {
			g.committed += 60
		}
	}), forecast.Progressing, forecast.Stalled, forecast.Progressing)
	f := s.forecast("g")
	if rate, ok := f.Pace.Rate.Get(); !ok || rate < 1.9 || rate > 2.1 {
		t.Errorf("consumption rate is %v/s (known %v), want 2, the rate since the stall", rate, ok)
	}
	s.follow(g, hour+pollInterval, hour+20*minute, 5000)
	s.states(hour+20*minute+pollInterval, hour+40*minute, s.produceUntil)
	g.committed += 60
	s.states(hour+40*minute+pollInterval, hour+40*minute+pollInterval, s.produceUntil)
	s.forecast("g").wantState(forecast.Stalled)
	if f := s.forecast("g"); f.AtItsRate.At != f.Stopped() {
		t.Errorf("after one commit the loss is %v, want Stopped %v", f.AtItsRate.At, f.Stopped())
	}
}

// Waiting at the log end is never a stall. The timeout starts when records arrive.
func TestStallTimeoutStartsWithLag(t *testing.T) {
	s, g := busyLog(t)
	s.follow(g, 0, 20*minute, 0)
	still := func(model.Millis) {}
	wantStates(t, s.states(20*minute+pollInterval, 5*hour, still), forecast.CaughtUp)
	s.end += 100
	states := s.states(5*hour+pollInterval, 5*hour+20*minute, still)
	wantStates(t, states[len(states)-1:], forecast.Stalled)
	if len(states) < 2 || states[0] == forecast.Stalled {
		t.Errorf("states were %v, want another state before Stalled", states)
	}
}

// From the third observed commit on, a ten-minute commit interval does not count as a stall.
func TestCommitsEveryTenMinutes(t *testing.T) {
	s, g := busyLog(t)
	states := s.states(0, 5*hour, func(t model.Millis) {
		s.produceUntil(t)
		if (t+2*minute)%(10*minute) == 0 {
			g.committed = s.end - 9000
		}
		if t == 0 {
			g.committed = s.end - 9300
		}
	})
	if last := states[len(states)-1]; last != forecast.Progressing || len(states) > 5 {
		t.Errorf("states were %v", states)
	}
	f := s.forecast("g")
	if rate, ok := f.Pace.Rate.Get(); !ok || rate < 0.99 || rate > 1.01 {
		t.Errorf("consumption rate is %v/s (known %v), want 1", rate, ok)
	}
}

// After a rewind, a consumer may briefly read much faster than it can sustain. A rate needs four
// polls and two commit intervals.
func TestNoRateJustAfterARewind(t *testing.T) {
	for _, gap := range []model.Millis{pollInterval, 4 * pollInterval} {
		s, g := busyLog(t)
		s.pollRange(0, hour, func(t model.Millis) {
			s.produceUntil(t)
			if t%gap == 0 {
				g.committed = s.end - 500
			}
		})
		g.committed -= 20_000
		rewoundFor := model.Millis(0)
		s.pollRange(hour+pollInterval, hour+20*minute, func(t model.Millis) {
			s.produceUntil(t)
			if state, _ := s.forecast("g").State.Get(); rewoundFor == 0 && t > hour+2*pollInterval && state != forecast.Rewound {
				rewoundFor = t - pollInterval - hour - pollInterval
			}
			if t > hour+pollInterval && t%gap == 0 {
				g.committed += 100 * model.Offset(gap/pollInterval)
			}
		})
		if least := max(4*pollInterval, 2*gap); rewoundFor < least || rewoundFor > least+2*gap {
			t.Errorf("commits every %v: left state Rewound %v after the rewind, want %v", gap.Duration(), rewoundFor.Duration(), least.Duration())
		}
	}
}

// A group that is back at the log end needs no new rate.
func TestRewindEndsAtTheLogEnd(t *testing.T) {
	s, g := busyLog(t)
	s.follow(g, 0, 20*minute, 0)
	g.committed--
	s.pollAt(20*minute + pollInterval)
	s.forecast("g").wantState(forecast.Rewound)
	g.committed++
	s.pollAt(21*minute + pollInterval)
	s.forecast("g").wantState(forecast.CaughtUp)
}

// The lag oscillates around the threshold for CaughtUp.
func TestCaughtUpDoesNotFlap(t *testing.T) {
	s, g := busyLog(t)
	s.follow(g, 0, 20*minute, 30)
	wantStates(t, s.states(20*minute+pollInterval, 2*hour, func(t model.Millis) {
		s.produceUntil(t)
		g.committed = max(g.committed, s.end-60+5*model.Offset(t/pollInterval%3-1))
	}), forecast.CaughtUp)
	s.follow(g, 2*hour+pollInterval, 3*hour, 90)
	s.forecast("g").wantState(forecast.Progressing)
}

// With one poll a day, the offset history spans months.
func TestConsumptionRateOverMonths(t *testing.T) {
	s := newFixtureWithPoll(t, settings(300*day, -1, day), day)
	s.maxTimestamp = evenTimestamps(0, minute)
	g := s.addGroup("g", 0)
	s.pollRange(100*day, 200*day, func(t model.Millis) {
		s.end = model.Offset(t / minute)
		g.committed = s.end/2 + 7
	})
	f := s.forecast("g")
	if rate, ok := f.Pace.Rate.Get(); !ok || rate < 0.0083 || rate > 0.0084 {
		t.Errorf("consumption rate is %v/s (known %v), want one in two minutes", rate, ok)
	}
	if loss := f.lossInstant(); loss == model.Forever {
		t.Error("no loss is forecast")
	}
}

// If the consumption rate equals the produce rate within its error, no loss is forecast, but
// Earliest is finite.
func TestConsumptionRateCloseToTheProduceRate(t *testing.T) {
	for _, c := range []struct {
		speed float64
		loss  bool
	}{{0.99, false}, {1, false}, {1.01, false}, {0.7, true}} {
		random := rand.New(rand.NewSource(3))
		s, g := busyLog(t)
		read := 33_000.0
		seen := 0
		s.pollRange(0, 4*hour, func(now model.Millis) {
			s.produceUntil(now)
			read += 30 * max(0, c.speed+0.5*random.NormFloat64())
			g.committed = model.Offset(read)
			if now > 2*hour && (s.forecast("g").lossInstant() != model.Forever) == c.loss {
				seen++
			}
		})
		f := s.forecast("g")
		f.wantState(forecast.Progressing)
		if all := int(2 * hour / pollInterval); seen < all*9/10 {
			t.Errorf("at %v times the produce rate, loss forecast was %v in %d of %d polls, want 90 %%", c.speed, c.loss, seen, all)
		}
		if early, ok := f.AtItsRate.Earliest.Get(); !ok || early == model.Forever {
			t.Errorf("at %v times the produce rate, Earliest is %v, want a finite time", c.speed, f.AtItsRate.Earliest)
		}
	}
}

// A group that escapes retention reports its smallest margin. This one starts 18 h behind with 24 h
// of retention and reads at three times the produce rate.
func TestClosestApproach(t *testing.T) {
	s, g := busyLog(t)
	s.maxTimestamp = evenTimestamps(-24*hour, second)
	s.settings.RetentionMs = 24 * hour
	s.pollRange(0, hour, func(t model.Millis) {
		s.end = model.Offset((t + 24*hour) / second)
		g.committed = 6*3600 + 3*model.Offset(t/second)
	})
	f := s.forecast("g")
	f.wantNever("loss", f.AtItsRate.At)
	// The next unread record is now 16 h old, and its segment ends at most an hour later.
	if left, ok := f.AtItsRate.Closest.Get(); !ok || left < 7*hour || left > 9*hour+5*minute {
		t.Errorf("Closest is %v (known %v), want about 8h", left.Duration(), ok)
	}
	s.pollRange(hour+pollInterval, 2*hour, func(t model.Millis) {
		s.end = model.Offset((t + 24*hour) / second)
		g.committed = s.end - 20
	})
	f = s.forecast("g")
	f.wantState(forecast.CaughtUp)
	if left, ok := f.AtItsRate.Closest.Get(); !ok || left < 24*hour || left > 25*hour+10*minute {
		t.Errorf("caught up, Closest is %v (known %v), want the time until Stopped", left.Duration(), ok)
	}
	g.committed = s.end
	s.pollAt(2*hour + pollInterval)
	if f := s.forecast("g"); f.AtItsRate.Closest.IsKnown() {
		t.Errorf("with nothing unread Closest is %v", f.AtItsRate.Closest)
	}
}

// The first commit interval is only partly observed. A group that commits hourly is Progressing
// from its second commit on.
func TestPartlyObservedCommitInterval(t *testing.T) {
	s, g := busyLog(t)
	s.pollRange(0, 90*minute, func(t model.Millis) {
		s.produceUntil(t)
		if t == 0 || (t+35*minute)%hour == 0 {
			g.committed = s.end - 20_000
		}
	})
	s.forecast("g").wantState(forecast.Progressing)
}
