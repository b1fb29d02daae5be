package predictor_test

import (
	"math/rand"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// twoConsumers polls a log that gets 10 records a second. Group "alone" reads 4 a second, and group "g" commits
// the same offsets plus ahead(poll). check runs after each poll from the given one on.
func twoConsumers(t *testing.T, ahead func(poll int) model.Offset, from int, check func(g, alone checkedForecast)) {
	s := newFixture(t, settings(6*hour, -1, 10*minute))
	s.maxTimestamp = evenTimestamps(-3*hour, second/10)
	g, alone := s.addGroup("g", 0), s.addGroup("alone", 0)
	for poll := 0; poll < 120 && !t.Failed(); poll++ {
		now := model.Millis(poll) * pollInterval
		s.end, alone.committed = model.Offset((3*hour+now)/100), model.Offset(now/250)
		g.committed = min(s.end, alone.committed+ahead(poll))
		s.pollAt(now)
		if got := s.forecast("g").Position.Committed(); got != model.Known(g.committed) {
			t.Errorf("committed offset %v, want %d", got, g.committed)
		}
		if poll >= from {
			check(s.forecast("g"), s.forecast("alone"))
		}
	}
}

func TestAlternatingCommitsAreForecastFromTheLowerOffset(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	for name, ahead := range map[string]func(int) model.Offset{
		"in turn":              func(poll int) model.Offset { return model.Offset(poll % 2 * 20_000) },
		"three polls each":     func(poll int) model.Offset { return model.Offset(poll / 3 % 2 * 20_000) },
		"nine polls each":      func(poll int) model.Offset { return model.Offset((poll + 8) / 9 % 2 * 20_000) },
		"at random":            func(int) model.Offset { return model.Offset(random.Intn(2) * 20_000) },
		"one is caught up":     func(poll int) model.Offset { return model.Offset(poll % 2 * 1_000_000) },
		"three consumers":      func(poll int) model.Offset { return model.Offset(poll % 3 * 20_000) },
		"three at random":      func(int) model.Offset { return model.Offset(random.Intn(3) * 20_000) },
		"the higher one stops": func(poll int) model.Offset { return model.Offset(min(poll, 40) % 2 * 500) },
	} {
		t.Run(name, func(t *testing.T) {
			twoConsumers(t, ahead, 35, func(g, alone checkedForecast) {
				want, _ := alone.AtItsRate.At.Get()
				g.wantState(forecast.Progressing)
				g.wantBetween("loss", g.AtItsRate.At, want.Sub(epoch)-20*minute, want.Sub(epoch)+20*minute)
				floor, _ := alone.IfStopped.Floor.Get()
				g.wantBetween("floor", g.IfStopped.Floor, floor.Sub(epoch)-15*minute, floor.Sub(epoch)+minute)
			})
		})
	}
}

func TestLowerOffsetIsForgottenWhenItsConsumerIsGone(t *testing.T) {
	ahead := func(poll int) model.Offset { return model.Offset(min(poll, 41) % 2 * 1_000_000) }
	twoConsumers(t, ahead, 65, func(g, _ checkedForecast) { g.wantNever("loss", g.AtItsRate.At) })
}

func TestOccasionalReplaysAreNotAlternatingCommits(t *testing.T) {
	ahead := func(poll int) model.Offset { return model.Offset(min(1, poll%50) * 1_000_000) }
	twoConsumers(t, ahead, 101, func(g, _ checkedForecast) { g.wantLagAndLost(0, 0) })
}

func TestAlternatingCommitsAheadOfDeletionsLoseNothing(t *testing.T) {
	s := fastPollFixture(t, settings(hour, -1, 5*minute))
	g := s.addGroup("g", 0)
	s.pollRange(2*hour, 3*hour, func(now model.Millis) {
		s.retain(now, hour)
		g.committed = s.end - model.Offset(now/s.poll%2*3500)
	})
	if lost := s.forecast("g").Losses.Lost; lost != 0 {
		t.Errorf("%d offsets counted as lost", lost)
	}
}
