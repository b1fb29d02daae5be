package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// tieredScene is a tiered log that holds a day of one record a second. It answers one lookup per
// poll, one poll late, as a broker with a long queue does.
type tieredScene struct {
	*scene
	pending []model.TimeAnswer
	lookups int
}

const recordsPerDay = model.Offset(day / second)

func newTieredScene(t *testing.T, segment model.Millis) *tieredScene {
	s := newScene(t, settings(day, -1, segment))
	s.settings.Tiered, s.newest = true, rising(-day, second)
	s.partitions(func(p *model.Partition) {
		p.Oldest, p.LocalLogStart = model.Read[model.Stamped]{}, model.ReadAt(s.end-3600, s.now)
	})
	return &tieredScene{scene: s}
}

func (s *tieredScene) pollAt(t model.Millis) {
	s.now, s.end = epoch.Add(t), recordsPerDay+model.Offset(t/second)
	s.start = model.Offset((t - t%s.settings.SegmentMs) / second)
	s.pred.Observe(s.snapshot())
	s.pred.Learn(s.pending)
	s.pending = nil
	for _, q := range append(s.pred.Questions(1), s.pred.Scan()...) {
		s.pending = append(s.pending, s.answer(q))
		s.lookups++
	}
	s.report = s.pred.Report(s.now)
}

func TestTieredPartitionNeedsNoLookupWhileGroupsKeepUp(t *testing.T) {
	s := newTieredScene(t, hour)
	g := s.reads("g", 0)
	for at := model.Millis(0); at <= 2*hour; at += pollGap {
		g.position = recordsPerDay + model.Offset((at-at%minute)/second) - 3 // commits once a minute
		s.pollAt(at)
	}
	f := s.of("g")
	f.forever("loss", f.Loss)
	if used, ok := f.Used.Get(); s.lookups > 0 || !ok || used > 0.01 {
		t.Errorf("%d lookups, used ratio %v", s.lookups, f.Used)
	}
	if _, deferred := s.report.Attention.LogStarts[key]; !deferred {
		t.Error("the log start is read at every poll")
	}
}

func TestLateLookupsGiveAForecastAndNoEarlyGuess(t *testing.T) {
	for name, segment := range map[string]model.Millis{"log start stands": hour, "log start moves at every poll": pollGap} {
		t.Run(name, func(t *testing.T) {
			s := newTieredScene(t, segment)
			s.reads("g", recordsPerDay/2+100).state = "Empty"
			for at := model.Millis(0); at <= 30*minute; at += pollGap {
				s.pollAt(at)
				if f := s.of("g"); f.Loss.IsKnown() || at >= 4*minute {
					f.between("loss", f.Loss, 12*hour, 12*hour+segment+5*minute)
					f.between("floor", f.Floor, -hour, 12*hour+101*second)
				}
			}
			s.of("g").used(12.47 / 24)
		})
	}
}

func TestSlowGroupOnTieredPartitionKeepsItsForecast(t *testing.T) {
	s := newTieredScene(t, hour)
	g := s.reads("g", 0)
	for at := model.Millis(0); at <= 3*hour; at += pollGap {
		g.position = 2*3600 + 600 + model.Offset(at/second)/2
		s.pollAt(at)
		if f := s.of("g"); at >= 5*minute {
			f.between("loss", f.Loss, 5*hour-5*minute, 5*hour+5*minute)
			f.used(float64(day-130*minute+at/2) / float64(day))
		}
	}
}
