package metrics

import (
	"maps"
	"slices"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
)

// These families have the names, labels and meanings of danielqsj/kafka_exporter. They are served apart from the others.
var (
	kafkaBrokers    = kafkaGauge("brokers", "Number of brokers in the metadata.")
	kafkaBrokerInfo = kafkaGauge("broker_info", "Constant 1, labeled with a broker's ID and its host:port.", "id", "address")

	kafkaPartitions      = kafkaGauge("topic_partitions", "Number of partitions of the topic.", "topic")
	kafkaEnd             = kafkaPartitionGauge("current_offset", "High watermark.")
	kafkaLogStart        = kafkaPartitionGauge("oldest_offset", "Log start offset.")
	kafkaLeader          = kafkaPartitionGauge("leader", "ID of the leader. Absent without a leader.")
	kafkaReplicas        = kafkaPartitionGauge("replicas", "Number of replicas.")
	kafkaInSync          = kafkaPartitionGauge("in_sync_replica", "Number of in-sync replicas.")
	kafkaLeaderPreferred = kafkaPartitionGauge("leader_is_preferred", "1 if the leader is the first replica, else 0.")
	kafkaUnderReplicated = kafkaPartitionGauge("under_replicated_partition", "1 if some replica is not in sync, else 0.")

	kafkaCommitted = kafkaGauge("consumergroup_current_offset",
		"Committed offset, or -1 if the group has none on this partition.", "consumergroup", "topic", "partition")
	kafkaLag = kafkaGauge("consumergroup_lag",
		"High watermark minus the committed offset, or -1 without an offset.", "consumergroup", "topic", "partition")
	kafkaCommittedSum = kafkaGauge("consumergroup_current_offset_sum",
		"Sum of the committed offsets of the partitions that have one.", "consumergroup", "topic")
	kafkaLagSum = kafkaGauge("consumergroup_lag_sum",
		"Sum of the lags of the partitions that have a committed offset.", "consumergroup", "topic")
	kafkaMembers = kafkaGauge("consumergroup_members", "Number of members of the group.", "consumergroup")
	kafkaState   = kafkaGauge("consumergroup_state", "Constant 1, labeled with Kafka's name of the group's state.", "consumergroup", "state")
)

func kafkaGauge(name, help string, labels ...string) *family {
	return newFamily(prometheus.GaugeValue, "kafka_"+name, help, labels)
}

func kafkaPartitionGauge(name, help string) *family {
	return kafkaGauge("topic_partition_"+name, help, "topic", "partition")
}

func kafkaExporterCatalog() catalog {
	return catalog{add: addKafkaExporter, families: []*family{
		kafkaBrokers, kafkaBrokerInfo, kafkaPartitions, kafkaEnd, kafkaLogStart, kafkaLeader, kafkaReplicas, kafkaInSync,
		kafkaLeaderPreferred, kafkaUnderReplicated, kafkaCommitted, kafkaLag, kafkaCommittedSum, kafkaLagSum, kafkaMembers, kafkaState,
	}}
}

// KafkaExporterCollector returns a collector of the metrics of kafka_exporter, which calls current at each collection.
func KafkaExporterCollector(current func() *view.View) prometheus.Collector {
	return viewCollector{kafkaExporterCatalog(), current}
}

// noOffset is the offset and the lag of a partition on which a group has not committed.
const noOffset = -1

// labeledPartition is what the series of all groups on one partition share.
type labeledPartition struct {
	key    model.PartitionKey
	labels labelSet
	end    model.Maybe[model.Offset]
}

func addKafkaExporter(out sampleSet, v *view.View) {
	if v.Snapshot == nil {
		return
	}
	if v.MetadataIsFresh() {
		addKafkaMetadata(out, v.Snapshot)
	}
	byTopic := map[string][]labeledPartition{}
	for _, p := range withInternalPartitions(v.Snapshot) {
		key := p.Key
		labels := out.labels("topic", view.LabelValue(key.Topic), "partition", strconv.Itoa(int(key.Partition)))
		start, end := v.Offsets(p)
		byTopic[key.Topic] = append(byTopic[key.Topic], labeledPartition{key, labels, end})
		if !v.Snapshot.Shard.Owns(key.Topic) {
			continue
		}
		addInt(out, kafkaLogStart, start, labels)
		addInt(out, kafkaEnd, end, labels)
		if v.MetadataIsFresh() {
			addKafkaReplication(out, p, labels)
		}
	}
	for _, g := range sortedByKey(v.Snapshot.Groups) {
		g.Offsets = withInternalOffsets(v.Snapshot, &g)
		addKafkaGroup(out, v, &g, byTopic)
	}
}

// withInternalPartitions returns the watched and the internal partitions, sorted by key.
func withInternalPartitions(s *model.Snapshot) (all []*model.Partition) {
	for name := range sortedByKey(union(s.Topics, s.Internal.Topics)) {
		partitions := s.Partitions.Topic(name)
		if partitions == nil {
			partitions = s.Internal.Partitions.Topic(name)
		}
		for i := range partitions {
			all = append(all, &partitions[i])
		}
	}
	return all
}

// union returns the entries of both maps, and modifies neither.
func union[K comparable, V any](watched, internal map[K]V) map[K]V {
	if len(internal) == 0 {
		return watched
	}
	all := make(map[K]V, len(watched)+len(internal))
	maps.Copy(all, watched)
	maps.Copy(all, internal)
	return all
}

func addKafkaMetadata(out sampleSet, s *model.Snapshot) {
	listed := 0
	for id, b := range sortedByKey(s.Brokers) {
		if b.Address != "" {
			listed++
			out.add(kafkaBrokerInfo, 1, out.labels("id", strconv.Itoa(int(id)), "address", view.LabelValue(b.Address)))
		}
	}
	out.add(kafkaBrokers, float64(listed), nil)
	for name, t := range sortedByKey(union(s.Topics, s.Internal.Topics)) {
		if s.Shard.Owns(name) {
			out.add(kafkaPartitions, float64(t.Partitions), out.labels("topic", view.LabelValue(name)))
		}
	}
}

func addKafkaReplication(out sampleSet, p *model.Partition, labels labelSet) {
	if p.LeaderKnown {
		out.add(kafkaLeader, float64(p.Leader), labels)
	}
	isPreferred := p.LeaderKnown && len(p.Replicas) > 0 && p.Leader == p.Replicas[0]
	out.add(kafkaLeaderPreferred, boolValue(isPreferred), labels)
	out.add(kafkaReplicas, float64(len(p.Replicas)), labels)
	out.add(kafkaInSync, float64(len(p.ISR)), labels)
	out.add(kafkaUnderReplicated, boolValue(len(p.ISR) < len(p.Replicas)), labels)
}

func addKafkaGroup(out sampleSet, v *view.View, g *model.Group, byTopic map[string][]labeledPartition) {
	if readAt, read := g.OffsetsRead.At(); !read || !v.IsFresh(readAt) {
		return
	}
	group := out.labels("consumergroup", view.LabelValue(g.Name))
	if count, known := g.MemberCount().Get(); known {
		out.add(kafkaMembers, float64(count), group)
	}
	if g.State != "" && g.Kind != model.KindExternal {
		out.add(kafkaState, 1, out.with(group, "state", g.State))
	}
	for topic := range g.Offsets.Topics {
		if partitions := byTopic[topic]; len(partitions) > 0 {
			addKafkaOffsets(out, v, g, group, partitions)
		}
	}
}

// withInternalOffsets returns a group's offsets on the watched and on the internal topics.
func withInternalOffsets(s *model.Snapshot, g *model.Group) *model.Offsets {
	internal := s.Internal.Offsets[g.Name]
	if internal == nil {
		return g.Offsets
	}
	all := maps.Collect(g.Offsets.All)
	maps.Insert(all, internal.All)
	return model.OffsetsOf(all)
}

// addKafkaOffsets adds the offsets and lags of a group on the partitions of one topic. A sum is absent if a part of it is.
func addKafkaOffsets(out sampleSet, v *view.View, g *model.Group, group labelSet, partitions []labeledPartition) {
	var committedSum, lagSum model.Offset
	hasAllOffsets, hasAllLags := true, true
	for _, p := range partitions {
		labels := slices.Concat(group, p.labels) // This keeps the order by name.
		read, hasOffset := g.Offsets.Lookup(p.key)
		if !hasOffset {
			out.add(kafkaCommitted, noOffset, labels)
			out.add(kafkaLag, noOffset, labels)
			continue
		}
		committed, isFresh := v.CommittedOffset(g, read)
		if !isFresh {
			hasAllOffsets, hasAllLags = false, false
			continue
		}
		out.add(kafkaCommitted, float64(committed), labels)
		committedSum = model.Sum(committedSum, committed)
		end, hasEnd := p.end.Get()
		if !hasEnd {
			hasAllLags = false
			continue
		}
		lag := max(0, end-committed)
		out.add(kafkaLag, float64(lag), labels)
		lagSum = model.Sum(lagSum, lag)
	}
	labels := out.with(group, "topic", view.LabelValue(partitions[0].key.Topic))
	addInt(out, kafkaCommittedSum, model.MaybeOf(committedSum, hasAllOffsets), labels)
	addInt(out, kafkaLagSum, model.MaybeOf(lagSum, hasAllLags), labels)
}
