package random

import (
	"math"

	"kafka-retention-exporter/model"
	backtest "kafka-retention-exporter/test/backtest/sim"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// surgeScript is a random story in which the traffic of a topic with retention.bytes rises, either until its group
// loses records or for a short burst.
type surgeScript struct {
	sizeScript

	surge    burst // Its rate is the mean of the surge.
	lasting  bool
	steady   bool         // The surge has no pulses, pauses or noise.
	readRate float64      // records a second that the group reads during the surge
	unread   float64      // records that it has not read when the surge begins, roughly
	period   model.Millis // between its runs, if it runs on a schedule
	nearLoss bool         // The group has stopped so long before the surge that it has used 50 to 90 % of the limit.
	// usedToBacklog is set if the group has twice recovered from more than half of the limit.
	usedToBacklog bool
	// coldStart is when the exporter starts without a state file, or 0 if it does so only at the beginning.
	coldStart model.Millis
}

// newSurgeScript draws a story. traces are recorded traffic for its past, and may be empty.
func newSurgeScript(seed uint64, traces []backtest.Trace) *surgeScript {
	s := &surgeScript{sizeScript: newSizeScript(seed, traces, 5*sim.Day)}
	s.lasting = !s.oneIn(4)
	s.surge.from = s.duration(14*sim.Hour, 60*sim.Hour)
	s.drawConsumer()
	if s.lasting {
		s.drawLastingSurge()
	} else {
		s.drawShortBurst()
	}
	s.drawEarlierBursts()
	s.drawRestarts()
	s.addTopic()
	return s
}

// drawConsumer draws a group that reads, runs on a schedule, or stops some time before the surge.
func (s *surgeScript) drawConsumer() {
	// A faster one would be overtaken only by a log that turns over within a few polls.
	fastest := s.limit / judges.Seconds(10*sim.Minute)
	s.readRate = math.Ceil(min(s.peakRate()*s.logBetween(1.2, 6), fastest))
	s.add(0, "read billing %g", s.readRate)
	switch s.random.IntN(5) {
	case 0, 1:
		stopped := s.duration(sim.Minute, min(s.lifetime/2, s.surge.from/2))
		if s.lasting && s.oneIn(4) {
			s.nearLoss = true
			stopped = min(s.timeToWrite(s.between(0.5, 0.9)*s.limit, s.surge.from), s.surge.from)
		}
		s.add(s.surge.from-stopped, "%s", s.oneOf("stop billing", "read billing 0"))
		s.readRate, s.unread = 0, usualRate*judges.Seconds(stopped)
	case 2:
		s.period = s.duration(20*sim.Minute, min(s.lifetime/4, 4*sim.Hour))
		s.add(0, "batch billing %s %.0f", judges.Clock(s.period), 2*s.limit)
		s.readRate, s.unread = 0, usualRate*judges.Seconds(s.surge.from%s.period)
	}
}

// drawLastingSurge draws a mean rate that overtakes the group in about five minutes to twelve hours, and its shape.
func (s *surgeScript) drawLastingSurge() {
	length := s.duration(5*sim.Minute, 12*sim.Hour)
	if s.period > 0 {
		length = s.duration(5*sim.Minute, s.period/2)
	}
	s.surge.rate = math.Ceil(max(s.readRate+(s.limit-s.unread)/judges.Seconds(length), 1.5*usualRate))
	s.end = s.surge.from + 2*length + 15*sim.Minute
	s.surge.to = s.end

	// A pulse, or what a pause leaves out, is at most a tenth of the limit. A surge has at least five pulses.
	longestPulse := min(length/5, wholeTicks(1000*0.1*s.limit/s.surge.rate))
	switch kind := s.random.IntN(6); {
	case kind <= 1 && longestPulse >= 6*judges.Defaults.Tick:
		s.addPulses(s.duration(6*judges.Defaults.Tick, longestPulse))
	case kind == 2 && longestPulse >= 6*judges.Defaults.Tick:
		noise, step := s.noise(), s.duration(judges.Defaults.Tick, longestPulse/4)
		for at := s.surge.from; at < s.end; at += step {
			s.bursts = append(s.bursts, burst{at, at + step, s.surge.rate * noise(0)})
		}
	case kind == 3:
		at := s.moment(s.surge.from+length/2, s.surge.from+length)
		s.bursts = append(s.bursts, burst{at, at + min(longestPulse, 10*sim.Minute), usualRate})
	case kind == 4:
		s.addRampBefore(s.duration(sim.Minute, max(sim.Minute, length/4)))
		s.steady = true
	default:
		s.steady = true
	}
	s.bursts = append(s.bursts, s.surge)
}

// addPulses makes the surge write its mean in one pulse in each period, and nothing in between.
func (s *surgeScript) addPulses(period model.Millis) {
	pulse := s.moment(max(judges.Defaults.Tick, period/6), period*3/4)
	rate := s.surge.rate * float64(period) / float64(pulse)
	for at := s.surge.from; at < s.end; at += period {
		s.bursts = append(s.bursts, burst{at, at + pulse, rate}, burst{at + pulse, at + period, 0})
	}
}

// addRampBefore lets the traffic rise to the rate of the surge in steps.
func (s *surgeScript) addRampBefore(length model.Millis) {
	const steps = 6
	step := wholeTicks(float64(length / steps))
	for i := range model.Millis(steps) {
		at := s.surge.from - (steps-i)*step
		s.bursts = append(s.bursts, burst{at, at + step, usualRate + (s.surge.rate-usualRate)*float64(i)/steps})
	}
}

// drawShortBurst draws a burst that takes up to 30 % of the room that the group has left.
func (s *surgeScript) drawShortBurst() {
	length := s.duration(sim.Minute, min(2*sim.Hour, s.lifetime/10))
	taken := s.between(0.1, 0.3) * (s.limit - s.unread)
	s.surge.rate = math.Floor(s.readRate + taken/judges.Seconds(length))
	s.surge.to = s.surge.from + length
	s.end = s.surge.to + 3*sim.Hour
	s.bursts = append(s.bursts, s.surge)
}

// drawEarlierBursts draws up to three bursts that each write at most a quarter of the limit. Or it draws two jobs that
// each leave a reading group with 55 to 80 % of the limit, from which it recovers.
func (s *surgeScript) drawEarlierBursts() {
	const job = 30 * sim.Minute
	recoversInTime := s.readRate > 0 && (s.readRate-s.peakRate())*judges.Seconds(s.surge.from/3) > s.limit
	if s.lasting && recoversInTime && s.oneIn(2) {
		s.usedToBacklog = true
		share := s.between(0.55, 0.8)
		s.addBurst(sim.Hour, job, share, s.readRate)
		s.addBurst(wholeTicks(float64(s.surge.from/2)), job, share, s.readRate)
		return
	}
	if s.oneIn(2) {
		return
	}
	for range 1 + s.random.IntN(3) {
		s.addBurst(s.moment(0, s.surge.from-sim.Hour), s.duration(2*sim.Minute, job), s.between(0.01, 0.25), usualRate)
	}
}

// drawRestarts may start the exporter shortly before the surge, or restart it before or during the surge.
func (s *surgeScript) drawRestarts() {
	at := s.surge.from - s.duration(10*sim.Minute, 3*sim.Hour)
	if s.oneIn(2) {
		at = s.surge.from + s.duration(judges.Defaults.Tick, (s.surge.to-s.surge.from)/2+judges.Defaults.Tick)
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
