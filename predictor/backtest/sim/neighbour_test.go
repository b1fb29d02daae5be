package sim

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/tier"
)

// TestPassesAreToldFromNeighbours: no group is near a loss, so that log starts may rest; when the passes run is
// known all the same once there have been a few, and to within seconds after a day.
func TestPassesAreToldFromNeighbours(t *testing.T) {
	tier.Run(t)
	healthy, learned := family(t, "healthy"), 0
	for episode := range 12 {
		p := Draw(healthy, Options{Seed: 3}, episode)
		if p.Settings.Tiered || p.Settings.Policy.Compacts() {
			continue
		}
		p.Exporter = Exporter{Poll: p.Exporter.Poll, Jitter: p.Exporter.Jitter, Takes: p.Exporter.Takes}
		p.Incidents = nil
		w, e := newWorld(p), newExporter(p)
		w.advance(p.Start)
		e.look = func(bool) {}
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
			t.Fatalf("episode %d: %d passes were told in six intervals, %d in a day", episode, len(early), len(late))
		}
		learned++
		for _, vote := range append(early, late...) {
			if !w.happens(vote) {
				t.Errorf("episode %d: a pass is told within %v from %v on, and is not there", episode, vote[1].Duration(), vote[0].Duration())
			}
		}
		if sum := late[0]; sum[1] > 10*second {
			t.Errorf("episode %d: after a day, %v is left open of polls every %v", episode, sum[1].Duration(), e.Poll.Duration())
		}
	}
	if learned < 6 {
		t.Errorf("only %d episodes were of topics that the retention task deletes from", learned)
	}
}

// TestClockThatIsOffIsTold: instants are on the brokers' clock, whatever this program's own says, and after a restart
// of it as well.
func TestClockThatIsOffIsTold(t *testing.T) {
	for _, off := range []model.Millis{-50 * second, -25 * second, 25 * second, 50 * second} {
		p := Draw(family(t, "healthy"), Options{Seed: 3}, 0)
		p.Exporter = Exporter{Poll: p.Exporter.Poll, Jitter: p.Exporter.Jitter, Takes: p.Exporter.Takes, Skew: off, Remember: true}
		p.Incidents = nil
		w, e := newWorld(p), newExporter(p)
		w.advance(p.Start)
		e.look = func(bool) {}
		for _, until := range []model.Millis{200, 220} {
			for ; w.now < p.Start.Add(until*p.Check); w.advance(e.schedule(w.now.Add(e.Poll))) {
				e.poll(w)
			}
			e.restart()
		}
		e.poll(w)
		votes := votesOf(e)
		vote := votes[0]
		if len(votes) < 10 || !w.happens(vote) || vote[1] > 20*second {
			t.Errorf("ahead by %v: of %d passes, the first ones are told within %v from %v on", off.Duration(), len(votes), vote[1].Duration(), vote[0].Duration())
		}
	}
}

// happens tells whether the leader's passes are under way at some instant that a vote leaves open.
func (w *world) happens(vote [2]model.Millis) bool {
	check := w.plan.Check
	begins := model.Millis(w.passes[leaderID]) % check
	return (begins-vote[0]+check)%check <= vote[1] || (vote[0]-begins+check)%check <= w.plan.PassTakes
}

// votesOf are what the steps of log starts tell of the leader's passes, the oldest first.
func votesOf(e *exporter) [][2]model.Millis {
	for _, phase := range e.pred.Memory().Phases {
		if phase.Broker == leaderID {
			return phase.Votes
		}
	}
	return nil
}
