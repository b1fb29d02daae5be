package random

import (
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// failure is how a consumer fails for good.
type failure string

const (
	stops     failure = "stop"
	stalls    failure = "stall"
	slowsDown failure = "slow reader"
)

// latestLoss is the time until which a story with restarts has traffic.
const latestLoss = 55 * sim.Day

// restartScript is a random story in which the group billing fails for good beside healthy groups, and the exporter
// restarts before billing loses records.
type restartScript struct {
	script

	retention, offsetsRetention model.Millis
	partitions                  int
	rate                        float64 // This is the mean number of records a second, or 0 on a quiet topic.

	options string // These are the options of the command that adds billing.
	failure failure
	// coldStarts are the times at which the exporter starts without a state file, in ascending order.
	coldStarts []model.Millis
}

// newRestartScript draws a story without its exporter, whose restarts depend on the time of the loss.
func newRestartScript(seed uint64) *restartScript {
	s := &restartScript{script: newScript(seed)}
	s.end = latestLoss
	s.drawTopic()
	s.drawFailure()
	s.drawHealthyGroups(min(s.retention, s.offsetsRetention))
	return s
}

func (s *restartScript) drawTopic() {
	s.offsetsRetention = 7 * sim.Day
	if s.oneIn(3) {
		s.offsetsRetention = s.duration(12*sim.Hour, 3*sim.Day)
	}
	s.describe("offsets.retention %s", judges.Clock(s.offsetsRetention))

	s.retention = []model.Millis{s.duration(3*sim.Hour, 7*sim.Day), s.duration(7*sim.Day, 30*sim.Day), 7 * sim.Day, 30 * sim.Day}[s.random.IntN(4)]
	segment := s.duration(s.retention/30, s.retention)
	s.partitions = 1 + s.random.IntN(3)
	s.describe("topic orders partitions=%d retention.ms=%s segment.ms=%s", s.partitions, judges.Clock(s.retention), judges.Clock(min(segment, 7*sim.Day)))
	if s.oneIn(3) {
		s.drawQuietTraffic()
	} else {
		s.rate = s.logBetween(0.2, 3)
		s.drawDailyTraffic(s.rate)
	}
}

// drawQuietTraffic gives each partition a few records at a time, with pauses of up to 60 % of offsets.retention.minutes.
func (s *restartScript) drawQuietTraffic() {
	s.describe("topic orders rate=0.001")
	s.add(0, "topic orders rate=0")
	longestPause := s.duration(2*sim.Hour, s.offsetsRetention*6/10)
	for partition := range s.partitions {
		for at := s.moment(0, longestPause); at < s.end; at += s.moment(sim.Minute, longestPause) {
			s.add(at, "produce orders %d %d", partition, 2+s.random.IntN(20))
		}
	}
}

func (s *restartScript) drawFailure() {
	s.options = s.drawKind()
	s.describe("group billing orders latest %s", s.options)
	if s.oneIn(4) {
		s.describe("overrides {overrides: [{group: billing, required: true}]}")
	}
	at := s.duration(sim.Hour, sim.Day)
	switch kind := s.random.IntN(5); {
	case kind == 0:
		s.failure = stalls
		s.add(at, "read billing 0")
	case kind == 1 && s.rate > 0:
		s.failure = slowsDown
		s.add(at, "read billing %.3f", s.rate*s.between(0.05, 0.25))
	default:
		s.failure = stops
		s.add(at, "stop billing")
	}
}

// drawExporter ends the story just after the loss, and draws the exporter's start and its restarts. They are at least
// the page threshold apart, and in half of the stories the last one falls within that threshold before the loss.
func (s *restartScript) drawExporter(lostAt, threshold model.Millis) {
	s.end = lostAt + sim.Minute
	at := s.moment(lostAt-threshold, lostAt-sim.Minute)
	if s.oneIn(2) {
		at = lostAt - s.duration(threshold, max(threshold, min(lostAt, 3*sim.Day)))
	}
	for restarts := 1 + s.random.IntN(3); restarts > 0 && at > 2*threshold; restarts-- {
		downtime := s.duration(judges.Defaults.Tick, 2*sim.Minute)
		s.add(at-downtime, "exporter stop")
		if s.oneIn(4) {
			s.add(at, "exporter start")
		} else {
			s.add(at, "exporter start without state")
			s.coldStarts = append([]model.Millis{at}, s.coldStarts...)
		}
		at -= s.duration(threshold+downtime, max(threshold+downtime, 2*sim.Day))
	}
	at = max(0, at)
	s.add(at, "exporter start")
	s.coldStarts = append([]model.Millis{at}, s.coldStarts...)
}

func (s *restartScript) assigns() bool { return strings.Contains(s.options, "assign") }

// expiresTogether reports whether billing is a classic group, whose offsets all expire at once.
func (s *restartScript) expiresTogether() bool {
	return !s.assigns() && !strings.Contains(s.options, "kip848")
}
