package random

import (
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// sparseScript is a random story in which billing commits only where it has read. It fails while it has an offset on partition 0
// alone, and records then arrive on the other partitions.
type sparseScript struct {
	script

	retention, offsetsRetention model.Millis
	partitions                  int
	failsAt, lastArrival        model.Millis
	// hasOlderRecords is set if the other partitions have records from before the exporter's start.
	hasOlderRecords bool
	// isBackfill is set if billing is a new group that fails before it has read the history of the topic.
	isBackfill bool
}

func newSparseScript(seed uint64) *sparseScript {
	s := newFailureScript(seed)
	if s.oneIn(2) {
		s.drawReturn()
	}
	s.drawRestart()
	return s
}

// newFailureScript returns a story in which billing does not return.
func newFailureScript(seed uint64) *sparseScript {
	s := &sparseScript{script: newScript(seed)}
	s.hasOlderRecords, s.isBackfill = s.oneIn(3), s.oneIn(5)
	s.drawTopic()
	if s.isBackfill {
		s.drawBackfill()
	} else {
		s.drawReader()
	}
	s.add(s.failsAt, "%s", s.oneOf("stop billing", "stop billing", "read billing 0"))
	s.lastArrival = s.drawArrivals()
	s.end = s.lastArrival + s.retention + s.retention/10
	return s
}

func (s *sparseScript) drawRestart() {
	if s.oneIn(3) {
		s.add(s.moment(s.failsAt, s.end), "exporter restart")
	}
}

// drawTopic draws Kafka's defaults, or shorter retentions. The exporter starts after the older records have been written.
func (s *sparseScript) drawTopic() {
	s.retention, s.offsetsRetention = judges.Defaults.Retention, 7*sim.Day
	segment, poll := judges.Defaults.Segment, 5*sim.Minute
	if !s.oneIn(4) {
		s.retention = s.duration(6*sim.Hour, 2*sim.Day)
		segment = []model.Millis{judges.Defaults.Segment, s.duration(s.retention/10, s.retention)}[s.random.IntN(2)]
		poll = []model.Millis{judges.Defaults.Poll, 2 * sim.Minute}[s.random.IntN(2)]
		if s.oneIn(2) {
			s.offsetsRetention = s.duration(3*sim.Hour, s.retention)
		}
	}
	s.partitions = 2 + s.random.IntN(2)
	s.describe("poll %s", judges.Clock(poll))
	s.describe("offsets.retention %s", judges.Clock(s.offsetsRetention))
	s.describe("topic orders partitions=%d rate=0 retention.ms=%s segment.ms=%s", s.partitions, judges.Clock(s.retention), judges.Clock(segment))
	if s.isBackfill || s.oneIn(3) {
		s.describe("hot orders 0 %.2f", s.logBetween(0.2, 1))
	}
	if s.hasOlderRecords {
		s.describe("topic orders rate=%.3f", s.logBetween(0.005, 0.2))
		s.add(0, "topic orders rate=0")
	}
	s.add(10*sim.Minute, "exporter start")
}

func (s *sparseScript) drawClient() string {
	return "lazy " + s.oneOf("", "", "kip848") + " " + s.oneOf("", "", "noepoch")
}

// drawReader adds a group that has begun at the log end, and then reads a few records.
func (s *sparseScript) drawReader() {
	policy := "latest"
	if !s.hasOlderRecords {
		policy = s.oneOf("latest", "earliest")
	}
	s.failsAt = s.moment(sim.Hour, 2*sim.Hour)
	s.add(sim.Minute, "group billing orders %s %s", policy, s.drawClient())
	s.add(sim.Minute, "read billing 1000")
	s.add(s.moment(20*sim.Minute, s.failsAt-20*sim.Minute), "produce orders 0 %.0f", s.logBetween(1, 500))
}

// drawBackfill adds a new group that reads one partition after the other, and gets no further than the first.
func (s *sparseScript) drawBackfill() {
	startsAt := sim.Hour
	s.failsAt = startsAt + s.moment(3*sim.Hour, 8*sim.Hour)
	s.add(startsAt, "group billing orders earliest %s", s.drawClient())
	for partition := 1; partition < s.partitions; partition++ {
		s.add(startsAt, "pause billing %d", partition)
	}
	s.add(startsAt, "read billing %.0f", s.logBetween(2, 100))
}

// drawArrivals gives the other partitions a few batches, before or after the offsets expire. It returns the time of the last.
func (s *sparseScript) drawArrivals() (last model.Millis) {
	latest := s.failsAt + min(s.retention, s.offsetsRetention*13/10)
	for range 1 + s.random.IntN(3) {
		at := s.moment(s.failsAt+10*sim.Minute, latest)
		s.add(at, "produce orders %d %.0f", 1+s.random.IntN(s.partitions-1), s.logBetween(2, 5000))
		last = max(last, at)
	}
	return last
}

// drawReturn starts billing again. Some partitions then get a record, after which it commits there.
func (s *sparseScript) drawReturn() {
	earliest := s.lastArrival + min(s.retention, s.offsetsRetention)*8/10 // Most pages come before that.
	if s.oneIn(4) {
		earliest = s.failsAt + sim.Hour
	}
	at := s.moment(earliest, s.end-s.retention/20)
	s.add(at, "stop billing")
	s.add(at, "read billing 1000")
	for partition := range s.partitions {
		if s.oneIn(2) {
			s.add(s.moment(at+sim.Minute, at+s.retention/25), "produce orders %d %.0f", partition, s.logBetween(1, 50))
		}
	}
}
