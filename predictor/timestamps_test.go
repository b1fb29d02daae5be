package predictor_test

import (
	"math"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// The next retention check deletes a backfill of expired records, even while more arrive.
func TestBackfillOfExpiredRecords(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(-30*day), 10_000
	s.addGroup("g", 0).state = "Empty"
	s.pollAt(0)
	s.pollRange(pollInterval, 4*minute, func(at model.Millis) {
		s.end += 300
		f := s.forecast("g")
		now := s.now.Sub(epoch)
		f.wantBetween("loss", f.AtItsRate.At, now, now+5*minute+pollInterval)
		f.wantBetween("stopped", f.Stopped(), now, now+5*minute+pollInterval)
	})
}

// Records from a mirror that is 20 h behind have 4 h of retention left.
func TestDelayedRecordsExpireSooner(t *testing.T) {
	s := newFixture(t, settings(day, -1, hour))
	s.maxTimestamp = evenTimestamps(-20*hour, second)
	g := s.addGroup("g", 0)
	s.pollRange(8*hour, 10*hour+10*minute, func(at model.Millis) {
		s.end = model.Offset(at / second)
		s.start = max(0, model.Offset((at-4*hour)/hour-1)*3600)
		g.committed = s.end - 60
	})
	g.state = "Empty"
	s.end += 30
	s.pollAt(10*hour + 10*minute + pollInterval)
	s.forecast("g").wantBetween("loss", s.forecast("g").AtItsRate.At, 14*hour, 15*hour+15*minute)
}

func TestForecastRecoversAfterABackfill(t *testing.T) {
	s := newFixture(t, settings(day, -1, day))
	s.maxTimestamp, s.end = func(o model.Offset) model.Instant {
		if o < 5000 {
			return epoch.Add(-30 * day)
		}
		return epoch.Add(second * model.Millis(o-5000))
	}, 4000
	s.addGroup("g", 5100).state = "Empty"
	s.pollRange(0, 10*minute, func(at model.Millis) { s.end = 4000 + model.Offset(at/second) })
	s.pollRange(10*minute+pollInterval, 20*minute, func(at model.Millis) { s.end = 5000 + model.Offset(at/second) })
	f := s.forecast("g")
	f.wantBetween("loss", f.AtItsRate.At, day, 2*day+10*minute)
}

// A timestamp two hours ahead only delays the deletion by two hours.
func TestTimestampsFromAnotherTimeZone(t *testing.T) {
	for _, limit := range []model.Bytes{-1, 100 * gib} {
		s := newFixture(t, settings(day, limit, 7*day))
		s.maxTimestamp, s.end = evenTimestamps(2*hour-1000*second, second), 1000
		s.addGroup("g", 100).state = "Empty"
		s.pollRange(0, 10*minute, func(model.Millis) {})
		f := s.forecast("g")
		f.wantBetween("loss", f.AtItsRate.At, 26*hour, 26*hour+5*minute)
		f.wantBetween("next deletion", reporttest.Outlook(s.report, key).NextDeletion, 26*hour, 26*hour+5*minute)
	}
}

// At 100 bytes per second the size limit holds 10 hours, whatever the timestamps are.
func TestFaultyTimestampsDoNotDistortRates(t *testing.T) {
	for name, convert := range map[string]func(model.Instant) model.Instant{
		"zero":         func(model.Instant) model.Instant { return 0 },
		"seconds":      func(t model.Instant) model.Instant { return t / 1000 },
		"microseconds": func(t model.Instant) model.Instant { return t * 1000 },
		"nanoseconds":  func(t model.Instant) model.Instant { return t * 1_000_000 },
	} {
		t.Run(name, func(t *testing.T) {
			s := newFixture(t, settings(-1, 3_600_000, 7*day))
			s.settings.SegmentBytes = 36_000
			s.maxTimestamp = func(o model.Offset) model.Instant { return convert(evenTimestamps(-hour, second)(o)) }
			s.addGroup("g", 0).state = "Empty"
			s.pollRange(0, 10*minute, func(now model.Millis) { s.end = model.Offset((hour + now) / second) })
			s.forecast("g").wantBetween("loss", s.forecast("g").AtItsRate.At, 9*hour, 9*hour+15*minute)
			if rate, _ := reporttest.Outlook(s.report, key).ByteRate.Get(); math.Abs(rate-100) > 1 {
				t.Errorf("%g bytes a second, want 100", rate)
			}
			if lag := s.pred.Logs("t", s.now)[0].Readers[0].Lag; lag.IsKnown() {
				t.Errorf("lag in time %v, want unknown", lag)
			}
		})
	}
}
