package collector_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/shardgroup"
	"kafka-retention-exporter/model"
)

const shardGroup = "retention-exporters"

// shardedCluster creates a topic and a group for each of six partitions of __consumer_offsets. Each group
// consumes the topic of the next partition. It needs a synctest bubble.
func shardedCluster(t *testing.T) (f *fake, config collector.Config, names []string) {
	f = newVirtualFake(t)
	f.topic(shardgroup.Topic, nil, 0, 1, 2, 0, 1, 2)
	names = make([]string, 6)
	for i := 0; slices.Contains(names, ""); i++ {
		name := fmt.Sprintf("name-%d", i)
		names[model.OffsetsPartition(name, 6)] = name
	}
	for i, name := range names {
		f.topic(name, nil, int32(i%3))
		f.produce(name, 0, 1, 2, 3)
	}
	for i, name := range names {
		f.commit(name, names[(i+1)%6], 0, 1)
	}
	config = f.steady()
	config.DivisionGroup = shardGroup
	config.TopicExclude = pattern("^__") // kfake does not set IsInternal
	return f, config, names
}

// owned returns a snapshot's groups and the topics in its shard.
func owned(s *model.Snapshot) (names []string) {
	for name := range s.Topics {
		if s.Shard.Owns(name) {
			names = append(names, "topic "+name)
		}
	}
	for name := range s.Groups {
		names = append(names, "group "+name)
	}
	return names
}

func TestCollectorsShardACluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, config, names := shardedCluster(t)
		var all []string
		for _, name := range names {
			all = append(all, "group "+name, "topic "+name)
		}
		slices.Sort(all)

		now := clock()
		one := newCollector(t, config)
		if s := pollOK(t, one, now); !s.Shard.Whole() || len(s.Groups) != 6 || s.GroupsSeen != 6 {
			t.Fatalf("a single collector watches %d of %d groups, want 6 of 6", len(s.Groups), s.GroupsSeen)
		}
		two := newCollector(t, config)
		var a, b *model.Snapshot
		pollUntil(t, two, now, "shards that cover the cluster", func(s *model.Snapshot) bool {
			a, b = poll(t, one, now), s
			both := slices.Sorted(slices.Values(append(owned(a), owned(b)...)))
			return len(b.Groups) > 0 && slices.Equal(both, all)
		})
		if len(a.Groups) != 3 || len(b.Groups) != 3 {
			t.Errorf("%d and %d groups, want 3 and 3", len(a.Groups), len(b.Groups))
		}
		for _, s := range []*model.Snapshot{a, b} {
			if len(s.Topics)+s.TopicsOfOtherShards != 6 {
				t.Errorf("%d topics, and %d of other shards, want 6 in all", len(s.Topics), s.TopicsOfOtherShards)
			}
			if len(s.TopicsHidden) != 0 {
				t.Errorf("topics of other shards are reported as hidden: %v", s.TopicsHidden)
			}
			for name, g := range s.Groups {
				for key := range g.Offsets.All { // even on a topic of another shard
					value(t, "log start under "+name, s.Partitions.Get(key).LogStart)
					value(t, "end under "+name, s.Partitions.Get(key).End)
				}
				if g.Offsets.Len() != 1 {
					t.Errorf("%s has %d offsets in the poll that took it over, want 1", name, g.Offsets.Len())
				}
			}
		}
		checkShardRequests(t, f, one, now)

		two.Close()
		pollUntil(t, one, now, "the takeover of the other shard", func(s *model.Snapshot) bool { return len(s.Groups) == 6 && len(s.Topics) == 6 })
	})
}

// checkShardRequests checks that a poll queries only the shard's groups and the topics it needs.
func checkShardRequests(t *testing.T, f *fake, c *collector.Collector, now func() model.Instant) {
	t.Helper()
	var s *model.Snapshot
	seen := f.watch(func() { s = poll(t, c, now) })
	groups, topics := map[string]bool{}, map[string]bool{}
	for _, r := range seen {
		switch body := r.body.(type) {
		case *kmsg.OffsetFetchRequest:
			for _, g := range body.Groups {
				groups[g.Group] = true
			}
		case *kmsg.ListOffsetsRequest:
			for _, topic := range body.Topics {
				topics[topic.Topic] = true
			}
		}
	}
	delete(groups, shardGroup) // kgo fetches these for the member's own assignment
	delete(topics, shardgroup.Topic)
	if !maps.Equal(groups, set(maps.Keys(s.Groups))) {
		t.Errorf("OffsetFetch for %v, want %v", groups, slices.Collect(maps.Keys(s.Groups)))
	}
	if !maps.Equal(topics, set(maps.Keys(s.Topics))) || len(topics) == 6 {
		t.Errorf("ListOffsets for %v, want %v", topics, slices.Collect(maps.Keys(s.Topics)))
	}
}

func set(names func(func(string) bool)) map[string]bool {
	out := map[string]bool{}
	for name := range names {
		out[name] = true
	}
	return out
}

// A group starts consuming a topic that its exporter did not need before.
func TestANewTopicOfAGroupIsFollowed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, config, names := shardedCluster(t)
		now := clock()
		one, two := newCollector(t, config), newCollector(t, config)
		pollUntil(t, one, now, "two equal shards", func(s *model.Snapshot) bool { return len(s.Groups) == 3 && len(poll(t, two, now).Groups) == 3 })
		s := poll(t, one, now)
		group := slices.Sorted(maps.Keys(s.Groups))[0]
		for _, topic := range names {
			if _, needed := s.Topics[topic]; !needed {
				f.commit(group, topic, 0, 2)
				pollUntil(t, one, now, "the offset on the new topic", func(s *model.Snapshot) bool {
					_, read := s.Groups[group].Offsets.Get(key(topic, 0)).Get()
					_, known := s.Partitions.Get(key(topic, 0)).End.Get()
					return read && known
				})
				return
			}
		}
		t.Fatal("every topic is needed already")
	})
}

func TestWithoutReadOnTheGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, config, _ := shardedCluster(t)
		f.ControlKey(kmsg.JoinGroup.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			f.KeepControl()
			response := r.ResponseKind().(*kmsg.JoinGroupResponse)
			response.ErrorCode = kerr.GroupAuthorizationFailed.Code
			return response, nil, true
		})
		config.BrokerDeadline = collector.Default().BrokerDeadline
		c := newCollector(t, config)
		s := pollUntil(t, c, clock(), "the refusal", func(s *model.Snapshot) bool { return len(s.Problems) > 0 })
		if p := problem(t, s, model.StageGroups, kerr.GroupAuthorizationFailed.Message); p.Group != shardGroup {
			t.Errorf("the problem is about group %q, want %q", p.Group, shardGroup)
		}
		if len(s.Groups) > 0 || len(s.Topics) > 0 {
			t.Errorf("%d groups and %d topics are watched without a shard", len(s.Groups), len(s.Topics))
		}
	})
}

// __consumer_offsets is absent before the first group exists, or without the Describe ACL.
func TestWithoutTheOffsetsTopic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newVirtualFake(t)
		config := f.steady()
		config.DivisionGroup, config.BrokerDeadline = shardGroup, collector.Default().BrokerDeadline
		s := poll(t, newCollector(t, config), clock())
		problem(t, s, model.StageGroups, "undivided")
	})
}

// Each collector reads only its own partitions of __consumer_offsets, and newly assigned ones from
// their start.
func TestCommitTimesOfAShard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, config, names := shardedCluster(t)
		for i, name := range names {
			k := kmsg.OffsetCommitKey{Version: 1, Group: name, Topic: names[(i+1)%6]}
			v := kmsg.OffsetCommitValue{Version: 3, Offset: 1, CommitTimestamp: int64(100 + i)}
			f.write(f.client, &kgo.Record{Topic: model.OffsetsTopic, Partition: int32(i), Key: k.AppendTo(nil), Value: v.AppendTo(nil)})
		}
		config.OffsetsTopic = true
		knownTimes := func(s *model.Snapshot) (n int) {
			for i, name := range names {
				c, ok := s.Groups[name].Offsets.Get(key(names[(i+1)%6], 0)).Get()
				if at, known := c.At.Get(); ok && known && at == model.Instant(100+i) {
					n++
				}
			}
			return n
		}
		now := clock()
		one, two := newCollector(t, config), newCollector(t, config)
		pollUntil(t, one, now, "two equal shards", func(s *model.Snapshot) bool { return knownTimes(s) == 3 && knownTimes(poll(t, two, now)) == 3 })
		read := map[int32]bool{}
		var s *model.Snapshot
		for _, r := range f.watch(func() { s = poll(t, one, now) }) {
			if body, ok := r.body.(*kmsg.FetchRequest); ok {
				for _, p := range body.Topics[0].Partitions {
					read[p.Partition] = true
				}
			}
		}
		for i, name := range names {
			if read[int32(i)] != s.Shard.Owns(name) {
				t.Errorf("partition %d: read %v, owned %v", i, read[int32(i)], s.Shard.Owns(name))
			}
		}
		two.Close()
		pollUntil(t, one, now, "the takeover of the other shard", func(s *model.Snapshot) bool { return knownTimes(s) == 6 })
	})
}

// Redpanda stores a group in another partition of __consumer_offsets than Apache Kafka does.
func TestShardsFindCommitTimesInAnyPartitionOnRedpanda(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newVirtualFake(t, kfake.ClusterID("redpanda.0b1c"))
		f.topic("orders", nil, 0)
		f.topic(shardgroup.Topic, nil, 0, 1, 2, 0)
		groups := []string{"a", "b", "c", "d"} // one for each partition
		for _, group := range groups {
			f.commit(group, "orders", 0, 7)
			record := commitRecord(group, 0, 7, 200)
			record.Partition = 0
			f.write(f.client, record)
		}
		config := f.offsetsTopicConfig()
		config.DivisionGroup = shardGroup
		a, b, now := newCollector(t, config), newCollector(t, config), clock()
		for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
			x, y := a.Poll(t.Context(), now), b.Poll(t.Context(), now)
			if len(x.Groups) > 0 && len(y.Groups) > 0 && len(x.Groups)+len(y.Groups) == len(groups) {
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("the shards have %d and %d groups", len(x.Groups), len(y.Groups))
			}
		}
		for _, c := range []*collector.Collector{a, b} {
			s := pollOK(t, c, now)
			for group := range s.Groups {
				committedAt(t, s, group, model.Known[model.Instant](200))
			}
		}
	})
}
