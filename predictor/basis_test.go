package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

func (f saying) withoutFloor(basis predictor.Basis) {
	f.t.Helper()
	if f.Basis != basis || f.Floor.IsKnown() {
		f.t.Errorf("basis %v, floor %v; want %v and no floor", f.Basis.Names(), f.Floor, basis.Names())
	}
}

func TestUnknownSizeLeavesTheTimeRule(t *testing.T) {
	for name, hideSize := range map[string]func(*scene){
		"tiered":          func(s *scene) { s.settings.Tiered = true },
		"log dirs denied": func(s *scene) { s.record = 0 },
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, settings(day, kib, 7*day))
			s.newest, s.end = stamped(-22*hour), 1000
			s.reads("g", 500).state = "Empty"
			hideSize(s)
			s.during(0, 3*minute, func(model.Millis) {})
			f := s.of("g")
			f.withoutFloor(predictor.TimeOnly)
			f.used(22.0 / 24)
			f.between("loss", f.Loss, 2*hour, 2*hour+5*minute)
			f.between("latest", f.Latest, 2*hour, 2*hour+15*minute)
		})
	}
}

func TestUnknownSizeIsSafeOnlyForGroupsThatKeepUp(t *testing.T) {
	s := newScene(t, settings(day, gib, hour))
	s.record = 0
	behind, healthy := s.reads("behind", 0), s.reads("healthy", 0)
	s.during(2*hour, 2*hour+10*minute, func(t model.Millis) {
		s.end = model.Offset(t / second)
		behind.position, healthy.position = 2*(s.end-7000), s.end-3
	})
	for group, want := range map[string]predictor.Urgency{"behind": predictor.UrgencyUnknown, "healthy": predictor.UrgencySafe} {
		if f := s.of(group); f.Assess(s.now).Urgency != want {
			t.Errorf("%s: %+v, want %v", group, f.Assess(s.now), want)
		}
	}
}

// withoutTimestamps is a log with an hour of retention whose records have the timestamp -1.
func withoutTimestamps(t *testing.T) *scene {
	s := newScene(t, settings(hour, -1, 10*minute))
	s.newest = func(model.Offset) model.Instant { return -1 }
	s.partitions(func(p *model.Partition) { p.Oldest = model.ReadAt(model.Stamped{}, s.now) })
	return s
}

func TestRecordsWithoutTimestampsAreDatedByArrival(t *testing.T) {
	s := withoutTimestamps(t)
	stopped, slow, healthy := s.reads("stopped", 0), s.reads("slow", 0), s.reads("healthy", 0)
	s.reads("before the first poll", 50)
	s.during(0, 50*minute, func(t model.Millis) {
		n := model.Offset(t / second)
		s.end, stopped.position, slow.position, healthy.position = 100+n, 100+min(n, 600), 100+n/4, 95+n
	})
	f := s.of("stopped")
	f.withoutFloor(predictor.Arrival)
	f.used(40.0 / 60)
	f.between("loss", f.Loss, 70*minute, 75*minute)
	f.between("latest", f.Latest, 80*minute, 90*minute) // its segment takes records for up to 10 minutes more
	f = s.of("slow")
	f.between("loss", f.Loss, 78*minute, 86*minute) // t - t/4 = 1 h
	f = s.of("healthy")
	f.forever("loss", f.Loss)
	s.of("before the first poll").unknown(predictor.NoTimestamps)
}

func TestArrivalTimesStayExactAfterDaysAndARestart(t *testing.T) {
	s := withoutTimestamps(t)
	g := s.reads("g", 0)
	advance := func(t model.Millis) {
		s.start, s.end = model.Offset(max(0, t-hour)/(10*minute)*600), model.Offset(t/second)
		g.position = model.Offset(min(t, 2*day) / second)
	}
	s.during(0, 2*day+30*minute, advance)
	saved := s.pred.Memory()
	s.pred = predictor.New(predictor.Config{Poll: s.poll})
	s.pred.Recall(saved)
	s.during(2*day+35*minute, 2*day+45*minute, advance)
	f := s.of("g")
	f.used(0.75)
	f.between("loss", f.Loss, 2*day+hour, 2*day+65*minute)
}

func TestFullModelReturnsWithTimestamps(t *testing.T) {
	s := withoutTimestamps(t)
	s.reads("g", 300)
	grow := func(t model.Millis) { s.end = 300 + model.Offset(t/second) }
	s.during(0, 5*minute, grow)
	s.start, s.newest, s.change = 300, rising(-5*minute, second), nil
	s.during(6*minute, 8*minute, grow)
	if f := s.of("g"); f.Basis != 0 || !f.Floor.IsKnown() {
		t.Errorf("basis %v, floor %v", f.Basis.Names(), f.Floor)
	}
}
