package stories

import (
	"cmp"
	"math"
	"slices"

	"kafka-retention-exporter/model"
	backtest "kafka-retention-exporter/predictor/backtest/sim"
	"kafka-retention-exporter/test/internal/sim"
)

// usualRate is the mean number of records a second that the topic of a random story gets, apart from bursts.
const usualRate = 10.0

// surgeScript is a random story in which the traffic of a topic with retention.bytes rises, either until its group
// loses records or for a short burst.
type surgeScript struct {
	script

	lifetime model.Millis // how long usualRate takes to write retention.bytes
	limit    float64      // retention.bytes, in records
	segment  float64      // segment.bytes, in records
	// pattern is the usual traffic, and bursts are the exceptions from it before the surge.
	pattern []rateChange
	bursts  []burst

	surge    burst
	lasting  bool
	readRate float64      // records a second that the group reads during the surge
	unread   float64      // records that it has not read when the surge begins, roughly
	period   model.Millis // between its runs, if it runs on a schedule
	// coldStart is when the exporter starts without a state file, or 0 if it does so only at the beginning.
	coldStart model.Millis
}

type rateChange struct {
	at   model.Millis
	rate float64
}

type burst struct {
	from, to model.Millis
	rate     float64
}

// newSurgeScript draws a story. traces are recorded traffic for its past, and may be empty.
func newSurgeScript(seed uint64, traces []backtest.Trace) *surgeScript {
	s := &surgeScript{script: newScript(seed)}
	s.lifetime = s.duration(2*sim.Hour, 5*sim.Day)
	s.limit = usualRate * seconds(s.lifetime)
	s.segment = s.limit / s.logBetween(5, 40)
	s.lasting = s.random.IntN(5) < 3
	s.surge.from = s.duration(14*sim.Hour, 60*sim.Hour)
	s.drawPast(traces)
	s.drawConsumer()
	if s.lasting {
		s.drawLastingSurge()
	} else {
		s.drawShortBurst()
	}
	s.drawRestarts()
	s.addTraffic()
	return s
}

// drawPast draws the usual traffic, and up to three earlier bursts that each write at most a quarter of the limit.
func (s *surgeScript) drawPast(traces []backtest.Trace) {
	s.pattern = []rateChange{{0, usualRate}}
	switch kind := s.random.IntN(4); {
	case kind == 0:
		swing, peak := s.between(0.2, 0.8), s.duration(sim.Hour, sim.Day)
		s.follow(backtest.Daily(swing, peak), 30*sim.Minute)
	case kind == 1 && len(traces) > 0:
		trace := traces[s.random.IntN(len(traces))]
		s.follow(trace.From(0, s.random.IntN(len(trace.Values))), trace.Step)
	}
	if s.random.IntN(2) == 0 {
		return
	}
	for range 1 + s.random.IntN(3) {
		length := s.duration(2*sim.Minute, 30*sim.Minute)
		from := model.Millis(s.between(0, float64(s.surge.from-sim.Hour))) / sim.Minute * sim.Minute
		s.bursts = append(s.bursts, burst{from, from + length, usualRate + s.between(0.01, 0.25)*s.limit/seconds(length)})
	}
}

// follow makes a shape the usual traffic, scaled to a mean of usualRate.
func (s *surgeScript) follow(shape backtest.Shape, step model.Millis) {
	sum := 0.0
	s.pattern = nil
	for at := model.Millis(0); at < s.surge.from+sim.Day; at += step {
		s.pattern = append(s.pattern, rateChange{at, shape(model.Instant(at))})
		sum += shape(model.Instant(at))
	}
	for i := range s.pattern {
		s.pattern[i].rate *= usualRate * float64(len(s.pattern)) / sum
	}
}

// peakRate returns the highest rate of the usual traffic.
func (s *surgeScript) peakRate() float64 {
	return slices.MaxFunc(s.pattern, func(a, b rateChange) int { return cmp.Compare(a.rate, b.rate) }).rate
}

// drawConsumer draws a group that reads, runs on a schedule, or stops some time before the surge.
func (s *surgeScript) drawConsumer() {
	// A faster one would be overtaken only by a log that turns over within a few polls.
	fastest := s.limit / seconds(10*sim.Minute)
	s.readRate = math.Ceil(min(s.peakRate()*s.logBetween(1.2, 6), fastest))
	s.add(0, "read billing %g", s.readRate)
	switch s.random.IntN(5) {
	case 0, 1:
		stopped := s.duration(sim.Minute, min(s.lifetime/2, s.surge.from/2))
		s.add(s.surge.from-stopped, "%s", []string{"stop billing", "read billing 0"}[s.random.IntN(2)])
		s.readRate, s.unread = 0, usualRate*seconds(stopped)
	case 2:
		s.period = s.duration(20*sim.Minute, min(s.lifetime/4, 4*sim.Hour))
		s.add(0, "batch billing %s %.0f", clock(s.period), 2*s.limit)
		s.readRate, s.unread = 0, usualRate*seconds(s.surge.from%s.period)
	}
}

// drawLastingSurge draws a rate that overtakes the group in about five minutes to twelve hours.
func (s *surgeScript) drawLastingSurge() {
	length := s.duration(5*sim.Minute, 12*sim.Hour)
	if s.period > 0 {
		length = s.duration(5*sim.Minute, s.period/2)
	}
	s.surge.rate = math.Ceil(max(s.readRate+(s.limit-s.unread)/seconds(length), 1.5*usualRate))
	s.end = s.surge.from + 2*length + 15*sim.Minute
	s.surge.to = s.end
}

// drawShortBurst draws a burst that takes up to 30 % of the room that the group has left.
func (s *surgeScript) drawShortBurst() {
	length := s.duration(sim.Minute, min(2*sim.Hour, s.lifetime/10))
	taken := s.between(0.1, 0.3) * (s.limit - s.unread)
	s.surge.rate = math.Floor(s.readRate + taken/seconds(length))
	s.surge.to = s.surge.from + length
	s.end = s.surge.to + 3*sim.Hour
}

// drawRestarts may start the exporter shortly before the surge, or restart it before or during the surge.
func (s *surgeScript) drawRestarts() {
	at := s.surge.from - s.duration(10*sim.Minute, 3*sim.Hour)
	if s.random.IntN(2) == 0 {
		at = s.surge.from + s.duration(defaults.Tick, (s.surge.to-s.surge.from)/2+defaults.Tick)
	}
	switch s.random.IntN(6) {
	case 0:
		s.add(at, "exporter start")
		s.coldStart = at
	case 1:
		s.add(at, "exporter restart without state")
		s.coldStart = at
	case 2, 3:
		s.add(at, "exporter restart")
	}
}

// rateAt returns the traffic at a time.
func (s *surgeScript) rateAt(at model.Millis) float64 {
	if at < 0 {
		return usualRate
	}
	for _, b := range append([]burst{s.surge}, s.bursts...) {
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

// timeToWriteLimit returns how long the last retention.bytes before a time took to write.
func (s *surgeScript) timeToWriteLimit(end model.Millis) model.Millis {
	at, records := end, 0.0
	for records < s.limit {
		at -= defaults.Tick
		records += s.rateAt(at) * seconds(defaults.Tick)
	}
	return end - at
}

// addTraffic adds the topic, and a command for each change of its rate.
func (s *surgeScript) addTraffic() {
	s.describe("topic orders rate=%g retention.bytes=%.0f segment.bytes=%.0f", usualRate, s.limit*sim.RecordBytes, s.segmentBytes())
	s.describe("group billing orders")
	s.describe("read billing 100")
	for at, last := model.Millis(0), usualRate; at < s.end; at += defaults.Tick {
		if rate := s.rateAt(at); rate != last {
			s.add(at, "topic orders rate=%.1f", rate)
			last = rate
		}
	}
}

// segmentBytes returns a segment.bytes that holds the largest batch.
func (s *surgeScript) segmentBytes() float64 {
	fastest := max(s.peakRate(), s.surge.rate)
	for _, b := range s.bursts {
		fastest = max(fastest, b.rate)
	}
	return max(s.segment, 2*fastest*seconds(defaults.Tick)) * sim.RecordBytes
}
