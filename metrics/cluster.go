package metrics

import (
	"strconv"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
)

var (
	up = gauge("up",
		"1 if the last poll reached a broker, and 0 if not or if failures left it with no group's offsets or no log end. A missing ACL is no such failure.")
	sidecarUp = gauge("sidecar_up",
		"kafka_retention_up of a sidecar (--log.dirs) that alone monitors the partitions this broker leads.", "broker")
	clusterInfo = gauge("cluster_info",
		"Constant 1, labeled with the cluster ID.", "cluster_id")
	brokerUp = gauge("broker_up",
		"1 if the broker responded to every request of the last poll, else 0. Present as long as a partition lists the broker as a replica.", "broker")
	brokerLastResponse = gauge("broker_last_answer_timestamp_seconds",
		"Time of the broker's last response.", "broker")
	groupCount = gauge("groups",
		"Groups that the cluster lists (seen), and those that match the filters (watched).", "kind")
	topicCount = gauge("topics",
		"Topics that match the filters, including those that only other shards watch.")
	shard = gauge("shard",
		"Constant 1 if this exporter is a shard that watches only a part of the groups.")
	hiddenCount = gauge("hidden",
		"Topics and groups that match the filters but lack the Describe ACL: topics in the log dirs that Metadata omits, and listed groups whose offsets are denied.", "kind")
)

func clusterFamilies() []*family {
	return []*family{up, sidecarUp, clusterInfo, brokerUp, brokerLastResponse, groupCount, topicCount, shard, hiddenCount}
}

func addCluster(out sampleSet, v *view.View) {
	out.add(up, boolValue(v.Up()), nil)
	if v.Snapshot == nil {
		return
	}
	if id, sidecar := v.Snapshot.Beside.Get(); sidecar {
		out.add(sidecarUp, boolValue(v.Up()), out.labels("broker", strconv.Itoa(int(id))))
	}
	addBrokers(out, v)
	addVolumes(out, v)
	if !v.Current() {
		return
	}
	if id := v.Snapshot.ClusterID; id != "" {
		out.add(clusterInfo, 1, out.labels("cluster_id", view.LabelValue(id)))
	}
	out.add(groupCount, float64(v.Snapshot.GroupsSeen), out.labels("kind", "seen"))
	out.add(groupCount, float64(watchedGroups(v.Snapshot)), out.labels("kind", "watched"))
	out.add(topicCount, float64(len(v.Snapshot.Topics)+v.Snapshot.TopicsOfOtherShards), nil)
	if !v.Snapshot.Shard.Whole() {
		out.add(shard, 1, nil)
	}
	out.add(hiddenCount, float64(len(v.Snapshot.GroupsHidden)), out.labels("kind", "groups"))
	out.add(hiddenCount, float64(len(v.Snapshot.TopicsHidden)), out.labels("kind", "topics"))
}

func addBrokers(out sampleSet, v *view.View) {
	for id := range sortedByKey(knownBrokers(v)) {
		b, broker := v.Snapshot.Brokers[id], out.labels("broker", strconv.Itoa(int(id)))
		if v.Polling() {
			out.add(brokerUp, boolValue(b.Up && v.Snapshot.Reached), broker)
		}
		if at, ok := b.LastAnswer.At(); ok {
			out.addTime(brokerLastResponse, model.Known(at), broker)
		}
	}
}

// knownBrokers includes brokers that appear only in replica lists, because Metadata omits a broker
// as soon as its controller session ends.
func knownBrokers(v *view.View) map[model.BrokerID]bool {
	known := map[model.BrokerID]bool{}
	for id := range v.Snapshot.Brokers {
		known[id] = true
	}
	for _, p := range v.Snapshot.Partitions.All {
		for _, id := range p.Replicas {
			known[id] = true
		}
	}
	return known
}

// watchedGroups counts the monitored groups, excluding external offset sources.
func watchedGroups(s *model.Snapshot) (n int) {
	for _, g := range s.Groups {
		if g.Kind != model.KindExternal {
			n++
		}
	}
	return n
}
