package losstime

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/calibration"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/retention"
)

// edgeSign selects an edge of a prediction interval. It is -1 for the edge before the estimate and +1 for the edge
// after it, so multiplying a distance by it gives the direction.
type edgeSign int

const earlyEdge, lateEdge edgeSign = -1, 1

// intervals computes prediction intervals on one partition at one instant.
type intervals struct {
	part       *logstate.Partition
	schedule   *deadline.Schedule
	errors     *calibration.Errors
	now        model.Instant
	checkError model.Millis // checkError is the uncertainty in the time of a retention check.
	// widths caches the widths of prediction intervals, by retention rule and by how far ahead the forecast looks.
	widths [retention.BySize + 1][calibration.Horizons]struct {
		// logRatio is the log ratio of actual to predicted time left that nine in ten forecasts stay within. It is 0
		// until it has been cached.
		logRatio float64
		learned  bool // logRatio comes from measured forecast errors, and is not the default.
	}
}

// CheckError returns by how much the estimated time of a partition's retention check may be wrong. That is normally
// half the check interval, or less once deletions have shown when in the interval the check runs. It is half a check
// interval plus half a poll interval if the broker's segment files cannot be read, and the topic is tiered or checks
// are more frequent than polls. The timestamps are then no more precise than a poll.
func CheckError(p *logstate.Partition) model.Millis {
	interval, poll := p.Checks().Interval, p.Log().Poll()
	withoutFiles := p.Leader().Files == nil
	if withoutFiles && (p.Log().Settings().Tiered || interval < poll) {
		return (interval + poll) / 2
	}
	margin := interval / 2
	if width, ok := p.Checks().KnownWithin(); ok {
		margin = min(max(width*checkWindowPercent/100/2, checkDuration), margin)
	}
	if withoutFiles && interval == poll { // With one check per poll, the deletion may come one check later.
		margin += interval / nextCheckDivisor
	}
	return margin
}

// margin returns the distance from an estimated deletion time to one edge of its prediction interval. rule is the
// retention limit that causes the deletion. sign is earlyEdge (-1) or lateEdge (+1). learned is false if too few
// forecast errors have been measured, so that the distance is a default.
func (v *intervals) margin(at model.Instant, rule retention.Rule, sign edgeSign) (d model.Millis, learned bool) {
	left := max(at.Sub(v.now), 0)
	lifetime := model.MaybeOf(v.schedule.Lifetime()).Or(left)
	horizon := calibration.HorizonOf(left, lifetime)
	width := &v.widths[rule][horizon]
	if width.logRatio == 0 {
		width.logRatio, width.learned = v.errors.Width(calibration.ClassOf(rule, horizon, v.part.Log().Settings()))
	}
	if !width.learned && rule == retention.ByTime {
		if rollError, ok := v.schedule.RollError(at); ok {
			return min(rollError, left/maxRollErrorDivisor) + v.checkError, false
		}
	}
	logRatio := width.logRatio
	if rule == retention.BySize {
		// Under retention.bytes there are two errors: that of past deletion forecasts (logRatio) and that of the
		// traffic forecast. The larger one is used. Once logRatio is measured, the traffic error is first averaged with
		// it.
		trafficError, lateTrafficError := v.part.Traffic().TimeErrors(left, lifetime)
		if sign == lateEdge {
			trafficError = lateTrafficError
		}
		if width.learned {
			trafficError = (logRatio + trafficError) / 2
		} else if 2*left > lifetime {
			// The deletion is far ahead and no errors are measured, so a wider default applies.
			logRatio = defaultLongWidth
		}
		logRatio = max(logRatio, trafficError)
	}
	distance := math.Abs(float64(left) * math.Expm1(float64(sign)*logRatio))
	return model.Sum(model.Saturate[model.Millis](distance), v.checkError), width.learned
}

// edge returns one edge of the prediction interval around the deletion time at: the earlier edge if sign is earlyEdge
// (-1), and the later if it is lateEdge (+1). rule is the retention limit that causes the deletion. bound is the
// furthest that the uncertain end of the segment can move the deletion in that direction. Under retention.ms, the edge
// stays within bound until forecast errors have been measured. If no deletion is expected, the edge is bound.
func (v *intervals) edge(at, bound model.Instant, rule retention.Rule, sign edgeSign) model.Instant {
	if at == model.Forever {
		return bound
	}
	margin, learned := v.margin(at, rule, sign)
	switch {
	case learned || rule == retention.BySize:
		return at.Add(model.Millis(sign) * margin)
	case sign == earlyEdge:
		return max(bound, at.Add(-margin))
	default:
		return max(at, min(bound, at.Add(margin)))
	}
}

// cautiousEarliest returns the earliest likely time of the deletion at deadline d, for deciding when to alert. That is
// the early edge of the prediction interval. Under retention.ms, until forecast errors have been measured, the result
// is moved earlier to allow for an error of a fixed share of the time left. That move stops at d.Lo, the lower
// bound of when the segment becomes due.
func (v *intervals) cautiousEarliest(d deadline.Deadline) model.Instant {
	at := v.schedule.CheckAfter(d.At)
	edge := v.edge(at, d.Lo, d.Rule, earlyEdge)
	if _, learned := v.margin(at, d.Rule, earlyEdge); learned || d.Rule != retention.ByTime || at == model.Forever {
		return edge
	}
	share := -math.Expm1(-calibration.DefaultWidth)
	margin := model.Millis(share*float64(at.Sub(v.now))) + v.checkError
	return min(edge, max(d.Lo, at.Add(-margin)))
}

// coverAdjacentChecks widens a prediction interval to include the previous or the next retention check, if a slightly
// different last timestamp in the segment would move the deletion to that check. It does so only if the deadline due is
// far ahead and is set by retention.ms, as rule says.
func (v *intervals) coverAdjacentChecks(e *Estimate, due model.Instant, rule retention.Rule) {
	if rule != retention.ByTime || due == model.Forever {
		return
	}
	if v.part.Leader().Files != nil {
		return // The segment files give exact timestamps.
	}
	poll := v.part.Log().Poll()
	if v.part.Checks().Interval <= poll {
		return // Checks come at least once per poll, so the error of a check's time already covers the next one.
	}
	lifetime, ok := v.schedule.Lifetime()
	if !ok || calibration.HorizonOf(due.Sub(v.now), lifetime) != calibration.Far {
		return
	}
	timestampError := adjacentCheckPolls * poll
	e.Earliest = min(e.Earliest, v.schedule.CheckAfter(due.Add(-timestampError)).Add(-v.checkError))
	e.Latest = max(e.Latest, v.schedule.CheckAfter(due.Add(timestampError)).Add(v.checkError))
}

// applyOtherRule lowers each edge of an estimate's interval to the same edge under the topic's other retention limit,
// because whichever limit is reached first deletes the segment.
func (v *intervals) applyOtherRule(e *Estimate, d deadline.Due) {
	if d.Other == model.Forever || d.At <= v.now {
		return
	}
	otherRule := retention.ByTime
	if d.Rule == retention.ByTime {
		otherRule = retention.BySize
	}
	at := v.schedule.CheckAfter(d.Other)
	earlyMargin, _ := v.margin(at, otherRule, earlyEdge)
	lateMargin, _ := v.margin(at, otherRule, lateEdge)
	e.Earliest = min(e.Earliest, at.Add(-earlyMargin))
	e.Latest = min(e.Latest, at.Add(lateMargin))
}

// combineEdges returns one edge of a prediction interval that allows for two independent errors. a and b are the edges
// that each error alone gives around the loss time at. Each error is log(time left to the edge / time left to at), and
// the two are added as a root sum of squares. It returns a if a and b are not on the same side of at.
func (v *intervals) combineEdges(at, a, b model.Instant) model.Instant {
	if a == model.Forever || b == model.Forever {
		return model.Forever
	}
	left := func(t model.Instant) float64 { return float64(max(t.Sub(v.now), 1)) }
	errorA, errorB := math.Log(left(a)/left(at)), math.Log(left(b)/left(at))
	if errorA*errorB <= 0 {
		return a
	}
	combined := math.Copysign(math.Hypot(errorA, errorB), errorA)
	return v.now.Add(model.Saturate[model.Millis](left(at) * math.Exp(combined)))
}
