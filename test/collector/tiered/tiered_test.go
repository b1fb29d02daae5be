package tiered_test

import (
	"fmt"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// early and late are the stopped groups' offsets. The retention leaves time for several polls
// before each is deleted.
const (
	retention = 35 * time.Second
	early     = 2
	late      = 60
)

// TestTieredTopics produces and polls for a minute, then compares the forecasts with the deletions.
func TestTieredTopics(t *testing.T) {
	kafkatest.Require(t)
	c := startTiered(t)
	rec := record(t, c, map[string]map[string]string{
		"aged":       {"retention.ms": fmt.Sprint(retention.Milliseconds()), "local.retention.ms": "3000"},
		"sized":      {"retention.ms": "-1", "retention.bytes": "4000", "local.retention.bytes": "1000"},
		"kept":       {"cleanup.policy": "", "retention.ms": "12000", "local.retention.ms": "3000"},
		"kept-sized": {"cleanup.policy": "", "retention.ms": "-1", "retention.bytes": "4000", "local.retention.bytes": "1000"},
	})
	t.Run("local retention advances only the local log start", func(t *testing.T) { localStartMoves(t, rec) })
	t.Run("the active segment in breach is rolled, uploaded, then deleted locally", func(t *testing.T) { idleActive(t, c.For(t)) })
	t.Run("a group behind the local start is not lost", func(t *testing.T) { lostByLogStart(t, rec) })
	t.Run("the loss time follows retention.ms, not local.retention.ms", func(t *testing.T) { checkLossTime(t, rec) })
	t.Run("the floor holds", func(t *testing.T) { floorHolds(t, rec) })
	t.Run("retention.bytes makes sizes unreadable", func(t *testing.T) { sizesUnreadable(t, rec) })
	t.Run("the empty policy expires remote segments", func(t *testing.T) { emptyPolicy(t, rec) })
}

// localStartMoves checks that only uploaded segments leave the local disk, while the log start
// stays 0.
func localStartMoves(t *testing.T, s *recording) {
	moved := false
	for _, one := range s.polls {
		offsets := one.tiers["aged"]
		local, known := one.Partition("aged").LocalLogStart.Get()
		if offsets.local > offsets.uploaded+1 || offsets.next <= offsets.uploaded {
			t.Errorf("inconsistent offsets %+v", offsets)
		}
		if known && int64(local) > offsets.local {
			t.Errorf("the poll read local start %d, and then it was %d", local, offsets.local)
		}
		moved = moved || offsets.start == 0 && offsets.local > late && known && local > early
	}
	if !moved {
		t.Errorf("the local log start never exceeded %d while the log start was 0", late)
	}
}

// lostByLogStart requires the lost state exactly when the log start, not the local one, passes the
// group.
func lostByLogStart(t *testing.T, s *recording) {
	loss := s.loss(t, "aged", early)
	between, after := 0, 0
	for _, one := range s.polls {
		f := one.pair(t, "early", "aged")
		state, _ := f.State.Get()
		lost := state == forecast.Lost
		switch {
		case one.done.Before(loss.After):
			if one.tiers["aged"].local > early {
				between++
			}
			if lost || f.Losses.Lost != 0 {
				t.Errorf("%v before the loss: lost %t, %d offsets", loss.After.Sub(one.at), lost, f.Losses.Lost)
			}
		case one.at.After(loss.Before):
			after++
			if !lost || f.Losses.Lost == 0 {
				t.Errorf("%v after the loss: state %v, %d offsets", one.at.Sub(loss.Before), state, f.Losses.Lost)
			}
		}
	}
	if between < 10 || after == 0 {
		t.Errorf("%d polls saw the group between the starts, %d after its loss", between, after)
	}
}

// checkLossTime allows an error of 5% of the time left, plus one expiration task interval and one
// poll.
func checkLossTime(t *testing.T, s *recording) {
	for group, committed := range map[string]int64{"early": early, "late": late} {
		loss, checked := s.loss(t, "aged", committed), 0
		for _, one := range s.polls {
			f, _ := one.Pair(group, "aged") // "late" commits late
			stopped, ok := f.Stopped().Get()
			if !ok || !one.done.Before(loss.After) {
				continue
			}
			checked++
			left := loss.Before.Sub(one.at)
			allowed := left/20 + task + poll
			if off := outside(timeOf(stopped), loss); off > allowed {
				t.Errorf("%s: %v before the loss, the error is %v, want at most %v", group, left, off, allowed)
			}
		}
		if checked < 20 {
			t.Errorf("%s: only %d forecasts", group, checked)
		}
	}
}

// floorHolds requires that no floor is later than the loss.
func floorHolds(t *testing.T, s *recording) {
	for _, topic := range []string{"aged", "kept"} {
		loss, checked := s.loss(t, topic, early), 0
		for _, one := range s.polls {
			floor, ok := one.pair(t, "early", topic).IfStopped.Floor.Get()
			if !ok || !one.done.Before(loss.After) {
				continue
			}
			checked++
			if timeOf(floor).After(loss.Before) {
				t.Errorf("%s: floor %v, but deleted by %v", topic, timeOf(floor), loss.Before)
			}
		}
		if checked == 0 {
			t.Errorf("%s: no floor", topic)
		}
	}
}

// DescribeLogDirs counts only local segments, so forecasts that need the total size must be
// unknown.
func sizesUnreadable(t *testing.T, s *recording) {
	for _, topic := range []string{"sized", "kept-sized"} {
		loss, checked := s.loss(t, topic, early), 0
		for _, one := range s.polls {
			if !one.done.Before(loss.After) {
				continue
			}
			f := one.pair(t, "early", topic)
			lag, _ := f.Lag().Get()
			if reason, ok := f.Quality.Reason.Get(); !ok || reason != forecast.SizeUnreadable {
				t.Errorf("%s: reason %v (%t)", topic, reason, ok)
			}
			if f.AtItsRate.At.IsKnown() || f.Stopped().IsKnown() || f.IfStopped.Floor.IsKnown() || lag > 0 && f.Backlog.Used.IsKnown() {
				t.Errorf("%s: got a forecast, want unknown: %+v", topic, f)
			}
			checked++
		}
		if checked == 0 {
			t.Errorf("%s: no forecast", topic)
		}
	}
}

// emptyPolicy records what a broker does with remote segments under the empty cleanup.policy:
// the same as under delete, by time and by size.
func emptyPolicy(t *testing.T, s *recording) {
	for _, topic := range []string{"kept", "kept-sized"} {
		if moves := s.truth.Changes(kafkatest.Key{Topic: topic}); len(moves) < 5 {
			t.Errorf("%s: too few log start advances: %+v", topic, moves)
		}
	}
	loss := s.loss(t, "kept", early)
	due := s.timestamps["kept"][early].Add(12 * time.Second)
	if loss.Before.Before(due) {
		t.Errorf("offset %d was deleted by %v, before it expired at %v", early, loss.Before, due)
	}
	for _, one := range s.polls {
		f := one.pair(t, "early", "kept")
		if at, ok := f.Stopped().Get(); ok && at == model.Forever {
			t.Fatalf("no loss was forecast for a group that lost records: %+v", f)
		}
	}
}
