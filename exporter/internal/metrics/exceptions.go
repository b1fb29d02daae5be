package metrics

import (
	"kafka-retention-exporter/exporter/internal/display"
	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/model"
)

var (
	groupStatus = pairGauge("group_status",
		"Constant 1 for a pair that is abandoned, left, never_committed or a remainder (docs/verdict.md); absent for active and stopped pairs.", "status")
	groupUnconsumed = pairGauge("group_unconsumed_loss_timestamp_seconds",
		"When retention deletes, or deleted, offsets that the group is not expected to read, by status; absent if none are at stake.", "status")
	forecastMissing = pairGauge("forecast_missing",
		"Constant 1 for a pair that may have unread records and has no forecast. Topic and partition are empty if the group's partitions are unknown.", "reason")
)

// addExceptions adds the series of pairs that the loss alerts do not cover. At topic granularity they
// are merged per status or reason, because topicRow would let healthy partitions hide them.
func addExceptions(out sampleSet, v *view.View) {
	type series struct {
		key          model.PairKey
		family       *family
		label, value string
	}
	var order []series
	lowest := map[series]float64{}
	add := func(s series, value float64) {
		if out.opts.ByTopic {
			s.key.Partition = 0
		}
		if old, seen := lowest[s]; seen {
			value = min(value, old)
		} else {
			order = append(order, s)
		}
		lowest[s] = value
	}
	reached := v.Current() // otherwise every forecast is missing, and kafka_retention_up reports that
	for f := range v.PairsWithinLimit() {
		if at, ok := f.Unconsumed.Deadline.Get(); ok && at != model.Forever {
			add(series{f.Key, groupUnconsumed, "status", f.Status.String()}, display.UnixSeconds(at))
		}
		if reason, ok := f.Missing(v.Report.At); ok && reached {
			add(series{f.Key, forecastMissing, "reason", reason.String()}, 1)
		}
	}
	if v.Report != nil && reached {
		for _, group := range v.Report.UnreadableGroups() {
			add(series{model.PairKey{Group: group, PartitionKey: model.PartitionKey{Partition: noPartition}}, forecastMissing, "reason", v.Report.UnknownGroups[group].String()}, 1)
		}
		for name, g := range sortedByKey(v.Snapshot.Groups) {
			for _, key := range g.UnknownPartitions {
				add(series{model.PairKey{Group: name, PartitionKey: key}, forecastMissing, "reason", view.UnknownPartition}, 1)
			}
		}
	}
	for _, s := range order {
		out.add(s.family, lowest[s], out.with(pairLabelSet(out, s.key), s.label, s.value))
	}
}
