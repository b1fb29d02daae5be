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

// Samples holds forecasts of one partition until deletions show how good they were.
type Samples struct {
	events  events
	cursors [len(horizons)]cursor
	open    []sample
}

// cursor is the sampling state of one horizon.
type cursor struct {
	next model.Instant
	end  model.Offset // the offsets below it have been within the horizon; 0 before the first
}

// sample is the forecast for a consumer stopped at an offset.
type sample struct {
	offset                 model.Offset
	made, floor            model.Instant
	loss, earliest, latest float32 // milliseconds after made
	horizon                uint8
	rule                   retention.Rule
	empty                  bool // for the next record of an empty log, which has only a floor
	floorOnly              bool // added for a violation
}

func (m *sample) since(t model.Instant) float32 {
	if t == model.Forever {
		return float32(math.Inf(1))
	}
	return float32(t.Sub(m.made))
}

func (s *Samples) add(m sample) { s.open = append(s.open, m) }

// wanted returns the horizons that are ready for a new sample.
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

// take samples, for each wanted horizon, an offset that has just entered it.
func (s *Samples) take(p *logstate.Partition, e *losstime.Estimator, wanted []bool, now model.Instant) {
	lifetime, ok := e.Schedule().Lifetime()
	for i, h := range horizons {
		c, left, l := &s.cursors[i], lifetime/h.divisor, p.Log()
		if !ok || !wanted[i] || left < l.Poll() {
			continue
		}
		c.next = now.Add(max(left/maxOpen, l.Poll()))
		m, found := sample{made: now, horizon: uint8(i), empty: l.Start() >= l.End()}, false
		if h.divisor == 1 {
			m.offset, found = c.newest(l)
		} else {
			m.offset, found = c.entering(l, e.Schedule(), now.Add(left))
		}
		// Errors on a log that is not mapped yet would widen the intervals of all others.
		if found && !p.Missing().Any() && !p.Lookups().Deferred() && !p.AwaitsLookups(m.offset, now) && m.forecast(e) {
			s.add(m)
		}
	}
}

// newest returns the last offset, or the next one of an empty log, unless it was returned before.
func (c *cursor) newest(l *history.Log) (model.Offset, bool) {
	o, previous := max(l.Start(), l.End()-1), c.end-1
	c.end = max(o, previous) + 1
	return o, o > previous
}

// entering picks one of the offsets that have become due by t since the last call. The first call has none.
func (c *cursor) entering(l *history.Log, s *deadline.Schedule, t model.Instant) (model.Offset, bool) {
	last, length, ok := s.LastDueBy(t)
	called, previous := c.end > 0, max(c.end, l.Start())-1
	if !ok || called && last-previous < max(1, length/minNewDivisor) {
		return 0, false
	}
	c.end = last + 1
	if !called {
		return 0, false
	}
	const golden = 0x9E3779B97F4A7C15 // Fibonacci hashing favours no part of a segment
	return previous + 1 + model.Offset((uint64(last)*golden>>11)%uint64(last-previous)), true
}

// forecast fills in the sample and reports whether it can be scored.
func (m *sample) forecast(e *losstime.Estimator) bool {
	floor := e.Floor(m.offset)
	if m.floor = floor.Or(0); m.empty {
		return floor.IsKnown()
	}
	d, ok := e.Schedule().Committed(m.offset)
	if !ok || d.At <= m.made || d.At == model.Forever {
		return false
	}
	f := e.Stopped(d).NotBefore(floor)
	m.loss, m.earliest, m.latest, m.rule = m.since(f.Loss), m.since(f.Earliest), m.since(f.Latest), d.Rule
	return true
}
