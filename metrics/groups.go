package metrics

import (
	"iter"
	"strconv"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

var (
	groupCommitted = pairGauge("group_committed_offset",
		"Committed offset: the next offset the group would read. For a share group, its start offset, which is a lower bound.").omitAt(Summary)
	groupLag = pairGauge("group_lag_records",
		"High watermark minus the committed offset, or minus the log start offset if that is higher and the offset is not a stale external one.")
	groupNextTimestamp = pairGauge("group_next_record_timestamp_seconds",
		"Largest record timestamp from the log start through the next unread record. It can be a thousandth of retention.ms too early, which is 10 minutes for a week, or the time of the last poll before that record arrived. For the lag, use kafka_retention_group_lag_seconds. Absent if there is no lag or the timestamp is unknown.").omitAt(Summary)
	groupUsed = pairGauge("group_retention_used_ratio",
		"Fraction of retention that the next unread record has used: the larger of age over retention.ms and bytes over retention.bytes. 0 without lag; above 1 when deletion is overdue.")
	groupLoss = pairGauge("group_loss_timestamp_seconds",
		"Estimated time at which the log start passes the committed offset if the group continues as now. +Inf if no loss is expected; in the past if records are already lost.")
	groupEarliest = pairGauge("group_loss_earliest_timestamp_seconds",
		"Lower end of the 90% prediction interval of the loss time.").onlyFull()
	groupLatest = pairGauge("group_loss_latest_timestamp_seconds",
		"Upper end of the 90% prediction interval of the loss time.").omitAt(Summary)
	groupStopped = pairGauge("group_stopped_loss_timestamp_seconds",
		"Estimated loss time if the group stopped consuming now.").omitAt(Summary)
	groupFloor = pairGauge("group_stopped_loss_floor_timestamp_seconds",
		"The floor: a lower bound on the loss time if the group stopped now, less the clock tolerance. With retention.bytes it assumes at most 1.5 times the peak produce rate observed.").omitAt(Standard)
	groupTimeToLoss = pairGauge("group_time_to_loss_seconds",
		"Loss time minus the poll time; 0 once lost. For display: kafka_retention_group_loss_timestamp_seconds is authoritative.")
	groupClosest = pairGauge("group_closest_approach_seconds",
		"Smallest expected safety margin of a lagging group that will not lose records: the time from finishing a segment to its deletion. For a group that keeps up or runs in batches, the time its next unread record has left, now or at the next run.").onlyFull()
	groupState = pairGauge("group_state",
		"Constant 1, labeled with the state of the group on the partition.", "state").omitAt(Summary)
	groupExposed = pairGauge("group_failover_exposed_records",
		"Unread offsets that would be lost if the in-sync replica with the highest log start became leader. Absent if followers cannot be queried.")
	groupExpired = pairGauge("group_expired_unread_records",
		"Offsets still in the log from the group's expired or deleted committed offset on, which auto.offset.reset=latest would skip. Absent once the group commits again, or a day after the group is gone.")
	groupUnsubscribed = pairGauge("group_unsubscribed",
		"Constant 1 if the group has members and none subscribes to the topic. Such pairs warn, and page only if the group is required.")
	groupLost = counter("group_lost_records_total",
		"Offsets deleted before the group read them. Exact for a stopped group, estimated from the consumption rate for a running one.", pairLabels()...)
	groupSkipped = counter("group_skipped_records_total",
		"Offsets that were still in the log when the group reset past them after a loss. They can be read again until retention deletes them; see /api/v1/losses. Absent while 0.", pairLabels()...)
	groupLastLost = pairGauge("group_last_lost_timestamp_seconds",
		"When the group last lost records or skipped them in an automatic reset. Kept in the state file; absent if it never did.")
	groupSingleOffsets = gauge("group_single_offsets_at_risk",
		"Constant 1 if every partition with a predicted loss has a lag of 1, which may be a transaction marker. Such a loss warns and does not page. Served only by topic.", "consumergroup", "topic")
	groupExpiry = gauge("group_offsets_expire_timestamp_seconds",
		"Earliest time at which the coordinator may expire the group's committed offsets; +Inf while it cannot. Absent if the event that starts the expiry (the group becoming empty, or its last commit) was not observed.", "consumergroup")
	groupExternalTimestamp = gauge("group_positions_timestamp_seconds",
		"Time at which external offsets (positions in the config file) were current, according to their source. Served at any age.", "consumergroup").onlyFull()
	groupStaleOffset = pairGauge("group_stale_offset_timestamp_seconds",
		"Time at which a stale external offset was last current; absent while it is current. The loss time then assumes that the consumer stopped there.")
)

func groupFamilies() []*family {
	return []*family{
		groupCommitted, groupLag, groupNextTimestamp, groupUsed, groupLoss, groupEarliest, groupLatest,
		groupStopped, groupFloor, groupTimeToLoss, groupClosest, groupState, groupExposed, groupExpired, groupUnsubscribed, groupLost, groupSkipped, groupLastLost, groupExpiry, groupExternalTimestamp,
		groupStaleOffset, groupStatus, groupUnconsumed, groupSingleOffsets, forecastMissing,
	}
}

// pairLabels returns the label names of a pair. They match those of common lag exporters.
func pairLabels() []string { return []string{"consumergroup", "topic", "partition"} }

func pairGauge(name, help string, more ...string) *family {
	return gauge(name, help, append(pairLabels(), more...)...)
}

// noPartition is the partition in the key of a group whose partitions are unknown.
const noPartition = -1

// pairLabelSet returns the labels of a pair's series.
func pairLabelSet(out sampleSet, key model.PairKey) labelSet {
	group, topic, partition := view.LabelValue(key.Group), view.LabelValue(key.Topic), ""
	if out.opts.ByTopic {
		return out.labels("consumergroup", group, "topic", topic)
	}
	if key.Partition != noPartition {
		partition = strconv.Itoa(int(key.Partition))
	}
	return out.labels("consumergroup", group, "partition", partition, "topic", topic)
}

func addGroups(out sampleSet, v *view.View) {
	if v.Report != nil {
		addReaders(out, v)
	}
	addOffsetsExpiry(out, v)
	addExternalTimestamps(out, v)
}

func addReaders(out sampleSet, v *view.View) {
	uncovered := exceptions{out: out, view: v, reached: v.Current()}
	var pairs []forecast.Pair
	for reader := range v.Report.Readers() {
		if calm := v.Calm(reader); calm != nil && out.opts.Detail == Summary {
			addCalmReader(out, v, reader, calm)
			continue
		}
		pairs = v.AppendPairs(pairs[:0], reader)
		isServed := false
		for i := range pairs {
			if v.IsOverLimit(reader.From + i) {
				continue
			}
			isServed = true
			f := &pairs[i]
			uncovered.addPair(f)
			if !out.opts.ByTopic {
				labels := pairLabelSet(out, f.Key)
				addRow(out, v, new(rowOfPair(f)), labels)
				addReadRate(out, v, labels, pairs[i:i+1]...)
			}
		}
		if isServed && out.opts.ByTopic {
			addReader(out, v, pairs)
		}
	}
	uncovered.addUnknownPairs()
	uncovered.flush()
}

// row has the values of the series of one pair, or of one group on one topic.
type row struct {
	status                                 forecast.Status
	state                                  model.Maybe[forecast.State]
	committed, lag, exposed, expiredUnread model.Maybe[model.Offset]
	used                                   model.Maybe[float64]
	loss, earliest, latest, stopped, floor model.Maybe[model.Instant]
	nextTimestamp, lastLost                model.Maybe[model.Instant]
	closest, staleAge                      model.Maybe[model.Millis]
	lost, skipped                          int64
	unsubscribed                           bool
}

func rowOfPair(f *forecast.Pair) row {
	r := row{
		status: f.Status, committed: f.Position.Committed(), lag: f.Lag(), expiredUnread: f.ExpiredUnread(), used: f.Backlog.Used,
		lost: f.Losses.Lost, skipped: f.Losses.Skipped, unsubscribed: f.Standing.Unsubscribed,
	}
	r.add(f)
	return r
}

func addRow(out sampleSet, v *view.View, r *row, labels labelSet) {
	addInt(out, groupCommitted, r.committed, labels)
	addInt(out, groupLag, r.lag, labels)
	out.addTime(groupNextTimestamp, r.nextTimestamp, labels)
	if used, ok := r.used.Get(); ok {
		out.add(groupUsed, used, labels)
	}
	out.addTime(groupLoss, r.loss, labels)
	out.addTime(groupEarliest, r.earliest, labels)
	out.addTime(groupLatest, r.latest, labels)
	out.addTime(groupStopped, r.stopped, labels)
	out.addTime(groupFloor, r.floor, labels)
	if left, ok := view.TimeToLoss(r.loss, r.state, v.Report.At); ok {
		out.add(groupTimeToLoss, left, labels)
	}
	if left, ok := r.closest.Get(); ok {
		out.add(groupClosest, float64(left)/1000, labels)
	}
	if state, ok := r.state.Get(); ok && out.serves(groupState) {
		out.add(groupState, 1, out.with(labels, "state", state.String()))
	}
	addInt(out, groupExposed, r.exposed, labels)
	addInt(out, groupExpired, r.expiredUnread, labels)
	if !r.status.Expected() {
		out.add(groupStatus, 1, out.with(labels, "status", r.status.String()))
	}
	if r.unsubscribed {
		out.add(groupUnsubscribed, 1, labels)
	}
	if age, stale := r.staleAge.Get(); stale {
		out.add(groupStaleOffset, view.UnixSeconds(v.Report.At.Add(-age)), labels)
	}
	out.add(groupLost, float64(r.lost), labels)
	if r.skipped > 0 {
		out.add(groupSkipped, float64(r.skipped), labels)
	}
	out.addTime(groupLastLost, r.lastLost, labels)
}

// addOffsetsExpiry adds the offset expiry time of each group whose offsets are fresh.
func addOffsetsExpiry(out sampleSet, v *view.View) {
	if v.Report == nil || v.Snapshot == nil {
		return
	}
	for name, outlook := range sortedByKey(v.Report.Groups) {
		at, ok := v.Snapshot.Groups[name].OffsetsRead.At()
		if ok && v.IsFresh(at) {
			out.addTime(groupExpiry, outlook.OffsetsExpire, out.labels("consumergroup", view.LabelValue(name)))
		}
	}
}

// addExternalTimestamps adds the timestamp that each external source reports for its offsets.
func addExternalTimestamps(out sampleSet, v *view.View) {
	if v.Snapshot == nil || !v.Current() {
		return
	}
	for name, g := range groupsWhere(v.Snapshot, func(g model.Group) bool { return g.Kind == model.KindExternal }) {
		out.addTime(groupExternalTimestamp, g.Told, out.labels("consumergroup", view.LabelValue(name)))
	}
}

// groupsWhere yields the accepted groups by name.
func groupsWhere(s *model.Snapshot, accept func(model.Group) bool) iter.Seq2[string, model.Group] {
	accepted := map[string]model.Group{}
	for name, g := range s.Groups {
		if accept(g) {
			accepted[name] = g
		}
	}
	return sortedByKey(accepted)
}
