// Package losstime estimates when the log start overtakes a consumer, with a 90 % prediction interval.
package losstime

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/calibration"
	"kafka-retention-exporter/predictor/internal/consumer"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/floor"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/retention"
	"kafka-retention-exporter/predictor/internal/traffic"
)

// Estimate is a loss time with its prediction interval. model.Forever means no loss.
type Estimate struct {
	Loss, Earliest, Latest model.Instant
	Closest                model.Maybe[model.Millis] // without a loss, the least time to spare
}

// NotBefore enforces floor <= Earliest <= Loss <= Latest.
func (e Estimate) NotBefore(floor model.Maybe[model.Instant]) Estimate {
	lowest := floor.Or(math.MinInt64)
	e.Loss = max(e.Loss, lowest)
	e.Earliest, e.Latest = min(max(e.Earliest, lowest), e.Loss), max(e.Latest, e.Loss)
	return e
}

// Estimator serves all groups on one partition at one instant.
type Estimator struct {
	clockTolerance model.Millis
	surge          traffic.Duration
	part           *logstate.Partition
	now            model.Instant
	schedule       deadline.Schedule
	floors         floor.Calculator
	intervals      intervals
	produce        produceRates
}

// New returns an estimator that subtracts clockTolerance from every floor.
func New(clockTolerance model.Millis) *Estimator { return &Estimator{clockTolerance: clockTolerance} }

// NewForLastingSurge is New for an estimator that takes every surge to last.
func NewForLastingSurge(clockTolerance model.Millis) *Estimator {
	return &Estimator{clockTolerance: clockTolerance, surge: traffic.Indefinitely}
}

// Reset starts over on a partition, reusing memory.
func (e *Estimator) Reset(p *logstate.Partition, errors *calibration.Errors, now model.Instant) {
	e.part, e.now = p, now
	e.schedule.Reset(p, now, e.surge)
	e.floors.Reset(p.FloorInputs(), now)
	e.intervals = intervals{part: p, schedule: &e.schedule, errors: errors, now: now, checkError: CheckError(p)}
	e.produce = produceRatesOf(p, now, e.surge)
}

// Schedule returns the partition's deadlines.
func (e *Estimator) Schedule() *deadline.Schedule { return &e.schedule }

// Floor returns a lower bound on when o is deleted.
func (e *Estimator) Floor(o model.Offset) model.Maybe[model.Instant] {
	if e.part.Missing().Any() {
		return model.Maybe[model.Instant]{}
	}
	at, ok := e.floors.Of(o)
	if at != model.Forever {
		at = at.Add(-e.clockTolerance)
	}
	return model.MaybeOf(at, ok)
}

// Stopped returns the estimate for a consumer that stays at an offset with deadline d.
func (e *Estimator) Stopped(d deadline.Deadline) Estimate {
	at, latest := e.schedule.CheckAfter(d.At), e.schedule.CheckAfter(d.Hi).Add(e.part.Checks().Interval)
	out := Estimate{Loss: at, Earliest: e.intervals.edge(at, d.Lo, d.Rule, early), Latest: e.intervals.edge(at, latest, d.Rule, late)}
	e.intervals.coverAdjacentChecks(&out, d.At, d.Rule)
	e.intervals.applyOtherRule(&out, d.Due)
	return out
}

// Safe returns the estimate for a consumer that moves on at the given time. At the earliest, it stops now.
func (e *Estimator) Safe(d deadline.Deadline, movesAt model.Maybe[model.Instant]) Estimate {
	stopped := e.schedule.CheckAfter(d.At)
	spare := model.MaybeOf(max(0, stopped.Sub(movesAt.Or(0))), movesAt.IsKnown() && stopped != model.Forever)
	return Estimate{Loss: model.Forever, Earliest: stopped, Latest: model.Forever, Closest: spare}
}

// BetweenRuns returns the estimate for a batch job: no loss if its next run precedes the deletion and is not too late.
// wasLosing says that its previous forecast had a loss.
func (e *Estimator) BetweenRuns(d deadline.Deadline, runs consumer.BatchSchedule, wasLosing bool) Estimate {
	earliest := e.intervals.cautiousEarliest(d)
	next, latest := runs.NextRun(e.part.Log().Poll())
	grace := min(max(0, earliest.Sub(next)), model.UnlimitedAge) * lateRunPercent / 100
	deletion := e.schedule.CheckAfter(d.At)
	if wasLosing && d.Rule == retention.BySize { // That estimate moves with the traffic, so a loss stays unless it is clearly averted.
		deletion = e.schedule.CheckAfter(d.Lo)
	}
	if latest >= deletion || e.now > max(latest, next.Add(grace)) {
		return e.Stopped(d)
	}
	out := e.Safe(d, model.Known(max(next, e.now)))
	out.Earliest = earliest
	return out
}

// Moving returns the estimate for a consumer at offset from that follows a trend. wasLosing says that its previous
// forecast had a loss.
func (e *Estimator) Moving(d deadline.Deadline, from model.Offset, trend consumer.Trend, wasLosing bool) Estimate {
	s := &e.schedule
	r := race{schedule: s, now: e.now, from: from, end: e.part.Log().End(), produce: e.produce, stretch: 1, wasLosing: wasLosing}
	r.nominal = e.part.Missing().Rules
	margin := rateSigmas*trend.StdErr + minRateError*trend.PerMs
	due := max(r.crossing(trend), d.At) // later offsets are deleted no earlier
	out := Estimate{
		Loss:     s.CheckAfter(due),
		Earliest: e.intervals.edge(s.CheckAfter(r.crossing(trend.Faster(-margin))), d.Lo, d.Rule, early),
		Latest:   s.CheckAfter(r.crossing(trend.Faster(margin))),
	}
	if due == model.Forever {
		out.Closest = model.MaybeOf(r.closest(trend))
		return out
	}
	more, _ := e.intervals.margin(out.Loss, d.Rule, late)
	out.Latest = out.Latest.Add(more)
	e.intervals.coverAdjacentChecks(&out, due, d.Rule)
	if _, sized := s.SizeLimit(); sized { // producers too may be faster or slower than expected
		lifetime, _ := s.Lifetime()
		sooner, later := e.part.Traffic().Spread(out.Loss.Sub(e.now), lifetime)
		if r.stretch = math.Exp(-sooner); sooner > 0 {
			out.Earliest = e.intervals.combine(out.Loss, out.Earliest, s.CheckAfter(r.crossing(trend)))
		}
		if r.stretch = math.Exp(later); later > 0 {
			out.Latest = e.intervals.combine(out.Loss, out.Latest, s.CheckAfter(r.crossing(trend)))
		}
	}
	return out
}
