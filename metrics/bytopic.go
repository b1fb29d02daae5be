package metrics

import (
	"cmp"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
)

// addReader adds one row of series for the pairs of a group on a topic. Pairs over the limit count too, or the floor would be
// no lower bound.
func addReader(out sampleSet, v *view.View, pairs []forecast.Pair) {
	key := pairs[0].Key
	labels := pairLabelSet(out, key)
	addReadRate(out, v, labels, pairs...)
	r, singleOffsets := rowOfReader(pairs, v.Report.At)
	r.lost, r.skipped = v.LossTotals(key.Group, key.Topic)
	if out.opts.Detail == Summary && r.exposed.Or(0) == 0 { // This saves a series that is nearly always 0.
		r.exposed = unknown.exposed
	}
	addRow(out, v, &r, labels)
	if singleOffsets {
		out.add(groupSingleOffsets, 1, labels)
	}
}

// addCalmReader adds what addReader would add to the summary.
func addCalmReader(out sampleSet, v *view.View, reader forecast.Reader, calm *forecast.Calm) {
	labels := pairLabelSet(out, reader.Key.Pair(noPartition))
	if rate, known := v.Report.WriteRateOn(reader).Get(); known {
		out.add(groupReadRate, rate, labels)
	}
	r := row{status: forecast.StatusActive, lag: model.Known(calm.Lag), used: model.Known(calm.Used), loss: forecast.Never(), floor: calm.Floor}
	r.lost, r.skipped = v.LossTotals(reader.Key.Group, reader.Key.Topic)
	addRow(out, v, &r, labels)
}

// unknown has no known value. It is never modified.
var unknown row

// rowOfReader returns the values of one group and topic, except for the loss counters. singleOffsets is the condition of
// groupSingleOffsets.
func rowOfReader(pairs []forecast.Pair, now model.Instant) (all row, singleOffsets bool) {
	all.status = pairs[0].Status
	for i := range pairs {
		if statusRank(pairs[i].Status) > statusRank(all.status) {
			all.status = pairs[i].Status
		}
	}
	// A pair that is retired while its row is in use adds only its counts.
	isSetAside := func(f *forecast.Pair) bool { return f.Status.Retired() && !all.status.Retired() }
	folded := view.FoldPartitions(pairs, func(f *forecast.Pair) view.Measures {
		if isSetAside(f) {
			return view.Measures{Deadline: model.Forever, Unread: f.Lag()}
		}
		return view.Measures{Deadline: f.AtItsRate.At.Or(model.Forever), Unread: f.Lag(), Used: f.Backlog.Used}
	})
	all.lag, all.used = folded.Unread, folded.Used
	if firstToLose := &pairs[folded.Worst]; !isSetAside(firstToLose) {
		all.state = firstToLose.State
	}

	var lacksFloor, lacksForecast, hasRecordsAtRisk bool
	for i := range pairs {
		f := &pairs[i]
		all.expiredUnread = view.Sum(all.expiredUnread, f.ExpiredUnread())
		all.unsubscribed = all.unsubscribed || f.Standing.Unsubscribed
		if isSetAside(f) {
			continue
		}
		all.add(f)
		lacksFloor = lacksFloor || !f.IfStopped.Floor.IsKnown() && f.Status != forecast.StatusNeverCommitted
		if f.Status.Expected() {
			_, missing := f.Missing(now)
			lacksForecast = lacksForecast || missing
			hasRecordsAtRisk = hasRecordsAtRisk || lossAhead(f.AtItsRate.At, f.State) && !verdict.MayBeMarker(f)
		}
	}
	if lacksFloor { // The minimum of the others is no lower bound.
		all.floor = unknown.floor
	}
	if lacksForecast { // The others cannot rule out a loss.
		all.closest, all.stopped = unknown.closest, finite(all.stopped)
		if !finite(all.loss).IsKnown() {
			all.loss, all.earliest, all.latest = unknown.loss, unknown.earliest, unknown.latest
		}
	}
	return all, !hasRecordsAtRisk && lossAhead(all.loss, all.state) && all.status.Expected()
}

// add makes the row's times the worst of its own and those of a pair.
func (r *row) add(f *forecast.Pair) {
	r.state = cmp.Or(r.state, f.State)
	r.loss = view.Min(r.loss, f.AtItsRate.At)
	r.earliest = view.Min(r.earliest, f.AtItsRate.Earliest)
	r.latest = view.Min(r.latest, f.AtItsRate.Latest)
	r.closest = view.Min(r.closest, f.AtItsRate.Closest)
	r.stopped = view.Min(r.stopped, f.Stopped())
	r.floor = view.Min(r.floor, f.IfStopped.Floor)
	r.nextTimestamp = view.Min(r.nextTimestamp, f.Backlog.NextTimestamp)
	r.exposed = view.Sum(r.exposed, f.Backlog.FailoverExposed)
	r.staleAge = view.Max(r.staleAge, f.Quality.StaleAge)
	r.lastLost = view.Max(r.lastLost, f.Losses.Last)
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
		return unknown.loss
	}
	return t
}

func lossAhead(loss model.Maybe[model.Instant], state model.Maybe[forecast.State]) bool {
	return finite(loss).IsKnown() && state != model.Known(forecast.Lost)
}
