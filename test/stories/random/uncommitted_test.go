package random

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// TestQuietPartitions lets records arrive on partitions where no group has committed. The truth check requires all that the
// groups miss on their accounts. The running group gets no alert or range, and only a required one pages for a range in doubt.
func TestQuietPartitions(t *testing.T) {
	judgeSeeds(t, quarterOf(300, 2, 136, 263, 282), func(seed uint64) judgement {
		s := player.New()
		s.Exporter.FiguresUnchecked = true // The check of a count knows no skip that is only listed, or has no commit yet.
		s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
			if err := errors.Join(checkRunningGroupIsQuiet(s, r), checkNoPageForDoubt(s, r)); err != nil {
				s.Out.Fail(fmt.Errorf("at %s, %w", judges.Clock(s.Elapsed()), err))
			}
		})
		story, err := s.Play(newUncommittedScript(seed, "").text())
		if !slices.ContainsFunc(s.Consumers, func(c *sim.Consumer) bool { return c.Missed > 0 }) {
			return judgement{story: story, err: err}
		}
		return judgement{"missed records", story, err}
	})
}

func checkRunningGroupIsQuiet(s *player.Story, r *engine.Result) error {
	// Records that wait for minutes behind a deleted marker look like a restart, on any partition with an offset.
	c := s.Consumer("running", "orders")
	hasDeleted := func(p *sim.Partition) bool { return p.Log.Start() > 0 }
	if c.Topic.Transactional && c.CommitEvery > 5*sim.Minute && slices.ContainsFunc(c.Topic.Partitions[1:], hasDeleted) {
		return nil
	}
	if v := player.VerdictOf(r, "running"); v.Severity == alertconfig.Warning || v.Severity == alertconfig.Critical {
		return errors.New("the running group has an alert")
	}
	if slices.ContainsFunc(r.Report.Losses, func(loss losses.Record) bool { return loss.Group == "running" }) {
		return errors.New("the running group has a range")
	}
	return nil
}

// checkNoPageForDoubt allows a page for a loss only to a required group, and to one that has truly missed records which are now
// deleted or counted as skipped.
func checkNoPageForDoubt(s *player.Story, r *engine.Result) error {
	for _, v := range r.Verdicts {
		c := s.Consumer(v.Group, v.Topic)
		if c == nil || !v.FreshLoss || s.IsDeclaredRequired(c) {
			continue
		}
		missedDeleted := c.PassedDeleted > 0 || c.IsOutOfRange() || c.Missed > 0 && hasDeletedRange(r, v.Group)
		if !missedDeleted && !hasCountedSkip(r, v.Group) {
			return fmt.Errorf("%s pages for a range in doubt", v.Group)
		}
	}
	return nil
}

func hasDeletedRange(r *engine.Result, group string) bool {
	return slices.ContainsFunc(r.Report.Losses, func(loss losses.Record) bool { return loss.Group == group && loss.Deleted.Len() > 0 })
}

func hasCountedSkip(r *engine.Result, group string) bool {
	return slices.ContainsFunc(r.Report.Losses, func(loss losses.Record) bool {
		return loss.Group == group && loss.Skipped.Len() > 0 && !loss.MaybeRead
	})
}

// TestOverrideForEarliest plays each story without and with auto_offset_reset: earliest for all groups. A group that truly has it
// then gets no alert about a range in doubt, and the alerts about an expiry stay as they are. For the other groups the override
// is wrong, and the truth check still requires what they miss on their accounts.
func TestOverrideForEarliest(t *testing.T) {
	judgeSeeds(t, quarterOf(120, 2, 7015), func(seed uint64) judgement {
		plain, stated := playForSkipsAndExpiries(seed, ""), playForSkipsAndExpiries(seed, "{group: '.*', auto_offset_reset: earliest}")
		err := errors.Join(plain.err, stated.err)
		if len(stated.doubted) > 0 {
			err = errors.Join(err, fmt.Errorf("despite the override, %s has an alert about a range in doubt", stated.doubted[0]))
		}
		for _, at := range slices.Sorted(maps.Keys(plain.expiries)) {
			if severity, found := stated.expiries[at]; found && severity != plain.expiries[at] {
				err = errors.Join(err, fmt.Errorf("the alert about an expiry of %s changes from %q to %q", at, plain.expiries[at], severity))
				break
			}
		}
		promise := "no alert to remove"
		if len(plain.doubted) > 0 {
			promise = "an alert about a range in doubt"
		}
		return judgement{promise, stated.story, err}
	})
}

// skipsAndExpiries is what a story has alerted of.
type skipsAndExpiries struct {
	story string
	err   error
	// doubted names each group with earliest that had an alert about a skip, outside the exceptions of the override.
	doubted []string
	// expiries has the severity of the alert about an expiry, by stopped group and poll. It leaves out the polls with a loss,
	// whose alert replaces that one.
	expiries map[string]verdict.Severity
}

func playForSkipsAndExpiries(seed uint64, override string) (out skipsAndExpiries) {
	s := player.New()
	out.expiries = map[string]verdict.Severity{}
	s.Exporter.FiguresUnchecked = true
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		for _, c := range s.Consumers {
			v := player.VerdictOf(r, c.Group)
			isOfSkip := func(a verdict.Alert) bool { return a.Reason == "skipped" }
			if !c.Latest && slices.ContainsFunc(v.Alerts, isOfSkip) && !hasUnexplainedSkip(r, c.Group) && !slices.Contains(out.doubted, c.Group) {
				out.doubted = append(out.doubted, c.Group)
			}
			if c.Running || slices.ContainsFunc(v.Alerts, func(a verdict.Alert) bool { return a.Name == verdict.RecordsLost }) {
				continue
			}
			var severity verdict.Severity
			if i := slices.IndexFunc(v.Alerts, isOfExpiry); i >= 0 {
				severity = v.Alerts[i].Severity
			}
			out.expiries[c.Group+" at "+judges.Clock(s.Elapsed())] = severity
		}
	})
	out.story, out.err = s.Play(newUncommittedScript(seed, override).text())
	return out
}

func isOfExpiry(a verdict.Alert) bool {
	return a.Decision.Risk == verdict.OffsetsExpire || a.Decision.Risk == verdict.OffsetsExpired
}

func hasUnexplainedSkip(r *engine.Result, group string) bool {
	return hasCountedSkip(r, group) || slices.ContainsFunc(r.Report.Losses, func(loss losses.Record) bool {
		return loss.Group == group && loss.Unwatched && loss.Deleted.Len() > 0
	})
}

// newUncommittedScript draws a topic with one busy partition and some quiet ones, under a running, a stopped, an autoscaled
// and a periodic group. They all commit only where they have read. override is an entry for the overrides, or empty.
func newUncommittedScript(seed uint64, override string) *script {
	s := new(newScript(seed))
	retention := []model.Millis{judges.Defaults.Retention, s.duration(12*sim.Hour, sim.Day)}[s.random.IntN(2)]
	stopsAt := s.moment(sim.Hour, 2*sim.Hour)
	returnsAt := stopsAt + s.duration(10*sim.Minute, 3*sim.Day)
	s.end = returnsAt + 6*sim.Hour
	quiet := 1 + s.random.IntN(3)
	s.describe("poll %s", s.oneOf("30s", "30s", "2m"))
	s.describe("offsets.retention %s", s.oneOf("7d", "7d", "1d"))
	s.describe("topic orders partitions=%d rate=0 retention.ms=%s segment.ms=%s %s", 1+quiet, judges.Clock(retention), s.oneOf("1h", "7d"), s.oneOf("", "", "transactional"))
	s.describe("hot orders 0 %.2f", s.logBetween(0.2, 3))
	required := s.oneOf("stopped", "autoscaled", "periodic", "running", "nobody", "nobody", "nobody", "nobody")
	s.describe("overrides [{group: %s, required: true}, %s]", required, override)
	addGroup := func(name string) {
		s.describe("group %s orders lazy %s %s %s", name, s.oneOf("latest", "latest", "earliest"), s.oneOf("", "", "kip848"), s.oneOf("", "", "noepoch"))
	}

	addGroup("running")
	s.describe("commit running %s", s.oneOf("10s", "1m", "5m", "20m"))
	s.describe("read running 1000")

	addGroup("stopped")
	s.add(stopsAt, "stop stopped")
	s.add(returnsAt, "read stopped %.0f", s.logBetween(20, 5000))

	addGroup("periodic")
	for at, period := sim.Minute, s.duration(20*sim.Minute, 2*sim.Hour); at < s.end; at += period {
		s.add(at, "read periodic 500")
		s.add(at+3*sim.Minute, "stop periodic")
	}

	// It wakes soon after each burst, and otherwise every few hours. A record on each partition then lets it commit.
	addGroup("autoscaled")
	wake := func(at model.Millis) {
		s.add(at, "read autoscaled 1000")
		s.add(at+10*sim.Minute, "stop autoscaled")
	}
	for at := sim.Minute; at < s.end; at += 3 * sim.Hour {
		wake(at)
	}
	for partition := 1; partition <= quiet; partition++ {
		burstAt := s.moment(stopsAt, returnsAt)
		s.add(burstAt, "produce orders %d %.0f", partition, s.logBetween(3, 5000))
		wakesAt := burstAt + s.duration(judges.Defaults.Tick, 5*sim.Minute)
		wake(wakesAt)
		s.add(wakesAt+s.duration(judges.Defaults.Tick, 8*sim.Minute), "produce orders %d 1", partition)
		s.add(returnsAt+s.duration(sim.Minute, 4*sim.Hour), "produce orders %d %.0f", partition, s.logBetween(1, 50))
	}
	if s.oneIn(3) {
		s.add(s.moment(sim.Hour, s.end), "exporter restart")
	}
	return s
}
