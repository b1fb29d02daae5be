package random

import (
	"fmt"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// past is what has happened to a topic's segments.
type past string

const (
	plainPast     past = "plain"
	recordSize    past = "record size"
	segmentConfig past = "segment config"
	purged        past = "purge"
	jittered      past = "jitter"
	reassigned    past = "reassignment"
	// With confirmedEarly, records grow, and the exporter then sees the deletion of a segment from before that.
	confirmedEarly past = "confirmation by an older segment"
)

var pasts = []past{plainPast, recordSize, confirmedEarly, segmentConfig, purged, confirmedEarly, jittered, reassigned, confirmedEarly}

// watchedFrom is when the exporter starts in a story with a past.
const watchedFrom = 14 * sim.Day

// pastScript is a random story in which the group billing fails for good, on a topic whose past the exporter has not seen.
type pastScript struct {
	script
	past past

	retention model.Millis
	segment   model.Millis // A segment rolls after about this time, by segment.ms or by segment.bytes.
	rate      float64
	failure   failure
	failsAt   model.Millis
}

func newPastScript(seed uint64) *pastScript {
	s := &pastScript{script: newScript(seed), past: pasts[seed%uint64(len(pasts))]}
	s.end = latestLoss
	s.drawTopic()
	s.drawFailure()
	s.drawPast()
	return s
}

// drawTopic draws a topic that has Kafka's default segment configs in half of the stories.
func (s *pastScript) drawTopic() {
	s.retention = judges.Defaults.Retention
	if s.oneIn(2) {
		s.retention = s.duration(6*sim.Hour, judges.Defaults.Retention)
	}
	s.describe("topic orders partitions=%d retention.ms=%s", 1+s.random.IntN(2), judges.Clock(s.retention))
	s.rate = s.logBetween(1, 20)
	s.drawDailyTraffic(s.rate)

	s.segment = min(judges.Defaults.Segment, wholeTicks(1000*float64(model.DefaultSettings().SegmentBytes)/(s.rate*sim.RecordBytes)))
	if s.past == confirmedEarly {
		// Segments roll by time until the records grow, and by size from then on.
		s.segment = min(s.segment/2, s.duration(s.retention/8, s.retention/4))
		s.describe("topic orders segment.ms=%s segment.bytes=%.0f", judges.Clock(s.segment), 1.5*judges.Seconds(s.segment)*s.rate*sim.RecordBytes)
	} else if s.oneIn(2) {
		s.segment = min(s.segment, s.duration(s.retention/20, s.retention))
		s.describe("topic orders %s", s.drawSegmentConfig(s.segment))
	}
	s.describe("group billing orders latest")
	s.describe("read billing 1000")
	s.describe("group steady orders")
	s.describe("read steady 1000")
}

// drawSegmentConfig returns the configs under which a segment rolls after about that time, by time or by size.
func (s *pastScript) drawSegmentConfig(length model.Millis) string {
	if s.past == jittered || s.past != recordSize && s.oneIn(2) {
		return "segment.bytes=1GiB segment.ms=" + judges.Clock(length)
	}
	return fmt.Sprintf("segment.ms=7d segment.bytes=%.0f", min(1<<30, judges.Seconds(length)*s.rate*sim.RecordBytes))
}

// drawFailure makes the page due when the exporter is an hour to ten days old. With a plain past, it is ten days old.
func (s *pastScript) drawFailure() {
	age := s.duration(sim.Hour, 10*sim.Day)
	if s.past == plainPast {
		age = 10 * sim.Day
	} else if s.past == confirmedEarly {
		age = s.moment(3*s.segment/2, s.retention*6/10)
	}
	s.failsAt = wholeTicks(float64(watchedFrom + age + judges.PageThreshold(s.retention) - s.retention))
	offsetsOutlastRecords := s.retention+s.segment < 4*sim.Day
	switch {
	case s.oneIn(5):
		s.failure = slowsDown
		s.add(s.failsAt, "read billing %.3f", s.rate*s.between(0.05, 0.15))
	case offsetsOutlastRecords && s.oneIn(2):
		s.failure = stops
		s.add(s.failsAt, "stop billing")
	default:
		s.failure = stalls
		s.add(s.failsAt, "read billing 0")
	}
}

// drawPast draws an event whose records may still be in the log when the exporter starts.
func (s *pastScript) drawPast() {
	from := watchedFrom - s.retention - s.segment
	at := s.moment(from, watchedFrom-sim.Minute)
	switch s.past {
	case plainPast:
	case recordSize:
		s.add(at, "topic orders size=%.0f", sim.RecordBytes*s.logBetween(0.2, 3))
	case confirmedEarly:
		s.add(s.moment(s.failsAt-s.segment/4, s.failsAt), "topic orders size=%.0f", sim.RecordBytes*s.between(2.5, 4))
	case segmentConfig:
		s.add(at, "topic orders %s", s.drawSegmentConfig(s.duration(s.retention/20, judges.Defaults.Segment)))
	case purged:
		s.add(s.moment(from, min(watchedFrom, s.failsAt)-sim.Minute), "purge orders")
	case jittered:
		s.add(0, "topic orders segment.ms=%s", judges.Clock(s.segment))
		s.add(0, "topic orders segment.jitter.ms=%s", judges.Clock(s.duration(s.segment/10, s.segment)))
		s.add(s.moment(from, s.failsAt+s.retention), "failover orders")
	case reassigned:
		s.add(at, "reassign orders")
		s.add(s.moment(at, s.failsAt+s.retention), "%s orders", s.oneOf("failover", "reassign"))
	}
}
