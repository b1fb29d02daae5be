package metrics

import (
	"cmp"
	"iter"
	"slices"

	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/internal/fold"
	"kafka-retention-exporter/internal/threshold"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// row holds the values of the series that share a pair's labels.
type row struct {
	*predictor.Forecast
	singleOffsets bool // see groupSingleOffsets
}

// rows yields one row per pair within the limit, or one per group and topic. A row is valid until the next.
func rows(v *view.View, opts Options) iter.Seq[row] {
	return func(yield func(row) bool) {
		if !opts.ByTopic {
			for f := range v.PairsWithinLimit() {
				if !yield(row{Forecast: f}) {
					return
				}
			}
			return
		}
		for pairs := range byGroupAndTopic(v) {
			r := topicRow(pairs, v.Report.At)
			r.LostOffsets, r.SkippedOffsets = v.LossTotals(r.Key.Group, r.Key.Topic)
			if opts.Detail == Summary && r.FailoverExposed.Or(0) == 0 { // saves a series that is nearly always 0
				r.FailoverExposed = unknown.FailoverExposed
			}
			if !yield(r) {
				return
			}
		}
	}
}

// byGroupAndTopic yields all pairs of each group and topic that has one within the limit: without the others, the floor
// would be no lower bound. It reuses the slice.
func byGroupAndTopic(v *view.View) iter.Seq[[]predictor.Forecast] {
	names := func(f *predictor.Forecast) [2]string { return [2]string{f.Key.Group, f.Key.Topic} }
	return func(yield func([]predictor.Forecast) bool) {
		served := map[[2]string]bool{}
		for f := range v.PairsWithinLimit() {
			served[names(f)] = true
		}
		var run []predictor.Forecast
		for f := range v.Pairs() {
			if len(run) > 0 && names(&f) != names(&run[0]) {
				if !yield(run) {
					return
				}
				run = run[:0]
			}
			if served[names(&f)] {
				run = append(run, f)
			}
		}
		if len(run) > 0 {
			yield(run)
		}
	}
}

// unknown has no known value. It is never modified.
var unknown predictor.Forecast

// topicRow returns the series of one group and topic, except for the loss counters. It modifies the pairs.
func topicRow(pairs []predictor.Forecast, now model.Instant) row {
	status := slices.MaxFunc(pairs, func(a, b predictor.Forecast) int { return cmp.Compare(statusRank(a.Status), statusRank(b.Status)) }).Status
	found := survey(pairs, status, now)
	for i := range pairs {
		found.withhold(&pairs[i], status, now)
	}
	// The urgency is left out, because the rules have their own thresholds. The state is that of the first loss.
	folded := fold.Partitions(pairs, func(f *predictor.Forecast) fold.Measures {
		return fold.Measures{Deadline: f.Loss.Or(model.Forever), Unread: f.Lag, Used: f.Used}
	})
	all := predictor.Forecast{Key: pairs[0].Key, Status: status, State: pairs[folded.Worst].State, Lag: folded.Unread, Used: folded.Used}
	for i := range pairs {
		f := &pairs[i]
		all.State = cmp.Or(all.State, f.State)
		all.Loss, all.Earliest, all.Latest = fold.Min(all.Loss, f.Loss), fold.Min(all.Earliest, f.Earliest), fold.Min(all.Latest, f.Latest)
		all.Stopped, all.Floor, all.Closest = fold.Min(all.Stopped, f.Stopped), fold.Min(all.Floor, f.Floor), fold.Min(all.Closest, f.Closest)
		all.NextStamp, all.LastLost, all.StaleAge = fold.Min(all.NextStamp, f.NextStamp), fold.Max(all.LastLost, f.LastLost), fold.Max(all.StaleAge, f.StaleAge)
		all.FailoverExposed, all.ExpiredUnread = fold.Sum(all.FailoverExposed, f.FailoverExposed), fold.Sum(all.ExpiredUnread, f.ExpiredUnread)
		all.Unsubscribed = all.Unsubscribed || f.Unsubscribed // subscriptions cover whole topics
	}
	if found.noFloor { // the minimum of the others is no lower bound
		all.Floor = unknown.Floor
	}
	if found.noForecast {
		all.Closest, all.Stopped = unknown.Closest, finite(all.Stopped)
		if !finite(all.Loss).IsKnown() {
			all.Loss, all.Earliest, all.Latest = unknown.Loss, unknown.Earliest, unknown.Latest
		}
	}
	return row{Forecast: &all, singleOffsets: !found.canPage && lossAhead(&all) && status.Expected()}
}

// kinds says which kinds of pair a row has.
type kinds struct{ noFloor, noForecast, canPage, critical, lagging bool }

func survey(pairs []predictor.Forecast, status predictor.Status, now model.Instant) (k kinds) {
	for i := range pairs {
		f := &pairs[i]
		k.noFloor = k.noFloor || !f.Floor.IsKnown() && !setAside(f, status) && f.Status != predictor.StatusNeverCommitted
		if f.Status.Expected() {
			_, missing := f.Missing(now)
			k.noForecast = k.noForecast || missing
			k.canPage = k.canPage || canPage(f)
			k.critical = k.critical || canPage(f) && f.Assess(now).Urgency == predictor.UrgencyCritical
			k.lagging = k.lagging || f.Used.Or(0) > 0 && !batchOnSchedule(f)
		}
	}
	return k
}

// withhold clears the values of a pair that the rules exempt from an alert. The row would extend the exemption to the
// other pairs, or lose it.
func (k kinds) withhold(f *predictor.Forecast, status predictor.Status, now model.Instant) {
	switch {
	case setAside(f, status):
		*f = predictor.Forecast{Key: f.Key, Lag: f.Lag, ExpiredUnread: f.ExpiredUnread, Unsubscribed: f.Unsubscribed}
	case k.critical && lostLongAgo(f, now): // the state lost would silence the coming loss
		f.State, f.Loss, f.Earliest, f.Latest, f.Stopped = unknown.State, unknown.Loss, unknown.Earliest, unknown.Latest, unknown.Stopped
	case k.canPage && lossAhead(f) && !canPage(f):
		f.Loss, f.Earliest, f.Latest = unknown.Loss, unknown.Earliest, unknown.Latest
	case k.lagging && batchOnSchedule(f): // KafkaRetentionHalfUsed must judge only the others
		f.State, f.Used = unknown.State, unknown.Used
	}
}

// setAside reports whether a pair is retired while its row is in use. It then adds only its counts.
func setAside(f *predictor.Forecast, row predictor.Status) bool {
	return f.Status.Retired() && !row.Retired()
}

// statusRank orders statuses. A row of several partitions takes the highest.
func statusRank(s predictor.Status) int {
	switch {
	case s.Expected():
		return 3
	case s == predictor.StatusRemainder:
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

func lossAhead(f *predictor.Forecast) bool {
	return finite(f.Loss).IsKnown() && f.State != model.Known(predictor.Lost)
}

// canPage is false for a lag of 1, which may be a transaction marker.
func canPage(f *predictor.Forecast) bool { return lossAhead(f) && f.Lag.Or(0) != 1 }

func lostLongAgo(f *predictor.Forecast, now model.Instant) bool {
	return f.State == model.Known(predictor.Lost) && now.Sub(f.LastLost.Or(0)) >= model.MillisOf(threshold.UnresolvedLoss)
}

func batchOnSchedule(f *predictor.Forecast) bool {
	return f.State == model.Known(predictor.Batch) && !lossAhead(f)
}
