package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// slowedDownLog has only a size limit. It got five records per second for eight hours, and one per
// ten seconds since t=-2 h.
func slowedDownLog(t *testing.T) *fixture {
	const fast = 8 * 3600 * 5
	s := newFixture(t, settings(-1, 14_400_000, 1000*day))
	s.end = fast + 720
	s.maxTimestamp = func(o model.Offset) model.Instant {
		if o < fast {
			return epoch.Add(-10*hour + 200*model.Millis(o))
		}
		return epoch.Add(-2*hour + 10*second*model.Millis(o-fast))
	}
	s.addGroup("g", s.end)
	return s
}

// Polls see only the slowest time of day. The peak rate must come from record timestamps, although
// no time limit requires looking them up.
func TestSizeFloorUsesThePeakRateFromTimestamps(t *testing.T) {
	s := slowedDownLog(t)
	s.pollRange(0, 20*pollInterval, func(at model.Millis) {
		s.end = 8*3600*5 + 720 + model.Offset(at/(10*second))
		s.groups["g"].committed = s.end
	})
	atMost := model.Millis(14_400_000 / (500 * 1.5) * 1000)
	f := s.forecast("g")
	f.wantBetween("floor", f.IfStopped.Floor, 20*pollInterval+atMost/2, 20*pollInterval+atMost+minute)
}

// The log end has moved far since the last size read.
func TestSizeFloorCountsRecordsSinceTheLastSizeRead(t *testing.T) {
	s := slowedDownLog(t)
	at := 20 * pollInterval
	s.pollRange(0, at, func(at model.Millis) {
		s.end = 8*3600*5 + 720 + model.Offset(at/(10*second))
		s.groups["g"].committed = s.end
	})
	s.editSnapshot = func(snap *model.Snapshot) {
		p := snap.Partitions.Get(key)
		p.Size = model.Read[model.SizeRead]{}
		snap.Partitions.Put(key, p)
	}
	s.groups["g"].committed = s.end
	s.end += 200_000
	s.pollAt(at + pollInterval)
	f := s.forecast("g")
	f.wantBetween("floor", f.IfStopped.Floor, at, at+pollInterval)
}

// The sizes of records from before the first poll are bounded by the mean. Near the log end the
// bound comes from the records after the offset, elsewhere from those before it.
func TestSizeFloorOfRecordsOlderThanTheFirstPoll(t *testing.T) {
	const size, produced = 36_000, 600 // records, of 100 bytes each
	for committed, behind := range map[model.Offset]float64{
		30_000: 1.2 * (size + produced - 30_000) * 100,
		18_000: (size+produced)*100 - 18_000*100/1.2,
	} {
		s := newFixture(t, settings(-1, 4_000_000, 1000*day))
		s.maxTimestamp, s.end = evenTimestamps(-10*hour, second), size
		s.addGroup("g", committed)
		s.pollRange(0, 20*pollInterval, func(at model.Millis) { s.end = size + model.Offset(at/second) })
		least := model.Millis((4_000_000-behind)/150) * second
		f := s.forecast("g")
		f.wantBetween("floor", f.IfStopped.Floor, 20*pollInterval+least-2*minute, 20*pollInterval+least+minute)
	}
}

// smallLog retains 100 records by size, in segments of ten, and is polled every second for five
// minutes.
func smallLog(t *testing.T, produced func(second model.Offset) model.Offset) *fixture {
	set := settings(-1, 10_000, 1000*day)
	set.SegmentBytes = 1000
	s := newFixtureWithPoll(t, set, second)
	s.checkInterval, s.maxTimestamp = second, evenTimestamps(-100*second, second)
	s.addGroup("g", 0)
	s.pollRange(0, 5*minute, func(now model.Millis) {
		s.end = 100 + produced(model.Offset(now/second))
		s.start = max(0, s.end-100) / 10 * 10
		s.groups["g"].committed = s.end
	})
	return s
}

// The producer once paused and caught up: one poll brought ten times the usual bytes. At 1.5 times that rate, the log is
// full after 6 seconds.
func TestSizeFloorAllowsForAnEarlierBurst(t *testing.T) {
	s := smallLog(t, func(second model.Offset) model.Offset {
		if second >= 100 && second < 110 {
			return 100
		}
		return second
	})
	f := s.forecast("g")
	f.wantBetween("floor", f.IfStopped.Floor, 5*minute+5*second, 5*minute+7*second)
	s.restart()
	s.pollRange(5*minute+second, 5*minute+10*second, func(now model.Millis) {
		s.end = 100 + model.Offset(now/second)
		s.start = max(0, s.end-100) / 10 * 10
		s.groups["g"].committed = s.end
	})
	f = s.forecast("g")
	f.wantBetween("floor after a restart", f.IfStopped.Floor, 5*minute+15*second, 5*minute+17*second)
}

// During a surge above every earlier peak, the floor follows the surge's rate.
func TestSizeFloorInASurge(t *testing.T) {
	s := smallLog(t, func(second model.Offset) model.Offset { return second + 9*max(0, second-296) })
	f := s.forecast("g")
	f.wantBetween("floor", f.IfStopped.Floor, 5*minute, 5*minute+8*second)
}

// Deletions show a segment length other than the one the topic config implies.
func TestSizeFloorUsesTheLearnedSegmentLength(t *testing.T) {
	s := newFixtureWithPoll(t, settings(-1, 10_000, 1000*day), second)
	s.checkInterval, s.maxTimestamp = second, evenTimestamps(-100*second, second)
	g := s.addGroup("g", 0)
	s.pollRange(0, 5*minute, func(now model.Millis) {
		s.end = 100 + model.Offset(now/second)
		s.start = max(0, s.end-100) / 40 * 40
		g.committed = s.start + 45 // safely above the base; the segment ends 35 records later and is deleted once 100 follow it
	})
	f := s.forecast("g")
	left := model.Millis(s.start+80+100-s.end) * second
	f.wantBetween("floor", f.IfStopped.Floor, 5*minute+left*6/10, 5*minute+left)
}

// A poll reads the log start first. A retention check may run before it reads the log end and the size.
func TestSizeFloorOfAFullLogIsNotAfterTheLogStartRead(t *testing.T) {
	const at = 20 * pollInterval
	for name, sized := range map[string]bool{"with a new size": true, "with the log end only": false} {
		t.Run(name, func(t *testing.T) {
			s := slowedDownLog(t)
			s.pollRange(0, at-pollInterval, func(model.Millis) { s.end += 3 })
			s.end += 400_000
			s.editSnapshot = func(snap *model.Snapshot) {
				p := snap.Partitions.Get(key)
				snap.Started, p.LogStart = epoch.Add(at), model.ReadAt(s.start, epoch.Add(at))
				if !sized {
					p.Size = model.Read[model.SizeRead]{}
				}
				snap.Partitions.Put(key, p)
			}
			s.pollAt(at + 5*second)
			f := s.forecast("g")
			f.wantBetween("floor", f.IfStopped.Floor, at-pollInterval, at)
		})
	}
}
