package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// Only the log start, the log end and the leader's files are known. The second of three closed
// segments is newer than the third.
func TestForecastFromLocalSegmentFiles(t *testing.T) {
	const now = epoch
	set := settings(100_000, -1, 1<<40)
	r := &model.LocalReplica{TopicID: model.TopicID{1}, HighWatermark: model.Known(model.Offset(45))}
	for i, age := range []model.Millis{90_000, 50_000, 70_000, 10} {
		r.Segments = append(r.Segments, model.Segment{Base: model.Offset(10 * i), Size: 1000, Largest: now.Add(-age), HasTimestamp: true})
	}
	snap := localSnapshot(set, r, now)
	p := predictor.New(predictor.Config{Poll: 1000})
	p.Observe(snap, predictor.Rules{})
	report := p.Report(now)
	// The floor is the expiry time. Stopped adds half of the 1 s check interval.
	for committed, age := range map[model.Offset]model.Millis{5: 90_000, 15: 50_000, 25: 50_000} {
		f := report.Pair(0)
		for _, one := range reporttest.Pairs(report) {
			if one.Position.Committed() == model.Known(committed) {
				f = one
			}
		}
		due := now.Add(100_000 - age + 1)
		if got, ok := f.Stopped().Get(); !ok || got != due.Add(500) {
			t.Errorf("at %d: stopped in %d ms, want %d", committed, got.Sub(now), due.Sub(now)+500)
		}
		if got, ok := f.IfStopped.Floor.Get(); !ok || got != due {
			t.Errorf("at %d: floor in %d ms, want %d", committed, got.Sub(now), due.Sub(now))
		}
	}
	outlook := report.Replicas[key]
	if outlook.Next != model.Known(now.Add(10_501)) || outlook.Segments != 1 || outlook.Bytes != 1000 || outlook.Offsets != 10 {
		t.Errorf("next deletion: %+v", outlook)
	}
	if outlook.Blocker.IsKnown() || outlook.Newest != model.Known(now.Add(-10)) {
		t.Errorf("replica: %+v", outlook)
	}
}

// The second segment has not expired, but the third has.
func TestSegmentThatBlocksDeletion(t *testing.T) {
	const now = epoch
	r := &model.LocalReplica{TopicID: model.TopicID{1}}
	for i, age := range []model.Millis{110_000, 50_000, 105_000, 10} {
		r.Segments = append(r.Segments, model.Segment{Base: model.Offset(10 * i), Size: 1000, Largest: now.Add(-age), HasTimestamp: true})
	}
	p := predictor.New(predictor.Config{Poll: 1000})
	p.Observe(localSnapshot(settings(100_000, -1, 1<<40), r, now), predictor.Rules{})
	if got := p.Report(now).Replicas[key]; got.Blocker != model.Known(model.Offset(10)) || got.Segments != 1 {
		t.Errorf("replica: %+v", got)
	}
}

// localSnapshot returns a poll that read the leader's files, with groups at offsets 5, 15 and 25.
func localSnapshot(set model.Settings, r *model.LocalReplica, now model.Instant) *model.Snapshot {
	groups := map[string]model.Group{}
	for name, committed := range map[string]model.Offset{"a": 5, "b": 15, "c": 25} {
		groups[name] = model.Group{Name: name, Kind: model.KindClassic, State: "Empty", ProtocolType: "consumer",
			OffsetsRead: model.ReadAt(struct{}{}, now),
			Offsets:     model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: committed}, now)})}
	}
	return &model.Snapshot{
		Started: now, At: now, Reached: true, Groups: groups,
		Local: model.ReadAt(model.LocalBroker{ID: 1, Replicas: map[model.PartitionKey]*model.LocalReplica{key: r}}, now),
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true,
			Settings: model.ReadAt(model.BrokerSettings{CheckInterval: 1000}, now)}},
		Topics: map[string]model.Topic{"t": {Name: "t", Partitions: 1, ID: model.TopicID{1},
			Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(set, now)}}},
		Partitions: model.PartitionsOf(model.Partition{
			Key: key, TopicID: model.TopicID{1}, Leader: 1, LeaderKnown: true,
			LogStart: model.ReadAt(model.Offset(0), now), End: model.ReadAt(model.Offset(45), now),
		}),
	}
}

// Only the segment files show whether a single deleted offset was a record or a transaction marker.
func TestGapOfOneOffset(t *testing.T) {
	const now = epoch
	var unread model.Maybe[bool]
	for _, c := range []struct {
		name   string
		marker model.Maybe[bool]
		start  model.Offset   // log start according to the files
		disk   model.BrokerID // The leader is broker 1.
		lost   int64
		reason forecast.Reason
	}{
		{"record", model.Known(false), 6, 1, 1, 0},
		{"marker", model.Known(true), 6, 1, 0, 0},
		{"not read", unread, 6, 1, 0, forecast.SingleOffsetGap},
		{"marker on a follower's disk", model.Known(true), 6, 2, 0, forecast.SingleOffsetGap},
		{"files have another log start", model.Known(true), 5, 1, 0, forecast.SingleOffsetGap},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := &model.LocalReplica{TopicID: model.TopicID{1}, Segments: []model.Segment{{Size: 1000, Largest: now - 10, HasTimestamp: true}, {Base: 40, Largest: now, HasTimestamp: true}}}
			p := predictor.New(predictor.Config{Poll: 1000})
			p.Observe(localSnapshot(settings(100_000, -1, 1<<40), r, now), predictor.Rules{})
			later := *r
			later.Below = model.Below{Start: c.start, Marker: c.marker}
			snap := localSnapshot(settings(100_000, -1, 1<<40), &later, now+1000)
			snap.Local = model.ReadAt(model.LocalBroker{ID: c.disk, Replicas: map[model.PartitionKey]*model.LocalReplica{key: &later}}, now+1000)
			part := snap.Partitions.Get(key)
			part.LogStart = model.ReadAt(model.Offset(6), now+1000)
			snap.Partitions.Put(key, part)
			p.Observe(snap, predictor.Rules{})
			for _, f := range reporttest.Pairs(p.Report(now + 1000)) {
				if f.Position.Committed() != model.Known(model.Offset(5)) {
					continue
				}
				reason, _ := f.Quality.Reason.Get()
				state, _ := f.State.Get()
				if f.Losses.Lost != c.lost || (state == forecast.Lost) != (c.lost > 0) || (reason == forecast.SingleOffsetGap) != (c.reason != 0) {
					t.Errorf("%d lost, state %v, reason %v", f.Losses.Lost, state, reason)
				}
			}
		})
	}
}

// Files that disagree with the broker may be an old copy of the log dir.
func TestFilesThatDifferAreNotUsed(t *testing.T) {
	const now = epoch
	r := &model.LocalReplica{TopicID: model.TopicID{1}, Differs: model.Known(model.Difference{Of: model.DifferingSize, Files: 1, Told: 2}),
		Segments: []model.Segment{{Size: 1000, Largest: now.Add(-90_000), HasTimestamp: true}, {Base: 40, Largest: now, HasTimestamp: true}}}
	p := predictor.New(predictor.Config{Poll: 1000})
	p.Observe(localSnapshot(settings(100_000, -1, 1<<40), r, now), predictor.Rules{})
	for _, f := range reporttest.Pairs(p.Report(now)) {
		if f.Stopped().IsKnown() {
			t.Errorf("%v: Stopped should be unknown at the first poll, got %v", f.Key, f.Stopped())
		}
	}
}
