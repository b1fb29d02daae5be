package random

import (
	"cmp"
	"math"
	"slices"

	"kafka-retention-exporter/model"
	backtest "kafka-retention-exporter/test/backtest/sim"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// usualRate is the mean number of records a second that the busiest partition of a random story gets, apart from bursts.
const usualRate = 10.0

// sizeScript is a random story about the group billing on a topic with retention.bytes. Its amounts are those of the
// busiest partition.
type sizeScript struct {
	script

	lifetime model.Millis // This is how long usualRate takes to write retention.bytes.
	limit    float64      // This is retention.bytes, in records.
	segment  float64      // This is segment.bytes, in records.
	// pattern is the usual traffic, and bursts are the exceptions from it. Of overlapping bursts, the first applies.
	pattern []rateChange
	bursts  []burst
}

type rateChange struct {
	at   model.Millis
	rate float64
}

type burst struct {
	from, to model.Millis
	rate     float64
}

// newSizeScript draws a topic, and its usual traffic up to a time. traces are recorded traffic, and may be empty.
func newSizeScript(seed uint64, traces []backtest.Trace, until model.Millis) sizeScript {
	s := sizeScript{script: newScript(seed)}
	s.lifetime = s.duration(2*sim.Hour, 5*sim.Day)
	s.limit = usualRate * judges.Seconds(s.lifetime)
	s.segment = s.limit / s.logBetween(5, 40)
	s.drawPattern(traces, until)
	return s
}

// drawPattern draws the usual traffic: flat, daily, on a timer, with idle weekends, noisy or recorded.
func (s *sizeScript) drawPattern(traces []backtest.Trace, until model.Millis) {
	shape, step := backtest.Shape(func(model.Instant) float64 { return 1 }), sim.Day
	switch kind := s.random.IntN(6); {
	case kind == 0:
		shape, step = backtest.Daily(s.between(0.2, 0.8), s.duration(sim.Hour, sim.Day)), 30*sim.Minute
	case kind == 1:
		step = s.duration(sim.Minute, min(30*sim.Minute, s.lifetime/20))
		shape = everyNth(step, 2+s.random.IntN(5))
	case kind == 2:
		weekend := model.Instant(s.random.IntN(7))
		shape = func(at model.Instant) float64 { return float64(min(1, (at/model.Instant(sim.Day)+weekend)%7/2)) }
	case kind == 3 && len(traces) > 0 && s.oneIn(2):
		trace := traces[s.random.IntN(len(traces))]
		shape, step = trace.From(0, s.random.IntN(len(trace.Values))), trace.Step
	case kind == 3:
		shape, step = s.noise(), s.duration(2*sim.Minute, 15*sim.Minute)
	}
	// The mean is taken over whole weeks.
	const week = 7 * sim.Day
	sum := 0.0
	for at := model.Millis(0); at < (until/week+1)*week; at += step {
		s.pattern = append(s.pattern, rateChange{at, shape(model.Instant(at))})
		sum += s.pattern[len(s.pattern)-1].rate
	}
	for i := range s.pattern {
		s.pattern[i].rate *= usualRate * float64(len(s.pattern)) / sum
	}
}

// everyNth returns the shape of a producer that writes in one of n steps.
func everyNth(step model.Millis, n int) backtest.Shape {
	return func(at model.Instant) float64 {
		if int(model.Millis(at)/step)%n == 0 {
			return 1
		}
		return 0
	}
}

// noise returns a shape that gives a new log-normal factor with the mean 1 at each call.
func (s *sizeScript) noise() backtest.Shape {
	sigma := s.between(0.2, 0.7)
	return func(model.Instant) float64 { return math.Exp(sigma*s.random.NormFloat64() - sigma*sigma/2) }
}

// addBurst adds a burst that writes a share of the limit on top of what a rate would.
func (s *sizeScript) addBurst(from, length model.Millis, share, onTopOf float64) {
	s.bursts = append(s.bursts, burst{from, from + length, onTopOf + share*s.limit/judges.Seconds(length)})
}

// peakRate returns the highest rate of the usual traffic.
func (s *sizeScript) peakRate() float64 {
	return slices.MaxFunc(s.pattern, func(a, b rateChange) int { return cmp.Compare(a.rate, b.rate) }).rate
}

// rateAt returns the traffic at a time.
func (s *sizeScript) rateAt(at model.Millis) float64 {
	if at < 0 {
		return usualRate
	}
	for _, b := range s.bursts {
		if b.from <= at && at < b.to {
			return b.rate
		}
	}
	i, found := slices.BinarySearchFunc(s.pattern, at, func(c rateChange, at model.Millis) int { return cmp.Compare(c.at, at) })
	if !found {
		i--
	}
	return s.pattern[i].rate
}

// timeToWrite returns how long the last so many records before a time took to write.
func (s *sizeScript) timeToWrite(records float64, end model.Millis) model.Millis {
	at := end
	for records > 0 {
		at -= judges.Defaults.Tick
		records -= s.rateAt(at) * judges.Seconds(judges.Defaults.Tick)
	}
	return end - at
}

// addTopic adds the topic and its group, and a command for each change of the rate. One topic in four has a second
// partition with less traffic.
func (s *sizeScript) addTopic() {
	partitions, otherShare := 1, 1.0
	if s.oneIn(4) {
		partitions, otherShare = 2, s.between(0, 0.5)
	}
	fastest := usualRate
	for at, last := model.Millis(0), -1.0; at < s.end; at += judges.Defaults.Tick {
		rate := s.rateAt(at)
		if rate == last {
			continue
		}
		s.add(at, "topic orders rate=%.2f", otherShare*rate)
		if partitions > 1 {
			s.add(at, "hot orders 0 %.2f", (1-otherShare)*rate)
		}
		last, fastest = rate, max(fastest, rate)
	}
	// A segment must hold the largest batch.
	segmentBytes := max(s.segment, 2*fastest*judges.Seconds(judges.Defaults.Tick)) * sim.RecordBytes
	s.describe("topic orders partitions=%d rate=%g retention.bytes=%.0f segment.bytes=%.0f", partitions, usualRate, s.limit*sim.RecordBytes, segmentBytes)
	s.describe("group billing orders")
	s.describe("read billing 100")
}
