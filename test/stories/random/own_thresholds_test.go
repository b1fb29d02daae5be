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

// TestOwnThresholds holds random stories with a long page threshold in the overrides file to these promises:
//
//   - A group that stops pages at that threshold, or at half of the retention if that is less.
//   - A job whose schedule is known does not page, although it uses more than half of the retention between two runs.
func TestOwnThresholds(t *testing.T) {
	judgeSeeds(t, quarterOf(60, 2), func(seed uint64) judgement {
		script := newOwnThresholdsScript(seed)
		s := player.New()
		billing, steady := follow(s, "billing", 0), follow(s, "steady", 0)
		job := follow(s, "job", script.scheduleKnownAt)
		story, err := s.Play(script.text())
		// The lead may fall short by the error of a time left.
		if least := min(script.page, script.retention/2) * 9 / 10; billing.lead() < least {
			err = errors.Join(fmt.Errorf("billing pages %s before its loss, want %s", judges.Clock(billing.lead()), judges.Clock(least)), err)
		}
		return judgement{string(stops), story, errors.Join(err, job.checkHealthy("job"), steady.checkHealthy("steady"))}
	})
}

type ownThresholdsScript struct {
	script
	retention, page, scheduleKnownAt model.Millis
}

func newOwnThresholdsScript(seed uint64) *ownThresholdsScript {
	s := &ownThresholdsScript{script: newScript(seed)}
	s.retention = s.duration(6*sim.Hour, 5*sim.Day)
	s.page = s.duration(s.retention/4, s.retention)
	segment := s.duration(s.retention/24, s.retention/4)
	period := s.moment(s.retention*55/100, s.retention*75/100)
	s.scheduleKnownAt = 3*period + sim.Hour
	stopsAt := s.scheduleKnownAt + s.moment(sim.Hour, period)
	s.end = stopsAt + s.retention + segment + 2*judges.Defaults.Check

	if s.oneIn(3) { // At one record of 500 bytes a second, this keeps as much.
		s.describe("topic orders retention.ms=30d retention.bytes=%d segment.bytes=%d", s.retention/2, segment/2)
	} else {
		s.describe("topic orders retention.ms=%s segment.ms=%s", judges.Clock(s.retention), judges.Clock(segment))
	}
	s.describe("overrides [{topic: orders, warn: %s, page: %s, required: %s}]", judges.Clock(s.retention), judges.Clock(s.page), s.oneOf("true", "null"))
	s.describe("poll 2m")
	if s.oneIn(2) {
		s.describe("large")
	}
	s.describe("group billing orders")
	s.describe("group steady orders %s", s.drawKind())
	s.describe("group job orders %s", s.oneOf("", "kip848", "assign"))
	s.add(0, "batch job %s", judges.Clock(period))
	s.add(stopsAt, "stop billing")
	return s
}
