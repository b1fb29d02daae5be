package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/tier"
)

// keepUp polls a large cluster whose group is ten seconds behind, and returns in how many polls its log gets a lookup.
func keepUp(s *fixture, from, to model.Millis, check func(now model.Millis, f checkedForecast)) (pollsWithLookup int) {
	return follow(s, from, to, func(now model.Millis) model.Millis { return now - 10*second }, check)
}

// follow is keepUp for a group whose next record was written at the time that position returns.
func follow(s *fixture, from, to model.Millis, position func(now model.Millis) model.Millis, check func(model.Millis, checkedForecast)) (pollsWithLookup int) {
	for now := from; now < to; now += s.poll {
		s.now, s.end = epoch.Add(now), model.Offset(now/second)
		s.addGroup("g", model.Offset(position(now)/second))
		s.pred.Observe(s.snapshot(), s.rules)
		lookups := 0
		for range 16 {
			for _, q := range s.pred.Lookups(100) {
				s.pred.Learn([]model.LookupResult{s.lookUp(q)})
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
	for _, retention := range []model.Millis{12 * hour, day, 3 * day, 7 * day, 30 * day} {
		s := deferredFixture(t, settings(retention, -1, 7*day))
		got := keepUp(s, 5*hour, 5*hour+40*pollInterval, func(now model.Millis, f checkedForecast) {
			truth := now - 10*second
			f.wantBetween("the next timestamp", f.Backlog.NextTimestamp, truth-retention/1000, truth)
			f.wantBetween("the floor", f.IfStopped.Floor, truth+retention-max(10*minute, retention/168)-minute, now+retention)
			if lag := s.pred.Logs(key.Topic, s.now)[0].Readers[0].Lag; lag.Or(hour) > 10*second+retention/1000 {
				t.Errorf("whatif gets the lag %v", lag)
			}
		})
		if got > 2 { // These are the first poll and at most every 20th.
			t.Errorf("with a retention of %v, %d of 40 polls have a lookup", retention.Duration(), got)
		}
	}
}

func TestPollsDoNotHideBackdatedRecordsForLong(t *testing.T) {
	const backdatedFrom = 5*hour + 3*minute
	s := deferredFixture(t, settings(day, -1, 7*day))
	s.maxTimestamp = func(o model.Offset) model.Instant { return epoch.Add(min(model.Millis(o)*second, backdatedFrom)) }
	keepUp(s, 5*hour, 6*hour, func(now model.Millis, f checkedForecast) {
		f.wantBetween("the floor", f.IfStopped.Floor, day, backdatedFrom+day)
		if now > backdatedFrom+11*minute && f.Backlog.NextTimestamp.Or(0) > epoch.Add(backdatedFrom) {
			t.Errorf("at %v the next timestamp is %v", now.Duration(), f.Backlog.NextTimestamp)
		}
	})
}

func TestAWeeksRetentionNeedsALookupEachHour(t *testing.T) {
	tier.Run(t)
	const start, hours = 5 * hour, 6
	for name, c := range map[string]struct {
		position func(now model.Millis) model.Millis
		perHour  int
	}{
		"keeps up":   {func(now model.Millis) model.Millis { return now - 10*second }, 1},
		"reads half": {func(now model.Millis) model.Millis { return (start + now) / 2 }, 2},
		"stops":      {func(now model.Millis) model.Millis { return min(now-10*second, start+hour/2) }, 2},
	} {
		t.Run(name, func(t *testing.T) {
			s := deferredFixture(t, settings(7*day, -1, 7*day))
			got := follow(s, start+pollInterval, start+hours*hour, c.position, func(now model.Millis, f checkedForecast) {
				truth := c.position(now)
				f.wantBetween("the next timestamp", f.Backlog.NextTimestamp, truth-7*day/1000, truth)
				f.wantBetween("the floor", f.IfStopped.Floor, truth+7*day-hour-minute, now+7*day)
			})
			if got > 1+hours*c.perHour {
				t.Errorf("%d polls in %d hours have a lookup", got, hours)
			}
		})
	}
}

// A rollback is judged by this ratio, and would not become safe without it.
func TestPollsDateRecordsUnderAShorterRetention(t *testing.T) {
	s := deferredFixture(t, settings(7*day, -1, 7*day))
	keepUp(s, 5*hour, 7*hour, func(now model.Millis, _ checkedForecast) {
		if used := s.pred.ReportUnder(key.Topic, hour, -1, nil, s.now).Pairs[0].Backlog.Used; used.Or(1) > 0.02 {
			t.Errorf("at %v the group has used %v of an hour", now.Duration(), used)
		}
	})
}
