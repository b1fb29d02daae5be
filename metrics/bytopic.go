package metrics

import (
	"cmp"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

// topicRows folds the pairs of each group and topic into one row of series.
type topicRows struct {
	out   sampleSet
	view  *view.View
	pairs []forecast.Forecast // of the current row
	// served is set if one of them is within the limit. The others count too, or the floor would be no lower bound.
	served bool
}

// add takes the pairs in report order.
func (r *topicRows) add(f *forecast.Forecast, withinLimit bool) {
	if len(r.pairs) > 0 && !sameGroupAndTopic(f.Key, r.pairs[0].Key) {
		r.flush()
	}
	r.pairs = append(r.pairs, *f)
	r.served = r.served || withinLimit
}

func sameGroupAndTopic(a, b model.PairKey) bool { return a.Group == b.Group && a.Topic == b.Topic }

// flush adds the series of the current row.
func (r *topicRows) flush() {
	if r.served {
		labels := pairLabelSet(r.out, r.pairs[0].Key)
		addReadRate(r.out, r.view, labels, r.pairs...)
		row, singleOffsets := topicRow(r.pairs, r.view.Report.At)
		row.LostOffsets, row.SkippedOffsets = r.view.LossTotals(row.Key.Group, row.Key.Topic)
		if r.out.opts.Detail == Summary && row.FailoverExposed.Or(0) == 0 { // saves a series that is nearly always 0
			row.FailoverExposed = unknown.FailoverExposed
		}
		addPair(r.out, r.view, &row, labels)
		if singleOffsets {
			r.out.add(groupSingleOffsets, 1, labels)
		}
	}
	r.pairs, r.served = r.pairs[:0], false
}

// unknown has no known value. It is never modified.
var unknown forecast.Forecast

// topicRow returns the values of one group and topic, except for the loss counters. It modifies the pairs.
// singleOffsets is the condition of groupSingleOffsets.
func topicRow(pairs []forecast.Forecast, now model.Instant) (all forecast.Forecast, singleOffsets bool) {
	status := pairs[0].Status
	for i := range pairs {
		if statusRank(pairs[i].Status) > statusRank(status) {
			status = pairs[i].Status
		}
	}
	var lacksFloor, lacksForecast, hasRecordsAtRisk bool
	for i := range pairs {
		f := &pairs[i]
		if setAside(f, status) {
			*f = forecast.Forecast{Key: f.Key, Lag: f.Lag, ExpiredUnread: f.ExpiredUnread, Unsubscribed: f.Unsubscribed}
			continue
		}
		lacksFloor = lacksFloor || !f.Floor.IsKnown() && f.Status != forecast.StatusNeverCommitted
		if f.Status.Expected() {
			_, missing := f.Missing(now)
			lacksForecast = lacksForecast || missing
			hasRecordsAtRisk = hasRecordsAtRisk || lossAhead(f) && !verdict.MayBeMarker(f.Lag)
		}
	}
	// The state is that of the first loss.
	folded := view.FoldPartitions(pairs, func(f *forecast.Forecast) view.Measures {
		return view.Measures{Deadline: f.Loss.Or(model.Forever), Unread: f.Lag, Used: f.Used}
	})
	all = forecast.Forecast{Key: pairs[0].Key, Status: status, State: pairs[folded.Worst].State, Lag: folded.Unread, Used: folded.Used}
	for i := range pairs {
		f := &pairs[i]
		all.State = cmp.Or(all.State, f.State)
		all.Loss, all.Earliest, all.Latest = view.Min(all.Loss, f.Loss), view.Min(all.Earliest, f.Earliest), view.Min(all.Latest, f.Latest)
		all.Stopped, all.Floor, all.Closest = view.Min(all.Stopped, f.Stopped), view.Min(all.Floor, f.Floor), view.Min(all.Closest, f.Closest)
		all.NextTimestamp, all.LastLost, all.StaleAge = view.Min(all.NextTimestamp, f.NextTimestamp), view.Max(all.LastLost, f.LastLost), view.Max(all.StaleAge, f.StaleAge)
		all.FailoverExposed, all.ExpiredUnread = view.Sum(all.FailoverExposed, f.FailoverExposed), view.Sum(all.ExpiredUnread, f.ExpiredUnread)
		all.Unsubscribed = all.Unsubscribed || f.Unsubscribed // subscriptions cover whole topics
	}
	if lacksFloor { // the minimum of the others is no lower bound
		all.Floor = unknown.Floor
	}
	if lacksForecast { // the others cannot rule out a loss
		all.Closest, all.Stopped = unknown.Closest, finite(all.Stopped)
		if !finite(all.Loss).IsKnown() {
			all.Loss, all.Earliest, all.Latest = unknown.Loss, unknown.Earliest, unknown.Latest
		}
	}
	return all, !hasRecordsAtRisk && lossAhead(&all) && status.Expected()
}

// setAside reports whether a pair is retired while its row is in use. It then adds only its counts.
func setAside(f *forecast.Forecast, row forecast.Status) bool {
	return f.Status.Retired() && !row.Retired()
}

// statusRank orders statuses. A row of several partitions takes the highest.
func statusRank(s forecast.Status) int {
	switch {
	case s.Expected():
		return 3
	case s == forecast.StatusRemainder:
		return 2
	case s.Retired():
		return 1
	}
	return 0
}

// finite returns unknown for model.Forever.
func finite(t model.Maybe[model.Instant]) model.Maybe[model.Instant] {
	if t == model.Known(model.Forever) {
		return unknown.Loss
	}
	return t
}

func lossAhead(f *forecast.Forecast) bool {
	return finite(f.Loss).IsKnown() && f.State != model.Known(forecast.Lost)
}
