package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// Committed offset and log end are read at different times. An offset beyond the end means zero lag
// at first, and is reported only if it persists.
func TestCommitBeyondTheLogEnd(t *testing.T) {
	s := newFixture(t, settings(day, -1, 7*day))
	s.maxTimestamp, s.end = evenTimestamps(-1000*second, second), 1000
	s.addGroup("g", 1012)
	s.pollAt(0)
	f := s.forecast("g")
	f.wantLagAndLost(0, 0)
	f.wantNever("loss", f.AtItsRate.At)
	s.pollAt(pollInterval)
	f = s.forecast("g")
	f.wantUnknown(forecast.BeyondEnd)
	if f.Lag().IsKnown() {
		t.Errorf("lag %v for a commit beyond the log end, want unknown", f.Lag())
	}
	s.end = 1612
	s.pollAt(2 * pollInterval)
	s.forecast("g").wantLagAndLost(600, 0)
}

// Partitions without a commit are reported but add nothing to the lag.
func TestSomePartitionsWithoutACommit(t *testing.T) {
	s := newFixture(t, settings(day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 29
	s.addGroup("g", 19)
	s.editSnapshot = func(snap *model.Snapshot) {
		topic := snap.Topics["t"]
		topic.Partitions = 10
		snap.Topics["t"] = topic
		for i := int32(1); i < 10; i++ {
			k := model.PartitionKey{Topic: "t", Partition: i}
			p := s.partition()
			p.Key = k
			snap.Partitions.Put(k, p)
			if i < 7 {
				snap.Groups["g"].Offsets.Put(k, model.ReadAt(model.Commit{Offset: 19}, s.now))
			}
		}
	}
	s.pollAt(0)
	var lag model.Offset
	without := 0
	for _, f := range reporttest.Pairs(s.report) {
		n, _ := f.Lag().Get()
		lag += n
		if reason, _ := f.Quality.Reason.Get(); reason == forecast.NoCommit && !f.Lag().IsKnown() {
			without++
		}
	}
	if lag != 70 || without != 3 {
		t.Errorf("lag %d and %d pairs without a commit, want 70 and 3", lag, without)
	}
}

// A committed offset that could not be read keeps its last value and read time.
func TestFailedOffsetFetchKeepsTheLastCommit(t *testing.T) {
	s := newFixture(t, settings(day, -1, 7*day))
	s.maxTimestamp, s.start, s.end = sameTimestamp(0), 1_200_000, 1_234_234
	s.addGroup("g", 1_234_230)
	s.pollAt(0)
	s.editSnapshot = func(snap *model.Snapshot) {
		snap.Groups["g"].Offsets.Put(key, model.ReadAt(model.Commit{Offset: 1_234_230}, epoch))
	}
	s.pollAt(pollInterval)
	f := s.forecast("g")
	f.wantLagAndLost(4, 0)
	f.wantNotLost()
	if at, _ := f.Position.ReadAt.Get(); at != epoch {
		t.Errorf("committed offset was read at %v, want %v", at, epoch)
	}
}

func TestAssignedPartitionWithoutACommit(t *testing.T) {
	s := newFixture(t, settings(day, -1, 7*day))
	s.maxTimestamp, s.start, s.end = sameTimestamp(0), 1_200_000, 1_234_234
	s.addGroup("g", 0).noCommit = true
	s.editSnapshot = func(snap *model.Snapshot) {
		g := snap.Groups["g"]
		g.Assigned = model.PartitionSet{key.Topic: {key.Partition}}
		snap.Groups["g"] = g
	}
	s.pollAt(0)
	f := s.forecast("g")
	f.wantUnknown(forecast.NoCommit)
	if f.Lag().IsKnown() || f.Position.IsCommitted() {
		t.Errorf("lag %v, committed offset %v without a commit", f.Lag(), f.Position.Committed())
	}
}

func TestGroupWithoutMembersIsStillForecast(t *testing.T) {
	s := newFixture(t, settings(6*hour, -1, 10*minute))
	s.maxTimestamp = evenTimestamps(0, 10)
	g := s.addGroup("g", 0)
	update := func(t model.Millis) { s.end = 100 * model.Offset(t/second) }
	s.pollRange(40*minute, hour, func(t model.Millis) {
		update(t)
		g.committed = s.end - 100
	})
	g.state = "Empty"
	s.pollRange(hour+pollInterval, 4*hour, update)
	f := s.forecast("g")
	f.wantState(forecast.Empty)
	f.wantUsed(0.5)
	f.wantLagAndLost(100+100*3*3600, 0)
	if stopped, _ := f.Stopped().Get(); stopped != f.lossInstant() {
		t.Errorf("loss %v of a group without members differs from Stopped %v", f.AtItsRate.At, f.Stopped())
	}
}

func (f checkedForecast) lossInstant() model.Instant {
	at, _ := f.AtItsRate.At.Get()
	return at
}

// Lag is measured against the current log end, not the end at the last commit.
func TestLagOfAStalledGroupGrows(t *testing.T) {
	s := newFixture(t, settings(10*hour, -1, 10*minute))
	s.maxTimestamp = evenTimestamps(-10*second, 10)
	s.addGroup("g", 1000)
	update := func(t model.Millis) { s.end = 1000 + 100*model.Offset(t/second) }
	s.pollRange(0, hour, update)
	s.forecast("g").wantLagAndLost(360_000, 0)
	s.forecast("g").wantState(forecast.Stalled)
	s.pollRange(hour+pollInterval, 5*hour, update)
	s.forecast("g").wantUsed(0.5)
}

// Nine days without a commit are fine at the end of an idle topic.
func TestCaughtUpOnAnIdleTopic(t *testing.T) {
	s := newFixture(t, settings(30*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 1000
	s.addGroup("g", 1000)
	s.pollAt(0)
	s.pollRange(9*day, 9*day+5*minute, func(model.Millis) {})
	f := s.forecast("g")
	f.wantState(forecast.CaughtUp)
	f.wantNever("loss", f.AtItsRate.At)
	f.wantUsed(0)
}

// A ratio of offsets would be wrong or undefined in these cases.
func TestUsedRatioEdgeCases(t *testing.T) {
	for _, c := range []struct {
		committed, start, end model.Offset
		age                   model.Millis
		lag                   model.Offset
		lost                  bool
		used                  float64
	}{
		{500, 500, 1000, hour, 500, false, hour.Duration().Hours() / 168},
		{480, 500, 500, hour, 0, true, 1},
		{500, 500, 500, hour, 0, false, 0},
		{0, 900, 1000, hour, 100, true, 1},
		{900, 0, 1000, minute, 100, false, minute.Duration().Hours() / 168},
		{10, 0, 1000, hour, 990, false, hour.Duration().Hours() / 168},
	} {
		s := newFixture(t, settings(7*day, -1, 7*day))
		s.maxTimestamp, s.start, s.end = sameTimestamp(-c.age), c.start, c.end
		s.addGroup("g", c.committed)
		s.pollAt(0)
		f := s.forecast("g")
		f.wantLagAndLost(c.lag, 0)
		f.wantUsed(c.used)
		if state, _ := f.State.Get(); (state == forecast.Lost) != c.lost {
			t.Errorf("%+v: state %v", c, state)
		}
	}
}

func TestEffectiveRetentionUnderASizeLimit(t *testing.T) {
	set := settings(7*day, 8*gib, 7*day)
	set.SegmentBytes = 64 * mib
	s := newFixture(t, set)
	s.recordSize, s.maxTimestamp = mib, evenTimestamps(0, hour/1024)
	g := s.addGroup("g", 0)
	s.pollRange(8*hour-10*minute, 8*hour, func(t model.Millis) {
		s.end = model.Offset(t * 1024 / hour)
		g.committed = s.end - 4*1024
	})
	f := s.forecast("g")
	f.wantUsed(0.5)
	f.wantBetween("stopped", f.Stopped(), 12*hour-5*minute, 12*hour+15*minute)
	if lasts, _ := f.Log.Lifetime.Get(); lasts < 8*hour-5*minute || lasts > 8*hour+5*minute {
		t.Errorf("effective retention is %v", lasts.Duration())
	}
}

func TestLostOffsetsAreCountedPerGroup(t *testing.T) {
	s := newFixture(t, settings(day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 2000
	s.addGroup("a", 0)
	s.addGroup("b", 500)
	s.addGroup("c", 1000)
	for i, start := range []model.Offset{0, 800, 900} {
		s.start = start
		s.pollAt(pollInterval * model.Millis(i))
	}
	for name, want := range map[string]int64{"a": 900, "b": 400, "c": 0} {
		if got := s.forecast(name).Losses.Lost; got != want {
			t.Errorf("%s: %d offsets counted as lost, want %d", name, got, want)
		}
	}
}

// The state is unknown until the group has been observed for long enough.
func TestStallNeedsHistory(t *testing.T) {
	s := newFixture(t, settings(day, -1, 7*day))
	s.maxTimestamp = evenTimestamps(-100*second, second)
	s.addGroup("g", 50)
	update := func(t model.Millis) { s.end = 100 + model.Offset(t/second) }
	s.pollRange(0, minute, update)
	f := s.forecast("g")
	f.wantUnknown(forecast.NotEnoughHistory)
	if f.State.IsKnown() {
		t.Errorf("state %v after a minute", f.State)
	}
	s.pollRange(minute+pollInterval, 3*hour, update)
	f = s.forecast("g")
	f.wantState(forecast.Stalled)
	if stopped, _ := f.Stopped().Get(); stopped != f.lossInstant() {
		t.Errorf("loss %v of a stalled group differs from Stopped %v", f.AtItsRate.At, f.Stopped())
	}
}

// The used ratio is comparable between topics of any throughput.
func TestUsedRatioIsIndependentOfThroughput(t *testing.T) {
	large := newFixture(t, settings(day, -1, 7*day))
	large.maxTimestamp, large.end = func(o model.Offset) model.Instant { return epoch.Add(model.Millis(o/1000 - 50_000)) }, 50_000_000
	large.addGroup("g", 47_000_000)
	large.pollAt(0)
	if used, ok := large.forecast("g").Backlog.Used.Get(); !ok || used > 0.002 {
		t.Errorf("used ratio %v (known %v) of three seconds in a day", used, ok)
	}
	small := newFixture(t, settings(3*hour, -1, 7*day))
	small.maxTimestamp, small.end = evenTimestamps(-2*hour, hour), 2
	small.addGroup("g", 0)
	small.pollAt(0)
	small.forecast("g").wantUsed(0.6667)
}
