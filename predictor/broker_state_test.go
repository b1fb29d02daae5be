package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// retention.ms has no effect unless cleanup.policy includes delete.
func TestCleanupPolicies(t *testing.T) {
	for _, policy := range []model.Policy{model.PolicyDelete, model.PolicyCompact, model.PolicyNone} {
		set := settings(7*day, -1, 7*day)
		set.Policy = policy
		s := newFixture(t, set)
		s.maxTimestamp, s.end = sameTimestamp(-400*day), 1000
		s.addGroup("g", 50)
		s.pollAt(0)
		f := s.forecast("g")
		f.wantLagAndLost(950, 0)
		if policy == model.PolicyDelete {
			f.wantBetween("loss", f.AtItsRate.At, 0, 5*minute)
			continue
		}
		f.wantNever("loss", f.AtItsRate.At)
		f.wantNever("earliest", f.AtItsRate.Earliest)
		f.wantNever("latest", f.AtItsRate.Latest)
		f.wantNever("stopped", f.Stopped())
		f.wantNever("floor", f.IfStopped.Floor)
		f.wantUsed(0)
	}
}

// The pair is in state Lost, but no deletion of unread records was observed.
func TestCommitBelowTheLogStartAtTheFirstPoll(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.maxTimestamp, s.start, s.end = sameTimestamp(-hour), 1_977_562, 2_000_000
	s.addGroup("g", 0)
	s.pollAt(0)
	s.forecast("g").wantState(forecast.Lost)
	s.forecast("g").wantLagAndLost(22_438, 0)
}

// Leader changes can move the log start back and forth.
func TestLossIsCountedOnceWhenTheLogStartMovesBack(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.maxTimestamp, s.start, s.end = sameTimestamp(-hour), 5000, 9000
	s.addGroup("g", 5000)
	for i, c := range []struct {
		start model.Offset
		lost  int64
		state bool
	}{{5000, 0, false}, {7000, 2000, true}, {3000, 2000, false}, {7000, 2000, true}} {
		s.start = c.start
		s.pollAt(pollInterval * model.Millis(i))
		f := s.forecast("g")
		state, _ := f.State.Get()
		if f.Losses.Lost != c.lost || (state == forecast.Lost) != c.state {
			t.Errorf("start %v: %d lost, state %v, want %d, lost %v", c.start, f.Losses.Lost, state, c.lost, c.state)
		}
	}
}

func TestLogStartAboveTheEndIsIgnored(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.maxTimestamp, s.start, s.end = sameTimestamp(-hour), 5, 110
	s.addGroup("g", 5)
	s.pollAt(0)
	s.editSnapshot = func(snap *model.Snapshot) {
		p := snap.Partitions.Get(key)
		p.LogStart = model.ReadAt(model.Offset(120), s.now)
		snap.Partitions.Put(key, p)
	}
	s.pollAt(pollInterval)
	f := s.forecast("g")
	f.wantNotLost()
	f.wantLagAndLost(105, 0)
}

func TestEachPartitionUsesItsLeadersConfig(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(-8*day), 1000
	s.addGroup("g", 10)
	length := settings(30*day, -1, 7*day)
	other := model.PartitionKey{Topic: "t", Partition: 1}
	s.editSnapshot = func(snap *model.Snapshot) {
		p := s.partition()
		p.Key, p.Leader = other, 2
		snap.Partitions.Put(other, p)
		snap.Topics["t"].Settings[2] = model.ReadAt(length, s.now)
		snap.Groups["g"].Offsets.Put(other, model.ReadAt(model.Commit{Offset: 10}, s.now))
	}
	s.pollAt(0)
	if s.report.Len() != 2 {
		t.Fatalf("%d pairs, want 2", s.report.Len())
	}
	first, second := checkedForecast{t, s.report.Pair(0)}, checkedForecast{t, s.report.Pair(1)}
	first.wantBetween("floor", first.IfStopped.Floor, -day, -day+1)
	second.wantBetween("floor", second.IfStopped.Floor, 22*day, 22*day+1)
}

// A hanging transaction blocks a read_committed consumer while its unread records keep aging.
func TestHangingTransaction(t *testing.T) {
	s := newFixture(t, settings(day, -1, 7*day))
	s.maxTimestamp, s.end = evenTimestamps(-144*second, second), 9000
	s.addGroup("g", 144)
	s.pollRange(3*hour, 12*hour, func(model.Millis) {})
	f := s.forecast("g")
	f.wantLagAndLost(8856, 0)
	f.wantUsed(0.5)
	f.wantBetween("floor", f.IfStopped.Floor, day-day/1000, day+1)
}

// The high watermark can drop briefly after an election. That causes neither negative lag nor a
// loss forecast.
func TestHighWatermarkDrops(t *testing.T) {
	s := newFixture(t, settings(day, -1, 7*day))
	s.maxTimestamp, s.end = evenTimestamps(-1000*second, second), 1000
	s.addGroup("g", 1000)
	s.pollAt(0)
	s.end = 990
	s.pollAt(pollInterval)
	f := s.forecast("g")
	f.wantLagAndLost(0, 0)
	f.wantNever("loss", f.AtItsRate.At)
	s.end = 1010
	s.pollAt(2 * pollInterval)
	s.forecast("g").wantLagAndLost(10, 0)
}

// Retention is unlimited, or so long that adding it to a timestamp would overflow.
func TestUnlimitedRetention(t *testing.T) {
	for _, retention := range []model.Millis{-1, 1<<63 - 1} {
		s := newFixture(t, settings(retention, -1, 7*day))
		s.maxTimestamp, s.end = sameTimestamp(-400*day), 1000
		s.addGroup("g", 10)
		s.pollRange(0, 5*minute, func(t model.Millis) { s.end = 1000 + model.Offset(t/second) })
		f := s.forecast("g")
		f.wantNever("loss", f.AtItsRate.At)
		f.wantNever("stopped", f.Stopped())
		f.wantNever("floor", f.IfStopped.Floor)
		if used, ok := f.Backlog.Used.Get(); !ok || used > 1e-6 {
			t.Errorf("retention %d: used ratio %v (known %v)", retention, used, ok)
		}
	}
}

// The time left is the unused part of retention.bytes divided by the byte rate.
func TestSizeLimitOnly(t *testing.T) {
	set := settings(-1, 10*gib, 7*day)
	set.SegmentBytes = 64 * mib
	s := newFixture(t, set)
	s.recordSize, s.maxTimestamp = kib, evenTimestamps(-2*1024*1024*second, second)
	s.addGroup("g", 0).state = "Empty"
	s.pollRange(0, 20*minute, func(t model.Millis) { s.end = 2*1024*1024 + model.Offset(t/second) })
	f := s.forecast("g")
	left := 8 * 1024 * 1024 * second
	f.wantBetween("stopped", f.Stopped(), left-hour, left+64*1024*second+hour)
	f.wantUsed(0.2)
}
