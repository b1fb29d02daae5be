package random

import (
	"errors"
	"fmt"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict/alertconfig"
)

// TestHealthyReplays requires that a group which reads a topic from its start, and misses nothing, gets no page by the age of
// the records. It may commit rarely, and start long after its reset. It may page if the estimated deletion is near.
func TestHealthyReplays(t *testing.T) {
	judgeSeeds(t, quarterOf(120, 2, 5007), func(seed uint64) judgement {
		script, kind := newReplayScript(seed)
		s := player.New()
		s.Out.Judge.HasUnseenPast = true
		sink := follow(s, "sink", 0)
		var pageByAge error
		s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
			for _, v := range r.Verdicts {
				if v.Group == "sink" && v.Severity == alertconfig.Critical && v.Decision.Threat.ByAge && pageByAge == nil {
					pageByAge = fmt.Errorf("the replay pages by age at %s", judges.Clock(s.Elapsed()))
				}
			}
		})
		story, err := s.Play(script.text())
		if sink.lostAt != 0 {
			return judgement{story: story, err: err}
		}
		logFirstPage(t, seed, "sink", sink)
		return judgement{kind, story, errors.Join(pageByAge, err)}
	})
}

// newReplayScript draws a topic with long segments, and a new or reset group that reads all of it within a day.
func newReplayScript(seed uint64) (s script, kind string) {
	s = newScript(seed)
	retention := judges.Defaults.Retention
	if s.oneIn(2) {
		retention = s.duration(sim.Day, judges.Defaults.Retention)
	}
	startsAt := s.moment(sim.Hour, 2*sim.Day)
	s.end = startsAt + sim.Day
	s.describe("poll 2m")
	s.describe("topic orders partitions=%d retention.ms=%s", 1+s.random.IntN(2), judges.Clock(retention))
	s.drawDailyTraffic(1)
	s.add(max(0, startsAt-s.duration(10*sim.Minute, sim.Day)), "exporter start")
	commitEvery := judges.Clock(s.duration(judges.Defaults.Tick, 30*sim.Minute))
	if kind = s.oneOf("new groups", "resets"); kind == "resets" {
		s.describe("group sink orders")
		s.describe("commit sink %s", commitEvery)
		s.add(startsAt, "replay sink")
		startsAt += s.duration(sim.Minute, sim.Hour)
	} else {
		s.add(startsAt, "group sink orders")
		s.add(startsAt, "commit sink %s", commitEvery)
	}
	s.add(startsAt, "read sink %.0f", s.logBetween(20, 200))
	return s, kind
}
