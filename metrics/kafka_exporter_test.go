package metrics_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func orders(partition int32) model.PartitionKey {
	return model.PartitionKey{Topic: "orders", Partition: partition}
}

// replicatedCluster has two brokers and one that has stopped. billing has no offset on partition 2, and is below the log start
// on partition 1.
func replicatedCluster(now model.Instant) *model.Snapshot {
	partition := func(number int32, replicas, inSync []model.BrokerID) model.Partition {
		return model.Partition{
			Key: orders(number), Leader: inSync[0], LeaderKnown: true, Replicas: replicas, ISR: inSync,
			LogStart: model.ReadAt(model.Offset(10), now), End: model.ReadAt(model.Offset(100), now),
		}
	}
	s := exportertest.HealthyCluster(now)
	s.MetadataAsOf = model.Known(now)
	s.Brokers = map[model.BrokerID]model.Broker{1: {ID: 1, Address: "kafka-1:9092"}, 2: {ID: 2, Address: "kafka-2:9092"}, 3: {ID: 3}}
	s.Topics["orders"] = model.Topic{Name: "orders", Partitions: 3}
	s.Partitions.Put(orders(0), partition(0, []model.BrokerID{1, 2}, []model.BrokerID{1, 2}))
	s.Partitions.Put(orders(1), partition(1, []model.BrokerID{2, 3}, []model.BrokerID{2}))
	s.Partitions.Put(orders(2), partition(2, []model.BrokerID{3, 1}, []model.BrokerID{1}))
	editGroup(s, func(g *model.Group) {
		g.Members = make([]model.Member, 2)
		g.Offsets.Put(orders(1), model.ReadAt(model.Commit{Offset: 4}, now))
	})
	return s
}

func editGroup(s *model.Snapshot, edit func(*model.Group)) {
	g := s.Groups["billing"]
	edit(&g)
	s.Groups["billing"] = g
}

func editPartition(s *model.Snapshot, number int32, edit func(*model.Partition)) {
	p := s.Partitions.Get(orders(number))
	edit(&p)
	s.Partitions.Put(orders(number), p)
}

// withKafkaExporter polls a cluster once, with the fewest series on /metrics, and calls check.
func withKafkaExporter(t *testing.T, edit func(*model.Snapshot), check func(*exportertest.Rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, time.Hour, time.Now, func(now model.Instant) *model.Snapshot {
			s := replicatedCluster(now)
			edit(s)
			return s
		})
		r.Build(exporter.Config{PollInterval: 30 * time.Second, Metrics: exporter.Shape{Detail: metrics.Summary, MaxPairs: 1}}, time.Now)
		r.Start()
		synctest.Wait()
		check(r)
	})
}

func samplesIn(page string) []string {
	return slices.DeleteFunc(sortedLines(page), func(line string) bool { return line == "" || line[0] == '#' })
}

func TestKafkaExporterHasOnlyItsOwnSeries(t *testing.T) {
	const want = `
kafka_broker_info{address="kafka-1:9092",id="1"} 1
kafka_broker_info{address="kafka-2:9092",id="2"} 1
kafka_brokers 2
kafka_consumergroup_current_offset{consumergroup="billing",partition="0",topic="orders"} 60
kafka_consumergroup_current_offset{consumergroup="billing",partition="1",topic="orders"} 4
kafka_consumergroup_current_offset{consumergroup="billing",partition="2",topic="orders"} -1
kafka_consumergroup_current_offset_sum{consumergroup="billing",topic="orders"} 64
kafka_consumergroup_lag{consumergroup="billing",partition="0",topic="orders"} 40
kafka_consumergroup_lag{consumergroup="billing",partition="1",topic="orders"} 96
kafka_consumergroup_lag{consumergroup="billing",partition="2",topic="orders"} -1
kafka_consumergroup_lag_sum{consumergroup="billing",topic="orders"} 136
kafka_consumergroup_members{consumergroup="billing"} 2
kafka_consumergroup_state{consumergroup="billing",state="Stable"} 1
kafka_topic_partition_current_offset{partition="0",topic="orders"} 100
kafka_topic_partition_current_offset{partition="1",topic="orders"} 100
kafka_topic_partition_current_offset{partition="2",topic="orders"} 100
kafka_topic_partition_in_sync_replica{partition="0",topic="orders"} 2
kafka_topic_partition_in_sync_replica{partition="1",topic="orders"} 1
kafka_topic_partition_in_sync_replica{partition="2",topic="orders"} 1
kafka_topic_partition_leader{partition="0",topic="orders"} 1
kafka_topic_partition_leader{partition="1",topic="orders"} 2
kafka_topic_partition_leader{partition="2",topic="orders"} 1
kafka_topic_partition_leader_is_preferred{partition="0",topic="orders"} 1
kafka_topic_partition_leader_is_preferred{partition="1",topic="orders"} 1
kafka_topic_partition_leader_is_preferred{partition="2",topic="orders"} 0
kafka_topic_partition_oldest_offset{partition="0",topic="orders"} 10
kafka_topic_partition_oldest_offset{partition="1",topic="orders"} 10
kafka_topic_partition_oldest_offset{partition="2",topic="orders"} 10
kafka_topic_partition_replicas{partition="0",topic="orders"} 2
kafka_topic_partition_replicas{partition="1",topic="orders"} 2
kafka_topic_partition_replicas{partition="2",topic="orders"} 2
kafka_topic_partition_under_replicated_partition{partition="0",topic="orders"} 0
kafka_topic_partition_under_replicated_partition{partition="1",topic="orders"} 1
kafka_topic_partition_under_replicated_partition{partition="2",topic="orders"} 1
kafka_topic_partitions{topic="orders"} 3`
	withKafkaExporter(t, func(*model.Snapshot) {}, func(r *exportertest.Rig) {
		protobuf := expfmt.NewFormat(expfmt.TypeProtoDelim)
		for source, page := range map[string]string{
			"text":      r.Get(exporter.KafkaExporterPath).Body.String(),
			"protobuf":  asText(t, r.Get(exporter.KafkaExporterPath, "Accept", string(protobuf)).Body.String(), protobuf),
			"collector": collectedText(t, r.Runtime.KafkaExporterCollector()),
		} {
			if got := samplesIn(page); !slices.Equal(got, samplesIn(want)) {
				t.Errorf("%s:\n%s", source, strings.Join(got, "\n"))
			}
		}
		exportertest.HasNot(t, r.Scrape(), "kafka_consumergroup_", "kafka_topic_", "kafka_broker")
	})
}

func TestOnlyKafkaExporterShowsInternalTopics(t *testing.T) {
	key := model.PartitionKey{Topic: model.OffsetsTopic}
	withKafkaExporter(t, func(s *model.Snapshot) {
		p := s.Partitions.Get(orders(1))
		p.Key = key
		s.Internal = model.InternalTopics{
			Topics:     map[string]model.Topic{key.Topic: {Name: key.Topic, Internal: true, Partitions: 1}},
			Partitions: model.PartitionsOf(p),
			Offsets:    map[string]*model.Offsets{"billing": model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: 70}, s.At)})},
		}
	}, func(r *exportertest.Rig) {
		const labels = `{partition="0",topic="__consumer_offsets"} `
		exportertest.Has(t, r.Get(exporter.KafkaExporterPath).Body.String(),
			`kafka_topic_partitions{topic="__consumer_offsets"} 1`, `kafka_topic_partitions{topic="orders"} 3`,
			"kafka_topic_partition_current_offset"+labels+"100", "kafka_topic_partition_oldest_offset"+labels+"10",
			"kafka_topic_partition_leader"+labels+"2", "kafka_topic_partition_under_replicated_partition"+labels+"1",
			`kafka_consumergroup_lag_sum{consumergroup="billing",topic="__consumer_offsets"} 30`,
			`kafka_consumergroup_lag_sum{consumergroup="billing",topic="orders"} 136`)
		for _, path := range []string{"/metrics", "/", "/group?name=billing", "/api/v1/forecasts"} {
			page := r.Get(path).Body.String()
			if !strings.Contains(page, "billing") || strings.Contains(page, key.Topic) {
				t.Errorf("%s must show billing, and no internal topic:\n%s", path, page)
			}
		}
	})
}

func collectedText(t *testing.T, c prometheus.Collector) string {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(c)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, f := range families {
		if _, err := expfmt.MetricFamilyToText(&text, f); err != nil {
			t.Fatal(err)
		}
	}
	return text.String()
}

func TestKafkaExporterLeavesOutWhatIsUnknown(t *testing.T) {
	const (
		longAgo   = 91_000
		lag0      = `kafka_consumergroup_lag{consumergroup="billing",partition="0",topic="orders"}`
		lag1      = `kafka_consumergroup_lag{consumergroup="billing",partition="1",topic="orders"}`
		offsetSum = `kafka_consumergroup_current_offset_sum{consumergroup="billing",topic="orders"}`
		members   = `kafka_consumergroup_members{consumergroup="billing"}`
	)
	shardOf := func(name string) model.Shard { return model.ShardOf(50, []int32{model.OffsetsPartition(name, 50)}) }
	for _, c := range []struct {
		name     string
		edit     func(*model.Snapshot)
		has, not []string
	}{
		{
			"the metadata is old", func(s *model.Snapshot) { s.MetadataAsOf = model.Known(s.At - longAgo) },
			[]string{lag0 + " 40"}, []string{"kafka_broker", "kafka_topic_partitions", "kafka_topic_partition_leader", "kafka_topic_partition_in_sync"},
		},
		{
			"a partition has no leader", func(s *model.Snapshot) {
				editPartition(s, 0, func(p *model.Partition) { p.LeaderKnown, p.End = false, model.ReadAt(model.Offset(100), s.At-longAgo) })
			},
			[]string{lag1 + " 96", offsetSum + " 64", `kafka_topic_partition_leader_is_preferred{partition="0",topic="orders"} 0`},
			[]string{lag0, "kafka_consumergroup_lag_sum", `kafka_topic_partition_leader{partition="0"`, `kafka_topic_partition_current_offset{partition="0"`},
		},
		{
			"one offset is old", func(s *model.Snapshot) {
				s.Groups["billing"].Offsets.Put(orders(0), model.ReadAt(model.Commit{Offset: 60}, s.At-longAgo))
			},
			[]string{lag1 + " 96"}, []string{lag0, offsetSum, "kafka_consumergroup_lag_sum"},
		},
		{
			"the group's offsets are refused", func(s *model.Snapshot) {
				editGroup(s, func(g *model.Group) { g.OffsetsRead = model.ReadAt(struct{}{}, s.At-longAgo) })
			},
			[]string{"kafka_brokers 2"}, []string{"kafka_consumergroup_"},
		},
		{
			"an offset is beyond the log end", func(s *model.Snapshot) {
				s.Groups["billing"].Offsets.Put(orders(0), model.ReadAt(model.Commit{Offset: 500}, s.At))
			},
			[]string{lag0 + " 0"}, nil,
		},
		{
			"a share group is not described", func(s *model.Snapshot) {
				editGroup(s, func(g *model.Group) { g.Kind, g.Members = model.KindShare, nil })
			},
			[]string{lag0 + " 40"}, []string{members},
		},
		{
			"an empty group has no offsets", func(s *model.Snapshot) {
				editGroup(s, func(g *model.Group) { g.State, g.Members, g.Offsets = "Empty", nil, nil })
			},
			[]string{members + " 0"}, []string{"kafka_consumergroup_lag", "kafka_consumergroup_current"},
		},
		{
			"the topic belongs to another shard", func(s *model.Snapshot) { s.Shard = shardOf("billing") },
			[]string{lag0 + " 40", "kafka_brokers 2"}, []string{"kafka_topic_"},
		},
		{
			"a sidecar leads one partition", func(s *model.Snapshot) {
				s.Partitions = s.Partitions.Filter(func(key model.PartitionKey) bool { return key != orders(0) && key != orders(2) })
			},
			[]string{offsetSum + " 4"}, []string{lag0},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			withKafkaExporter(t, c.edit, func(r *exportertest.Rig) {
				page := r.Get(exporter.KafkaExporterPath).Body.String()
				exportertest.Has(t, page, c.has...)
				exportertest.HasNot(t, page, c.not...)
			})
		})
	}
}

func TestKafkaExporterIsEmptyOnceKafkaIsUnreachable(t *testing.T) {
	var first *model.Snapshot
	outage := func(s *model.Snapshot) {
		if first == nil {
			first = s
			return
		}
		now := s.At
		*s = *first
		s.Started, s.At, s.Reached = now, now, false
	}
	withKafkaExporter(t, outage, func(r *exportertest.Rig) {
		exportertest.Has(t, r.Get(exporter.KafkaExporterPath).Body.String(), "kafka_brokers 2")
		time.Sleep(91 * time.Second)
		if page := r.Get(exporter.KafkaExporterPath).Body.String(); page != "" {
			t.Errorf("the path still serves:\n%s", page)
		}
	})
}
