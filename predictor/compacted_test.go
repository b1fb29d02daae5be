package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// compactedLog is a compact,delete log that holds two hours of one record per second.
func compactedLog(t *testing.T) *fixture {
	s := newFixture(t, compacted(settings(2*hour, -1, 10*minute)))
	s.maxTimestamp, s.end = evenTimestamps(-2*hour, second), 2*3600
	return s
}

func (s *fixture) growCompacted(now model.Millis) { s.end = model.Offset((now+2*hour)/second) + 1 }

// Compaction removed all records around the committed offset. Their segment either keeps its
// modification time or holds the first remaining record; the older of the two gives the floor.
func TestFloorOfCompactedRecords(t *testing.T) {
	for _, c := range []struct{ first, from, to model.Millis }{
		{12_000, 1700, 1800}, // the record at the committed offset arrived at t=1800 s
		{9100, 1700, 1800},
	} {
		s := compactedLog(t)
		s.addGroup("g", 9000)
		s.pollRange(0, 3*hour, s.growCompacted)
		s.start, s.first = 8000, model.Offset(c.first)
		s.pollRange(3*hour+pollInterval, 3*hour+5*minute, s.growCompacted)
		s.forecast("g").wantBetween("floor", s.forecast("g").IfStopped.Floor, c.from*second+2*hour-15*minute, c.to*second+2*hour)
	}
	s := compactedLog(t)
	s.maxTimestamp = evenTimestamps(-5*hour, 2*second) // timestamps trail the arrival times
	s.addGroup("g", 9000)
	s.pollRange(0, 3*hour, s.growCompacted)
	s.start, s.first = 8000, 9100
	s.pollRange(3*hour+pollInterval, 3*hour+5*minute, s.growCompacted)
	timestamp := s.maxTimestamp(9100).Sub(epoch)
	s.forecast("g").wantBetween("floor", s.forecast("g").IfStopped.Floor, timestamp+2*hour-minute, timestamp+2*hour+1)
}

// The arrival time of a record from before the first poll is unknown.
func TestNoFloorForCompactedRecordsOlderThanTheFirstPoll(t *testing.T) {
	s := compactedLog(t)
	s.addGroup("g", 6000)
	s.start, s.first = 5000, 7000
	s.pollRange(0, hour, s.growCompacted)
	if f := s.forecast("g"); f.IfStopped.Floor.IsKnown() {
		t.Errorf("floor %v, want unknown", f.IfStopped.Floor)
	}
	if f := s.forecast("g"); !f.Stopped().IsKnown() || f.Backlog.NextTimestamp != model.Known(s.maxTimestamp(7000)) {
		t.Errorf("Stopped %v, next timestamp %v", f.Stopped(), f.Backlog.NextTimestamp)
	}
	s = compactedLog(t)
	s.addGroup("g", 6000)
	s.pollRange(0, hour, s.growCompacted)
	s.forecast("g").wantBetween("floor", s.forecast("g").IfStopped.Floor, 6000*second-minute, 6000*second+1)
	s.first = 7000 // the log start stays where it is
	s.pollAt(hour + pollInterval)
	if f := s.forecast("g"); f.IfStopped.Floor.IsKnown() {
		t.Errorf("floor %v from a compacted record, want unknown", f.IfStopped.Floor)
	}
}

// The cleaner merges segments into blocks of 90 minutes.
func TestMergedSegmentsAreDeletedTogether(t *testing.T) {
	const length = 5400
	s := compactedLog(t)
	g := s.addGroup("g", 0)
	advance := func(now model.Millis) {
		s.growCompacted(now)
		s.start = model.Offset(now/second) / length * length
	}
	s.pollRange(0, 6*hour+30*minute, advance) // the log start is at 21600 since 6 h
	for _, c := range []struct{ committed, from, to model.Millis }{
		{21_700, 27_000 - 60, 27_000 + 60},
		{26_900, 27_000 - 60, 27_000 + 60},
		{27_200, 27_200 + length/2 - 60, 27_200 + length/2 + 60},
		{30_000, 30_000 + length/2 - 60, 30_000 + length/2 + 60},
	} {
		g.committed = model.Offset(c.committed)
		s.pollAt(s.now.Sub(epoch) + second)
		s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, c.from*second, c.to*second)
		s.forecast("g").wantBetween("floor", s.forecast("g").IfStopped.Floor, c.committed*second-minute, c.committed*second+1)
	}
}

// Until a deletion is observed, a merged block is assumed to span 1.3 retention periods. An overdue
// block is expected to be deleted soon, but not at once.
func TestFirstDeletionOfACompactedLog(t *testing.T) {
	s := compactedLog(t)
	s.addGroup("g", 0)
	s.pollRange(0, 10*minute, s.growCompacted)
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 2*hour*13/10-minute, 2*hour*13/10+minute)
	s.pollRange(10*minute+pollInterval, 3*hour, s.growCompacted)
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 3*hour+17*minute, 3*hour+19*minute)
}

// The log is longer than the timestamp history can cover at its usual resolution.
func TestLookupsTerminateOnALongLog(t *testing.T) {
	s := compactedLog(t)
	s.addGroup("g", 9000)
	for now := model.Millis(0); now < 8*hour; now += pollInterval {
		s.growCompacted(now)
		s.now = epoch.Add(now)
		s.pred.Observe(s.snapshot(), s.rules)
		lookups := 0
		for q := s.pred.Lookups(10); len(q) > 0 && lookups <= 100; q = s.pred.Lookups(10) {
			s.pred.Learn([]model.LookupResult{s.lookUp(q[0])})
			lookups++
		}
		if lookups > 100 {
			t.Fatalf("more than 100 lookups at the poll of %v", now.Duration())
		}
	}
}

// A loss is forecast for the slow group only.
func TestGroupsOnACompactedLog(t *testing.T) {
	s := compactedLog(t)
	slow, quick := s.addGroup("slow", 0), s.addGroup("quick", 0)
	s.pollRange(0, 4*hour, func(now model.Millis) {
		s.growCompacted(now)
		s.start = model.Offset(now/second) / 5400 * 5400
		slow.committed = 3000 + model.Offset(now/second)*7/10
		quick.committed = s.end - 5
	})
	s.forecast("slow").wantBetween("loss", s.forecast("slow").AtItsRate.At, 4*hour, 10*hour)
	s.forecast("quick").wantNever("loss", s.forecast("quick").AtItsRate.At)
}
