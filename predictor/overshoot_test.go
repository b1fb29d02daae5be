package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// A stopped group at the log end 50 gets the commit 60, and the log then grows to 70.
func TestPositionAfterACommitBeyondTheLogEnd(t *testing.T) {
	type scene struct {
		*fixture
		group *fakeGroup
		// pollsBeyond is how many polls see the commit before the log grows.
		pollsBeyond int
	}
	editPartition := func(s *scene, edit func(*model.Partition)) {
		s.editSnapshot = func(snap *model.Snapshot) {
			p := snap.Partitions.Get(key)
			edit(&p)
			snap.Partitions.Put(key, p)
		}
	}
	for name, c := range map[string]struct {
		before  func(*scene) // It runs just before the commit.
		wantLag model.Offset
	}{
		"two polls see it":      {func(*scene) {}, 20},
		"one poll sees it":      {func(s *scene) { s.pollsBeyond = 1 }, 10},
		"the group has members": {func(s *scene) { s.group.state = "Stable" }, 10},
		"the leader is new": {func(s *scene) {
			s.pollsBeyond = 20
			editPartition(s, func(p *model.Partition) { p.LeaderEpoch++ })
		}, 10},
		"the high watermark has fallen": {func(s *scene) {
			s.end = 60
			s.pollAt(s.now.Sub(epoch) + pollInterval)
			s.end = 50
		}, 10},
		"the log end is read before the commit": {func(s *scene) {
			s.editSnapshot = func(snap *model.Snapshot) {
				p := snap.Partitions.Get(key)
				snap.Started, p.End = s.now.Add(-second), model.ReadAt(s.end, s.now.Add(-second))
				snap.Partitions.Put(key, p)
			}
		}, 10},
	} {
		t.Run(name, func(t *testing.T) {
			s := &scene{fixture: newFixture(t, settings(day, -1, 7*day)), pollsBeyond: 2}
			poll := func() { s.pollAt(s.now.Sub(epoch) + pollInterval) }
			s.maxTimestamp, s.end = sameTimestamp(0), 50
			s.group = s.addGroup("g", 50)
			s.pollAt(0)
			s.group.state = "Empty"
			poll()
			c.before(s)
			s.group.committed = 60
			for range s.pollsBeyond {
				poll()
			}
			s.end = 70
			poll()
			s.forecast("g").wantLagAndLost(c.wantLag, 0)
			if len(s.report.Losses) > 0 {
				t.Errorf("the losses are %+v before the consumer has started", s.report.Losses)
			}
		})
	}
}
