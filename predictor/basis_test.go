package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/nearness"
)

func (f checkedForecast) wantNoFloor(basis logs.Basis) {
	f.t.Helper()
	if f.Log.Basis != basis || f.IfStopped.Floor.IsKnown() {
		f.t.Errorf("basis %v, floor %v; want %v and no floor", f.Log.Basis.Names(), f.IfStopped.Floor, basis.Names())
	}
}

func TestUnknownSizeLeavesTheTimeRule(t *testing.T) {
	for name, hideSize := range map[string]func(*fixture){
		"tiered":          func(s *fixture) { s.settings.Tiered = true },
		"log dirs denied": func(s *fixture) { s.recordSize = 0 },
	} {
		t.Run(name, func(t *testing.T) {
			s := newFixture(t, settings(day, kib, 7*day))
			s.maxTimestamp, s.end = sameTimestamp(-22*hour), 1000
			s.addGroup("g", 500).state = "Empty"
			hideSize(s)
			s.pollRange(0, 3*minute, func(model.Millis) {})
			f := s.forecast("g")
			f.wantNoFloor(logs.TimeOnly)
			f.wantUsed(22.0 / 24)
			f.wantBetween("loss", f.AtItsRate.At, 2*hour, 2*hour+5*minute)
			f.wantBetween("latest", f.AtItsRate.Latest, 2*hour, 2*hour+15*minute)
		})
	}
}

func TestUnknownSizeIsSafeOnlyForGroupsThatKeepUp(t *testing.T) {
	s := newFixture(t, settings(day, gib, hour))
	s.recordSize = 0
	behind, healthy := s.addGroup("behind", 0), s.addGroup("healthy", 0)
	s.pollRange(2*hour, 2*hour+10*minute, func(t model.Millis) {
		s.end = model.Offset(t / second)
		behind.committed, healthy.committed = 2*(s.end-7000), s.end-3
	})
	for group, want := range map[string]nearness.Level{"behind": nearness.Unknown, "healthy": nearness.Safe} {
		if f := s.forecast(group); nearness.Of(f.Pair, s.now) != want {
			t.Errorf("%s: %+v, want %v", group, f.Assess(s.now), want)
		}
	}
}

// withoutTimestamps is a log with an hour of retention whose records have the timestamp -1.
func withoutTimestamps(t *testing.T) *fixture {
	s := newFixture(t, settings(hour, -1, 10*minute))
	s.maxTimestamp = func(model.Offset) model.Instant { return -1 }
	s.editPartition(func(p *model.Partition) { p.Oldest = model.ReadAt(model.OffsetAndTimestamp{}, s.now) })
	return s
}

func TestRecordsWithoutTimestampsAreDatedByArrival(t *testing.T) {
	s := withoutTimestamps(t)
	stopped, slow, healthy := s.addGroup("stopped", 0), s.addGroup("slow", 0), s.addGroup("healthy", 0)
	s.addGroup("before the first poll", 50)
	s.pollRange(0, 50*minute, func(t model.Millis) {
		n := model.Offset(t / second)
		s.end, stopped.committed, slow.committed, healthy.committed = 100+n, 100+min(n, 600), 100+n/4, 95+n
	})
	f := s.forecast("stopped")
	f.wantNoFloor(logs.Arrival)
	f.wantUsed(40.0 / 60)
	f.wantBetween("loss", f.AtItsRate.At, 70*minute, 75*minute)
	f.wantBetween("latest", f.AtItsRate.Latest, 80*minute, 90*minute) // its segment stays active for up to 10 more minutes
	f = s.forecast("slow")
	f.wantBetween("loss", f.AtItsRate.At, 78*minute, 86*minute) // t - t/4 = 1 h
	f = s.forecast("healthy")
	f.wantNever("loss", f.AtItsRate.At)
	s.forecast("before the first poll").wantUnknown(forecast.NoTimestamps)
}

func TestArrivalTimesStayExactAfterDaysAndARestart(t *testing.T) {
	s := withoutTimestamps(t)
	g := s.addGroup("g", 0)
	advance := func(t model.Millis) {
		s.start, s.end = model.Offset(max(0, t-hour)/(10*minute)*600), model.Offset(t/second)
		g.committed = model.Offset(min(t, 2*day) / second)
	}
	s.pollRange(0, 2*day+30*minute, advance)
	saved := s.pred.Save()
	s.pred = predictor.New(predictor.Config{Poll: s.poll})
	s.pred.Restore(saved)
	s.pollRange(2*day+35*minute, 2*day+45*minute, advance)
	f := s.forecast("g")
	f.wantUsed(0.75)
	f.wantBetween("loss", f.AtItsRate.At, 2*day+hour, 2*day+65*minute)
}

func TestFailedLookupAfterARestartDoesNotAgeTheBacklog(t *testing.T) {
	s := newFixture(t, settings(hour, -1, 10*minute))
	g := s.addGroup("g", 0)
	advance := func(t model.Millis) {
		s.end = 1 + model.Offset(t/second)
		g.committed = model.Offset(max(0, t-30*minute) / second)
	}
	s.pollRange(0, 50*minute, advance)
	s.forecast("g").wantUsed(0.5)

	saved := s.pred.Save()
	s.pred = predictor.New(predictor.Config{Poll: s.poll})
	s.pred.Restore(saved)
	s.maxTimestamp = func(model.Offset) model.Instant { return -1 }
	s.editPartition(func(p *model.Partition) { p.Oldest = model.Read[model.OffsetAndTimestamp]{} })
	s.pollRange(51*minute, 52*minute, advance)
	if f := s.forecast("g"); f.Backlog.Used.Or(0) > 0.52 || f.AtItsRate.At.Or(model.Forever) != model.Forever {
		t.Errorf("a group that keeps up at half of the retention has used %v, and a loss at %v", f.Backlog.Used, f.AtItsRate.At)
	}
}

func TestFullModelReturnsWithTimestamps(t *testing.T) {
	s := withoutTimestamps(t)
	s.addGroup("g", 300)
	grow := func(t model.Millis) { s.end = 300 + model.Offset(t/second) }
	s.pollRange(0, 5*minute, grow)
	s.start, s.maxTimestamp, s.editSnapshot = 300, evenTimestamps(-5*minute, second), nil
	s.pollRange(6*minute, 8*minute, grow)
	if f := s.forecast("g"); f.Log.Basis != 0 || !f.IfStopped.Floor.IsKnown() {
		t.Errorf("basis %v, floor %v", f.Log.Basis.Names(), f.IfStopped.Floor)
	}
}
