package random

import (
	"fmt"
	"slices"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict/alertconfig"
)

// TestInvalidOffsets adds partitions under stopped, periodic and running groups, beside one that begins beyond the log end. The
// truth check requires all that they miss on their accounts. A group that is not required pages only for a deletion.
func TestInvalidOffsets(t *testing.T) {
	judgeSeeds(t, quarterOf(300, 2, 54, 5032), func(seed uint64) judgement {
		s := player.New()
		s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
			for _, v := range r.Verdicts {
				c := s.Consumer(v.Group, v.Topic)
				if c != nil && v.Severity == alertconfig.Critical && !s.IsDeclaredRequired(c) && v.Group != "stopped" {
					s.Out.Fail(fmt.Errorf("at %s, %s pages", judges.Clock(s.Elapsed()), v.Group))
				}
				if c != nil && v.FreshLoss && !s.IsDeclaredRequired(c) && c.PassedDeleted == 0 && !c.IsOutOfRange() {
					s.Out.Fail(fmt.Errorf("at %s, %s pages for a range in doubt", judges.Clock(s.Elapsed()), v.Group))
				}
			}
		})
		story, err := s.Play(newInvalidScript(seed).text())
		if !slices.ContainsFunc(s.Consumers, func(c *sim.Consumer) bool { return c.Missed > 0 }) {
			return judgement{story: story, err: err}
		}
		return judgement{"missed records", story, err}
	})
}

func newInvalidScript(seed uint64) *script {
	s := new(newScript(seed))
	retention := []model.Millis{judges.Defaults.Retention, s.duration(12*sim.Hour, sim.Day)}[s.random.IntN(2)]
	addedAt := s.moment(6*sim.Hour, 8*sim.Hour)
	returnsAt := addedAt + s.duration(2*sim.Minute, 2*sim.Day)
	s.end = returnsAt + 4*sim.Hour
	partitions := 1 + s.random.IntN(2)
	s.describe("topic orders partitions=%d retention.ms=%s segment.ms=%s", partitions, judges.Clock(retention), s.oneOf("1h", "7d"))
	s.drawDailyTraffic(s.logBetween(0.2, 3))
	s.add(addedAt, "topic orders partitions=%d", partitions+1+s.random.IntN(2))
	if s.oneIn(4) {
		s.describe("overrides [{group: %s, required: true}]", s.oneOf("stopped", "periodic", "running", "migrated"))
	}
	options := func() string { return s.oneOf("latest ", "latest ", "earliest ") + s.drawKind() }

	s.describe("group stopped orders %s", options())
	s.add(s.moment(sim.Hour, addedAt), "stop stopped")
	s.add(returnsAt, "notice stopped")
	s.add(returnsAt, "read stopped %.0f", s.logBetween(20, 5000))

	s.describe("group running orders %s", options())
	s.add(addedAt+s.duration(judges.Defaults.Tick, 5*sim.Minute), "notice running")

	s.describe("group periodic orders %s", options())
	for at, period := sim.Minute, s.duration(20*sim.Minute, 2*sim.Hour); at < s.end; at += period {
		s.add(at, "notice periodic")
		s.add(at, "read periodic 500")
		s.add(at+3*sim.Minute, "stop periodic")
	}

	// The log grows past the smaller offsets before the group starts.
	migratedAt := s.moment(sim.Hour, 2*sim.Hour)
	s.add(migratedAt-sim.Hour/2, "topic moved partitions=%d", partitions)
	s.add(migratedAt, "group migrated moved beyond=%.0f %s", s.logBetween(200, 5e6), options())
	s.add(migratedAt+s.duration(5*sim.Minute, 4*sim.Hour), "read migrated %.0f", s.logBetween(20, 5000))
	if s.oneIn(2) {
		s.add(s.moment(sim.Hour, s.end), "exporter restart")
	}
	return s
}
