package predictor_test

import (
	"math/rand"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/tier"
)

// Batches far larger than any seen before roll segments earlier than expected.
func TestFloorHoldsThroughABurstOfLargeBatches(t *testing.T) {
	tier.Run(t)
	random := rand.New(rand.NewSource(9))
	tight := 0
	for range 20 {
		tight += runBurst(t, random)
	}
	if tight == 0 {
		t.Error("no floor uses segment bounds, so the burst tests nothing")
	}
}

// After an idle night has emptied the log, a new peak rate fills a segment between two size reads.
// The floor must not assume that it still has room.
func TestFloorHoldsWithStaleSizes(t *testing.T) {
	tier.Run(t)
	const retention, night = model.Millis(60_000), model.Millis(400_000)
	for shift := range model.Millis(20) {
		set := settings(retention, -1, 7*86_400_000)
		set.SegmentBytes = 60_000
		w := &simulation{t: t, settings: set, sizeInterval: 20 * second, poll: 1000, checkInterval: 1000, state: "Stable", proto: "consumer", probes: []float64{0.3, 0.6, 0.8, 0.9}}
		w.consume = steadyConsumer(40, 500)
		w.produce = func(now model.Instant) []model.Instant {
			switch at := now.Sub(epoch); {
			case at%second != 0 || at > night && at < night+2*retention+shift*second:
				return nil
			case at > night:
				return slices.Repeat([]model.Instant{now}, 40)
			}
			return slices.Repeat([]model.Instant{now}, 10)
		}
		w.run(night + 5*retention)
		w.checkFloors(second)
	}
}

// checkFloors fails the test for each late floor. It returns the number of floors that use segment
// bounds: those more than margin after the record's own expiry.
func (w *simulation) checkFloors(margin model.Millis) (tight int) {
	for _, f := range w.forecasts {
		floor, ok := f.IfStopped.Floor.Get()
		actual, deleted := w.lossOf(f.committed)
		state, _ := f.State.Get()
		if !ok || !deleted || state == forecast.Lost || f.committed >= w.endAt(f.at) {
			continue
		}
		if floor > actual {
			w.t.Errorf("%+v: at %d the floor of %v is %d, but the offset was deleted at %d", w.settings, f.at.Sub(epoch), f.committed, floor.Sub(epoch), actual.Sub(epoch))
		}
		if next, ok := f.Backlog.NextTimestamp.Get(); ok && floor.Sub(next) > w.settings.RetentionMs+margin {
			tight++
		}
	}
	return tight
}

// runBurst simulates one random burst and returns the result of checkFloors.
func runBurst(t *testing.T, random *rand.Rand) (tight int) {
	const retention = model.Millis(200_000)
	set := settings(retention, -1, 7*86_400_000)
	set.SegmentBytes = model.Bytes(20_000 + random.Intn(10_000))
	from := epoch.Add(3*retention + model.Millis(random.Intn(100))*tick)
	until := from.Add(model.Millis(3+random.Intn(30)) * second)
	w := &simulation{t: t, settings: set, poll: 1000, checkInterval: 1000, checkOffset: model.Millis(random.Intn(10)) * 100,
		state: "Stable", proto: "consumer", probes: []float64{0.3, 0.6, 0.8, 0.9, 0.95, 0.99}}
	w.consume = steadyConsumer(10, 500)
	w.produce = func(now model.Instant) []model.Instant {
		if now.Sub(from)%second != 0 {
			return nil
		}
		n := 10
		if now >= from && now < until {
			n = 50 + random.Intn(30)
		}
		return slices.Repeat([]model.Instant{now}, n)
	}
	w.run(4*retention + retention/2)
	return w.checkFloors(second)
}

// Polls are too coarse for one deletion to confirm the segment bounds, but several deletions do.
func TestRepeatedDeletionsConfirmSegmentBounds(t *testing.T) {
	const retention, age = model.Millis(200_000), model.Millis(40_000)
	w := &simulation{t: t, settings: settings(retention, -1, age), poll: 12_000, checkInterval: 1000, checkOffset: 300,
		state: "Stable", proto: "consumer", probes: []float64{0.1, 0.3, 0.5, 0.7, 0.9}}
	w.consume = steadyConsumer(10, 500)
	w.produce = func(now model.Instant) []model.Instant {
		if now.Sub(epoch)%500 != 0 {
			return nil
		}
		return []model.Instant{now, now, now, now}
	}
	w.run(8 * retention)
	if w.checkFloors(2*second) == 0 {
		t.Error("no floor uses segment bounds")
	}
}

// runTimeRolled simulates six retention periods with a segment.ms of 20 s and groups throughout the
// log.
func runTimeRolled(t *testing.T, batch func() int, skipPoll func(model.Instant) bool) *simulation {
	const retention = 120 * second
	w := &simulation{t: t, settings: settings(retention, -1, 20*second), skipPoll: skipPoll, poll: 1000, checkInterval: tick,
		state: "Stable", proto: "consumer", probes: []float64{0.1, 0.3, 0.5, 0.7, 0.9}}
	w.consume = steadyConsumer(4, 500)
	w.produce = func(now model.Instant) []model.Instant {
		if now.Sub(epoch)%(5*tick) != 0 {
			return nil
		}
		timestamps := make([]model.Instant, batch())
		for i := range timestamps {
			timestamps[i] = now.Add(tick * model.Millis(i-len(timestamps)+1))
		}
		return timestamps
	}
	w.run(6 * retention)
	return w
}

// Most segments start with a single-record batch. A larger batch moves the base before the record
// that caused the roll.
func TestFloorHoldsForMixedBatchSizes(t *testing.T) {
	tier.Run(t)
	random := rand.New(rand.NewSource(11))
	for range 12 {
		w := runTimeRolled(t, func() int {
			if random.Intn(20) == 0 {
				return 4
			}
			return 1
		}, nil)
		if w.checkFloors(second) == 0 {
			t.Error("no floor uses segment bounds")
		}
	}
}

// A whole segment arrives between two polls.
func TestFloorHoldsAfterAPause(t *testing.T) {
	from := epoch.Add(240 * second)
	until := from.Add(25 * second)
	w := runTimeRolled(t, func() int { return 1 }, func(now model.Instant) bool { return now >= from && now < until })
	if w.checkFloors(second) == 0 {
		t.Error("no floor uses segment bounds")
	}
}

// lowVolumeForecast returns the forecast for the record of t=0 in a log that has had one record per
// minute for six days. retention.ms is an hour and segment.ms a week, so nothing was ever deleted.
func lowVolumeForecast(t *testing.T, start model.Offset, until model.Millis, edit func(*fixture, model.Millis)) checkedForecast {
	s := newFixture(t, settings(hour, -1, 7*day))
	s.maxTimestamp, s.start = evenTimestamps(-6*day, minute), start
	const committed = model.Offset(6 * 24 * 60)
	g := s.addGroup("g", committed)
	s.pollRange(-30*minute, until, func(now model.Millis) {
		s.end = model.Offset((now+6*day)/minute) + 1
		g.committed = min(s.end, committed)
		if edit != nil {
			edit(s, now)
		}
	})
	return s.forecast("g")
}

// Until a deletion confirms where segments end, the floor rests on the record's own timestamp.
func TestFloorBeforeTheFirstDeletion(t *testing.T) {
	f := lowVolumeForecast(t, 0, 2*hour, nil)
	f.wantBetween("floor", f.IfStopped.Floor, hour-2*second, hour+1)
	f.wantBetween("stopped", f.Stopped(), day, day+2*hour)
}

// The record has not expired yet, and its segment may end right after it.
func TestFloorInASegmentOlderThanTheFirstPoll(t *testing.T) {
	f := lowVolumeForecast(t, 0, 40*minute, nil)
	f.wantBetween("floor", f.IfStopped.Floor, hour-2*second, hour+1)
}

// A log start other than 0 may lie inside a segment, after DeleteRecords.
func TestFloorOfALogThatMayBeginInsideASegment(t *testing.T) {
	f := lowVolumeForecast(t, 1, 2*hour, nil)
	f.wantBetween("floor", f.IfStopped.Floor, hour-2*second, hour+1)
}

// While the log start is unreadable, retention checks cannot be observed.
func TestFloorAfterTheLogStartWasUnreadable(t *testing.T) {
	f := lowVolumeForecast(t, 0, 2*hour, func(s *fixture, now model.Millis) {
		s.editSnapshot = nil
		if now > 20*minute && now < 2*hour-10*minute {
			s.editSnapshot = func(snap *model.Snapshot) {
				for key, p := range snap.Partitions.All {
					p.LogStart = model.Read[model.Offset]{}
					snap.Partitions.Put(key, p)
				}
			}
		}
	})
	f.wantBetween("floor", f.IfStopped.Floor, hour-2*second, hour+1)
}

// After retention is raised, nothing expires for a while, wherever the segments end.
func TestFloorAfterRetentionWasRaised(t *testing.T) {
	f := lowVolumeForecast(t, 0, 2*hour, func(s *fixture, now model.Millis) {
		if now == 40*minute {
			s.settings.RetentionMs = 3 * hour
		}
	})
	f.wantBetween("floor", f.IfStopped.Floor, 3*hour-2*second, 3*hour+1)
}

// The log start advances to offsets that the topic config does not explain.
func TestFloorWithUnexplainedSegmentRolls(t *testing.T) {
	const segmentLength = 40 // records
	s := newFixture(t, settings(hour, -1, 7*day))
	s.maxTimestamp, s.start = evenTimestamps(-2*hour, minute), 0
	g := s.addGroup("g", 0)
	s.pollRange(0, 6*hour, func(now model.Millis) {
		s.end = model.Offset((now+2*hour)/minute) + 1
		s.start = max(0, s.end-61) / segmentLength * segmentLength
		g.committed = max(s.start, s.end-30)
		s.pollAt(now)
		deleted := s.maxTimestamp(g.committed/segmentLength*segmentLength + segmentLength - 1).Add(hour + 1)
		if floor, ok := s.forecast("g").IfStopped.Floor.Get(); !ok || floor > deleted {
			t.Errorf("at %d the floor of %d is %d (known %v), its segment is deleted at %d", now, g.committed, floor.Sub(epoch), ok, deleted.Sub(epoch))
		}
	})
}
