package random

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// TestShortRetentions holds random stories on topics that keep 20 minutes to 3 hours to these promises:
//
//   - A group that stops pages 25 minutes before its loss, or the retention less 12 minutes if that is less.
//   - No group pages that is deployed for six minutes, or that runs four times within the retention.
func TestShortRetentions(t *testing.T) {
	judgeSeeds(t, quarterOf(100, 6), func(seed uint64) judgement {
		script := newShortScript(seed)
		s := player.New()
		// Just after such a consumer stops, its message has the mean rate of less than a poll interval, which the truth check lacks.
		s.Exporter.FiguresUnchecked = strings.Contains(script.text(), "importer imports assign")
		billing, healthy := follow(s, "billing", 0), followHealthyGroups(s)
		s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
			if verdict.SeverityOf(r.Verdicts, "importer", "imports") == alertconfig.Critical {
				s.Out.Fail(fmt.Errorf("a deploy with old timestamps pages at %s", judges.Clock(s.Elapsed())))
			}
		})
		story, err := s.Play(script.text())
		t.Logf("seed %d: retention %s, page %s before the loss", seed, judges.Clock(script.retention), judges.Clock(billing.lead()))
		if least := min(25*sim.Minute, script.retention-12*sim.Minute); billing.lead() < least {
			err = errors.Join(fmt.Errorf("billing pages %s before its loss, want %s", judges.Clock(billing.lead()), judges.Clock(least)), err)
		}
		return judgement{string(script.failure), story, errors.Join(err, checkHealthyGroups(healthy))}
	})
}

// shortScript is a random story in which billing stops beside healthy groups. The topic imports has old timestamps.
type shortScript struct {
	script
	retention model.Millis
	failure   failure
}

func newShortScript(seed uint64) *shortScript {
	s := &shortScript{script: newScript(seed)}
	s.retention = s.duration(20*sim.Minute, 3*sim.Hour)
	segment := s.duration(s.retention/10, s.retention)
	failsAt := s.duration(sim.Hour, 12*sim.Hour)
	s.end = failsAt + s.retention + segment + 2*judges.Defaults.Check

	configs := fmt.Sprintf("retention.ms=%s segment.ms=%s", judges.Clock(s.retention), judges.Clock(segment))
	s.describe("topic orders partitions=%d %s", 1+s.random.IntN(3), configs)
	s.drawDailyTraffic(s.logBetween(0.5, 3))
	// A deploy leaves these records more than a sixth of the retention, at which any stopped group pages.
	s.describe("topic imports delay=%s %s", judges.Clock(s.moment(s.retention/4, s.retention*5/6-8*sim.Minute)), configs)

	s.describe("group billing orders latest %s", s.drawKind())
	if s.oneIn(3) {
		s.failure = stalls
		s.add(failsAt, "read billing 0")
	} else {
		s.failure = stops
		s.add(failsAt, "stop billing")
	}

	s.describe("group steady orders %s", s.drawKind())
	s.describe("commit steady %s", s.oneOf("10s", "1m"))
	s.describe("group scheduled orders %s", s.oneOf("", "kip848", "assign"))
	s.add(0, "batch scheduled %s", judges.Clock(wholeTicks(float64(s.retention/4))))
	s.drawDeploys("deployed", "orders")
	s.drawDeploys("importer", "imports")
	return s
}

// drawDeploys adds a group that stops for six minutes now and then.
func (s *shortScript) drawDeploys(group, topic string) {
	s.describe("group %s %s %s", group, topic, s.drawKind())
	for at := s.moment(sim.Minute, sim.Hour); at < s.end; at += s.moment(20*sim.Minute, 2*sim.Hour) {
		s.add(at, "stop %s", group)
		s.add(at+6*sim.Minute, "read %s 20", group)
	}
}
