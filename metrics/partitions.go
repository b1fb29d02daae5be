package metrics

import (
	"slices"
	"strconv"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
)

var (
	partitionLogStart = gauge("partition_log_start_offset",
		"Log start offset on the leader: the first offset a client can read.", "topic", "partition").omitAt(Summary)
	partitionEnd = gauge("partition_end_offset",
		"High watermark on the leader.", "topic", "partition").onlyFull()
	partitionSize = gauge("partition_size_bytes",
		"Size of the leader's .log files, excluding future replicas and remote storage. Absent if DescribeLogDirs is denied.", "topic", "partition").onlyFull()
	partitionOldest = gauge("partition_oldest_record_timestamp_seconds",
		"Timestamp of the record at the log start. Absent for an empty log.", "topic", "partition").onlyFull()
	partitionNextDeletion = gauge("partition_next_deletion_timestamp_seconds",
		"Estimated time of the next deletion by retention. +Inf if no limit applies or the log is empty.", "topic", "partition").onlyFull()
	partitionNextBytes = gauge("partition_next_deletion_bytes",
		"Estimated size of the next deletion. Absent if nothing can be deleted or DescribeLogDirs is denied.", "topic", "partition").onlyFull()
	partitionEffective = gauge("partition_effective_retention_seconds",
		"How long a record is retained: retention.bytes divided by the produce rate, or retention.ms if shorter. Absent without retention.bytes; use kafka_retention_topic_retention_seconds then.", "topic", "partition")
	partitionFailover = gauge("partition_failover_log_start_offset",
		"Highest log start offset among the in-sync replicas, including the leader. Absent if followers cannot be queried.", "topic", "partition").onlyFull()
)

func partitionFamilies() []*family {
	return []*family{partitionLogStart, partitionEnd, partitionSize, partitionOldest, partitionEffective, partitionFailover, partitionNextDeletion, partitionNextBytes}
}

func addPartitions(out sampleSet, v *view.View) {
	if v.Snapshot == nil || out.opts.Detail == Summary {
		return
	}
	keys := v.Snapshot.Partitions.SortedKeys()
	keys = slices.DeleteFunc(keys, func(k model.PartitionKey) bool { return !v.Snapshot.Shard.Owns(k.Topic) })
	first := 0 // of the topic's keys
	for i, key := range keys {
		switch topic := view.LabelValue(key.Topic); {
		case !out.opts.ByTopic:
			addPartition(out, v.Partition(v.Snapshot.Partitions.Get(key)), out.labels("topic", topic, "partition", strconv.Itoa(int(key.Partition))))
		case i+1 == len(keys) || keys[i+1].Topic != key.Topic:
			addPartition(out, topicStorage(v, keys[first:i+1]), out.labels("topic", topic))
			first = i + 1
		}
	}
}

// topicStorage combines the partitions of a topic. Offsets cannot be combined and stay unknown.
func topicStorage(v *view.View, keys []model.PartitionKey) (all view.Partition) {
	noForecast := false
	for _, key := range keys {
		p := v.Partition(v.Snapshot.Partitions.Get(key))
		all.Size, all.NextDeletionBytes = view.Sum(all.Size, p.Size), view.Sum(all.NextDeletionBytes, p.NextDeletionBytes)
		all.Oldest, all.NextDeletion = view.Min(all.Oldest, p.Oldest), view.Min(all.NextDeletion, p.NextDeletion)
		all.EffectiveRetention = view.Max(all.EffectiveRetention, p.EffectiveRetention)
		noForecast = noForecast || !p.NextDeletion.IsKnown()
	}
	if noForecast {
		all.NextDeletion = finite(all.NextDeletion)
	}
	return all
}

func addPartition(out sampleSet, values view.Partition, labels labelSet) {
	addInt(out, partitionLogStart, values.LogStart, labels)
	addInt(out, partitionEnd, values.HighWatermark, labels)
	addInt(out, partitionSize, values.Size, labels)
	out.addTime(partitionOldest, values.Oldest, labels)
	if retention, ok := values.EffectiveRetention.Get(); ok {
		out.add(partitionEffective, float64(retention)/1000, labels)
	}
	addInt(out, partitionFailover, values.FailoverLogStart, labels)
	out.addTime(partitionNextDeletion, values.NextDeletion, labels)
	addInt(out, partitionNextBytes, values.NextDeletionBytes, labels)
}
