package random

import (
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
)

// cureScript is a random story in which the group billing fails, and which ends when an operator begins to cure it.
type cureScript struct {
	*script

	kind    string
	failsAt model.Millis
	// policy is the auto.offset.reset with which the operator starts billing.
	policy string
}

// newCureScript draws a group on at most so many topics.
func newCureScript(seed uint64, topics int) *cureScript {
	if topics == 1 {
		return newSparseCure(seed)
	}
	s := &topicsScript{script: new(newScript(seed))}
	s.draw(topics)
	return &s.cureScript
}

// topicsFor returns the number of topics for a seed. Most groups have a few, because the cost grows with that number.
func topicsFor(seed uint64) int {
	switch {
	case seed%25 == 0:
		return 200
	case seed%5 == 0:
		return 12 + int(seed%49)
	case seed%5 == 1:
		return 1
	}
	return 2 + int(seed%7)
}

// drawOverride tells the exporter the policy in half of the stories.
func (s *cureScript) drawOverride() {
	switch s.random.IntN(4) {
	case 0:
		s.describe("overrides [{group: billing, auto_offset_reset: %s}]", s.policy)
	case 1:
		s.describe("overrides [{group: billing, auto_offset_reset: %s, required: true}]", s.policy)
	}
}

// newSparseCure returns a story in which billing has an offset on only one partition of its topic.
func newSparseCure(seed uint64) *cureScript {
	sparse := newFailureScript(seed)
	s := &cureScript{script: &sparse.script, kind: "partitions without a commit", failsAt: sparse.failsAt}
	s.policy = s.oneOf("earliest", "latest")
	s.describe("disks")
	s.drawOverride()
	sparse.drawRestart()
	s.end = s.moment(s.failsAt+min(sparse.retention, sparse.offsetsRetention)/2, s.end)
	return s
}

// topicsScript is a story in which billing reads several topics with different limits. They are created at time 0, so that no
// days of their past have to be played.
type topicsScript struct {
	cureScript

	// shortest is the least time for which a topic keeps its records.
	shortest model.Millis
	topics   []cureTopic
}

type cureTopic struct {
	name string
	rate float64
}

func (s *topicsScript) draw(topics int) {
	s.shortest = s.duration(sim.Hour, 8*sim.Hour)
	if topics > 10 {
		s.shortest = s.duration(40*sim.Minute, 2*sim.Hour)
		// Polls take most of the time of a large story. Fewer make every text and plan older.
		s.describe("poll %s", judges.Clock(min(2, model.Millis(1+topics/100))*sim.Minute))
	}
	s.failsAt = 40*sim.Minute + s.moment(0, s.shortest*3/2)
	s.end = s.failsAt + s.moment(s.shortest*6/10, s.shortest*3/2)
	if s.oneIn(5) {
		s.end += s.duration(sim.Hour, 3*sim.Hour)
	}
	s.policy = s.oneOf("latest", "latest", "earliest")
	s.describe("disks")
	s.drawOverride()
	options := s.drawKind()
	for i := range topics {
		s.drawTopic(fmt.Sprint("t", i), i == 0, options)
	}
	s.add(s.failsAt-s.moment(20*sim.Minute, 40*sim.Minute), "exporter start")
	s.drawFailure()
	if s.oneIn(5) {
		s.add(s.moment(s.failsAt, s.end), "exporter restart")
	}
}

// drawTopic adds a topic and its consumer. Half of the topics lose their first record soon after the one with the shortest limit.
func (s *topicsScript) drawTopic(name string, isShortest bool, options string) {
	kept := s.shortest
	switch {
	case isShortest:
	case s.oneIn(2):
		kept = s.moment(s.shortest, s.shortest*13/10)
	default:
		kept = s.duration(s.shortest, 24*s.shortest)
	}
	rate, segment := s.logBetween(0.2, 3), s.duration(kept/20, kept/2)
	limits := fmt.Sprintf("retention.ms=%s segment.ms=%s", judges.Clock(kept), judges.Clock(segment))
	if s.oneIn(5) {
		bytesIn := func(d model.Millis) float64 { return rate * judges.Seconds(d) * sim.RecordBytes }
		limits = fmt.Sprintf("retention.bytes=%.0f segment.bytes=%.0f", bytesIn(kept), bytesIn(segment))
	}
	partitions := 1
	if s.oneIn(4) {
		partitions = 2 + s.random.IntN(2)
	}
	if hasNoCommit := partitions > 1 && strings.Contains(options, "lazy") && s.oneIn(2); hasNoCommit {
		limits += " quiet=1"
		s.add(s.moment(s.failsAt+10*sim.Minute, s.end), "produce %s 1 %.0f", name, s.logBetween(20, 2000))
	}
	s.add(0, "topic %s partitions=%d rate=%.2f %s", name, partitions, rate, limits)
	s.add(0, "group billing %s %s %s", name, s.policy, options)
	s.topics = append(s.topics, cureTopic{name, rate})
}

func (s *topicsScript) drawFailure() {
	s.kind = s.oneOf("stopped", "stopped", "stalled", "slow", "expired", "stuck past an expiry", "skipped", "protect at its cap")
	if slices.Contains([]string{"expired", "stuck past an expiry"}, s.kind) {
		s.describe("offsets.retention %s", judges.Clock(s.moment(s.shortest/2, max(s.shortest/2, s.end-s.failsAt+10*sim.Minute))))
	}
	switch s.kind {
	case "stalled", "stuck past an expiry":
		s.add(s.failsAt, "read billing 0")
	case "slow":
		share := s.between(0.05, 0.25)
		for _, t := range s.topics {
			s.add(s.failsAt, "read billing/%s %.3f", t.name, share*t.rate)
		}
	default:
		s.add(s.failsAt, "stop billing")
	}
	switch s.kind {
	case "skipped":
		s.drawPlainStart()
	case "protect at its cap":
		s.drawProtect()
	}
}

// drawPlainStart makes someone else start billing after a loss, without a reset. It may then fail again.
func (s *topicsScript) drawPlainStart() {
	at := s.failsAt + s.moment(s.shortest*3/2, 2*s.shortest)
	s.add(at, "read billing 100")
	s.end = at + s.duration(10*sim.Minute, s.shortest)
	if s.oneIn(3) {
		s.add(s.moment(at+5*sim.Minute, s.end), "stop billing")
	}
}

// drawProtect lets protect raise retention.ms to a cap, and ends the story near the first loss under that.
func (s *topicsScript) drawProtect() {
	limit := s.moment(s.shortest*14/10, 2*s.shortest)
	s.describe("policy [{topic: 't.*', group: billing, max_retention_ms: %s, max_duration: 3d}]", judges.Clock(limit))
	s.end = s.failsAt + s.moment(limit*8/10, limit*3/2)
}
