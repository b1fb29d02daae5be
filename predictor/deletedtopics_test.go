package predictor_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// withUnread returns a fixture in which group "g" has not read 900 of 1000 records.
func withUnread(t *testing.T) (*fixture, *fakeGroup) {
	s := newFixture(t, settings(30*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 1000
	g := s.addGroup("g", 100)
	s.pollRange(0, 2*minute, func(model.Millis) {})
	return s, g
}

// pollAfter polls once, d after the last poll.
func (s *fixture) pollAfter(d model.Millis) { s.pollAt(s.now.Sub(epoch) + d) }

func (s *fixture) pollWithoutTopic(after model.Millis) {
	s.t.Helper()
	s.editSnapshot = func(snap *model.Snapshot) { snap.Topics, snap.Partitions = nil, model.Partitions{} }
	s.pollAfter(after)
	s.editSnapshot = nil
	s.wantNoPairs()
}

func (s *fixture) wantNoPairs() {
	s.t.Helper()
	for _, f := range reporttest.Pairs(s.report) {
		s.t.Errorf("%v is reported with reason %v, %d lost", f.Key, f.Quality.Reason, f.Losses.Lost)
	}
}

func TestUnreadRecordsOfARecreatedTopicAreLost(t *testing.T) {
	for name, meanwhile := range map[string]func(*fixture, *fakeGroup){
		"between two polls":       func(*fixture, *fakeGroup) {},
		"absent for a poll":       func(s *fixture, _ *fakeGroup) { s.pollWithoutTopic(pollInterval) },
		"absent for hours":        func(s *fixture, _ *fakeGroup) { s.pollWithoutTopic(pollInterval); s.pollWithoutTopic(20 * hour) },
		"offsets vanish first":    func(s *fixture, _ *fakeGroup) { s.pollAfter(pollInterval); s.pollWithoutTopic(pollInterval) },
		"restart while absent":    func(s *fixture, _ *fakeGroup) { s.pollWithoutTopic(pollInterval); s.restart() },
		"while exporter is down":  func(s *fixture, _ *fakeGroup) { s.restart() },
		"group removed meanwhile": func(s *fixture, g *fakeGroup) { g.unlisted = true; s.pollWithoutTopic(pollInterval) },
		"group commits at once":   func(s *fixture, g *fakeGroup) { s.pollWithoutTopic(pollInterval); g.noCommit, g.committed = false, 5 },
	} {
		t.Run(name, func(t *testing.T) {
			s, g := withUnread(t)
			g.noCommit = true
			meanwhile(s, g)
			s.id, s.end = model.TopicID{2}, 200
			s.pollAfter(pollInterval)
			counted := model.Known(s.now)
			for range 2 {
				s.pollAfter(pollInterval)
				if f := s.forecast("g"); f.Losses.Lost != 900 || f.Losses.Last != counted || f.Position.HasExpired() || f.Status.Retired() {
					t.Errorf("%d lost at %v, expired %v, %v; want 900 at %v", f.Losses.Lost, f.Losses.Last, f.ExpiredUnread(), f.Status, counted)
				}
				s.restart()
			}
			g.noCommit, g.unlisted, g.committed = false, false, 100
			s.pollAfter(pollInterval)
			s.forecast("g").wantLagAndLost(100, 900)
			if l := s.report.Losses; len(l) != 1 || l[0].Deleted.From != 100 || l[0].Deleted.To != 1000 {
				t.Errorf("loss records %+v, want one of [100, 1000)", l)
			}
		})
	}
}

func TestRecreatedTopicWithoutALoss(t *testing.T) {
	for name, before := range map[string]func(*fixture, *fakeGroup){
		"all was read":              func(s *fixture, g *fakeGroup) { g.committed = 1000; s.pollAfter(pollInterval) },
		"group deleted first":       func(s *fixture, g *fakeGroup) { g.unlisted = true; s.pollAfter(pollInterval) },
		"offsets deleted hours ago": func(s *fixture, g *fakeGroup) { g.noCommit = true; s.pollAfter(pollInterval); s.pollAfter(2 * hour) },
		"name reused after two days": func(s *fixture, g *fakeGroup) {
			g.noCommit = true
			s.pollWithoutTopic(pollInterval)
			s.pollWithoutTopic(2 * day)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, g := withUnread(t)
			before(s, g)
			g.noCommit = true
			s.pollWithoutTopic(pollInterval)
			s.id, s.end = model.TopicID{2}, 0
			s.pollAfter(pollInterval)
			s.wantNoPairs()
		})
	}
}

func TestTopicThatReturnsWithItsIDKeepsItsCounter(t *testing.T) {
	s, g := withUnread(t)
	s.start = 150
	s.pollRange(3*minute, 20*minute, func(model.Millis) {})
	g.noCommit = true
	s.pollWithoutTopic(pollInterval)
	g.noCommit = false
	s.pollAfter(pollInterval)
	s.forecast("g").wantLagAndLost(850, 50)
}

// addPartition adds a copy of the fixture's partition, with the committed offset of "g".
func addPartition(snap *model.Snapshot, k model.PartitionKey) {
	topic, part := snap.Topics[key.Topic], snap.Partitions.Get(key)
	topic.Name, topic.Partitions, part.Key = k.Topic, k.Partition+1, k
	snap.Topics[k.Topic] = topic
	snap.Partitions.Put(k, part)
	snap.Groups["g"].Offsets.Put(k, snap.Groups["g"].Offsets.Get(key))
}

func TestTopicRecreatedWithFewerPartitionsRecordsEveryLoss(t *testing.T) {
	s, g := withUnread(t)
	s.editSnapshot = func(snap *model.Snapshot) { addPartition(snap, model.PartitionKey{Topic: key.Topic, Partition: 1}) }
	s.pollAfter(pollInterval)
	s.editSnapshot, s.id, s.end, g.noCommit = nil, model.TopicID{2}, 0, true
	s.pollAfter(pollInterval)
	s.pollAfter(pollInterval)
	// The first commit on the added partition has a record too, for the offsets that it leaves in doubt.
	l := slices.DeleteFunc(slices.Clone(s.report.Losses), func(r losses.Record) bool { return !r.TopicDeleted })
	if len(l) != 2 || l[0].Lost != 900 || l[1].Lost != 900 {
		t.Errorf("loss records %+v, want 900 on each partition", l)
	}
}

// retainedEntries sums the lengths of the maps and slices in a struct.
func retainedEntries(v reflect.Value) (n int) {
	switch v.Kind() {
	case reflect.Map, reflect.Slice:
		return v.Len()
	case reflect.Struct:
		for _, field := range v.Fields() {
			n += retainedEntries(field)
		}
	}
	return n
}

func TestShortLivedTopicsLeaveBoundedState(t *testing.T) {
	for _, committed := range []model.Offset{100, 1000} {
		s, g := withUnread(t)
		g.committed = committed
		s.pollAfter(pollInterval) // the read schedule depends on the lag
		retained := func() int { return retainedEntries(reflect.ValueOf(s.pred).Elem()) }
		before := retained()
		var counts []int
		for i := range 300 {
			s.editSnapshot = func(snap *model.Snapshot) {
				for n := range int32(12) {
					addPartition(snap, model.PartitionKey{Topic: fmt.Sprint("job-", i), Partition: n})
				}
			}
			s.pollAfter(pollInterval)
			counts = append(counts, retained())
		}
		s.editSnapshot = nil
		s.pollAfter(pollInterval)
		s.pollAfter(day + hour)
		t.Logf("%d unread: %d entries at first, %d after 100 topics, %d after 300, %d a day later", 1000-committed, before, counts[99], counts[299], retained())
		if counts[299] > counts[99] || retained() > before {
			t.Error("the state grows with the number of deleted topics")
		}
	}
}

// The commit on the recreated topic equals the old one. It is still new, because the group had none
// in between.
func TestTopicRecreatedAndReadToTheSameOffset(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 10_000
	g := s.addGroup("g", 10_000)
	s.pollRange(0, 5*minute, func(model.Millis) {})
	s.id, s.end, g.noCommit = model.TopicID{2}, 0, true
	s.pollRange(5*minute+pollInterval, 10*minute, func(model.Millis) {})
	s.end, g.noCommit = 10_000, false
	s.pollRange(10*minute+pollInterval, 20*minute, func(model.Millis) {})
	s.forecast("g").wantNever("loss", s.forecast("g").AtItsRate.At)
	s.end = 12_000 // the consumer hangs from here on
	s.pollRange(20*minute+pollInterval, 5*day, func(model.Millis) {})
	f := s.forecast("g")
	f.wantState(forecast.Stalled)
	f.wantBetween("loss", f.AtItsRate.At, 7*day, 7*day+20*minute)
}

func TestANewTopicIDLosesTheUnreadRecords(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 10_000
	s.addGroup("g", 6000)
	s.pollRange(0, 5*minute, func(model.Millis) {})
	s.id = model.TopicID{2}
	s.pollRange(5*minute+pollInterval, 10*minute, func(model.Millis) {})
	if got := s.forecast("g").Losses.Lost; got != 4000 {
		t.Errorf("%d offsets are lost, want 4000", got)
	}
}

func TestRecreationIsRecordedWhenCommitHistoryArrivesInTheSamePoll(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 10_000
	s.addGroup("g", 6000)
	s.pollAt(0)
	s.id = model.TopicID{2}
	s.editSnapshot = func(snap *model.Snapshot) {
		g := snap.Groups["g"]
		g.Earlier = map[model.PartitionKey][]model.Passed{key: {{At: epoch, Offset: 6000}}}
		snap.Groups["g"] = g
	}
	if losses := s.pollAt(pollInterval).Losses; len(losses) != 1 || losses[0].Lost != 4000 {
		t.Errorf("loss records are %+v, want one of 4000 offsets", losses)
	}
}

// The coordinator removes a group without offsets: at once before Kafka 4.0, and later at its next check. The collector
// needs two polls to confirm that, and one or two to see the new topic ID.
func TestLossOutlastsAGroupThatWentWithItsTopic(t *testing.T) {
	for _, listedFor := range []int{0, 1, 19} {
		for _, restartAt := range []int{-1, 0, 1, 2, 25} {
			s, g := withUnread(t)
			g.state = "Empty"
			s.pollAfter(pollInterval)
			s.id, s.end, g.noCommit = model.TopicID{2}, 200, true
			for poll := range 32 {
				if poll == restartAt {
					s.restart()
				}
				g.unlisted = poll >= listedFor
				s.pollAfter(pollInterval)
				if all := reporttest.Pairs(s.report); len(all) != 1 || all[0].Losses.Lost != 900 || all[0].Position.HasExpired() {
					t.Errorf("listed for %d polls, restart at %d: poll %d does not report just the loss", listedFor, restartAt, poll)
					break
				}
			}
		}
	}
}
