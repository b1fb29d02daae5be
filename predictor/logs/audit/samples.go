package audit

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/deadline"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
	"kafka-retention-exporter/predictor/internal/losstime"
	"kafka-retention-exporter/predictor/internal/retention"
)

// Samples holds forecasts of one partition until deletions show how good they were. Forecasts are sampled at several
// horizons, that is, times left until the deletion (such as an hour or a day), with at most maxOpen waiting for each.
// Auditor.AfterPoll removes a sample when its offset is deleted or long overdue.
type Samples struct {
	events  events
	cursors [len(horizons)]cursor
	open    []sample
}

// cursor says when and from which offset the next forecast is sampled. There is one cursor for each horizon, that is,
// for each time left until the deletion (such as an hour or a day) at which forecasts are tested.
type cursor struct {
	next model.Instant // No new sample is taken before this time.
	end  model.Offset  // Only offsets from end on can still be sampled; 0 before the first attempt.
}

// sample is the forecast for an imaginary consumer that has stopped at an offset.
type sample struct {
	offset model.Offset
	// madeAt is the time of the forecast, and floor is the earliest possible deletion time that it gave.
	madeAt, floor model.Instant
	// loss is the predicted deletion time, and earliest and latest bound its prediction interval. All three are in
	// milliseconds after madeAt.
	loss, earliest, latest float32
	horizon                uint8 // This index into horizons says how far ahead the forecast looks.
	rule                   retention.Rule
	emptyLog               bool // The log was empty, so only the earliest possible deletion time is set.
	floorOnly              bool // The sample was added after an early deletion, and has no predicted time.
}

// msUntil returns the milliseconds from the time of the forecast until t.
func (m *sample) msUntil(t model.Instant) float32 {
	if t == model.Forever {
		return float32(math.Inf(1))
	}
	return float32(t.Sub(m.madeAt))
}

// compare returns the forecast's absolute error for a deletion at the time at, which is known to within margin, and
// whether that deletion may have been within the prediction interval.
func (m *sample) compare(at model.Instant, margin model.Millis) (miss model.Millis, inInterval bool) {
	// m.loss is the predicted deletion time. Like actual and the interval, it counts from the time of the forecast.
	actual := m.msUntil(at)
	miss = model.Millis(math.Abs(float64(actual - m.loss)))
	inInterval = m.earliest <= actual+float32(margin) && actual-float32(margin) <= m.latest
	return miss, inInterval
}

func (s *Samples) add(m sample) { s.open = append(s.open, m) }

// wanted reports for each horizon whether it is time to sample another forecast, and fewer than maxOpen samples still
// wait for their deletion. A horizon is how long before a deletion its forecast is sampled.
func (s *Samples) wanted(now model.Instant) (wanted [len(horizons)]bool) {
	var open [len(horizons)]int
	for _, m := range s.open {
		open[m.horizon]++
	}
	for i := range wanted {
		wanted[i] = now >= s.cursors[i].next && open[i] < maxOpen
	}
	return wanted
}

// take saves one forecast for each wanted horizon, to compare it later with the real deletion. A horizon is a fraction
// of a record's lifetime, and take picks an offset that has about that much time left until its deletion.
func (s *Samples) take(p *logstate.Partition, e *losstime.Estimator, wanted []bool, now model.Instant) {
	lifetime, ok := e.Schedule().Lifetime()
	if !ok {
		return
	}
	l := p.Log()
	for i, horizon := range horizons {
		timeLeft := lifetime / horizon.divisor
		if !wanted[i] || timeLeft < l.Poll() {
			continue
		}
		c := &s.cursors[i]
		c.next = now.Add(max(timeLeft/maxOpen, l.Poll()))
		m := sample{madeAt: now, horizon: uint8(i), emptyLog: l.Start() >= l.End()}
		var found bool
		if horizon.divisor == 1 { // Only the newest record has its whole lifetime left.
			m.offset, found = c.pickNewest(l)
		} else {
			m.offset, found = c.pickDueBy(l, e.Schedule(), now.Add(timeLeft))
		}
		if !found || !hasAllInputs(p, m.offset, now) {
			continue
		}
		if usable := m.forecast(e); usable {
			s.add(m)
		}
	}
}

// hasAllInputs reports whether the forecast for offset o has all its inputs, including the results of its timestamp
// lookups. Only such forecasts are audited: the large errors of incomplete ones would widen the prediction intervals of
// all other logs.
func hasAllInputs(p *logstate.Partition, o model.Offset, now model.Instant) bool {
	return !p.Missing().Any() && !p.Lookups().Deferred() && !p.AwaitsLookups(o, now)
}

// pickNewest picks the offset whose forecast is sampled next: the log's last offset or, if the log is empty, the offset
// of the next record. The second result is true only if that offset is above all earlier picks.
func (c *cursor) pickNewest(l *history.Log) (model.Offset, bool) {
	newest := max(l.Start(), l.End()-1)
	previous := c.end - 1
	c.end = max(newest, previous) + 1
	return newest, newest > previous
}

// pickDueBy picks the offset whose forecast is sampled next: a pseudo-random one of those that are due for deletion by
// t and were not candidates at the previous pick. It returns false if these are less than 1/minNewDivisor of a segment,
// and on the first call, which only sets the starting point.
func (c *cursor) pickDueBy(l *history.Log, s *deadline.Schedule, t model.Instant) (model.Offset, bool) {
	last, segmentLength, ok := s.LastDueBy(t)
	if !ok {
		return 0, false
	}
	if c.end <= 0 {
		c.end = last + 1
		return 0, false
	}
	first := max(c.end, l.Start())
	count := last - first + 1
	if count < max(1, segmentLength/minNewDivisor) {
		return 0, false
	}
	c.end = last + 1
	const golden = 0x9E3779B97F4A7C15 // This multiplier (Fibonacci hashing) spreads the picks evenly.
	hash := uint64(last) * golden >> 11
	return first + model.Offset(hash%uint64(count)), true
}

// forecast fills in the sample's earliest possible deletion time (floor) and its predicted deletion time (loss). It
// reports whether the sample has a time that a later deletion can be compared with.
func (m *sample) forecast(e *losstime.Estimator) bool {
	floor := e.Floor(m.offset)
	m.floor = floor.Or(0)
	if m.emptyLog {
		return floor.IsKnown()
	}
	due, ok := e.Schedule().CommittedDeadline(m.offset)
	if !ok || due.At <= m.madeAt || due.At == model.Forever {
		return false
	}
	// Predict the loss time of a consumer that stays at this offset.
	predicted := e.Stopped(due).NotBefore(floor)
	m.loss = m.msUntil(predicted.Loss)
	m.earliest = m.msUntil(predicted.Earliest)
	m.latest = m.msUntil(predicted.Latest)
	m.rule = due.Rule
	return true
}
