package predictor_test

import (
	"fmt"
	"math/rand"
	"testing"

	"kafka-retention-exporter/model"
)

// idleLog has 100 records written 166 h ago and an Empty group that has read half of them.
func idleLog(t *testing.T, set model.Settings) *fixture {
	s := newFixture(t, set)
	s.maxTimestamp, s.end = evenTimestamps(-166*hour, 1), 100
	s.addGroup("g", 50).state = "Empty"
	return s
}

func TestIdleLogExpiresWithItsNewestRecord(t *testing.T) {
	week := settings(7*day, -1, 7*day)
	for _, set := range []model.Settings{week, compacted(week)} {
		t.Run(set.Policy.String(), func(t *testing.T) {
			s := idleLog(t, set)
			s.pollAt(0)
			for now := pollInterval; now < 2*hour+10*minute && !t.Failed(); now += pollInterval {
				s.pollAt(now)
				s.forecast("g").wantBetween("loss", s.forecast("g").AtItsRate.At, 2*hour, max(now, 2*hour)+s.checkInterval)
				s.forecast("g").wantBetween("latest", s.forecast("g").AtItsRate.Latest, 2*hour, 4*hour)
			}
		})
		t.Run(set.Policy.String()+", backfilled between polls", func(t *testing.T) {
			s := idleLog(t, set)
			s.end = 50
			s.pollAt(0)
			s.end = 100
			s.pollAt(pollInterval)
			s.forecast("g").wantBetween("loss", s.forecast("g").AtItsRate.At, 2*hour, 2*hour+s.checkInterval)
		})
	}
}

func TestNoFirstForecastIsLaterThanTheSettledOne(t *testing.T) {
	for seed := range int64(300) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewSource(seed))
			pick := func(from ...model.Millis) model.Millis { return from[random.Intn(len(from))] }
			retention := pick(6*hour, day, 7*day)
			set := settings(retention, -1, pick(hour, day, 7*day))
			if random.Intn(2) == 0 {
				set = compacted(set)
			}
			s := newFixtureWithPoll(t, set, pick(second, pollInterval))
			s.end = 2 + model.Offset(random.Intn(5000))
			gap, idle := pick(0, 1, second, 20*second), pick(0, minute, retention/2, retention-hour)
			s.maxTimestamp = evenTimestamps(-idle-gap*model.Millis(s.end), gap)
			s.addGroup("g", model.Offset(random.Intn(int(s.end)))).state = "Empty"
			var latest, settled model.Instant
			for poll := range model.Millis(12) {
				s.pollAt(poll * s.poll)
				var ok bool
				if settled, ok = s.forecast("g").AtItsRate.At.Get(); !ok && poll > 0 {
					t.Fatalf("no forecast at poll %d", poll)
				}
				latest = max(latest, settled)
			}
			if late := latest.Sub(settled); late > retention/1000 { // the resolution of timestamp lookups
				t.Errorf("an early forecast was %v later than the settled one", late.Duration())
			}
		})
	}
}

func TestCleanerDoesNotMergeOldRecordsWithTheActiveSegment(t *testing.T) {
	s := idleLog(t, compacted(settings(7*day, -1, day)))
	old, current := s.maxTimestamp, evenTimestamps(-hour, second)
	s.maxTimestamp = func(o model.Offset) model.Instant {
		if o < 100 {
			return old(o)
		}
		return current(o)
	}
	s.pollRange(0, 10*minute, func(now model.Millis) { s.end = model.Offset((hour + now) / second) })
	s.forecast("g").wantBetween("loss", s.forecast("g").AtItsRate.At, 2*hour, 2*hour+minute)
}

func TestCleanerDoesNotMergeBeyondSegmentBytes(t *testing.T) {
	s := idleLog(t, compacted(settings(7*day, -1, 7*day)))
	s.maxTimestamp, s.settings.SegmentBytes = evenTimestamps(-167*hour, second), 3600*s.recordSize // one segment an hour
	s.pollRange(0, 10*minute, func(now model.Millis) { s.end = model.Offset((167*hour + now) / second) })
	s.forecast("g").wantBetween("loss", s.forecast("g").AtItsRate.At, 2*hour, 2*hour+5*minute)
}

// A segment that gets no more records expires by the timestamps it has, so its deadline must not
// move with the clock. That applies when records are further apart than retention.ms or segment.ms.
func TestSegmentThatIsDueToRollIsAsOldAsItsRecords(t *testing.T) {
	for name, c := range map[string]struct{ age, segment, from model.Millis }{
		"further apart than retention.ms":                       {12 * hour, 7 * day, 0},
		"further apart than retention.ms, two records observed": {12 * hour, 7 * day, 8*day + 18*hour},
		"further apart than segment.ms":                         {3 * day, 6 * hour, 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFixtureWithPoll(t, settings(c.age, -1, c.segment), 5*minute)
			s.maxTimestamp = evenTimestamps(0, day)
			g := s.addGroup("g", 0)
			s.pollRange(c.from, 10*day+11*hour, func(t model.Millis) {
				s.start, s.end = model.Offset(max(0, t-c.age-5*minute+day)/day), model.Offset(t/day)+1
				if t < 10*day {
					g.committed = s.end
				}
			})
			f := s.forecast("g")
			f.wantBetween("stopped", f.Stopped(), 10*day+c.age, 10*day+c.age+5*minute)
			f.wantBetween("loss", f.AtItsRate.At, 10*day+c.age, 10*day+c.age+5*minute)
		})
	}
}
