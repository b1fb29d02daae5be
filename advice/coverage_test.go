package advice_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/visibility"
	"kafka-retention-exporter/model"
)

func TestPartialCoverageIsReported(t *testing.T) {
	shard, sidecar := healthy().snapshot(), healthy().snapshot()
	shard.Shard = model.ShardOf(50, []int32{1, 2})
	sidecar.Topics["t"] = model.Topic{Name: "t", Partitions: 3}
	for _, c := range []struct {
		name string
		s    *model.Snapshot
		want string
	}{
		{"whole cluster", healthy().snapshot(), ""},
		{"a part of the groups", shard, "a part of the groups"},
		{"one broker's partitions", sidecar, "1 of 3 partitions"},
	} {
		t.Run(c.name, func(t *testing.T) {
			whatIf := blindSpots(c.s, healthy().report())
			plan := advice.Plan(c.s, healthy().report(), model.Select("t"), model.Known(1000.0), nil, noon).Unsure
			for _, unsure := range [][]string{visibility.LeftToOthers(c.s, ""), whatIf, plan} {
				if got := strings.Join(unsure, "; "); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
					t.Errorf("got %q, want %q", got, c.want)
				}
			}
		})
	}
	if got := visibility.LeftToOthers(sidecar, "other"); len(got) > 0 {
		t.Errorf("another topic: %q", got)
	}
}

// The volume has three partitions that grow without a limit, and the sidecar's broker leads at most one.
func TestSidecarCountsEveryReplicaOnItsVolume(t *testing.T) {
	const rate = 1000 // A partition of 100 MiB gets this many bytes a second.
	for _, leadsOne := range []bool{true, false} {
		c := healthy()
		c.configure(func(s *model.Settings) { s.RetentionMs = -1 })
		c.files.Replicas = map[model.PartitionKey]*model.LocalReplica{}
		for n, size := range []model.Bytes{100 * mib, 100 * mib, 200 * mib} {
			key := model.PartitionKey{Topic: "t", Partition: int32(n)}
			c.volume.Replicas[key] = size
			c.files.Replicas[key] = &model.LocalReplica{Segments: []model.Segment{{Size: size}}, First: model.Known(noon.Add(-model.Millis(100*mib) * second / rate))}
		}
		s := c.snapshot()
		s.Beside = model.Known[model.BrokerID](1)
		s.Topics["t"] = model.Topic{Name: "t", Partitions: 3, Settings: s.Topics["t"].Settings}
		if leadsOne {
			clear(c.files.Replicas)
		} else {
			s.Partitions = model.Partitions{}
		}
		got := reviewedVolumes(s, c.report(), noon)[0].Full.Or(0).Sub(noon)
		if want := model.Millis(50*gib) * second / (4 * rate); max(got-want, want-got) > second {
			t.Errorf("leads one: %t: full in %v, want %v", leadsOne, got.Duration(), want.Duration())
		}
	}
}

func TestOneBatchOnAFollowerFillsNoVolume(t *testing.T) {
	c := healthy()
	c.configure(func(s *model.Settings) { s.RetentionMs = -1 })
	key, writtenAt := model.PartitionKey{Topic: "t"}, noon.Add(-5*second)
	c.volume.Replicas[key] = 100 * mib
	c.files.Replicas = map[model.PartitionKey]*model.LocalReplica{
		key: {Segments: []model.Segment{{Size: 100 * mib, Largest: writtenAt, HasTimestamp: true}}, First: model.Known(writtenAt)},
	}
	s := c.snapshot()
	s.Beside = model.Known[model.BrokerID](1)
	s.Partitions = model.Partitions{}
	if full := reviewedVolumes(s, c.report(), noon)[0].Full; full != model.Known(model.Forever) {
		t.Errorf("the volume is full at %v, want never", full)
	}
}
