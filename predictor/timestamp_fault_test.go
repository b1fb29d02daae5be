package predictor_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
)

// 100 bytes a second against a limit of 10 hours' worth: record timestamps play no part in that.
func TestFaultyTimestampsDoNotDistortRates(t *testing.T) {
	for name, convert := range map[string]func(model.Instant) model.Instant{
		"zero":         func(model.Instant) model.Instant { return 0 },
		"seconds":      func(t model.Instant) model.Instant { return t / 1000 },
		"microseconds": func(t model.Instant) model.Instant { return t * 1000 },
		"nanoseconds":  func(t model.Instant) model.Instant { return t * 1_000_000 },
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, settings(-1, 3_600_000, 7*day))
			s.settings.SegmentBytes = 36_000
			s.newest = func(o model.Offset) model.Instant { return convert(rising(-hour, second)(o)) }
			s.reads("g", 0).state = "Empty"
			s.during(0, 10*minute, func(now model.Millis) { s.end = model.Offset((hour + now) / second) })
			s.of("g").between("loss", s.of("g").Loss, 9*hour, 9*hour+15*minute)
			if rate, _ := s.report.Partitions[key].ByteRate.Get(); math.Abs(rate-100) > 1 {
				t.Errorf("%g bytes a second, want 100", rate)
			}
			if lag := s.pred.Logs("t", s.now)[0].Readers[0].Lag; lag.IsKnown() {
				t.Errorf("lag in time %v, want unknown", lag)
			}
		})
	}
}
