package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// tieredFixture is a tiered log that holds a day of one record per second. It serves one lookup per
// poll, one poll late, like a broker with a long queue.
type tieredFixture struct {
	*fixture
	pending []model.LookupResult
	lookups int
}

const recordsPerDay = model.Offset(day / second)

func newTieredFixture(t *testing.T, segment model.Millis) *tieredFixture {
	s := newFixture(t, settings(day, -1, segment))
	s.settings.Tiered, s.maxTimestamp = true, evenTimestamps(-day, second)
	s.editPartition(func(p *model.Partition) {
		p.Oldest, p.LocalLogStart = model.Read[model.OffsetAndTimestamp]{}, model.ReadAt(s.end-3600, s.now)
	})
	return &tieredFixture{fixture: s}
}

func (s *tieredFixture) pollLate(t model.Millis) {
	s.now, s.end = epoch.Add(t), recordsPerDay+model.Offset(t/second)
	s.start = model.Offset((t - t%s.settings.SegmentMs) / second)
	s.pred.Observe(s.snapshot(), s.rules)
	s.pred.Learn(s.pending)
	s.pending = nil
	for _, q := range append(s.pred.Lookups(1), s.pred.Scan()...) {
		s.pending = append(s.pending, s.lookUp(q))
		s.lookups++
	}
	s.report = s.pred.Report(s.now)
}

func TestTieredPartitionNeedsNoLookupWhileGroupsKeepUp(t *testing.T) {
	s := newTieredFixture(t, hour)
	g := s.addGroup("g", 0)
	for at := model.Millis(0); at <= 2*hour; at += pollInterval {
		g.committed = recordsPerDay + model.Offset((at-at%minute)/second) - 3 // commits once a minute
		s.pollLate(at)
	}
	f := s.forecast("g")
	f.wantNever("loss", f.AtItsRate.At)
	if used, ok := f.Backlog.Used.Get(); s.lookups > 0 || !ok || used > 0.01 {
		t.Errorf("%d lookups, used ratio %v", s.lookups, f.Backlog.Used)
	}
	if _, deferred := s.report.ReadSchedule.LogStarts[key]; !deferred {
		t.Error("the log start is read at every poll")
	}
}

func TestLateLookupsGiveAForecastAndNoEarlyGuess(t *testing.T) {
	for name, segment := range map[string]model.Millis{"log start is constant": hour, "log start moves at every poll": pollInterval} {
		t.Run(name, func(t *testing.T) {
			s := newTieredFixture(t, segment)
			s.addGroup("g", recordsPerDay/2+100).state = "Empty"
			for at := model.Millis(0); at <= 30*minute; at += pollInterval {
				s.pollLate(at)
				if f := s.forecast("g"); f.AtItsRate.At.IsKnown() || at >= 4*minute {
					f.wantBetween("loss", f.AtItsRate.At, 12*hour, 12*hour+segment+5*minute)
					f.wantBetween("floor", f.IfStopped.Floor, -hour, 12*hour+101*second)
				}
			}
			s.forecast("g").wantUsed(12.47 / 24)
		})
	}
}

func TestSlowGroupOnTieredPartitionKeepsItsForecast(t *testing.T) {
	s := newTieredFixture(t, hour)
	g := s.addGroup("g", 0)
	for at := model.Millis(0); at <= 3*hour; at += pollInterval {
		g.committed = 2*3600 + 600 + model.Offset(at/second)/2
		s.pollLate(at)
		if f := s.forecast("g"); at >= 5*minute {
			f.wantBetween("loss", f.AtItsRate.At, 5*hour-5*minute, 5*hour+5*minute)
			f.wantUsed(float64(day-130*minute+at/2) / float64(day))
		}
	}
}
