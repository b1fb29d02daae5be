package predictor_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// nightlyJob is a group that reads its whole backlog in the hour after midnight, from a log that
// gets one record per second. It has members only while it runs.
type nightlyJob struct {
	*fixture
	g *fakeGroup
	// skips holds the nights without a run.
	skips map[int]bool
	// endDeviation is added to the log end offset; it may be nil.
	endDeviation func(t model.Millis) float64
}

func newNightlyJob(t *testing.T, retention model.Millis) *nightlyJob {
	return newNightlyJobWith(t, settings(retention, -1, hour))
}

func newNightlyJobWith(t *testing.T, set model.Settings) *nightlyJob {
	s := newFixtureWithPoll(t, set, 5*minute)
	s.maxTimestamp = evenTimestamps(-60*hour, second)
	n := &nightlyJob{fixture: s, g: s.addGroup("g", 60*3600), skips: map[int]bool{}}
	n.g.state = "Empty"
	return n
}

// run polls from from to to. check runs before each poll and sees the previous report.
func (n *nightlyJob) run(from, to model.Millis, check func(t model.Millis)) {
	n.pollRange(from, to, func(t model.Millis) {
		n.end = model.Offset((t + 60*hour) / second)
		if n.endDeviation != nil {
			n.end += model.Offset(n.endDeviation(t))
		}
		n.start = max(0, n.end-model.Offset(41*hour/second))
		n.g.state = "Empty"
		if night, at := int(t/day), t%day; at <= hour && !n.skips[night] {
			n.g.state = "Stable"
			n.g.committed = max(n.g.committed, n.end-model.Offset((hour-at)*23/second))
		}
		if len(n.pairs()) > 0 {
			check(t)
		}
	})
}

func (n *nightlyJob) pairs() []forecast.Pair {
	if n.report == nil {
		return nil
	}
	return reporttest.Pairs(n.report)
}

func ignore(model.Millis) {}

// No loss is forecast for a job that is on schedule, during or between runs.
func TestNightlyJobOnTime(t *testing.T) {
	n := newNightlyJob(t, 40*hour)
	n.run(0, 2*day+hour, ignore)
	n.run(2*day+hour+5*minute, 6*day, func(model.Millis) {
		f := n.forecast("g")
		if lag, _ := f.Lag().Get(); lag == 0 {
			return
		}
		f.wantState(forecast.Batch)
		f.wantNever("loss", f.AtItsRate.At)
		f.wantNever("latest", f.AtItsRate.Latest)
		if at, ok := f.AtItsRate.Earliest.Get(); !ok || at == model.Forever {
			t.Errorf("earliest is %v, want a finite time because the next run may be missed", f.AtItsRate.Earliest)
		}
	})
}

// One observed run gives the period if the timestamp at the committed offset dates the previous
// run.
func TestRunBeforeTheFirstPollCounts(t *testing.T) {
	n := newNightlyJob(t, 40*hour)
	n.g.committed = 37 * 3600 // written when the previous day's run ended
	n.run(-12*hour, hour+5*minute, ignore)
	n.run(hour+10*minute, 3*day, func(model.Millis) {
		f := n.forecast("g")
		f.wantState(forecast.Batch)
		f.wantNever("loss", f.AtItsRate.At)
	})
}

// Two runs establish a schedule only if the group then has no members and no backlog; otherwise it
// may have failed. A missed third run must produce a loss forecast.
func TestTwoCompletedRunsEstablishASchedule(t *testing.T) {
	for _, c := range []struct {
		name   string
		state  string
		unread model.Offset // when the second run ends
		want   forecast.State
	}{
		{"completed", "Empty", 0, forecast.Batch},
		{"with members", "Stable", 0, forecast.Stalled},
		{"something unread", "Empty", 30_000, forecast.Empty},
	} {
		n := newNightlyJob(t, 40*hour)
		n.g.committed = 30 * 3600
		n.skips[2] = true
		n.run(-5*minute, day+30*minute, ignore)
		if c.unread > 0 {
			n.skips[1] = true // the second run aborts
		}
		n.run(day+35*minute, 2*day, func(at model.Millis) {
			n.g.state = c.state
			if at < day+2*hour {
				return
			}
			f := n.forecast("g")
			if state, _ := f.State.Get(); state != c.want && at < 2*day-5*minute {
				t.Fatalf("%s: state %v at %v", c.name, state, at.Duration())
			}
			if safe := f.lossInstant() == model.Forever; safe != (c.want == forecast.Batch) {
				t.Fatalf("%s: loss is %v at %v", c.name, f.AtItsRate.At, at.Duration())
			}
		})
		n.run(2*day+5*minute, 2*day+8*hour, ignore)
		if n.forecast("g").lossInstant() == model.Forever {
			t.Errorf("%s: no loss forecast after a missed run", c.name)
		}
	}
}

// Under retention.bytes with a varying byte rate, a run expected before the deletion counts as in
// time, although that is not certain.
func TestNightlyJobUnderASizeLimit(t *testing.T) {
	set := settings(-1, 33*3600*1000, hour)
	n := newNightlyJobWith(t, set)
	n.recordSize = 1000
	n.endDeviation = func(t model.Millis) float64 { return 2600 * math.Sin(2*math.Pi*float64(t)/float64(5*hour)) }
	n.run(0, 3*day, ignore)
	n.run(3*day+5*minute, 6*day, func(model.Millis) {
		f := n.forecast("g")
		f.wantState(forecast.Batch)
		f.wantNever("loss", f.AtItsRate.At)
	})
}

// After a missed run, the loss is forecast before half of the remaining time has passed. The stall
// timeout follows from the job's period.
func TestNightlyJobSkipped(t *testing.T) {
	n := newNightlyJob(t, 40*hour)
	n.skips[5] = true
	n.run(0, 5*day, ignore)
	due := 5 * day // start of the missed run
	forecastAfter, stalled := model.Millis(0), model.Millis(0)
	n.run(due+5*minute, due+12*hour, func(at model.Millis) {
		f := n.forecast("g")
		if forecastAfter == 0 && f.lossInstant() != model.Forever {
			forecastAfter = at - due
			f.wantBetween("loss", f.AtItsRate.At, due-23*hour+39*hour, due-23*hour+43*hour)
		}
		if state, _ := f.State.Get(); stalled == 0 && state != forecast.Batch {
			stalled = at - due
		}
	})
	if forecastAfter == 0 || forecastAfter > 8*hour {
		t.Errorf("loss forecast %v after the missed run, want within 8h", forecastAfter.Duration())
	}
	if stalled < 3*hour || stalled > 5*hour {
		t.Errorf("left state Batch after %v, want 15 %% of a day", stalled.Duration())
	}
	n.run(due+12*hour+5*minute, due+day+2*hour, ignore)
	f := n.forecast("g") // it ran the next night, at a multiple of the period
	f.wantState(forecast.Batch)
	f.wantNever("loss", f.AtItsRate.At)
}

// With little slack, the loss is forecast long before the run counts as overdue.
func TestNightlyJobWithLittleSlack(t *testing.T) {
	n := newNightlyJob(t, 27*hour)
	n.skips[5] = true
	n.run(0, 5*day-5*minute, func(at model.Millis) {
		if at > 3*day {
			n.forecast("g").wantNever("loss", n.forecast("g").AtItsRate.At)
		}
	})
	n.run(5*day, 5*day+110*minute, ignore)
	f := n.forecast("g")
	f.wantState(forecast.Batch)
	f.wantBetween("loss", f.AtItsRate.At, 5*day+3*hour, 5*day+6*hour)
}

// One commit per run is a long commit interval, not a batch schedule.
func TestHourlyCommitsAreNotABatchJob(t *testing.T) {
	s, g := busyLog(t)
	s.pollRange(0, 8*hour, func(t model.Millis) {
		s.end = model.Offset((t + 10*hour) / second)
		if t%hour == 0 {
			g.committed = s.end - 500
		}
		if state, _ := stateNow(s); state == forecast.Batch {
			s.t.Fatalf("batch at %v", t.Duration())
		}
	})
	s.forecast("g").wantState(forecast.CaughtUp)
}

func TestShortPausesAreNotABatchJob(t *testing.T) {
	s, g := busyLog(t)
	s.pollRange(0, 8*hour, func(t model.Millis) {
		s.end = model.Offset((t + 10*hour) / second)
		if t%hour > 6*minute {
			g.committed = s.end - 20_000 + model.Offset(t/minute)
		}
		if state, _ := stateNow(s); state == forecast.Batch {
			s.t.Fatalf("batch at %v", t.Duration())
		}
	})
}

// A group that reads each record on arrival is waiting for records, not for its next run.
func TestSporadicTrafficIsNotABatchJob(t *testing.T) {
	s, g := busyLog(t)
	s.pollRange(0, 8*hour, func(t model.Millis) {
		s.end = 36_000 + 10*model.Offset(t/hour)
		g.committed = s.end
		if t%hour == 0 {
			g.committed -= 5
		}
		if state, ok := stateNow(s); ok && state != forecast.CaughtUp && state != forecast.Progressing {
			s.t.Fatalf("%v at %v", state, t.Duration())
		}
	})
}

func stateNow(s *fixture) (forecast.State, bool) {
	if s.report == nil {
		return 0, false
	}
	return s.forecast("g").State.Get()
}
