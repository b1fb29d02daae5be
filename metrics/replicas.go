package metrics

import (
	"maps"
	"slices"
	"strconv"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/logs"
)

var (
	replicaSegments = replicaGauge("segments",
		"Number of segments of a local replica (--log.dirs).")
	replicaOldest = replicaGauge("replica_oldest_record_timestamp_seconds",
		"Largest timestamp in the replica's first batch. Absent for an empty log.")
	replicaNewest = replicaGauge("replica_newest_record_timestamp_seconds",
		"Largest timestamp in the replica, as the broker computes it for retention.")
	replicaNext = replicaGauge("replica_next_deletion_timestamp_seconds",
		"Time of the next retention check that deletes segments of the replica. +Inf if nothing can be deleted.")
	replicaNextSegments = replicaGauge("replica_next_deletion_segments",
		"Segments that the replica's next deletion removes.")
	replicaNextBytes = replicaGauge("replica_next_deletion_bytes",
		"Bytes that the replica's next deletion removes.")
	replicaNextOffsets = replicaGauge("replica_next_deletion_offsets",
		"Offsets by which the next deletion advances the replica's log start.")
	replicaDeleted = replicaGauge("replica_deleted_bytes",
		"Size of deleted segments whose files are waiting for file.delete.delay.ms.")
	replicaBlocker = replicaGauge("replica_blocking_segment_base_offset",
		"Base offset of the first unexpired segment that blocks the deletion of an expired one after it. Absent if there is none.")
)

func replicaGauge(name, help string) *family {
	return gauge(name, help, "broker", "topic", "partition").onlyFull()
}

func replicaFamilies() []*family {
	return []*family{
		replicaSegments, replicaOldest, replicaNewest, replicaNext, replicaNextSegments, replicaNextBytes, replicaNextOffsets,
		replicaDeleted, replicaBlocker,
	}
}

// addReplicas adds the metrics read from the local broker's log dirs. They are omitted at topic
// granularity, because segment details do not aggregate.
func addReplicas(out sampleSet, v *view.View) {
	if v.Snapshot == nil || v.Report == nil || out.opts.ByTopic {
		return
	}
	local, ok := v.LocalBroker()
	if !ok {
		return
	}
	for _, key := range slices.SortedFunc(maps.Keys(local.Replicas), model.PartitionKey.Compare) {
		labels := out.labels("broker", strconv.Itoa(int(local.ID)), "topic", view.LabelValue(key.Topic), "partition", strconv.Itoa(int(key.Partition)))
		outlook, known := v.Report.Replicas[key]
		if !known { // the topic is not monitored
			continue
		}
		addReplica(out, local.Replicas[key], outlook, labels)
	}
}

func addReplica(out sampleSet, r *model.LocalReplica, o logs.ReplicaOutlook, labels labelSet) {
	out.add(replicaSegments, float64(len(r.Segments)), labels)
	out.add(replicaDeleted, float64(r.Deleted), labels)
	out.addTime(replicaOldest, r.First, labels)
	out.addTime(replicaNewest, o.Newest, labels)
	out.addTime(replicaNext, o.Next, labels)
	addInt(out, replicaBlocker, o.Blocker, labels)
	if next, ok := o.Next.Get(); ok && next < model.Forever {
		out.add(replicaNextSegments, float64(o.Segments), labels)
		out.add(replicaNextBytes, float64(o.Bytes), labels)
		out.add(replicaNextOffsets, float64(o.Offsets), labels)
	}
}
