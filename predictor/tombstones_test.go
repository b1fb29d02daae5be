package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// oldCompactedLog has a million records dated a year back, a delete.retention.ms of a day, and a subscribed group at
// their end. It is polled every ten minutes.
func oldCompactedLog(t *testing.T) (*fixture, *fakeGroup) {
	set := settings(7*day, -1, 7*day)
	set.Policy, set.DeleteRetentionMs = model.PolicyCompact, model.Known(day)
	s := newFixtureWithPoll(t, set, 10*minute)
	s.maxTimestamp, s.end = sameTimestamp(-365*day), 1_000_000
	g := s.addGroup("g", s.end)
	g.subscribed = map[string]bool{"t": true}
	return s, g
}

// writeAndRead polls for a while. Each poll finds 100 new records, and group g has read some more.
func (s *fixture) writeAndRead(d model.Millis, read model.Offset) {
	for range d / s.poll {
		s.end += 100
		s.groups["g"].committed += read
		s.pollAfter(s.poll)
	}
}

func (s *fixture) wantTombstones(from, to model.Millis) {
	s.t.Helper()
	s.forecast("g").wantBetween("TombstonesExpire", s.forecast("g").Backlog.TombstonesExpire, from, to)
}

func (s *fixture) wantNoTombstones() {
	s.t.Helper()
	if at, ok := s.forecast("g").Backlog.TombstonesExpire.Get(); ok {
		s.t.Errorf("tombstones expire at t=%v, want unknown", at.Sub(epoch).Duration())
	}
}

func TestTombstonesExpireAfterTheFirstUnreadRecordArrived(t *testing.T) {
	withRestarts(t, func(t *testing.T, restart func(*fixture)) {
		s, g := oldCompactedLog(t)
		s.pollAt(0)
		s.writeAndRead(10*day, 100)
		s.wantNoTombstones()
		g.state = "Empty"
		for range 12 { // on an idle log the time does not run
			s.pollAfter(hour)
		}
		s.wantNoTombstones()
		for range 4 {
			s.writeAndRead(6*hour, 0)
			restart(s)
			s.wantTombstones(11*day+11*hour, 11*day+12*hour)
		}
		if got := s.forecast("g").Log.DeleteRetention; got != model.Known(day) {
			t.Errorf("DeleteRetention is %v", got)
		}
	})
}

func TestTombstonesFollowAGroupThatLags(t *testing.T) {
	s, _ := oldCompactedLog(t)
	s.pollAt(0)
	s.writeAndRead(12*hour, 0)
	s.writeAndRead(30*day, 100)
	s.wantTombstones(31*day-2*hour, 31*day)
}

func TestTombstonesCountFromTheStartOfAPass(t *testing.T) {
	withRestarts(t, func(t *testing.T, restart func(*fixture)) {
		s, g := oldCompactedLog(t)
		s.addGroup("older", s.end)
		g.unlisted = true
		s.pollAt(0)
		s.writeAndRead(3*day, 0)
		g.unlisted, g.committed = false, 0
		s.pollAfter(0)
		s.writeAndRead(5*hour, 200)
		restart(s)
		s.writeAndRead(5*hour, 200)
		s.wantTombstones(4*day-second, 4*day)

		g.committed -= 100 // a rebalance repeats some records
		s.writeAndRead(s.poll, 0)
		s.writeAndRead(14*hour-s.poll, 200)
		s.wantTombstones(4*day-second, 4*day)

		g.committed = 0
		restart(s)
		s.writeAndRead(hour, 200)
		s.wantTombstones(5*day, 5*day+s.poll)
	})
}

func TestNoTombstoneDeadlineWithoutARisk(t *testing.T) {
	for name, play := range map[string]func(*fixture, *fakeGroup){
		"never seen reading": func(s *fixture, g *fakeGroup) {
			g.state = "Empty"
			s.pollAt(0)
			s.writeAndRead(2*day, 0)
		},
		"not compacted": func(s *fixture, _ *fakeGroup) {
			s.settings = settings(-1, -1, day)
			s.pollAt(0)
			s.writeAndRead(2*day, 0)
		},
		"keeps up under a short delete.retention.ms": func(s *fixture, g *fakeGroup) {
			s.settings.DeleteRetentionMs = model.Known(second)
			g.committed -= 10
			s.pollAt(0)
			for range 20 {
				s.writeAndRead(s.poll, 100)
				if at := s.forecast("g").Backlog.TombstonesExpire; at.Or(model.Forever) <= s.now.Add(second) {
					s.t.Errorf("at %v tombstones expire at %v", s.now, at)
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, g := oldCompactedLog(t)
			play(s, g)
			s.wantNoTombstones()
		})
	}
}

func TestRecordsFromAGapInThePollsAreSpreadOverIt(t *testing.T) {
	for name, c := range map[string]struct {
		read     model.Offset
		from, to model.Millis
	}{"it went on": {28_700, 3*day - 2*hour, 3 * day}, "it stopped": {0, day - second, day}} {
		t.Run(name, func(t *testing.T) {
			s, g := oldCompactedLog(t)
			s.pollAt(0)
			s.restart()
			s.end, g.committed = s.end+28_800, g.committed+c.read
			s.pollAt(2 * day)
			s.wantTombstones(c.from, c.to)
		})
	}
}
