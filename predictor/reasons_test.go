package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// Each case checks the reason for an unknown forecast, and whether a floor remains.
func TestReasons(t *testing.T) {
	for _, c := range []struct {
		name  string
		want  forecast.Reason
		polls int
		floor bool
		setup func(s *fixture, g *fakeGroup)
	}{
		{"log never read", forecast.Unreadable, 2, false, func(s *fixture, _ *fakeGroup) {
			s.editPartition(func(p *model.Partition) { p.LogStart, p.End = model.Read[model.Offset]{}, model.Read[model.Offset]{} })
		}},
		{"config denied", forecast.ConfigUnreadable, 2, false, func(s *fixture, _ *fakeGroup) {
			s.editSnapshot = func(snap *model.Snapshot) {
				snap.Topics["t"] = model.Topic{Name: "t", Partitions: 1, ID: s.id, Unreadable: true}
			}
		}},
		{"config read, then denied", forecast.ConfigUnreadable, 2, false, func(s *fixture, _ *fakeGroup) {
			s.editSnapshot = func(snap *model.Snapshot) {
				topic := snap.Topics["t"]
				topic.Unreadable = true
				snap.Topics["t"] = topic
			}
		}},
		{"sizes denied", forecast.SizeUnreadable, 2, false, func(s *fixture, _ *fakeGroup) {
			s.settings.RetentionMs, s.settings.RetentionBytes, s.recordSize = -1, gib, 0
		}},
		{"tiered under a size limit", forecast.SizeUnreadable, 2, false, func(s *fixture, _ *fakeGroup) {
			s.settings.RetentionMs, s.settings.RetentionBytes, s.settings.Tiered = -1, gib, true
		}},
		{"records without timestamps", forecast.NoTimestamps, 2, false, func(s *fixture, _ *fakeGroup) {
			s.maxTimestamp = func(model.Offset) model.Instant { return -1 }
			s.editPartition(func(p *model.Partition) { p.Oldest = model.Read[model.OffsetAndTimestamp]{} })
		}},
		{"consumption rate unknown", forecast.NotEnoughHistory, 1, true, func(*fixture, *fakeGroup) {}},
		{"committed offset beyond the end", forecast.BeyondEnd, 2, false, func(_ *fixture, g *fakeGroup) { g.committed = 2000 }},
		{"one offset missing", forecast.SingleOffsetGap, 1, false, func(s *fixture, g *fakeGroup) { s.start, g.committed = 100, 99 }},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newFixture(t, settings(day, -1, 7*day))
			s.maxTimestamp, s.end = evenTimestamps(-1000*second, second), 1000
			c.setup(s, s.addGroup("g", 500))
			for i := range c.polls {
				s.pollAt(pollInterval * model.Millis(i))
			}
			f := s.forecast("g")
			f.wantUnknown(c.want)
			if f.IfStopped.Floor.IsKnown() != c.floor {
				t.Errorf("floor known %v, want %v", f.IfStopped.Floor.IsKnown(), c.floor)
			}
		})
	}
}

// editPartition applies change to the partition in every following snapshot.
func (s *fixture) editPartition(change func(*model.Partition)) {
	s.editSnapshot = func(snap *model.Snapshot) {
		p := snap.Partitions.Get(key)
		change(&p)
		snap.Partitions.Put(key, p)
	}
}

// A group whose partitions are unknown is reported once, with a reason.
func TestUnknownGroups(t *testing.T) {
	s := newFixture(t, settings(day, -1, 7*day))
	s.end = 10
	s.editSnapshot = func(snap *model.Snapshot) {
		read := model.ReadAt(struct{}{}, s.now)
		snap.Groups = map[string]model.Group{
			"share":   {Name: "share", Kind: model.KindShare, State: "Stable", Unsupported: true},
			"refused": {Name: "refused", Kind: model.KindClassic, State: "Stable", Refused: "GROUP_AUTHORIZATION_FAILED"},
			"pending": {Name: "pending", Kind: model.KindClassic, State: "Stable"},
			"new":     {Name: "new", Kind: model.KindClassic, State: "Stable", OffsetsRead: read},
			"workers": {Name: "workers", Kind: model.KindClassic, State: "Stable", ProtocolType: "connect", OffsetsRead: read},
			"away":    {Name: "away", Kind: model.KindClassic, State: "Stable", ProtocolType: "consumer", OffsetsRead: read, Elsewhere: true},
			"idle":    {Name: "idle", Kind: model.KindClassic, State: "Empty", OffsetsRead: read},
		}
	}
	s.pollAt(0)
	want := map[string]forecast.Reason{"share": forecast.UnsupportedGroup, "refused": forecast.Unreadable,
		"pending": forecast.Unreadable, "new": forecast.NoCommit}
	if len(s.report.UnknownGroups) != len(want) {
		t.Errorf("unknown groups are %v, want %v", s.report.UnknownGroups, want)
	}
	for name, reason := range want {
		if got := s.report.UnknownGroups[name]; got != reason {
			t.Errorf("%s: %v, want %v", name, got, reason)
		}
	}
}

// The next retention check may delete every unread record.
func TestZeroRetentionMs(t *testing.T) {
	s := newFixture(t, settings(0, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(-second), 100
	s.addGroup("g", 50)
	s.pollRange(0, 2*minute, func(model.Millis) {})
	f := s.forecast("g")
	f.wantUsed(1)
	f.wantBetween("loss", f.AtItsRate.At, 2*minute, 2*minute+300*second)
	f.wantBetween("floor", f.IfStopped.Floor, -second, 1)
}

// retention.bytes=0 is the only size limit that also deletes the active segment.
func TestZeroRetentionBytes(t *testing.T) {
	set := settings(7*day, 0, 7*day)
	set.SegmentBytes = gib
	s := newFixture(t, set)
	g := s.addGroup("g", 0)
	s.pollRange(0, 62*minute, func(t model.Millis) {
		s.start, s.end = model.Offset(t/(5*minute)*300), model.Offset(t/second)
		if t%(10*minute) == 0 {
			g.committed = s.end
		}
	})
	f := s.forecast("g")
	f.wantBetween("stopped", f.Stopped(), 62*minute, 65*minute+30*second)
	f.wantBetween("floor", f.IfStopped.Floor, 0, 65*minute)
	f.wantUsed(1)
}

func TestLostCounter(t *testing.T) {
	type poll struct {
		committed, start model.Offset
		id               byte
		lost             int64
	}
	for name, polls := range map[string][]poll{
		"first seen below the start":           {{10, 50, 1, 0}, {10, 60, 1, 10}},
		"start equals committed offset":        {{50, 50, 1, 0}, {50, 50, 1, 0}},
		"first seen one below, then more":      {{99, 100, 1, 0}, {99, 200, 1, 100}},
		"one offset, then more":                {{99, 0, 1, 0}, {99, 100, 1, 0}, {99, 200, 1, 101}},
		"set below the start later":            {{500, 400, 1, 0}, {100, 400, 1, 0}, {100, 450, 1, 50}},
		"resumes after a loss":                 {{10, 0, 1, 0}, {10, 50, 1, 40}, {60, 50, 1, 40}, {60, 90, 1, 70}},
		"start goes back and up":               {{10, 50, 1, 0}, {10, 20, 1, 0}, {10, 50, 1, 0}, {10, 51, 1, 1}},
		"topic recreated":                      {{10, 0, 1, 0}, {10, 0, 2, 990}},
		"topic recreated after a loss":         {{10, 0, 1, 0}, {10, 50, 1, 40}, {10, 0, 2, 990}},
		"everything read when recreated":       {{1000, 0, 1, 0}, {1000, 0, 2, 0}},
		"deleted records count like retention": {{10, 0, 1, 0}, {10, 13, 1, 3}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFixture(t, settings(day, -1, 7*day))
			s.maxTimestamp, s.end = sameTimestamp(0), 1000
			g := s.addGroup("g", 0)
			for i, p := range polls {
				g.committed, s.start, s.id = p.committed, p.start, model.TopicID{p.id}
				s.pollAt(pollInterval * model.Millis(i))
				if got := s.forecast("g").Losses.Lost; got != p.lost {
					t.Errorf("poll %d: %d offsets counted as lost, want %d", i, got, p.lost)
				}
			}
		})
	}
}
