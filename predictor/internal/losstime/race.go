package losstime

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/retention"
)

// race compares a consumer's trend with the deadlines ahead of it.
type race struct {
	schedule  *deadline.Schedule
	now       model.Instant
	from, end model.Offset // the unread range
	produce   produceRates
	stretch   float64 // future records take this many times as long to arrive as expected
	wasLosing bool
	nominal   bool
}

// crossing returns the first instant at which the consumer is in a segment that is due. If it has left a segment
// by that one's deletion, it is safe until then, so the search goes on from where it is at that time.
func (r *race) crossing(trend consumer.Trend) model.Instant {
	if r.nominal {
		return r.recordCrossing(trend)
	}
	offsetAt := func(t model.Instant) model.Offset { return max(r.from, model.Offset(min(trend.At(t), float64(r.end)))) }
	t := r.now
	for row, previous := r.schedule.Index(offsetAt(t)), -1; row > previous; {
		d, ok := r.schedule.Row(row)
		if !ok {
			return r.crossingBeyondEnd(trend)
		}
		if t = max(t, r.stretched(d)); t == model.Forever && trend.PerMs <= 0 {
			return t
		}
		o := offsetAt(r.schedule.CheckAfter(t))
		if t == model.Forever || o >= r.end {
			return r.crossingBeyondEnd(trend)
		}
		row, previous = r.schedule.Index(o), row
	}
	return t
}

// crossingBeyondEnd extrapolates to records that have not arrived.
func (r *race) crossingBeyondEnd(trend consumer.Trend) model.Instant {
	if r.produce.presentUntil > r.now {
		if at := r.crossingAtRate(trend, r.produce.present); at <= r.produce.presentUntil {
			return at
		}
	}
	return r.crossingAtRate(trend, r.produce.usual)
}

// crossingAtRate is crossingBeyondEnd for one produce rate. A new loss needs a rate that is too low by more
// than its own error; one that was forecast stays until the consumer keeps up.
func (r *race) crossingAtRate(trend consumer.Trend, produceRate float64) model.Instant {
	fresh, ok := r.schedule.Due(r.end)
	produce := produceRate / r.stretch
	if !ok || fresh.At == model.Forever || produce <= trend.PerMs || !r.wasLosing && produce <= trend.PerMs+rateSigmas*trend.StdErr {
		return model.Forever
	}
	lag := (float64(r.end) - trend.Mean(r.now)) / produce
	// The active segment is deleted whole, with the records that it has yet to get.
	kept := float64(r.stretched(fresh).Sub(r.now))
	d := max(kept, (kept-float64(r.schedule.UntilRoll())-lag)/(1-trend.PerMs/produce))
	if d >= float64(model.UnlimitedAge) {
		return model.Forever
	}
	return r.now.Add(model.Millis(max(0, d)))
}

// stretched applies stretch, which moves only the deadline by size.
func (r *race) stretched(d deadline.Due) model.Instant {
	bySize, byTime := d.Other, d.At
	if d.Rule == retention.BySize {
		bySize, byTime = byTime, bySize
	}
	if bySize != model.Forever && bySize > r.now {
		bySize = r.now.Add(model.Saturate[model.Millis](float64(bySize.Sub(r.now)) * r.stretch))
	}
	return min(bySize, byTime)
}

// closest returns the least time that a segment has left when the consumer leaves it, up to the present log end.
func (r *race) closest(trend consumer.Trend) (least model.Millis, found bool) {
	if r.nominal {
		return r.recordClosest(trend)
	}
	first, last := r.schedule.Index(r.from), r.schedule.Index(r.end-1)
	for row := first; ; row = min(last, row+1+(last-first)/maxMarginRows) {
		d, known := r.schedule.Row(row)
		leaves, reaches := trend.Reaches(r.schedule.RowEnd(row), r.now)
		if !known || !reaches {
			return 0, false
		}
		if left := max(0, d.At.Sub(leaves)); d.At != model.Forever && (!found || left < least) {
			least, found = left, true
		}
		if row == last {
			return least, found
		}
	}
}
