package random

import (
	"fmt"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// lagScript is a random story in which all groups have a max_lag. The group billing fails and recovers a few times, beside
// groups that are deployed or run on a schedule.
type lagScript struct {
	script

	limit      model.Millis
	partitions int
	// rate is in records a second on each partition, and 0 for a quiet topic.
	rate float64
}

func newLagScript(seed uint64) *lagScript {
	s := &lagScript{script: newScript(seed)}
	s.limit = s.duration(5*sim.Minute, 6*sim.Hour) / sim.Minute * sim.Minute
	s.end = sim.Day + 12*s.limit
	s.drawTopic()
	s.describe("group billing orders %s", s.drawKind())
	s.drawHealthyGroups(8 * max(s.limit, sim.Hour/2))
	s.drawFailures()
	s.drawRestarts()
	return s
}

// withLimit returns the story, with the overrides file that sets the limit.
func (s *lagScript) withLimit() string {
	return fmt.Sprintf("overrides [{group: '.*', max_lag: %s}]\n", judges.Clock(s.limit)) + s.text()
}

// drawTopic draws a busy or a quiet topic, whose producer may use transactions or have a wrong clock.
func (s *lagScript) drawTopic() {
	s.partitions = 1 + s.random.IntN(3)
	retention := s.duration(max(6*sim.Hour, 4*s.limit), 7*sim.Day)
	s.describe("topic orders partitions=%d retention.ms=%s segment.ms=%s rate=0.001", s.partitions, judges.Clock(retention), judges.Clock(retention/4))
	if s.oneIn(2) {
		s.describe("topic orders transactional")
	}
	if s.oneIn(3) {
		s.describe("topic orders %s=%s", s.oneOf("delay", "ahead"), judges.Clock(s.duration(sim.Minute, retention/3)))
	}
	if s.oneIn(2) {
		s.rate = s.logBetween(0.02, 3)
		s.add(0, "topic orders rate=%.3f", s.rate)
		return
	}
	s.add(0, "topic orders rate=0")
	longestPause := s.duration(20*sim.Minute, 12*sim.Hour)
	for partition := range s.partitions {
		for at := s.moment(0, longestPause); at < s.end; at += s.duration(sim.Minute, longestPause) {
			s.add(at, "produce orders %d %s", partition, s.oneOf("1", "1", "3", "200"))
		}
	}
}

// drawFailures lets billing stop, stall or slow down, for a time that is shorter or longer than the limit.
func (s *lagScript) drawFailures() {
	for at := s.duration(sim.Hour, 6*sim.Hour); at < s.end; at += s.duration(sim.Hour, 12*sim.Hour) {
		slowly := fmt.Sprintf("read billing %.4f", s.rate*s.between(0.1, 0.9))
		s.add(at, "%s", s.oneOf("stop billing", "read billing 0", slowly))
		at += s.duration(s.limit/2, 4*s.limit)
		s.add(at, "read billing %.3f", max(0.05, s.rate)*s.logBetween(1.2, 100))
	}
	if s.partitions > 1 && s.oneIn(3) {
		s.add(s.moment(s.end/2, s.end), "pause billing 1")
	}
}

// drawRestarts restarts the exporter up to three times, a third of them without its state file.
func (s *lagScript) drawRestarts() {
	restarts := model.Millis(s.random.IntN(4))
	for i := range restarts {
		share := s.end / restarts
		at := s.moment(i*share+sim.Minute, (i+1)*share-3*sim.Minute)
		s.add(at, "exporter stop")
		s.add(at+s.duration(judges.Defaults.Tick, 2*sim.Minute), "%s", s.oneOf("exporter start", "exporter start", "exporter start without state"))
	}
}
