package random

import (
	"errors"
	"fmt"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// TestSidecarPages stops a group beside a sidecar, on retentions of an hour or more. In half of the stories, the producer ends too.
// The page must come at its threshold before the loss, and at most ten minutes earlier.
func TestSidecarPages(t *testing.T) {
	judgeSeeds(t, quarterOf(60, 2), func(seed uint64) judgement {
		script, retention, kind := newSidecarScript(seed)
		s := player.New()
		billing := follow(s, "billing", 0)
		story, err := s.Play(script.text())
		logFirstPage(t, seed, "billing", billing)
		firstPage, _ := billing.firstPage()
		lead, threshold := billing.lostAt-firstPage, max(judges.PageThreshold(retention), sim.Hour/2)
		if billing.lead() < threshold-judges.Defaults.Check || lead > threshold+10*sim.Minute {
			err = errors.Join(err, fmt.Errorf("billing pages %s before its loss, want %s", judges.Clock(lead), judges.Clock(threshold)))
		}
		return judgement{kind, story, err}
	})
}

func newSidecarScript(seed uint64) (s script, retention model.Millis, kind string) {
	s = newScript(seed)
	retention = s.duration(sim.Hour, sim.Day)
	segment := s.duration(retention/4, 2*sim.Day)
	stopsAt := s.moment(sim.Hour, sim.Hour+2*segment)
	s.end = stopsAt + segment + retention + 2*judges.Defaults.Check
	s.describe("sidecar")
	s.describe("topic orders retention.ms=%s segment.ms=%s rate=%.2f", judges.Clock(retention), judges.Clock(segment), s.logBetween(0.05, 3))
	s.describe("group billing orders")
	s.add(stopsAt, "stop billing")
	if s.oneIn(2) {
		return s, retention, "the producer goes on"
	}
	s.add(stopsAt+s.moment(10*sim.Minute, 10*sim.Minute+segment), "topic orders rate=0")
	return s, retention, "the producer ends"
}
