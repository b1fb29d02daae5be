package predictor_test

import (
	"fmt"
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/nearness"
)

func TestAResetIsRecordedWhileTheLeaderIsUnreachable(t *testing.T) {
	for _, latest := range []bool{false, true} {
		for _, length := range []model.Millis{pollInterval, 3 * pollInterval} {
			for from := -length; from <= pollInterval; from += 13 * second {
				t.Run(fmt.Sprintf("latest=%t, %v from %v", latest, length.Duration(), from.Duration()), func(t *testing.T) {
					r := newResetRun(t, client{perSecond: 20, commitEvery: 5 * second, latest: latest}, byTime(), 2)
					deletion := r.firstDeletion()
					r.runUntil(deletion + min(from, second))
					r.leaderless = from <= second
					r.runUntil(deletion + second)
					r.stopRetention()
					r.runUntil(deletion + from)
					r.leaderless = true
					r.runUntil(deletion + from + length)
					r.leaderless = false
					r.runUntil(deletion + 7*pollInterval)
					r.wantCounted()
				})
			}
		}
	}
}

// The consumer has no leader either, so it has missed its commits when the new leader's first check overtakes it.
func TestAResetRightAfterAFailoverIsRecorded(t *testing.T) {
	for seed := range resetSeeds {
		r := newResetRun(t, client{perSecond: 20, commitEvery: 5 * second, latest: true}, byTime(), seed)
		deletion := r.firstDeletion()
		r.runUntil(deletion - 50*second)
		r.leaderless, r.perSecond = true, 0
		r.runUntil(deletion + second)
		r.stopRetention()
		r.perSecond = 20
		r.runUntil(deletion + 10*second)
		r.leaderless = false
		r.runUntil(deletion + 5*pollInterval)
		r.wantCounted()
	}
}

// resetDuringFailover returns a run in which the leader fails before a deletion. The consumer pauses for 10 s and is then
// reset, but the exporter finds the new leader only at the first poll that comes more than 10 s after the deletion.
func resetDuringFailover(t *testing.T, c client, seed int, beforeDeletion model.Millis) *resetRun {
	r := newResetRun(t, c, settings(150*second, -1, 200*second), seed)
	deletion := r.checkAfter(350 * second)
	r.runUntil(deletion - beforeDeletion)
	r.leaderless, r.perSecond = true, 0
	r.runUntil(deletion - beforeDeletion + 10*second)
	r.perSecond = c.perSecond
	r.runUntil(deletion + second)
	r.stopRetention()
	r.runUntil(firstPollAfter(deletion + 10*second))
	r.leaderless = false
	return r
}

// The seconds after the jump may hold one commit more than usual, and the pause has lowered the group's mean rate.
func TestCommitsAtTheUsualRateAreNoSpeedUp(t *testing.T) {
	for _, latest := range []bool{false, true} {
		for seed := range 2 * resetSeeds {
			for _, beforeDeletion := range []model.Millis{16 * second, 25 * second} {
				r := resetDuringFailover(t, client{perSecond: 95, commitEvery: 11 * second, latest: latest}, seed, beforeDeletion)
				r.runUntil(r.now.Sub(epoch) + 3*pollInterval)
				r.wantRecorded()
			}
		}
	}
}

// The group reads most of what is produced afterwards, but its backlog shows that the producers do not limit it.
func TestScalingUpAfterAResetDoesNotHideIt(t *testing.T) {
	for seed := range resetSeeds {
		r := resetDuringFailover(t, client{perSecond: 40, commitEvery: 5 * second}, seed, 16*second)
		r.perSecond = 120
		r.runUntil(r.now.Sub(epoch) + 3*pollInterval)
		r.wantCounted()
	}
}

func TestARestartKeepsAResetThatIsNotConfirmedYet(t *testing.T) {
	for seed := range resetSeeds {
		r := newResetRun(t, client{perSecond: 20, commitEvery: 5 * second, latest: true}, byTime(), seed)
		r.noSamples = true
		afterReset := firstPollAfter(r.firstDeletion() + 6*second)
		r.runUntil(afterReset + second)
		r.stopRetention()
		r.restartAt(afterReset+pollInterval/2, nil)
		r.runUntil(afterReset + 4*pollInterval)
		r.wantCounted()
	}
}

// fullBySize is a log of one record a second whose group has stopped 15 minutes before retention.bytes reaches it.
// The returned function sets the log for a poll.
func fullBySize(t *testing.T) (*fixture, func(model.Millis)) {
	s := newFixture(t, settings(7*day, 100*model.Bytes(4*hour/second), 5*minute))
	s.addGroup("g", 3601).state = "Empty"
	grow := func(t model.Millis) { s.end = model.Offset(t / second) }
	s.pollRange(3*hour+50*minute, 4*hour-pollInterval, grow)
	s.pollRange(4*hour, 4*hour+50*minute, func(t model.Millis) { s.retain(t, 4*hour) })
	return s, func(t model.Millis) { s.retain(t, 4*hour) }
}

// ledBy2 moves the partition to broker 2. Unless sized, its size is the one that was read last.
func ledBy2(old model.Partition, sized bool) func(*model.Snapshot) {
	return func(s *model.Snapshot) {
		p := s.Partitions.Get(key)
		p.Leader, p.LeaderEpoch = 2, 1
		if !sized {
			p.Size = old.Size
		}
		s.Partitions.Put(key, p)
		s.Brokers[2] = s.Brokers[1]
	}
}

func TestSizesCarryOverToANewLeader(t *testing.T) {
	for _, restart := range []bool{false, true} {
		s, grow := fullBySize(t)
		before, old := s.forecast("g"), s.partition()
		loss := before.AtItsRate.At.Or(0).Sub(epoch)
		if restart {
			state := s.pred.Save()
			s.pred, old = predictor.New(predictor.Config{}), model.Partition{}
			s.pred.Restore(state)
		}
		for i := range model.Millis(5) {
			at := 4*hour + 50*minute + (i+1)*pollInterval
			s.editSnapshot = ledBy2(old, i > 0)
			grow(at)
			s.pollAt(at)
			f := s.forecast("g")
			f.wantBetween("loss", f.AtItsRate.At, loss-5*minute, loss+5*minute)
			if f.Log.Basis != 0 || nearness.Of(f.Pair, s.now) != nearness.Critical {
				t.Errorf("restart %t, poll %d: basis %v and level %v, want the full model and critical", restart, i, f.Log.Basis.Names(), nearness.Of(f.Pair, s.now))
			}
			if i > 0 && !restart {
				f.wantBetween("floor", f.IfStopped.Floor, at+minute, loss)
			}
		}
	}
}

// catchingUp polls for 20 minutes a group that reads 6 records a second, of 5 written, ten hours behind.
func catchingUp(t *testing.T) (*fixture, *fakeGroup) {
	s := newFixture(t, settings(11*hour, -1, hour))
	s.maxTimestamp = evenTimestamps(-10*hour, second/5)
	g := s.addGroup("g", 0)
	s.pollRange(0, 20*minute, func(t model.Millis) { s.end, g.committed = model.Offset((t+10*hour)/200), model.Offset(t*6/second) })
	return s, g
}

func TestTimeWithoutAClusterIsNotSlowReading(t *testing.T) {
	const down, up = 20*minute + 10*second, 23*minute + 25*second
	for name, c := range map[string]struct {
		reconnects model.Millis
		polled     bool // the coordinator responds meanwhile
	}{
		"all brokers are down":           {0, false},
		"the consumer reconnects slowly": {25 * second, false},
		"only the leader is down":        {0, true},
	} {
		t.Run(name, func(t *testing.T) {
			s, g := catchingUp(t)
			last := s.partition()
			for at := 20*minute + pollInterval; at < 30*minute; at += pollInterval {
				s.end = model.Offset((at + 10*hour) / 200)
				g.committed = model.Offset((min(at, down) + max(0, at-up-c.reconnects)) * 6 / second)
				s.editSnapshot = nil
				if at < up && !c.polled {
					continue
				}
				if at < up {
					s.editSnapshot = func(snap *model.Snapshot) { snap.Partitions.Put(key, last) }
				}
				s.pollAt(at)
				f := s.forecast("g")
				f.wantState(forecast.Progressing)
				f.wantNever("loss", f.AtItsRate.At)
				if rate := f.Pace.Rate.Or(0); math.Abs(rate-6) > 0.1 {
					t.Errorf("at %v the rate is %.2f, want 6", at.Duration(), rate)
				}
			}
		})
	}
}

func TestASlowdownIsNoticedWhileEveryOtherPollFails(t *testing.T) {
	s, g := catchingUp(t)
	for at := 21 * minute; at <= 26*minute; at += 2 * pollInterval {
		s.end, g.committed = model.Offset((at+10*hour)/200), g.committed+60
		s.pollAt(at)
	}
	if f := s.forecast("g"); nearness.Of(f.Pair, s.now) != nearness.Critical {
		t.Errorf("the rate is %v and the level %v, want 1 and critical", f.Pace.Rate, nearness.Of(f.Pair, s.now))
	}
}

// stoppedNearALoss is a group without members, 20 minutes from a loss.
func stoppedNearALoss(t *testing.T) (*fixture, *fakeGroup) {
	s := newFixture(t, settings(day, -1, hour))
	s.maxTimestamp, s.end = evenTimestamps(-day-40*minute, second), 80_000
	g := s.addGroup("g", 100)
	g.state = "Empty"
	s.pollRange(0, minute, func(model.Millis) {})
	return s, g
}

func TestAMissingInputDoesNotHideANearLoss(t *testing.T) {
	s, _ := stoppedNearALoss(t)
	s.editSnapshot = func(snap *model.Snapshot) { snap.Topics["t"] = model.Topic{Name: "t", Partitions: 1, Unreadable: true} }
	s.pollAfter(pollInterval)
	if f := s.forecast("g"); !f.Quality.WasNearLoss {
		t.Error("the forecast has forgotten that a loss is near")
	}
}

func TestAMissingInputKeepsTheForecastIncomplete(t *testing.T) {
	denied := func(snap *model.Snapshot) { snap.Topics["t"] = model.Topic{Name: "t", Partitions: 1, Unreadable: true} }
	s, g := stoppedNearALoss(t)
	s.editSnapshot = denied
	for range 2 {
		s.pollAfter(pollInterval)
		f := s.forecast("g")
		f.wantUnknown(forecast.ConfigUnreadable)
		if !f.Quality.Incomplete {
			t.Error("the forecast counts as complete, so it could end a page")
		}
		s.restart()
	}
	g.state, g.committed = "Stable", s.end
	s.pollAfter(pollInterval)
	if f := s.forecast("g"); f.Quality.Incomplete || f.Quality.WasNearLoss {
		t.Errorf("after the group has caught up, Incomplete is %t and WasNearLoss is %t", f.Quality.Incomplete, f.Quality.WasNearLoss)
	}
}

func TestAGroupThatIsMissingFromTheResponsesKeepsItsHistory(t *testing.T) {
	s, g := stoppedNearALoss(t)
	g.state = "Stable"
	s.pollAfter(pollInterval)
	g.unlisted = true
	s.pollAfter(pollInterval)
	s.wantNoPairs()
	g.unlisted, g.state, s.start = false, "Empty", 3601
	s.pollAfter(pollInterval)
	if f := s.forecast("g"); f.Losses.Lost != 3501 || f.Status != forecast.StatusStopped {
		t.Errorf("it is %v with %d lost, want stopped with 3501", f.Status, f.Losses.Lost)
	}
}
