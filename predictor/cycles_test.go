package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/tier"
)

// runCycles simulates 20 records per second in one-hour segments, and a group that reads for on of
// every period, averaging mean records per second. It returns the time of the first loss, or 0.
func runCycles(t *testing.T, on, period model.Millis, mean float64, leaves bool, from, to model.Millis, check func(s *fixture, at model.Millis)) (lost model.Millis) {
	t.Helper()
	const rate, perHour = 20, 20 * 3600
	set := settings(day, -1, 7*day)
	set.SegmentBytes = perHour * 100
	s := newFixture(t, set)
	s.maxTimestamp = evenTimestamps(-2*day, second/rate)
	g := s.addGroup("g", 0)
	before := model.Offset(2 * day / second * rate)
	committed := float64(before)
	for at := model.Millis(0); at <= to; at += pollInterval {
		s.end = before + model.Offset(at/second*rate)
		old := model.Offset((at + day - 5*minute) / second * rate)
		s.start = max(s.start, old/perHour*perHour)
		g.state = "Stable"
		if at%period < on {
			committed = min(float64(s.end), committed+mean*float64(period)/float64(on)*float64(pollInterval/second))
		} else if leaves {
			g.state = "Empty"
		}
		if g.committed = model.Offset(committed); g.committed < s.start {
			return at
		}
		if s.pollAt(at); at >= from {
			check(s, at)
		}
	}
	return 0
}

// The group averages 80 % of the produce rate. It must count neither as catching up while it reads
// nor as stalled while it pauses.
func TestStopStartConsumerThatFallsBehind(t *testing.T) {
	tier.Run(t)
	for name, c := range map[string]struct {
		on, period model.Millis
		leaves     bool
	}{
		"a job of two hours in six":      {on: 2 * hour, period: 6 * hour, leaves: true},
		"a crash every six minutes":      {on: 3 * minute, period: 6 * minute},
		"a crash, and its members leave": {on: 5 * minute, period: 10 * minute, leaves: true},
		"an hour on, an hour off":        {on: hour, period: 2 * hour},
	} {
		t.Run(name, func(t *testing.T) {
			var forecasts []model.Instant
			lost := runCycles(t, c.on, c.period, 16, c.leaves, 3*day, 6*day, func(s *fixture, at model.Millis) {
				if at == 4*day {
					s.restart()
					s.pollAt(at)
				}
				f := s.forecast("g")
				if state, _ := f.State.Get(); state == forecast.Stalled || state == forecast.Empty {
					t.Fatalf("%v in its usual pause at %v", state, at.Duration())
				}
				loss, ok := f.AtItsRate.At.Get()
				if !ok {
					t.Fatalf("no forecast at %v", at.Duration())
				}
				forecasts = append(forecasts, loss)
			})
			if lost == 0 {
				t.Fatal("the group lost nothing")
			}
			for i, loss := range forecasts {
				at := 3*day + model.Millis(i)*pollInterval
				if off, left := loss.Sub(epoch.Add(lost)), lost-at; max(off, -off) > left/4+hour+c.period {
					t.Fatalf("%v before the loss, the forecast is off by %v", left.Duration(), off.Duration())
				}
			}
		})
	}
}

func TestStopStartConsumerThatCatchesUp(t *testing.T) {
	lost := runCycles(t, 2*hour, 6*hour, 30, true, 2*day, 3*day, func(s *fixture, at model.Millis) {
		s.forecast("g").wantNever("loss", s.forecast("g").AtItsRate.At)
	})
	if lost != 0 {
		t.Fatalf("the group lost records at %v", lost.Duration())
	}
}
