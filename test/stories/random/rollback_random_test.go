package random

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// TestRandomRollbacks runs rollback --execute after an incident of billing, beside other groups, and compares the next day with
// a twin without it. No group stops or rewinds after the command has begun, so each must read all that its twin reads. A third
// of the stories have only groups that keep up, and nine in ten of those must have all their topics restored.
func TestRandomRollbacks(t *testing.T) {
	var calm, restored atomic.Int64
	judgeSeeds(t, seeds{quick: 2, long: 200, all: 200}, func(seed uint64) judgement {
		script := newRollbackScript(seed)
		j, restoredAll := judgeRollback(script)
		if script.keepsUp {
			calm.Add(1)
			if restoredAll {
				restored.Add(1)
			} else {
				t.Logf("seed %d is not restored:\n%s", seed, j.story)
			}
		}
		return j
	})
	t.Logf("%d of %d incidents whose groups all keep up were restored whole", restored.Load(), calm.Load())
	if playsFixedSeeds() && 10*restored.Load() < 9*calm.Load() {
		t.Error("that is less than nine in ten")
	}
}

// judgeRollback plays a story, and reports whether all its topics have their first config again.
func judgeRollback(script *rollbackScript) (j judgement, restoredAll bool) {
	play := func(text string) (*player.Story, string, error) {
		s := player.New()
		s.Exporter.AlertsUnchecked, s.Out.OmitsMessages = true, true
		_, err := s.Play(text)
		return s, strings.Join(s.Out.Lines, "\n"), err
	}
	withoutRollback := script.text()
	script.add(script.rollbackAt, "rollback %s", script.oneOf("billing", "--all"))
	s, text, err := play(script.text())
	if err != nil || len(s.Rollbacks) != 1 {
		return judgement{"unfinished", text, fmt.Errorf("%d rollbacks have ended: %w", len(s.Rollbacks), err)}, false
	}
	isDone := func(o rollback.Outcome) bool { return o.Status == execute.Done }
	if !slices.ContainsFunc(s.Rollbacks[0].Topics, isDone) {
		return judgement{"refused", text, nil}, false
	}
	isRaised := func(t *sim.Topic) bool { return !maps.Equal(t.Config().Overrides, script.firstOverrides[t.Name]) }
	j, restoredAll = judgement{"restored", text, nil}, !slices.ContainsFunc(s.Topics, isRaised)
	hasMissed := func(c *sim.Consumer) bool { return judges.RecordsGone(c) > 0 }
	if !slices.ContainsFunc(s.Consumers, hasMissed) {
		return j, restoredAll
	}
	twin, _, err := play(withoutRollback)
	if j.err = err; err == nil {
		j.err = compareReads(s, twin)
	}
	return j, restoredAll
}

// compareReads requires that no record is deleted unread which the same consumer of the twin has read.
func compareReads(s, twin *player.Story) error {
	for n, c := range s.Consumers {
		other := twin.Consumers[n]
		for i := range min(len(c.Offsets), len(other.Offsets)) {
			p := c.Topic.Partitions[i]
			to := min(other.Offsets[i], p.Log.Start())
			if missed := c.NeverRead(i, 0, to) - other.NeverRead(i, 0, to); missed > 0 {
				return fmt.Errorf("%s misses %d records of %v that it reads without the rollback", c.Group, missed, p.Key)
			}
		}
	}
	return nil
}

// rollbackScript is a random incident of billing, which ends a day after the time for its rollback.
type rollbackScript struct {
	script

	// kept is for how long each topic keeps its records at first.
	kept           model.Millis
	rates          []float64
	firstOverrides map[string]sim.Overrides
	// billing reads again at curedAt.
	curedAt, rollbackAt model.Millis
	keepsUp             bool
	hidden              []string
}

func newRollbackScript(seed uint64) *rollbackScript {
	s := &rollbackScript{script: newScript(seed), firstOverrides: map[string]sim.Overrides{}, keepsUp: seed%3 == 0}
	s.kept = s.duration(2*sim.Hour, 10*sim.Hour)
	s.describe("disks")
	for i := range 1 + s.random.IntN(3) {
		s.drawTopic(fmt.Sprint("t", i))
	}
	failsAt := s.moment(s.kept, s.kept*3/2)
	raisedAt := failsAt + s.moment(s.kept*7/10, s.kept*9/10)
	s.curedAt = raisedAt + s.moment(5*sim.Minute, s.kept/2)
	s.add(failsAt, "%s", s.oneOf("stop billing", "read billing 0"))
	s.add(raisedAt, "recover billing")
	s.add(s.curedAt, "read billing 100")

	// The exporter calls a rollback safe a quarter of an hour after billing has caught up. Some stories with trouble try sooner.
	s.rollbackAt = s.curedAt + s.moment(40*sim.Minute, 3*sim.Hour)
	if !s.keepsUp && s.oneIn(4) {
		s.rollbackAt = s.moment(raisedAt, s.curedAt+40*sim.Minute)
	}
	for i := range 1 + s.random.IntN(3) {
		s.drawGroup(fmt.Sprint("g", i), i == 0 && !s.keepsUp)
	}
	if len(s.hidden) > 0 {
		s.describe("hide %s", strings.Join(s.hidden, " "))
	}
	if s.oneIn(4) {
		s.add(s.moment(raisedAt+5*sim.Minute, max(raisedAt+5*sim.Minute, s.rollbackAt-sim.Minute)), "exporter restart")
	}
	s.add(s.rollbackAt+15*sim.Minute, "exporter stop") // Its polls would take most of the test's time.
	s.end = s.rollbackAt + sim.Day + 15*sim.Minute
	return s
}

func (s *rollbackScript) drawTopic(name string) {
	rate, segment := s.logBetween(0.3, 2), s.duration(s.kept/20, s.kept/4)
	limits := fmt.Sprintf("retention.ms=%s segment.ms=%s", judges.Clock(s.kept), judges.Clock(segment))
	s.firstOverrides[name] = sim.Overrides{"retention.ms": int64(s.kept)}
	if s.oneIn(4) {
		bytesIn := func(d model.Millis) int64 { return int64(rate * judges.Seconds(d) * sim.RecordBytes) }
		limits = fmt.Sprintf("retention.bytes=%d segment.bytes=%d", bytesIn(s.kept), bytesIn(segment))
		s.firstOverrides[name] = sim.Overrides{"retention.bytes": bytesIn(s.kept)}
	}
	s.add(0, "topic %s partitions=%d rate=%.2f %s", name, 1+s.random.IntN(2), rate, limits)
	s.add(0, "group billing %s", name)
	s.rates = append(s.rates, rate)
}

// drawGroup adds a group on one topic. If it has trouble, that begins between seconds and hours before the rollback.
func (s *rollbackScript) drawGroup(name string, hasTrouble bool) {
	topic := s.random.IntN(len(s.rates))
	if !hasTrouble && s.oneIn(4) {
		s.add(0, "group %s t%d", name, topic)
		s.add(0, "batch %s %s", name, judges.Clock(s.duration(20*sim.Minute, s.kept/4)))
		return
	}
	s.add(0, "group %s t%d %s", name, topic, s.drawKind())
	commitsEvery := []model.Millis{10 * sim.Second, 10 * sim.Second, sim.Minute, 5 * sim.Minute}[s.random.IntN(4)]
	s.add(0, "commit %s %s", name, judges.Clock(commitsEvery))
	if !hasTrouble {
		return
	}
	// A simulated consumer that slows down still makes its next commit at its old speed. That must come before the rollback.
	at := s.rollbackAt - commitsEvery - s.duration(10*sim.Second, s.kept)
	backAt := s.rollbackAt + s.duration(sim.Minute, 23*sim.Hour)
	if s.oneIn(4) {
		s.hidden = append(s.hidden, name)
	}
	switch s.oneOf("stops", "stalls", "lags", "replays", "is replayed later", "has recovered") {
	case "stops":
		s.add(at, "stop %s", name)
	case "stalls":
		s.add(at, "read %s 0", name)
	case "lags":
		s.add(at, "read %s %.3f", name, s.between(0.05, 0.95)*s.rates[topic])
	case "replays":
		s.add(at, "replay %s", name)
		s.add(at, "read %s %.3f", name, s.logBetween(0.5, 20)*s.rates[topic])
	case "is replayed later":
		s.add(at, "replay %s", name)
	case "has recovered":
		s.add(at-s.duration(sim.Minute, s.kept/2), "stop %s", name)
		s.add(at, "read %s %.3f", name, s.logBetween(1.05, 20)*s.rates[topic])
	}
	s.add(backAt, "read %s 100", name)
}
