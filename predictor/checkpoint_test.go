package predictor_test

import (
	"reflect"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/checkpoint"
)

// restart replaces the predictor with one restored from its checkpoint, and returns the checkpoint.
func (s *fixture) restart() predictor.Saved {
	saved := s.pred.Save()
	s.pred = predictor.New(predictor.Config{Poll: s.poll})
	s.pred.Restore(saved)
	return saved
}

// The counter and the loss time are restored, and deletions during the downtime are added.
func TestLossesSurviveARestart(t *testing.T) {
	s := fastPollFixture(t, settings(hour, -1, 5*minute))
	s.groups["g"] = &fakeGroup{state: "Empty", proto: "consumer", committed: 2000}
	s.pollRange(0, 100*minute, func(now model.Millis) { s.retain(now, hour) })
	before := s.forecast("g")
	if before.Losses.Lost == 0 {
		t.Fatal("nothing was lost")
	}
	counted := s.start
	s.restart()
	s.pollRange(130*minute, 131*minute, func(now model.Millis) { s.retain(now, hour) })
	after := s.forecast("g")
	after.wantState(forecast.Lost)
	if want := before.Losses.Lost + int64(s.start-counted); after.Losses.Lost != want {
		t.Errorf("%d offsets are lost after the restart, want %d", after.Losses.Lost, want)
	}
	if after.AtItsRate.At != before.AtItsRate.At {
		t.Errorf("lost since %v after the restart, %v before it", after.AtItsRate.At, before.AtItsRate.At)
	}
}

func TestLastLossTimeSurvivesARestart(t *testing.T) {
	s := fastPollFixture(t, settings(hour, -1, 5*minute))
	s.groups["g"] = &fakeGroup{state: "Empty", proto: "consumer", committed: 2000}
	s.pollRange(0, 100*minute, func(now model.Millis) { s.retain(now, hour) })
	before := s.forecast("g")
	if !before.Losses.Last.IsKnown() {
		t.Fatal("nothing was lost")
	}
	s.groups["g"].committed = s.end
	s.restart()
	s.pollAt(130 * minute)
	if after := s.forecast("g"); after.Losses.Last != before.Losses.Last || after.Losses.Lost != before.Losses.Lost {
		t.Errorf("%d offsets, the last of them at %v, after the restart; %d at %v before it", after.Losses.Lost, after.Losses.Last, before.Losses.Lost, before.Losses.Last)
	}
}

// The unread records of the old topic are lost.
func TestTopicRecreatedDuringARestart(t *testing.T) {
	s := fastPollFixture(t, settings(hour, -1, 5*minute))
	s.groups["g"] = &fakeGroup{state: "Empty", proto: "consumer", committed: 1000}
	s.pollRange(0, 30*minute, func(now model.Millis) { s.retain(now, hour) })
	s.restart()
	s.id, s.start, s.end = model.TopicID{2}, 0, 10
	s.pollAt(31 * minute)
	if got := s.forecast("g").Losses.Lost; got != 800 {
		t.Errorf("%d offsets are lost with the old topic, want 800", got)
	}
}

// At the first poll, a stalled group is still stalled and a progressing group has a forecast.
func TestStatesSurviveARestart(t *testing.T) {
	s := fastPollFixture(t, settings(hour, -1, 5*minute))
	slow, still := &fakeGroup{state: "Stable", proto: "consumer"}, &fakeGroup{state: "Stable", proto: "consumer"}
	s.groups["slow"], s.groups["still"] = slow, still
	advance := func(now model.Millis) {
		s.retain(now, hour)
		slow.committed = model.Offset(now / second / 2)
		still.committed = min(slow.committed, 600)
	}
	s.pollRange(0, 50*minute, advance)
	before := s.forecast("slow")
	s.restart()
	advance(52 * minute)
	s.pollAt(52 * minute)
	s.forecast("slow").wantState(forecast.Progressing)
	s.forecast("still").wantState(forecast.Stalled)
	was, _ := before.AtItsRate.At.Get()
	if is, ok := s.forecast("slow").AtItsRate.At.Get(); !ok || max(is.Sub(was), was.Sub(is)) > 10*minute {
		t.Errorf("slow loses its next records at %v after the restart, %v before it", s.forecast("slow").AtItsRate.At, before.AtItsRate.At)
	}
}

// The batch schedule need not be learned again.
func TestJobsSurviveARestart(t *testing.T) {
	s := fastPollFixture(t, settings(day, -1, hour))
	s.poll = minute
	s.pred = predictor.New(predictor.Config{Poll: s.poll})
	job := &fakeGroup{state: "Empty", proto: ""}
	s.groups["job"] = job
	advance := func(now model.Millis) {
		s.retain(now, day)
		if now%(4*hour) < 10*minute {
			job.committed = s.end - model.Offset((10*minute-now%(4*hour))/second)*24
			job.committed = max(job.committed, 0)
		}
	}
	s.pollRange(0, 25*hour, advance)
	s.forecast("job").wantState(forecast.Batch)
	s.restart()
	s.pollRange(25*hour+5*minute, 26*hour, advance)
	s.forecast("job").wantState(forecast.Batch)
}

// A coordinator that is unavailable after a restart must not cost its groups their saved state.
func TestCheckpointKeepsGroupsNotYetSeen(t *testing.T) {
	s := fastPollFixture(t, settings(hour, -1, 5*minute))
	s.groups["g"] = &fakeGroup{state: "Empty", proto: "consumer", committed: 2000}
	s.pollRange(0, 100*minute, func(now model.Millis) { s.retain(now, hour) })
	lost := s.forecast("g").Losses.Lost
	s.restart()
	s.groups["g"].unlisted = true
	s.pollRange(101*minute, 105*minute, func(now model.Millis) { s.retain(now, hour) })
	s.restart()
	s.groups["g"].unlisted = false
	s.pollAt(106 * minute)
	if got := s.forecast("g").Losses.Lost; got < lost {
		t.Errorf("%d offsets are lost, %d before", got, lost)
	}
}

func TestCheckpointRoundTrip(t *testing.T) {
	s := fastPollFixture(t, settings(hour, -1, 5*minute))
	s.groups["g"] = &fakeGroup{state: "Stable", proto: "consumer"}
	s.pollRange(0, 3*hour, func(now model.Millis) {
		s.retain(now, hour)
		s.groups["g"].committed = s.end * 3 / 4
	})
	saved := s.pred.Save()
	if len(saved.Partitions) != 1 || len(saved.Pairs) != 1 || len(saved.Groups) != 1 || len(saved.Timings) != 1 || len(saved.Errors) == 0 {
		t.Fatalf("incomplete checkpoint: %+v", saved)
	}
	s.restart()
	s.pollAt(3 * hour)
	restored := s.pred.Save()
	if !reflect.DeepEqual(saved.Errors, restored.Errors) || !reflect.DeepEqual(saved.Timings, restored.Timings) {
		t.Errorf("saved %+v %+v, restored %+v %+v", saved.Errors, saved.Timings, restored.Errors, restored.Timings)
	}
	saved.Partitions[0].Ends, restored.Partitions[0].Ends = nil, nil // downsampling twice leaves fewer points
	if !reflect.DeepEqual(saved.Partitions, restored.Partitions) {
		t.Errorf("saved %+v, restored %+v", saved.Partitions, restored.Partitions)
	}
	was, is := saved.Pairs[0], restored.Pairs[0]
	if was.Lost != is.Lost || was.Counted != is.Counted || !reflect.DeepEqual(was.Consumer.Waits, is.Consumer.Waits) || !reflect.DeepEqual(was.Consumer.Runs, is.Consumer.Runs) {
		t.Errorf("saved %+v %+v, restored %+v %+v", was, was.Consumer, is, is.Consumer)
	}
}

// Another leader epoch may mean another replica, with different segments.
func TestSegmentBaseOfAnotherEpochIsNotRestored(t *testing.T) {
	s := fastPollFixture(t, settings(hour, -1, 5*minute))
	s.pollRange(0, 2*hour, func(now model.Millis) { s.retain(now, hour) })
	if !s.pred.Save().Partitions[0].Base {
		t.Fatal("the log start after retention was not saved as a segment base")
	}
	saved := s.restart()
	s.pollAt(2 * hour)
	if !s.pred.Save().Partitions[0].Base {
		t.Error("the segment base was not restored")
	}
	saved.Partitions[0].Epoch++
	s.pred = predictor.New(predictor.Config{Poll: s.poll})
	s.pred.Restore(saved)
	s.pollAt(2 * hour)
	if s.pred.Save().Partitions[0].Base {
		t.Error("the segment base of another epoch was restored")
	}
}

func TestExpiredOffsetsAreReportedAcrossRestarts(t *testing.T) {
	for name, c := range map[string]struct{ whileDown, groupStays, releasedFile bool }{
		"before the restart":              {},
		"before the restart, group stays": {groupStays: true},
		"while down":                      {whileDown: true},
		"while down, group stays":         {whileDown: true, groupStays: true},
		"while down, file of 0.1.0":       {whileDown: true, releasedFile: true},
	} {
		t.Run(name, func(t *testing.T) {
			s, g := withUnread(t)
			g.state = "Empty"
			s.pollAfter(pollInterval)
			if c.whileDown {
				if m := s.restart(); c.releasedFile {
					m.Groups[0] = checkpoint.Group{Group: "g", Busy: m.Groups[0].Busy}
					s.pred.Restore(m)
				}
			}
			g.noCommit, g.unlisted = true, !c.groupStays
			for _, wait := range []model.Millis{8 * day, pollInterval, 23 * hour} {
				s.pollAfter(wait)
				f := s.forecast("g")
				if f.wantUnknown(forecast.ExpiredPosition); f.ExpiredUnread() != model.Known[model.Offset](900) {
					t.Errorf("%v unread, want 900", f.ExpiredUnread())
				}
				s.restart()
			}
			if s.pollAfter(2 * hour); g.unlisted {
				s.wantNoPairs()
			}
		})
	}
}

func TestGroupDeletedDuringARestartIsNeverReportedAsExpired(t *testing.T) {
	s, g := withUnread(t)
	g.unlisted = true
	for _, wait := range []model.Millis{hour, 8 * day} {
		s.restart()
		s.pollAfter(wait)
		s.wantNoPairs()
	}
}

func TestGroupThatMayStillExistIsNotReportedAsExpired(t *testing.T) {
	for name, hide := range map[string]func(*model.Snapshot){
		"coordinator down": func(s *model.Snapshot) {
			s.Problems = []model.Problem{{Stage: model.StageGroups, Class: model.ProblemDeadline, Cause: "deadline"}}
		},
		"filtered out":     func(s *model.Snapshot) { s.GroupsUnwatched = []string{"g"} },
		"in another shard": func(s *model.Snapshot) { s.Shard = model.ShardOf(50, nil) },
		"offsets not read": func(s *model.Snapshot) { s.Groups["g"] = model.Group{Name: "g", State: "Empty"} },
	} {
		t.Run(name, func(t *testing.T) {
			s, g := withUnread(t)
			s.restart()
			s.editSnapshot, g.unlisted = hide, true
			s.pollAfter(8 * day)
			s.wantNoPairs()
			s.editSnapshot, g.unlisted, g.noCommit = nil, false, true
			s.pollAfter(pollInterval)
			s.forecast("g").wantUnknown(forecast.ExpiredPosition)
		})
	}
}
