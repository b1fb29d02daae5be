package random

import (
	"fmt"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// startScript is a random past of the group billing, in which nobody acts. It ends when an operator turns to recover.
type startScript struct {
	script
	poll   model.Millis
	topics []*startTopic
	// joinsAt is when the group first runs. With 0, that is before the exporter starts.
	joinsAt model.Millis
	// stopsAt is when it stops for the last time, or 0 if it keeps its members.
	stopsAt model.Millis
}

type startTopic struct {
	name       string
	partitions int // at the start
	retention  model.Millis
	// isSized is set if it has retention.bytes. Its traffic is then steady, because no deadline can allow for a surge.
	isSized bool
}

func newStartScript(seed uint64) *startScript {
	s := &startScript{script: newScript(seed)}
	s.end = s.duration(sim.Day, 21*sim.Day)
	s.poll = min(max(s.end/1500, 2*sim.Minute), 10*sim.Minute) / sim.Minute * sim.Minute
	s.describe("poll %s", judges.Clock(s.poll))
	if s.oneIn(2) {
		s.describe("offsets.retention %s", judges.Clock(s.duration(12*sim.Hour, 7*sim.Day)))
	}
	if s.oneIn(2) {
		s.describe("disks")
	}
	if s.oneIn(4) {
		s.joinsAt = s.moment(sim.Hour, s.end/4)
	}
	kind := s.drawKind()
	for _, name := range []string{"orders", "payments", "refunds"}[:1+s.random.IntN(3)] {
		s.drawTopic(name, kind)
	}
	s.drawFailures()
	for range s.random.IntN(4) {
		s.drawTopicEvent(s.anyTopic())
	}
	s.drawRestarts()
	s.drawFaults()
	return s
}

func (s *startScript) anyTopic() *startTopic { return s.topics[s.random.IntN(len(s.topics))] }

// sometime draws a time after the group has first run.
func (s *startScript) sometime() model.Millis { return s.moment(s.joinsAt+sim.Hour, s.end-sim.Minute) }

// drawTopic adds a topic, and a consumer of that kind on it.
func (s *startScript) drawTopic(name, kind string) {
	t := &startTopic{name: name, partitions: 1 + s.random.IntN(3), retention: s.duration(12*sim.Hour, 14*sim.Day), isSized: s.oneIn(4)}
	s.topics = append(s.topics, t)
	rate, segment := s.logBetween(0.01, 0.05), s.duration(t.retention/20, t.retention)
	s.describe("topic %s partitions=%d rate=%.3f retention.ms=%s segment.ms=%s", name, t.partitions, rate, judges.Clock(t.retention), judges.Clock(segment))
	switch {
	case t.isSized:
		limit := rate * sim.RecordBytes * judges.Seconds(t.retention) * s.between(0.3, 1.2)
		s.describe("topic %s retention.bytes=%.0f segment.bytes=%.0f", name, limit, limit/s.between(3, 10))
		if s.oneIn(3) {
			s.add(s.moment(0, s.end)*model.Millis(s.random.IntN(2)), "unreadable sizes")
		}
	case t.partitions > 1 && s.oneIn(2):
		s.drawQuietPartition(t)
	}
	if s.joinsAt == 0 {
		s.describe("group billing %s latest %s", name, kind)
	} else {
		s.add(s.joinsAt, "group billing %s latest %s", name, kind)
	}
}

// drawQuietPartition makes a partition get no records, from the start or after it has had some.
func (s *startScript) drawQuietPartition(t *startTopic) {
	partition := s.random.IntN(t.partitions)
	quiet := fmt.Sprintf("topic %s quiet=%d", t.name, partition)
	switch s.random.IntN(3) {
	case 0:
		s.describe("%s", quiet)
	case 1:
		s.add(s.joinsAt/2/judges.Defaults.Tick*judges.Defaults.Tick, "%s", quiet)
	default:
		s.add(s.sometime(), "%s", quiet)
	}
	if s.oneIn(3) {
		s.add(s.sometime(), "produce %s %d %d", t.name, partition, 1+s.random.IntN(100))
	}
}

// drawFailures makes the group stop or stall, and return by itself from all but the last of these failures.
func (s *startScript) drawFailures() {
	at := s.joinsAt + sim.Hour
	for range s.random.IntN(3) {
		at = s.moment(at, (at+s.end)/2)
		s.add(at, "%s", s.oneOf("stop billing", "read billing 0"))
		at = s.moment(at, (at+s.end)/2)
		s.add(at, "read billing 10")
	}
	at = s.moment(at, (at+3*s.end)/4)
	switch s.random.IntN(6) {
	case 0:
		s.add(at, "read billing 0")
	case 1:
		s.add(at, "read billing/%s 0", s.anyTopic().name)
	case 2:
		s.add(at, "read billing 0")
		s.stopsAt = s.moment(at, s.end)
		s.add(s.stopsAt, "stop billing")
	default:
		s.stopsAt = at
		s.add(at, "stop billing")
	}
}

func (s *startScript) drawTopicEvent(t *startTopic) {
	at := s.sometime()
	switch s.random.IntN(5) {
	case 0:
		s.add(at, "purge %s", t.name)
	case 1: // The exporter has yet to see this purge.
		s.add(s.end, "purge %s", t.name)
	case 2:
		s.add(at, "topic %s retention.ms=%s", t.name, judges.Clock(s.duration(t.retention/6, t.retention)))
	case 3:
		s.add(at, "topic %s partitions=%d", t.name, t.partitions+1)
		s.add(at, "notice billing/%s", t.name)
	default:
		s.add(at, "recreate %s", t.name)
	}
}

// drawRestarts restarts the exporter with its state file. It has polled again by the end.
func (s *startScript) drawRestarts() {
	at, last := sim.Hour, s.end-2*s.poll
	for range s.random.IntN(3) {
		at = s.moment(at, last)
		if s.oneIn(2) {
			s.add(at, "exporter restart")
			continue
		}
		s.add(at, "exporter stop")
		at = min(at+s.duration(10*sim.Minute, 2*sim.Day), last)
		s.add(at, "exporter start")
	}
}

// drawFaults gives the runs of recover one or two faults in half of the stories.
func (s *startScript) drawFaults() {
	for range []int{0, 0, 1, 2}[s.random.IntN(4)] {
		call, successes := player.KafkaCalls[s.random.IntN(len(player.KafkaCalls))], s.random.IntN(2)*s.random.IntN(4)
		switch s.random.IntN(8) {
		case 0:
			s.add(s.end, "deny-raises")
		case 1:
			s.add(s.end, "undo-raises %ds", 1+s.random.IntN(10))
		case 2:
			s.add(s.end, "time-out-commit %ds", s.random.IntN(4))
		case 3:
			s.add(s.end, "purge-after-poll %s", s.anyTopic().name)
		case 4, 5:
			s.add(s.end, "fail %s %d", call, successes)
		default:
			s.add(s.end, "fail %s %d %d", call, successes, 1+s.random.IntN(3))
		}
	}
}
