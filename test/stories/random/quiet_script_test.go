package random

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// latestQuietLoss is the time until which a story on a quiet topic has traffic.
const latestQuietLoss = 20 * sim.Day

// afterReturn is for how long a story on a quiet topic goes on after billing has come back.
const afterReturn = sim.Hour

// waitAfterReset is how long the operator waits between the reset of billing and its start.
const waitAfterReset = 2 * sim.Minute

// quietScript is a random story on a quiet topic. The group billing stops or stalls beside healthy groups, loses records
// or its offsets, and comes back.
type quietScript struct {
	script

	retention, offsetsRetention model.Millis
	partitions                  int

	required           bool
	failsAt, returnsAt model.Millis
	// resetsFirst is set if the operator resets billing to the log start before it comes back.
	resetsFirst bool
}

// newQuietScript draws a story up to billing's failure. The rest depends on the time of the loss.
func newQuietScript(seed uint64) *quietScript {
	s := &quietScript{script: newScript(seed)}
	s.end = latestQuietLoss
	s.drawTopic()
	s.drawTraffic()
	s.drawFailure()
	s.drawHealthyGroups(min(s.retention, s.offsetsRetention))
	return s
}

func (s *quietScript) drawTopic() {
	s.offsetsRetention = 7 * sim.Day
	if !s.oneIn(4) {
		s.offsetsRetention = s.duration(12*sim.Hour, 3*sim.Day)
	}
	s.describe("offsets.retention %s", judges.Clock(s.offsetsRetention))

	s.retention = s.duration(6*sim.Hour, 7*sim.Day)
	s.partitions = 1 + s.random.IntN(3)
	segment := s.duration(s.retention/30, s.retention)
	s.describe("topic orders partitions=%d retention.ms=%s segment.ms=%s rate=0.001", s.partitions, judges.Clock(s.retention), judges.Clock(segment))
	if s.oneIn(3) {
		s.describe("topic orders transactional")
	}
	if s.oneIn(4) {
		s.describe("topic orders ahead=%s", judges.Clock(s.duration(sim.Minute, sim.Day)))
	}
}

// drawTraffic gives each partition records that come alone or in batches, minutes to days apart.
func (s *quietScript) drawTraffic() {
	s.add(0, "topic orders rate=0")
	longestPause := s.duration(2*sim.Hour, 4*sim.Day)
	largestBatch := s.logBetween(2, 2000)
	for partition := range s.partitions {
		for at := s.moment(0, longestPause); at < s.end; at += s.duration(max(sim.Minute, longestPause/50), longestPause) {
			records := 1
			if s.oneIn(2) {
				records = int(s.logBetween(1, largestBatch))
			}
			s.add(at, "produce orders %d %d", partition, records)
		}
	}
}

func (s *quietScript) drawFailure() {
	s.describe("group billing orders %s %s", s.oneOf("latest", "latest", "earliest"), s.drawKind())
	s.required = s.oneIn(4)
	if s.required {
		s.describe("overrides [{group: billing, required: true}]")
	}
	s.failsAt = s.duration(sim.Hour, 2*sim.Day)
	s.add(s.failsAt, "%s", s.oneOf("stop billing", "stop billing", "read billing 0"))
}

// drawReturn restarts billing some time after its first loss. Each partition then gets a record, so that even a lazy
// consumer commits before the story ends.
func (s *quietScript) drawReturn(lostAt model.Millis) {
	s.returnsAt = lostAt + s.duration(10*sim.Minute, 2*sim.Day)
	s.resetsFirst = s.oneIn(6)
	if s.resetsFirst {
		s.add(s.returnsAt, "replay billing")
		s.returnsAt += waitAfterReset
	}
	s.add(s.returnsAt, "stop billing")
	s.add(s.returnsAt, "read billing %s", s.oneOf("10", "100", "1000"))
	for partition := range s.partitions {
		s.add(s.returnsAt+10*sim.Minute, "produce orders %d 1", partition)
	}
	s.end = s.returnsAt + afterReturn
}

// drawExporter restarts the exporter up to three times before billing returns, a third of them without its state file.
func (s *quietScript) drawExporter() {
	restarts := model.Millis(s.random.IntN(4))
	for i := range restarts {
		share := (s.returnsAt - 5*sim.Minute) / restarts
		at := s.moment(i*share+sim.Minute, (i+1)*share-2*sim.Minute)
		s.add(at, "exporter stop")
		s.add(at+s.duration(judges.Defaults.Tick, 2*sim.Minute), "%s", s.oneOf("exporter start", "exporter start", "exporter start without state"))
	}
}
