package sim

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/tier"
)

// No group is near a loss, so log start reads are deferred. The timing must still be learned after
// a few retention checks, and to within seconds after a day.
func TestCheckTimingIsLearnedFromNeighbours(t *testing.T) {
	tier.Full(t)
	healthy, learned := family(t, "healthy"), 0
	for episode := range 12 {
		p := Draw(healthy, Options{Seed: 3}, episode)
		if p.Settings.Tiered || p.Settings.Policy.Compacts() {
			continue
		}
		p.Exporter = Exporter{Poll: p.Exporter.Poll, Jitter: p.Exporter.Jitter, Takes: p.Exporter.Takes}
		p.Incidents = nil
		w := newWorld(p)
		e := newExporter(p, w)
		w.advance(p.Start)
		e.onOffsetFetch = func(bool) {}
		polls := func(until model.Instant) {
			for ; w.now < until; w.advance(e.schedule(w.now.Add(e.Poll))) {
				e.poll(w)
			}
		}
		polls(p.Start.Add(6 * p.Check))
		early := votesOf(e)
		polls(p.Start.Add(300 * p.Check))
		late := votesOf(e)
		if len(early) < 3 || len(late) == 0 {
			t.Fatalf("episode %d: %d checks were observed in six intervals, %d in a day", episode, len(early), len(late))
		}
		learned++
		for _, vote := range append(early, late...) {
			if !w.overlapsCheck(vote) {
				t.Errorf("episode %d: the window of %v at %v misses the true check", episode, vote[1].Duration(), vote[0].Duration())
			}
		}
		if sum := late[0]; sum[1] > 10*second {
			t.Errorf("episode %d: after a day, the timing is uncertain by %v with polls every %v", episode, sum[1].Duration(), e.Poll.Duration())
		}
	}
	if learned < 6 {
		t.Errorf("only %d episodes were neither tiered nor compacted", learned)
	}
}

// Check times must be on the broker's clock despite the skew, also after a restart.
func TestClockSkewIsLearned(t *testing.T) {
	tier.Run(t)
	for _, off := range []model.Millis{-50 * second, -25 * second, 25 * second, 50 * second} {
		p := Draw(family(t, "healthy"), Options{Seed: 3}, 0)
		p.Exporter = Exporter{Poll: p.Exporter.Poll, Jitter: p.Exporter.Jitter, Takes: p.Exporter.Takes, Skew: off, Remember: true}
		p.Incidents = nil
		w := newWorld(p)
		e := newExporter(p, w)
		w.advance(p.Start)
		e.onOffsetFetch = func(bool) {}
		for _, until := range []model.Millis{200, 220} {
			for ; w.now < p.Start.Add(until*p.Check); w.advance(e.schedule(w.now.Add(e.Poll))) {
				e.poll(w)
			}
			e.restart(w)
		}
		e.poll(w)
		votes := votesOf(e)
		vote := votes[0]
		if len(votes) < 10 || !w.overlapsCheck(vote) || vote[1] > 20*second {
			t.Errorf("skew %v: %d votes, the oldest a window of %v at %v", off.Duration(), len(votes), vote[1].Duration(), vote[0].Duration())
		}
	}
}

// overlapsCheck reports whether a vote (start, width) overlaps the leader's true retention check.
func (w *world) overlapsCheck(vote [2]model.Millis) bool {
	check := w.plan.Check
	begins := model.Millis(w.nextCheck[leaderID]) % check
	return (begins-vote[0]+check)%check <= vote[1] || (vote[0]-begins+check)%check <= w.plan.CheckTakes
}

// votesOf returns the predictor's bounds on the timing of the leader's checks, oldest first.
func votesOf(e *exporter) [][2]model.Millis {
	for _, timing := range e.pred.Save().Timings {
		if timing.Broker == leaderID {
			return timing.Votes
		}
	}
	return nil
}
