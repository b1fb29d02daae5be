package predictor_test

import (
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// deferredFixture is a fixture in a cluster so large that its log gets no background lookups for half an hour.
func deferredFixture(t *testing.T, set model.Settings) *fixture {
	s := newFixture(t, set)
	s.pred = predictor.New(predictor.Config{Poll: s.poll, BackgroundLookups: 1})
	s.editSnapshot = func(snap *model.Snapshot) {
		snap.Topics["a"] = model.Topic{Name: "a", Partitions: 70, Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(set, s.now)}}
		for i := range snap.Topics["a"].Partitions {
			other := snap.Partitions.Get(key)
			other.Key = model.PartitionKey{Topic: "a", Partition: i}
			snap.Partitions.Put(other.Key, other)
		}
	}
	return s
}

// pollAsExporter is like pollAt, but keeps to a running exporter's rounds of lookups and to its schedule of size reads.
func (s *fixture) pollAsExporter(t model.Millis) {
	s.now = epoch.Add(t)
	snap := s.snapshot()
	if p := snap.Partitions.Get(key); t%(10*minute) != 0 && (!s.report.Pair(0).Log.RetentionBytes.IsKnown() || s.report.ReadSchedule.DefersSize(key, s.now)) {
		p.Size = model.Read[model.SizeRead]{}
		snap.Partitions.Put(key, p)
	}
	s.pred.Observe(snap, s.rules)
	for _, search := range engine.New(engine.Config{Predictor: s.pred}).SearchesForPoll(int64(t/s.poll), snap.Partitions.Len()) {
		for range search.MaxBatches {
			for _, q := range search.Next() {
				s.pred.Learn([]model.LookupResult{s.lookUp(q)})
			}
		}
	}
	s.report = s.pred.Report(s.now)
}

// Such a log always holds a record with the current time, which must not be taken for its newest.
func TestProducerClockAheadIsFoundOnAnUnmappedLog(t *testing.T) {
	s := deferredFixture(t, settings(day, -1, hour))
	s.maxTimestamp = evenTimestamps(-15*hour+7, second)
	g := s.addGroup("g", 0)
	for now := model.Millis(0); now <= 15*minute; now += s.poll {
		s.end = model.Offset((20*hour + now) / second)
		g.committed = s.end - 2
		s.pollAsExporter(now)
	}
	ahead := 15*minute + 5*hour
	f := s.forecast("g")
	f.wantBetween("the next timestamp", f.Backlog.NextTimestamp, ahead-15*minute, ahead)
}

// The oldest record of a log has usually expired, and on an unmapped one it is the only known record that an advance deletes.
func TestDeleteRecordsOnAnUnmappedLogStartsNoSegment(t *testing.T) {
	s := deferredFixture(t, settings(7*day, -1, 7*day))
	s.maxTimestamp = evenTimestamps(-12*day, second)
	g := s.addGroup("g", 0)
	for now := model.Millis(0); now <= 20*minute; now += s.poll {
		s.end = model.Offset((12*day + now) / second)
		g.committed = s.end - 2
		if now >= 5*minute {
			s.start = model.Offset(11 * day / second)
		}
		if now >= 10*minute {
			g.committed = s.start
		}
		s.pollAsExporter(now)
	}
	f := s.forecast("g") // its segment rolls in two days
	f.wantBetween("the loss if stopped", f.Stopped(), 9*day-hour, 9*day+hour)
}

// The limit is set at each poll between two size reads, on an unmapped and on a mapped log.
func TestFloorUsesThePeakRateOnceASizeLimitIsSet(t *testing.T) {
	const quiet, busy = 5 * 3600, 400 * 3600 // records in the first five hours and in the next four
	for i := range model.Millis(16) {
		s, changed := deferredFixture(t, settings(2*day, -1, hour)), 20*minute+i/2*pollInterval
		if i%2 == 1 {
			s = newFixture(t, s.settings)
		}
		s.maxTimestamp = func(o model.Offset) model.Instant {
			fast := min(max(0, o-quiet), busy)
			return epoch.Add(-day + model.Millis(o-fast)*second + model.Millis(fast)*10)
		}
		g := s.addGroup("g", 0)
		for now := model.Millis(0); now <= 28*minute; now += s.poll {
			s.end = busy + model.Offset((20*hour+now)/second)
			g.committed = s.end - 2
			if now >= changed {
				s.settings.RetentionBytes = 2 * busy * s.recordSize
			}
			s.pollAsExporter(now)
			if left := s.forecast("g").IfStopped.Floor.Or(s.now).Sub(s.now); now >= changed && left > 8*hour {
				t.Fatalf("limit set at %v: at %v the floor is %v away, but the peak rate needs 8 h", changed.Duration(), now.Duration(), left.Duration())
			}
		}
		if !s.forecast("g").IfStopped.Floor.IsKnown() {
			t.Error("no floor")
		}
	}
}

func TestLogStartBeforeATransactionMarkerIsNotReadAtEveryPoll(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, day))
	s.maxTimestamp, s.end = evenTimestamps(-2*day, second), 1000
	s.addGroup("g", s.end-1)
	s.editSnapshot = func(snap *model.Snapshot) {
		g := snap.Groups["g"]
		g.Assigned = model.PartitionSet{key.Topic: {key.Partition}}
		snap.Groups["g"] = g
	}
	s.idleUntil(5 * minute)
	f := s.forecast("g")
	if _, missing := f.Missing(s.now); missing || !s.report.ReadSchedule.DefersLogStart(key, s.now.Add(s.poll)) {
		t.Errorf("status %v, forecast missing %t, schedule %v", f.Status, missing, s.report.ReadSchedule.LogStarts)
	}
}
