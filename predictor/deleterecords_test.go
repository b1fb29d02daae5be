package predictor_test

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/tier"
)

// fileSizes reports the size of all records from base on: DeleteRecords does not shrink a segment
// file.
func (s *fixture) fileSizes(base *model.Offset, every model.Millis) {
	s.sizesEvery(every, func() model.Bytes { return s.recordSize * model.Bytes(s.end-*base) })
}

// sizesEvery refreshes the log size from bytes at the given interval.
func (s *fixture) sizesEvery(every model.Millis, bytes func() model.Bytes) {
	var size model.Read[model.SizeRead]
	s.editSnapshot = func(snap *model.Snapshot) {
		p := snap.Partitions.Get(key)
		if at, ok := size.At(); !ok || s.now >= at.Add(every) {
			r, _ := p.Size.Get()
			r.Bytes = bytes()
			size = model.ReadAt(r, s.now)
		}
		p.Size = size
		snap.Partitions.Put(key, p)
	}
}

// DeleteRecords stops at an expired record inside an unexpired segment. Only the unchanged log size
// distinguishes that from retention.
func TestDeleteRecordsInsideAnExpiredPart(t *testing.T) {
	for _, every := range []model.Millis{pollInterval, 10 * minute} {
		s := newFixture(t, settings(2*hour, -1, 3*hour))
		s.maxTimestamp = evenTimestamps(-150*minute, second)
		base := model.Offset(0)
		s.fileSizes(&base, every)
		s.addGroup("g", 5000)
		advance := func(now model.Millis) {
			s.end = model.Offset((now+150*minute)/second) + 1
			if now >= 45*minute {
				s.start = 2000
			}
		}
		s.pollRange(0, hour, advance)
		due := 30*minute + 2*hour // the segment rolled when its first record was three hours old
		s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, due-minute, due+310*second)
	}
}

// Retention shrinks the files, which must be recognized despite concurrent appends.
func TestRetentionIsNotMistakenForDeleteRecords(t *testing.T) {
	for _, every := range []model.Millis{pollInterval, 10 * minute} {
		s := newFixture(t, settings(2*hour, -1, 30*minute))
		s.maxTimestamp = evenTimestamps(-150*minute, second)
		base := model.Offset(0)
		s.fileSizes(&base, every)
		s.addGroup("g", 9000)
		s.pollRange(0, 2*hour, func(now model.Millis) {
			s.end = model.Offset((now+150*minute)/second) + 1
			s.start = model.Offset((now+30*minute)/second) / 1801 * 1801
			base = s.start
		})
		if saved := s.pred.Save().Partitions[0]; !saved.Base {
			t.Error("the log start is not recognized as a segment base")
		}
	}
}

// DeleteRecords removes the segment's first record long after its timestamp was looked up.
func TestDeletedFirstRecordOfTheActiveSegment(t *testing.T) {
	s := newFixtureWithPoll(t, settings(48*hour, -1, 60*hour), 5*minute)
	s.maxTimestamp = evenTimestamps(-48*hour, 10*second)
	g := s.addGroup("g", 0)
	s.pollRange(0, 55*hour, func(now model.Millis) {
		s.end = model.Offset((now+48*hour)/(10*second)) + 1
		g.committed = s.end - 3
		if now >= 50*hour {
			s.start = 6 * 4080 // written at t=20 h, in the segment that began at t=12 h
		}
	})
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 120*hour-20*minute, 120*hour+20*minute)
}

// DeleteRecords moves the log start into a segment, and the next retention check deletes the
// segments below it. The log shrinks almost as it would by retention, but the floor must not treat
// the log start as a segment base.
func TestFloorAfterDeleteRecordsInsideASegment(t *testing.T) {
	tier.Run(t)
	const retention = 120 * second
	for i := range 30 {
		at, to := epoch.Add(250*second+model.Millis(2*i)*second), model.Offset(0)
		w := &simulation{t: t, settings: settings(retention, -1, 20*second), sizeInterval: 10 * second, poll: 1000, checkInterval: 30 * second,
			state: "Stable", proto: "consumer", probes: []float64{0.02, 0.05, 0.1, 0.2, 0.3, 0.5, 0.9}}
		w.produce = steadyProducer(500, 5)
		follow := steadyConsumer(4, 500)
		w.consume = func(now model.Instant, committed, start, end model.Offset) model.Offset {
			if now == at {
				to = max(start+1, end-model.Offset(retention/100)+3) // a record that has just expired
				if err := w.log.DeleteRecords(to); err != nil {
					t.Fatal(err)
				}
			}
			return follow(now, committed, start, end)
		}
		w.run(4 * retention)
		w.forecasts = slices.DeleteFunc(w.forecasts, func(f forecastOf) bool { return f.at <= at.Add(second) || f.committed < to })
		w.checkFloors(second)
	}
}
