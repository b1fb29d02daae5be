package metrics

import (
	"slices"

	"kafka-retention-exporter/exporter/internal/display"
	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// summarize merges the pairs of one group and topic, which it modifies. The rules exempt some pairs
// from some alerts. A plain merge would extend such an exemption to the whole topic, or lose it.
func summarize(pairs []predictor.Forecast, now model.Instant) row {
	var (
		canPage  = func(f *predictor.Forecast) bool { return lossAhead(f) && !lagIsOne(f) }
		critical = func(f *predictor.Forecast) bool {
			return canPage(f) && f.Assess(now).Urgency == predictor.UrgencyCritical
		}
		lagging    = func(f *predictor.Forecast) bool { return f.Used.Or(0) > 0 && !batchOnSchedule(f) }
		noFloor    = func(f *predictor.Forecast) bool { return !f.Floor.IsKnown() }
		noForecast = func(f *predictor.Forecast) bool { _, missing := f.Missing(now); return missing }
		unknown    predictor.Forecast
	)
	anyCanPage, anyCritical, anyLagging := anyExpected(pairs, canPage), anyExpected(pairs, critical), anyExpected(pairs, lagging)
	anyWithoutFloor, anyMissing := anyExpected(pairs, noFloor), anyExpected(pairs, noForecast)
	for i := range pairs {
		switch f := &pairs[i]; {
		case anyCritical && lostLongAgo(f, now): // the state lost would silence the coming loss
			f.State, f.Loss, f.Latest, f.Stopped = unknown.State, unknown.Loss, unknown.Latest, unknown.Stopped
		case anyCanPage && lossAhead(f) && lagIsOne(f): // may be a transaction marker, which must not page
			f.Loss, f.Latest = unknown.Loss, unknown.Latest
		case anyLagging && batchOnSchedule(f): // KafkaRetentionHalfUsed must judge only the others
			f.State, f.Used = unknown.State, unknown.Used
		}
	}
	out := row{Forecast: mergeAll(pairs)}
	out.singleOffsets = !anyCanPage && lossAhead(out.Forecast) && out.Status.Expected()
	if anyWithoutFloor { // the minimum of the others is no lower bound
		out.Floor = unknown.Floor
	}
	if out.Loss == model.Known(model.Forever) && anyMissing {
		out.Loss, out.Latest = unknown.Loss, unknown.Latest
	}
	if out.FailoverExposed.Or(0) == 0 { // saves a series that is nearly always 0
		out.FailoverExposed = unknown.FailoverExposed
	}
	return out
}

// anyExpected reports whether a pair that the group is expected to read matches.
func anyExpected(pairs []predictor.Forecast, matches func(*predictor.Forecast) bool) bool {
	for i := range pairs {
		if pairs[i].Status.Expected() && matches(&pairs[i]) {
			return true
		}
	}
	return false
}

func lossAhead(f *predictor.Forecast) bool {
	return f.Loss.Or(model.Forever) != model.Forever && f.State != model.Known(predictor.Lost)
}

func lostLongAgo(f *predictor.Forecast, now model.Instant) bool {
	return f.State == model.Known(predictor.Lost) && now.Sub(f.LastLost.Or(0)) >= model.MillisOf(threshold.UnresolvedLoss)
}

func lagIsOne(f *predictor.Forecast) bool { return f.Lag.Or(0) == 1 }

func batchOnSchedule(f *predictor.Forecast) bool {
	return f.State == model.Known(predictor.Batch) && !lossAhead(f)
}

// addEffectiveRetention adds the only partition metric of the summary. The rules scale their
// thresholds by it, so it is the longest among the partitions with a loss ahead, if there are any:
// an idle partition would make a busy one page early.
func addEffectiveRetention(out sampleSet, v *view.View, configs map[string]topicConfig) {
	if v.Report == nil {
		return
	}
	atRisk := map[string][]int32{}
	for i := range v.Report.Pairs {
		f := &v.Report.Pairs[i]
		if (lossAhead(f) || f.Unconsumed.Deadline.Or(model.Forever) != model.Forever) && configs[f.Key.Topic].sizeLimited() {
			atRisk[f.Key.Topic] = append(atRisk[f.Key.Topic], f.Key.Partition)
		}
	}
	for topic, config := range sortedByKey(configs) {
		if !config.sizeLimited() {
			continue
		}
		numbers := atRisk[topic]
		if numbers == nil {
			for n := range v.Snapshot.Topics[topic].Partitions {
				numbers = append(numbers, n)
			}
		}
		slices.Sort(numbers)
		var all view.Partition
		for _, n := range slices.Compact(numbers) {
			all = mergePartitions(all, v.Partition(v.Snapshot.Partitions[model.PartitionKey{Topic: topic, Partition: n}]))
		}
		addPartition(out, all, newLabels("topic", display.LabelValue(topic)))
	}
}
