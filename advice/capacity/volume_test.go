package capacity_test

import (
	"testing"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/advicetest"
	"kafka-retention-exporter/verdict/disks"
)

func TestVolumes(t *testing.T) {
	for name, c := range map[string]struct {
		mutate func(*advicetest.Cluster)
		full   model.Maybe[model.Instant]
	}{
		"retention frees it in time": {func(*advicetest.Cluster) {}, model.Known(model.Forever)},
		"no limit": {func(c *advicetest.Cluster) { c.Configure(func(s *model.Settings) { s.RetentionMs = -1 }) },
			model.Known(noon.Add(model.Millis(50 * gib)))}, // 1000 B/s: one byte a millisecond
		"full before the steady state": {func(c *advicetest.Cluster) {
			c.Outlook.ByteRate, c.Volume.Usable = model.Known(1e6), model.ReadAt(gib, noon)
		}, model.Known(noon.Add(model.Millis(gib / 1000)))},
		"rate unknown":    {func(c *advicetest.Cluster) { c.Outlook.ByteRate = model.Maybe[float64]{} }, model.Maybe[model.Instant]{}},
		"content unknown": {func(c *advicetest.Cluster) { c.Volume.Replicas = nil }, model.Maybe[model.Instant]{}},
		"nothing arrives": {func(c *advicetest.Cluster) { c.Outlook.ByteRate = model.Known(0.0) }, model.Known(model.Forever)},
	} {
		t.Run(name, func(t *testing.T) {
			k := advicetest.Healthy()
			c.mutate(k)
			all := capacity.Volumes(k.Snapshot(), k.Report(), noon)
			if len(all) != 2 || all[0].Broker != 1 || all[1].Broker != 2 || all[0].Dir != "/data" {
				t.Fatalf("%+v", all)
			}
			have, known := all[0].Full.Get()
			want, ok := c.full.Get()
			if off := have.Sub(want); known != ok || off > 1 || off < -1 {
				t.Errorf("full %v (%t), want %v (%t)", have, known, want, ok)
			}
		})
	}
}

func TestVolumeWithOneLogThatStopsGrowing(t *testing.T) {
	c := advicetest.Healthy()
	s := c.Snapshot()
	other := model.PartitionKey{Topic: "u"}
	unlimited := c.Settings[0]
	unlimited.RetentionMs = -1
	s.Topics["u"] = model.Topic{Name: "u", Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(unlimited, noon), 2: model.ReadAt(unlimited, noon)}}
	s.Partitions.Put(other, model.Partition{Key: other, Leader: 1, LeaderKnown: true, Replicas: []model.BrokerID{1}})
	c.Volume.Replicas[other] = 0
	report := c.Report().With(c.Pairs, map[model.PartitionKey]logs.Outlook{c.Part.Key: c.Outlook, other: {ByteRate: model.Known(1000.0)}})
	first, _ := disks.Log{Settings: c.Settings[0], Rate: model.Known(1000.0), CheckInterval: 300 * second}.Steady()
	room := first.OnDisk - 100*mib
	// The first log stops growing at its limit; the other fills the rest.
	want := noon.Add(model.Millis(50*gib - max(0, room)))
	full, ok := capacity.Volumes(s, report, noon)[0].Full.Get()
	if off := full.Sub(want); !ok || off > 2 || off < -2 {
		t.Errorf("full %v, want %v", full, want)
	}
}

// The volume has three partitions that grow without a limit, and the sidecar's broker leads at most one.
func TestSidecarCountsEveryReplicaOnItsVolume(t *testing.T) {
	const rate = 1000 // A partition of 100 MiB gets this many bytes a second.
	for _, leadsOne := range []bool{true, false} {
		c := advicetest.Healthy()
		c.Configure(func(s *model.Settings) { s.RetentionMs = -1 })
		c.Files.Replicas = map[model.PartitionKey]*model.LocalReplica{}
		for n, size := range []model.Bytes{100 * mib, 100 * mib, 200 * mib} {
			key := model.PartitionKey{Topic: "t", Partition: int32(n)}
			c.Volume.Replicas[key] = size
			c.Files.Replicas[key] = &model.LocalReplica{Segments: []model.Segment{{Size: size}}, First: model.Known(noon.Add(-model.Millis(100*mib) * second / rate))}
		}
		s := c.Snapshot()
		s.Beside = model.Known[model.BrokerID](1)
		s.Topics["t"] = model.Topic{Name: "t", Partitions: 3, Settings: s.Topics["t"].Settings}
		if leadsOne {
			clear(c.Files.Replicas)
		} else {
			s.Partitions = model.Partitions{}
		}
		got := capacity.Volumes(s, c.Report(), noon)[0].Full.Or(0).Sub(noon)
		if want := model.Millis(50*gib) * second / (4 * rate); max(got-want, want-got) > second {
			t.Errorf("leads one: %t: full in %v, want %v", leadsOne, got.Duration(), want.Duration())
		}
	}
}

func TestOneBatchOnAFollowerFillsNoVolume(t *testing.T) {
	c := advicetest.Healthy()
	c.Configure(func(s *model.Settings) { s.RetentionMs = -1 })
	key, writtenAt := model.PartitionKey{Topic: "t"}, noon.Add(-5*second)
	c.Volume.Replicas[key] = 100 * mib
	c.Files.Replicas = map[model.PartitionKey]*model.LocalReplica{
		key: {Segments: []model.Segment{{Size: 100 * mib, Largest: writtenAt, HasTimestamp: true}}, First: model.Known(writtenAt)},
	}
	s := c.Snapshot()
	s.Beside = model.Known[model.BrokerID](1)
	s.Partitions = model.Partitions{}
	if full := capacity.Volumes(s, c.Report(), noon)[0].Full; full != model.Known(model.Forever) {
		t.Errorf("the volume is full at %v, want never", full)
	}
}
