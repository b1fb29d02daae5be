package losstime

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/calibration"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/retention"
)

// side selects an edge of a prediction interval.
type side int

const early, late side = -1, 1

// intervals computes prediction intervals on one partition at one instant.
type intervals struct {
	part       *logstate.Partition
	schedule   *deadline.Schedule
	errors     *calibration.Errors
	now        model.Instant
	checkError model.Millis
	widths     [retention.BySize + 1][calibration.Horizons]struct {
		ratio   float64 // 0 until computed
		learned bool
	}
}

// CheckError returns the uncertainty in the time of a given retention check. Without segment files it includes the
// poll interval if checks are more frequent than polls or segments are remote, since timestamps are no more precise.
func CheckError(p *logstate.Partition) model.Millis {
	interval, poll, estimated := p.Checks().Interval, p.Log().Poll(), p.Leader().Files == nil
	if estimated && (p.Log().Settings().Tiered || interval < poll) {
		return (interval + poll) / 2
	}
	margin := interval / 2
	if width, ok := p.Checks().Window(); ok {
		margin = min(max(width*checkWindowPercent/100/2, checkDuration), margin)
	}
	if estimated && interval == poll {
		margin += interval / nextCheckDivisor
	}
	return margin
}

// margin returns the distance from a deletion time to one edge of its interval. learned is false for a default.
func (v *intervals) margin(at model.Instant, rule retention.Rule, s side) (d model.Millis, learned bool) {
	left := max(at.Sub(v.now), 0)
	lifetime := model.MaybeOf(v.schedule.Lifetime()).Or(left)
	horizon := calibration.HorizonOf(left, lifetime)
	w := &v.widths[rule][horizon]
	if w.ratio == 0 {
		w.ratio, w.learned = v.errors.Width(calibration.ClassOf(rule, horizon, v.part.Log().Settings()))
	}
	if !w.learned && rule == retention.ByTime {
		if d, ok := v.schedule.RollError(at); ok {
			return min(d, left/maxRollErrorDivisor) + v.checkError, false
		}
	}
	ratio := w.ratio
	if rule == retention.BySize { // the byte history's own error counts in full until errors are measured, then by half
		spread, later := v.part.Traffic().Spread(left, lifetime)
		if s == late {
			spread = later
		}
		if w.learned {
			spread = (ratio + spread) / 2
		} else if 2*left > lifetime {
			ratio = defaultLongWidth
		}
		ratio = max(ratio, spread)
	}
	return model.Sum(model.Saturate[model.Millis](math.Abs(float64(left)*math.Expm1(float64(s)*ratio))), v.checkError), w.learned
}

// edge returns one edge of the interval around at. A default margin by time stays within the segment's bound.
func (v *intervals) edge(at, bound model.Instant, rule retention.Rule, s side) model.Instant {
	if at == model.Forever {
		return bound
	}
	switch margin, learned := v.margin(at, rule, s); {
	case learned || rule == retention.BySize:
		return at.Add(model.Millis(s) * margin)
	case s == early:
		return max(bound, at.Add(-margin))
	default:
		return max(at, min(bound, at.Add(margin)))
	}
}

// cautiousEarliest is the early edge for deciding when to page. Until errors are measured, it grows with the time left.
func (v *intervals) cautiousEarliest(d deadline.Deadline) model.Instant {
	at := v.schedule.CheckAfter(d.At)
	edge := v.edge(at, d.Lo, d.Rule, early)
	if _, learned := v.margin(at, d.Rule, early); learned || d.Rule != retention.ByTime || at == model.Forever {
		return edge
	}
	margin := model.Millis(-math.Expm1(-calibration.DefaultWidth)*float64(at.Sub(v.now))) + v.checkError
	return min(edge, max(d.Lo, at.Add(-margin)))
}

// coverAdjacentChecks widens a far interval to the previous or next check if a slightly different timestamp would
// select it. With checks as frequent as polls, the margin covers that already.
func (v *intervals) coverAdjacentChecks(e *Estimate, due model.Instant, rule retention.Rule) {
	poll := v.part.Log().Poll()
	if rule != retention.ByTime || due == model.Forever || v.part.Leader().Files != nil || v.part.Checks().Interval <= poll {
		return
	}
	if lifetime, ok := v.schedule.Lifetime(); ok && calibration.HorizonOf(due.Sub(v.now), lifetime) == calibration.Far {
		e.Earliest = min(e.Earliest, v.schedule.CheckAfter(due.Add(-adjacentCheckPolls*poll)).Add(-v.checkError))
		e.Latest = max(e.Latest, v.schedule.CheckAfter(due.Add(adjacentCheckPolls*poll)).Add(v.checkError))
	}
}

// applyOtherRule lowers each edge to that of the other limit: whichever is reached first deletes the segment.
func (v *intervals) applyOtherRule(e *Estimate, d deadline.Due) {
	if d.Other == model.Forever || d.At <= v.now {
		return
	}
	rule, at := retention.ByTime, v.schedule.CheckAfter(d.Other)
	if d.Rule == retention.ByTime {
		rule = retention.BySize
	}
	less, _ := v.margin(at, rule, early)
	more, _ := v.margin(at, rule, late)
	e.Earliest, e.Latest = min(e.Earliest, at.Add(-less)), min(e.Latest, at.Add(more))
}

// combine merges two edges on the same side of at. Their causes are independent, so their log ratios add in quadrature.
func (v *intervals) combine(at, a, b model.Instant) model.Instant {
	if a == model.Forever || b == model.Forever {
		return model.Forever
	}
	left := func(t model.Instant) float64 { return float64(max(t.Sub(v.now), 1)) }
	x, y := math.Log(left(a)/left(at)), math.Log(left(b)/left(at))
	if x*y <= 0 {
		return a
	}
	return v.now.Add(model.Saturate[model.Millis](left(at) * math.Exp(math.Copysign(math.Hypot(x, y), x))))
}
