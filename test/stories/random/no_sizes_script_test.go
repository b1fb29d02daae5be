package random

import (
	"math"

	"kafka-retention-exporter/model"
	backtest "kafka-retention-exporter/test/backtest/sim"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// overtakenScript is a random story in which retention.bytes overtakes the group billing.
type overtakenScript struct {
	sizeScript
	failsAt model.Millis
}

// newOvertakenScript draws a group that stops, hangs, reads too slowly, or is overtaken by a surge. It fails after the
// usual traffic has filled three to eight segments.
func newOvertakenScript(seed uint64, traces []backtest.Trace) *overtakenScript {
	const longest = 3 * week
	s := &overtakenScript{sizeScript: newSizeScript(seed, traces, longest)}
	s.failsAt = wholeTicks(float64(s.lifetime) * s.segment / s.limit * s.between(3, 8))
	s.end = min(longest, s.failsAt+4*s.lifetime+2*sim.Day)
	readRate := math.Ceil(s.peakRate() * s.logBetween(1.2, 4))
	s.add(0, "read billing %g", readRate)
	switch s.random.IntN(4) {
	case 0:
		s.add(s.failsAt, "stop billing")
	case 1:
		s.add(s.failsAt, "read billing 0")
	case 2:
		s.add(s.failsAt, "read billing %.2f", usualRate*s.between(0.1, 0.5))
	default:
		length := s.duration(30*sim.Minute, 12*sim.Hour)
		s.end = s.failsAt + 2*length + sim.Hour
		s.bursts = append(s.bursts, burst{s.failsAt, s.end, readRate + s.limit/judges.Seconds(length)})
	}
	if s.oneIn(2) {
		s.drawRecordSizes()
	}
	if s.oneIn(3) {
		s.add(s.moment(0, s.failsAt+s.lifetime), "exporter restart")
	}
	if s.oneIn(5) {
		s.add(s.moment(0, s.failsAt+s.lifetime), "failover orders")
	}
	for at := s.failsAt; at < s.end; at += s.lifetime / 8 / judges.Defaults.Tick * judges.Defaults.Tick {
		s.add(at, "topic orders") // The story can end after any command.
	}
	s.addTopic()
	if s.oneIn(4) {
		s.describe("topic orders retention.ms=-1")
	}
	if s.oneIn(4) {
		s.describe("topic orders segment.ms=%s", judges.Clock(max(10*sim.Minute, s.lifetime/20)))
	}
	return s
}

// drawRecordSizes lets the size of the records vary by a fifth, several times in the life of a record.
func (s *sizeScript) drawRecordSizes() {
	for at := model.Millis(0); at < s.end; at += s.duration(s.lifetime/10, s.lifetime/2) {
		s.add(at, "topic orders size=%.0f", sim.RecordBytes*s.between(0.8, 1.2))
	}
}

// purgedLikeRetention is a purge that keeps a fixed number of records, about as often as the broker's retention check. Until the
// group stops, nothing distinguishes it from retention.bytes. The guide names that limit.
const purgedLikeRetention = "topics that are purged like by retention.bytes"

// newSafeScript draws a week in which billing loses nothing, and never leaves half of retention.bytes unread. In most of them
// the log is short for another reason than that limit. kind names the story.
func newSafeScript(seed uint64, traces []backtest.Trace) (s *sizeScript, kind string) {
	s = new(newSizeScript(seed, traces, week))
	s.end = week
	// Each pause leaves at most 40 % of retention.bytes unread.
	pause := wholeTicks(1000 * s.between(0.1, 0.4) * s.limit / s.peakRate())
	pause = min(pause, 12*sim.Hour)
	readRate := math.Ceil(s.peakRate()*s.logBetween(1.2, 4) + s.limit/judges.Seconds(8*sim.Hour))
	s.add(0, "read billing %g", readRate)
	s.addTopic()
	switch s.random.IntN(5) {
	case 0:
		kind = "topics at their limit"
		s.drawRecordSizes()
	case 1:
		kind = "topics at their limit that are purged once"
		s.add(s.moment(sim.Hour, 11*sim.Hour)+model.Millis(s.random.IntN(5))*sim.Day, "purge-read billing %.0f", s.limit*s.between(0, 0.5))
	case 2, 3:
		kind = "topics that their reader purges"
		margin := s.limit * s.between(0, 0.05) * float64(s.random.IntN(2))
		every := s.duration(30*sim.Second, min(2*sim.Hour, s.lifetime/5))
		s.describe("purge-read billing %.0f %s", margin, judges.Clock(every))
		if margin > 0 && judges.WithinFactor(1.15, float64(every), float64(5*sim.Minute)) {
			kind = purgedLikeRetention
		}
	default:
		kind = "topics whose retention.ms was raised"
		s.drawRaise()
	}
	s.drawDailyPauses(pause, readRate)
	if s.oneIn(3) {
		s.add(s.moment(0, s.end), "%s", s.oneOf("exporter restart", "exporter restart without state"))
	}
	s.describe("unreadable sizes")
	return s, kind
}

// drawRaise gives the topic a retention.ms that keeps far less than retention.bytes, and raises it before or after the exporter starts.
func (s *sizeScript) drawRaise() {
	s.describe("topic orders retention.ms=%s segment.ms=10m", judges.Clock(s.lifetime/10))
	s.add(sim.Hour, "topic orders retention.ms=30d")
	if s.oneIn(2) {
		s.add(sim.Hour+s.duration(sim.Minute, sim.Hour), "exporter start")
	}
}

// drawDailyPauses stops billing or lets it hang, between the 12th and the 24th hour of each day.
func (s *sizeScript) drawDailyPauses(pause model.Millis, readRate float64) {
	how := s.oneOf("stop billing", "read billing 0")
	for day := model.Millis(0); day < s.end; day += sim.Day {
		at := day + s.moment(12*sim.Hour, sim.Day-pause)
		s.add(at, "%s", how)
		s.add(at+pause, "read billing %g", readRate)
	}
}
