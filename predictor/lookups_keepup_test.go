package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// keepUp polls a large cluster whose group is ten seconds behind, and returns in how many polls its log gets a lookup.
func keepUp(s *fixture, from, to model.Millis, check func(now model.Millis, f checkedForecast)) (pollsWithLookup int) {
	for now := from; now < to; now += s.poll {
		s.now, s.end = epoch.Add(now), model.Offset(now/second)
		s.addGroup("g", s.end-10)
		s.pred.Observe(s.snapshot())
		lookups := 0
		for range 16 {
			for _, q := range s.pred.Questions(100) {
				s.pred.Learn([]model.TimeAnswer{s.lookUp(q)})
				if q.Key == key {
					lookups++
				}
			}
		}
		pollsWithLookup += min(1, lookups)
		s.report = s.pred.Report(s.now)
		check(now, s.forecast("g"))
	}
	return pollsWithLookup
}

func TestAGroupThatKeepsUpNeedsFewLookups(t *testing.T) {
	for _, retention := range []model.Millis{12 * hour, day, 3 * day} {
		s := deferredFixture(t, settings(retention, -1, 7*day))
		got := keepUp(s, 5*hour, 5*hour+40*pollInterval, func(now model.Millis, f checkedForecast) {
			truth := now - 10*second
			f.wantBetween("the next timestamp", f.NextStamp, truth-retention/1000, truth)
			f.wantBetween("the floor", f.Floor, truth+retention-11*minute, now+retention)
			if lag := s.pred.Logs(key.Topic, s.now)[0].Readers[0].Lag; lag.Or(hour) > 10*second+retention/1000 {
				t.Errorf("whatif gets the lag %v", lag)
			}
		})
		if got > 4 { // These are the first poll, the first check of the timestamps, and every 20th from then on.
			t.Errorf("with a retention of %v, %d of 40 polls have a lookup", retention.Duration(), got)
		}
	}
}

func TestPollsDoNotHideBackdatedRecordsForLong(t *testing.T) {
	const backdatedFrom = 5*hour + 3*minute
	s := deferredFixture(t, settings(day, -1, 7*day))
	s.maxTimestamp = func(o model.Offset) model.Instant { return epoch.Add(min(model.Millis(o)*second, backdatedFrom)) }
	keepUp(s, 5*hour, 6*hour, func(now model.Millis, f checkedForecast) {
		f.wantBetween("the floor", f.Floor, day, backdatedFrom+day)
		if now > backdatedFrom+11*minute && f.NextStamp.Or(0) > epoch.Add(backdatedFrom) {
			t.Errorf("at %v the next timestamp is %v", now.Duration(), f.NextStamp)
		}
	})
}
