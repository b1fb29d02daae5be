package metrics

import (
	"slices"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

var (
	groupStatus = pairGauge("group_status",
		"Constant 1 for a pair that is abandoned, left, never_committed or a remainder (docs/reference/verdict.md); absent for active and stopped pairs.", "status")
	groupUnconsumed = pairGauge("group_unconsumed_loss_timestamp_seconds",
		"When retention deletes, or deleted, offsets that the group is not expected to read, by status; absent if none are at stake.", "status")
	forecastMissing = pairGauge("forecast_missing",
		"Constant 1 for a pair that may have unread records and has no forecast. Topic and partition are empty if the group's partitions are unknown.", "reason")
)

// exceptions adds the series of pairs that the loss alerts do not cover. At topic granularity they
// are merged per status or reason, because rowOfReader would let healthy partitions hide them.
type exceptions struct {
	out  sampleSet
	view *view.View
	// reached is false if no poll succeeded recently. Every forecast is then missing, and kafka_retention_up reports that.
	reached bool

	key     model.PairKey
	pending []exception // of key, or of its group and topic
}

type exception struct {
	family      *family
	label, kind string
	value       float64 // the lowest
}

// addPair takes the pairs in report order.
func (e *exceptions) addPair(f *forecast.Pair) {
	if at := f.Unconsumed.Deadline.Or(model.Forever); at != model.Forever {
		status := f.Status
		if f.HasOlderRecords() {
			status = forecast.StatusNeverCommitted
		}
		e.add(f.Key, exception{groupUnconsumed, "status", status.String(), view.UnixSeconds(at)})
	}
	if reason, ok := f.Missing(e.view.Report.At); ok && e.reached {
		e.add(f.Key, exception{forecastMissing, "reason", reason.String(), 1})
	}
}

func (e *exceptions) add(key model.PairKey, x exception) {
	if !e.out.opts.ByTopic || key.Reader() != e.key.Reader() {
		e.flush()
		e.key = key
	}
	i := slices.IndexFunc(e.pending, func(old exception) bool { return old.family == x.family && old.kind == x.kind })
	if i < 0 {
		e.pending = append(e.pending, x)
		return
	}
	e.pending[i].value = min(e.pending[i].value, x.value)
}

// flush adds the pending series.
func (e *exceptions) flush() {
	for _, x := range e.pending {
		e.out.add(x.family, x.value, e.out.with(pairLabelSet(e.out, e.key), x.label, x.kind))
	}
	e.pending = e.pending[:0]
}

// addUnknownPairs adds the groups whose partitions are unknown, and the partitions that the cluster does not have.
func (e *exceptions) addUnknownPairs() {
	v := e.view
	if !e.reached {
		return
	}
	for _, group := range v.Report.UnreadableGroups() {
		key := model.PairKey{Group: group, Partition: noPartition}
		e.add(key, exception{forecastMissing, "reason", v.Report.UnknownGroups[group].String(), 1})
	}
	for name, g := range groupsWhere(v.Snapshot, func(g model.Group) bool { return len(g.UnknownPartitions) > 0 }) {
		for _, key := range g.UnknownPartitions {
			e.add(model.PairKey{Group: name, PartitionKey: key}, exception{forecastMissing, "reason", verdict.UnknownPartition, 1})
		}
	}
}
