package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// The log start advances to a few records past the expected base, which shifts all later bases. A
// segment half a day later must have the right deadline before its boundaries are looked up.
func TestDistantBasesAreEstimatedBeforeLookups(t *testing.T) {
	const off = 5 // records
	s := newFixture(t, settings(day, -1, hour))
	s.maxTimestamp = evenTimestamps(-day, second)
	s.addGroup("g", 50_000) // the 14th segment, of 3601 records each
	s.pollRange(0, 59*minute, func(now model.Millis) { s.end = model.Offset((now + day) / second) })
	s.now, s.start, s.end = epoch.Add(62*minute), 3601+off, model.Offset((62*minute+day)/second)
	s.pred.Observe(s.snapshot(), s.rules)
	s.report = s.pred.Report(s.now)
	last := model.Millis(14*3601+off-1) * second
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, last-minute, last+301*second)
}

// Until the shifted bases are looked up, they are interpolated from the timestamp history.
func TestShiftedBasesAreInterpolated(t *testing.T) {
	s := newFixture(t, settings(2*hour, -1, 10*minute))
	s.maxTimestamp = evenTimestamps(-2*hour, second)
	s.end = 7201
	s.addGroup("g", 2993)
	s.pollAt(0)
	s.now, s.start, s.end = epoch.Add(620*second), 610, 7821
	s.pred.Observe(s.snapshot(), s.rules)
	s.report = s.pred.Report(s.now)
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 3013*second-30*second, 3013*second+330*second)
}

// variableSizes returns a snapshot edit for records of varying size. total gives the bytes below an
// offset, and first the base of the leader's first segment.
func (s *fixture) variableSizes(total func(model.Offset) model.Bytes, first func() model.Offset) func(*model.Snapshot) {
	return func(snap *model.Snapshot) {
		p := snap.Partitions.Get(key)
		p.Size = model.ReadAt(model.SizeRead{
			Bytes: total(s.end) - total(first()), EndBefore: s.end, EndAfter: s.end, LogStart: s.start, Still: true,
		}, s.now)
		snap.Partitions.Put(key, p)
	}
}

// A future timestamp rolls the segment early. Earlier records expire as usual; only later ones are
// held back.
func TestFutureTimestampRollsTheSegment(t *testing.T) {
	const ahead = 5000
	s := newFixture(t, settings(2*hour, -1, 3*hour))
	s.maxTimestamp = func(o model.Offset) model.Instant {
		if o >= ahead {
			return epoch.Add(day)
		}
		return evenTimestamps(-2*hour, second)(o)
	}
	s.addGroup("below", 1000)
	s.addGroup("behind", ahead+1000)
	s.pollRange(0, 5*minute, func(now model.Millis) { s.end = model.Offset((now+2*hour)/second) + 1 })
	s.forecast("below").wantBetween("stopped", s.forecast("below").IfStopped.At, (ahead-1)*second, (ahead+300)*second)
	s.forecast("behind").wantNever("stopped", s.forecast("behind").IfStopped.At)
}

// The log start advances to an unexpected base whose timestamp is read one poll later. The bases
// estimated in between must then be recomputed.
func TestBasesAreRecomputedFromALateOldestTimestamp(t *testing.T) {
	s := newFixture(t, settings(24*hour, -1, 6*hour))
	s.maxTimestamp = evenTimestamps(-24*hour, 10*second)
	s.addGroup("g", 3000) // 8h20m after the first record
	s.editSnapshot = func(snap *model.Snapshot) {
		if p := snap.Partitions.Get(key); s.now == epoch.Add(hour) {
			p.Oldest = model.Read[model.OffsetAndTimestamp]{}
			snap.Partitions.Put(key, p)
		}
	}
	s.pollRange(0, 2*hour, func(now model.Millis) {
		s.end = model.Offset((now+24*hour)/(10*second)) + 1
		if now >= hour {
			s.start = 360 // an hour after the first record: a segment was rolled early
		}
	})
	// That segment began at -23h, so the next spans -17h to -11h.
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 13*hour, 13*hour+6*minute)
}

// The size after a deletion is read minutes later. It corrects the byte history, and with it the
// estimated bases.
func TestBasesAreRecomputedFromALateSize(t *testing.T) {
	set := settings(24*hour, -1, 7*day)
	set.SegmentBytes = 216_000
	s := newFixture(t, set)
	s.maxTimestamp = evenTimestamps(-33*hour, 10*second)
	s.addGroup("g", 8000)
	written := func(o model.Offset) model.Bytes { // records grew from 100 to 300 bytes, until the first poll
		grew := min(o, 11_880)
		return model.Bytes(100*grew + grew*grew*100/11_880 + 300*(o-grew))
	}
	s.sizesEvery(10*minute, func() model.Bytes { return written(s.end) - written(s.start) })
	s.pollRange(0, 2*hour, func(now model.Millis) {
		s.end = model.Offset((now+33*hour)/(10*second)) + 1
		if now >= hour+5*minute {
			s.start = 3367 // two segments
		}
	})
	// The fifth remaining segment spans 7817 to 8720. Its last record was written 24h13m after offset
	// 0.
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 15*hour+10*minute, 15*hour+20*minute)
}

// Changing segment.bytes affects neither the size nor the deadline of closed segments.
func TestSegmentsThatWereRolledKeepTheirSize(t *testing.T) {
	for _, factor := range []float64{0.4, 2.5} {
		set := settings(2*hour, -1, 7*day)
		set.SegmentBytes = 60_000 // 597 records per segment
		s := newFixture(t, set)
		s.maxTimestamp, s.end, s.start = evenTimestamps(-2*hour, second), 7200, 0
		g := s.addGroup("g", 5100)
		s.pollRange(0, 30*minute, func(now model.Millis) {
			s.end = model.Offset((now+2*hour)/second) + 1
			s.start = model.Offset(now/second) / 597 * 597
		})
		s.settings.SegmentBytes = model.Bytes(factor * 60_000)
		s.pollRange(30*minute+pollInterval, 61*minute, func(now model.Millis) {
			s.end = model.Offset((now+2*hour)/second) + 1
			s.start = model.Offset(now/second) / 597 * 597
		})
		// The group's segment ends with the record of -2 h + 5372 s.
		s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 5372*second, 5372*second+310*second)
		g.committed = 5500
		s.pollAt(61*minute + 2*second)
		s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 5969*second, 5969*second+310*second)
	}
}
