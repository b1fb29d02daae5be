package sim

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestAnOracleIsNoWorseThanTheForecast(t *testing.T) {
	tier.Full(t)
	forecast, oracle, n := 0.0, 0.0, 0
	for i := 0; n < 2000 && i < 40; i++ {
		p := Draw(family(t, "size"), short, i)
		if len(p.Events) > 0 {
			continue
		}
		got := Play(p)
		for j := range got.Polls {
			poll := &got.Polls[j]
			ours, predicted := poll.Said.Stopped().Get()
			oracles, _ := poll.Knowing.Stopped().Get()
			gone, known := poll.Gone.Get()
			if !predicted || !known || min(ours, oracles, gone) <= poll.At.Add(p.Check) || j%10 != 0 {
				continue
			}
			forecast, oracle, n = forecast+logError(poll, ours, gone), oracle+logError(poll, oracles, gone), n+1
		}
	}
	if n < 500 || oracle > forecast || oracle == 0 {
		t.Errorf("in %d forecasts the oracle is off by %.3f, the forecast by %.3f", n, oracle/float64(n), forecast/float64(n))
	}
}

// logError returns the absolute log ratio of the forecast to the true time left, capped at 3.
func logError(p *track.Poll, forecast, gone model.Instant) float64 {
	return min(3, math.Abs(math.Log(float64(forecast.Sub(p.At))/float64(gone.Sub(p.At)))))
}

func TestOraclePredictsNextRun(t *testing.T) {
	const begin = model.Instant(1_700_000_000_000)
	runs := []model.Instant{begin, begin.Add(hour), begin.Add(4 * hour)}
	g := Reader{PerMs: 1, Gap: minute, Runs: runs, Expires: model.Forever}.begin(begin, 1)
	for _, c := range []struct {
		at   model.Millis
		next model.Millis // 0 if unknown
	}{
		{at: minute}, // one run gives no period
		{at: hour + minute, next: 2*hour + 3*minute},     // the period plus 5%
		{at: 2*hour + 2*minute, next: 2*hour + 3*minute}, // still on time
		{at: 2*hour + 4*minute},                          // it was skipped
		{at: 4*hour + minute, next: 7*hour + 9*minute},   // the last period was three hours
	} {
		g.startRun(begin.Add(c.at))
		g.running = false
		next, ok := g.nextRun(begin.Add(c.at))
		if ok != (c.next > 0) || ok && next != begin.Add(c.next) {
			t.Errorf("after %v the next run is at %v, %v", c.at.Duration(), next.Sub(begin).Duration(), ok)
		}
	}
	g.running = true
	if _, ok := g.nextRun(begin.Add(4*hour + 2*minute)); ok {
		t.Error("got a next run during a run")
	}
}
