package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// withRestarts runs a test twice: as it is, and with a restart of the exporter wherever it calls restart.
func withRestarts(t *testing.T, test func(t *testing.T, restart func(*fixture))) {
	t.Run("running", func(t *testing.T) { test(t, func(*fixture) {}) })
	t.Run("restarting", func(t *testing.T) { test(t, func(s *fixture) { s.restart() }) })
}

func (f checkedForecast) wantExpires(from, to model.Millis) {
	f.t.Helper()
	f.wantBetween("the expiry of "+f.Key.Group, f.Expiry.At, from, to)
}

func (f checkedForecast) wantExpiryUnknown() {
	f.t.Helper()
	if at, ok := f.Expiry.At.Get(); ok {
		f.t.Errorf("the offset of %s expires at t=%v, want unknown", f.Key.Group, at.Sub(epoch).Duration())
	}
}

// stopAll removes the members of all groups between the polls at t and after it.
func (s *fixture) stopAll(t model.Millis) {
	s.pollAt(t)
	for _, g := range s.groups {
		g.state, g.subscribed = "Empty", nil
	}
	s.pollAfter(pollInterval)
}

func TestOffsetExpiresByKindOfGroup(t *testing.T) {
	withRestarts(t, func(t *testing.T, restart func(*fixture)) {
		s := groupsOfEachKind(t)
		restart(s)
		s.pollAt(hour)
		for _, name := range []string{"classic", "connect", "new"} {
			s.forecast(name).wantNever("the expiry of "+name, s.forecast(name).Expiry.At)
		}
		s.forecast("bare").wantExpiryUnknown()
		s.forecast("moved").wantExpires(7*day, 7*day)
		s.stopAll(day)
		for range 2 {
			restart(s)
			s.pollAfter(day)
			s.forecast("classic").wantExpires(8*day, 8*day)
			s.forecast("simple").wantExpires(7*day, 7*day)
			s.forecast("new").wantExpires(7*day, 7*day)
		}
		if got := s.report.Groups["classic"].OffsetsRetention; got != 7*day {
			t.Errorf("OffsetsRetention is %v", got.Duration())
		}
	})
}

func TestAnOffsetThatOutlastsItsExpiryGetsALaterOne(t *testing.T) {
	withRestarts(t, func(t *testing.T, restart func(*fixture)) {
		s := groupsOfEachKind(t)
		s.offsetsCheck = 10 * minute
		s.stopAll(3 * day)
		restart(s)
		s.pollAt(7*day + 15*minute) // the coordinator may not have checked yet
		s.forecast("new").wantExpires(7*day, 7*day)
		s.forecast("simple").wantExpires(7*day, 7*day)
		restart(s)
		s.pollAt(7*day + 25*minute)
		s.forecast("new").wantExpires(10*day-10*minute, 10*day-minute)
		s.forecast("simple").wantExpiryUnknown()
		if simple, classic := s.forecast("simple").Position.Renewed, s.forecast("classic").Position.Renewed; !simple || classic {
			t.Errorf("OffsetRenewed is %v for an offset that has outlasted its expiry, and %v for one that has not", simple, classic)
		}
		restart(s)
		s.pollAt(10*day + 25*minute)
		s.forecast("new").wantExpiryUnknown()
		s.forecast("classic").wantExpiryUnknown()
	})
}

// A simple group commits an idle partition together with a busy one, until it stops at t=3d.
func TestRenewedOffsetsExpireWithTheGroupsLastCommit(t *testing.T) {
	s, third := longLog(t), model.PartitionKey{Topic: "t", Partition: 2}
	g := s.addGroup("g", 0)
	g.state, g.proto = "Empty", ""
	idle := map[model.PartitionKey]model.Offset{otherPartition: 0, third: 0}
	s.editSnapshot = func(snap *model.Snapshot) {
		addOffset(snap, otherPartition, idle[otherPartition])
		addOffset(snap, third, idle[third])
	}
	s.pollAt(0)
	idle[otherPartition]++
	s.pollAfter(pollInterval)
	s.pollAt(day)
	idle[third]++
	s.pollAfter(pollInterval)
	s.pollAt(3 * day)
	g.committed++
	s.pollAfter(pollInterval)
	s.forecastOn(otherPartition).wantExpires(7*day, 7*day)
	s.pollAt(7*day + hour)
	for _, k := range []model.PartitionKey{key, otherPartition, third} {
		s.forecastOn(k).wantExpires(10*day, 10*day)
	}
}

func TestAnotherTopicsOlderCommitDoesNotAdvanceTheExpiry(t *testing.T) {
	s, other, committed := longLog(t), model.PartitionKey{Topic: "u"}, model.Offset(0)
	g := s.addGroup("g", 0)
	g.kind, g.subscribed = model.KindConsumer, map[string]bool{"t": true, "u": true}
	s.editSnapshot = func(snap *model.Snapshot) { addOffset(snap, other, committed) }
	s.pollAt(0)
	committed++
	s.pollAfter(pollInterval)
	s.pollAt(2 * day)
	g.committed++
	s.stopAll(2*day + pollInterval)
	s.forecastOn(key).wantExpires(9*day, 9*day)
	s.forecastOn(other).wantExpires(7*day, 7*day)
	s.wantExpiry("g", 7*day, 0)
}

// The groups commit and stop at an unknown time during six hours in which the exporter is down.
func TestAnExpiryFromAGapInThePollsHoldsThroughThatGap(t *testing.T) {
	s := groupsOfEachKind(t)
	s.pollAt(day)
	for _, g := range s.groups {
		g.state, g.subscribed, g.committed = "Empty", nil, 600
	}
	s.restart()
	s.pollAt(day + 6*hour)
	s.restart()
	s.pollAt(8*day + 5*hour)
	for _, name := range []string{"classic", "simple", "new"} {
		s.forecast(name).wantExpires(8*day, 8*day)
	}
}

func TestAnExpiredOffsetIsDescribed(t *testing.T) {
	withRestarts(t, func(t *testing.T, restart func(*fixture)) {
		s := longLog(t)
		g := s.addGroup("g", 100)
		s.stopAll(0)
		s.pollAt(7 * day)
		deadline := s.forecast("g").IfStopped.At
		g.unlisted = true
		for range 3 {
			restart(s)
			s.pollAfter(hour)
			f := s.forecast("g")
			f.wantExpires(7*day, 7*day)
			if f.Position.Kind != forecast.Expired || f.Position.Offset != 100 || f.ExpiredUnread() != model.Known[model.Offset](99_900) || f.IfStopped.At != deadline || !deadline.IsKnown() {
				t.Errorf("offset %v, unread %v, deadline %v; want 100, 99900, %v", f.Position.Offset, f.ExpiredUnread(), f.IfStopped.At, deadline)
			}
		}
		s.start = s.end
		s.pollAfter(hour)
		if f := s.forecast("g"); f.Position.Kind != forecast.Expired || f.Position.Offset != s.end || f.IfStopped.At != model.Known(model.Forever) {
			t.Errorf("with an empty log: offset %v, deadline %v", f.Position.Offset, f.IfStopped.At)
		}
	})
}

// A classic group's offsets expire by when it became empty, whatever was committed for it since.
func TestAnOperatorsCommitDoesNotHideAnExpiry(t *testing.T) {
	s := longLog(t)
	g := s.addGroup("g", 100)
	s.stopAll(0)
	s.pollAt(6 * day)
	g.committed, g.epoch = 50, noEpoch
	s.pollAfter(pollInterval)
	s.forecast("g").wantExpires(7*day, 7*day)
	s.pollAt(7 * day)
	g.unlisted = true
	s.pollAfter(pollInterval)
	if got := s.forecast("g").Position; got.Kind != forecast.Expired || got.Offset != 50 {
		t.Errorf("the expired offset is %v", got)
	}
}

// Each group appears between two polls, with its only commit, and is never seen with members.
func TestOffsetsOfANewGroupExpireFromItsCreation(t *testing.T) {
	s := longLog(t)
	s.pollAt(0)
	for name, g := range map[string]fakeGroup{
		"classic": {proto: "consumer", kind: model.KindClassic},
		"simple":  {kind: model.KindClassic, epoch: noEpoch},
		"new":     {proto: "consumer", kind: model.KindConsumer},
	} {
		g.state = "Empty"
		s.groups[name] = &g
	}
	s.pollAfter(pollInterval)
	for name := range s.groups {
		s.forecast(name).wantExpires(7*day, 7*day)
		s.wantNoExpiry(name, false)
	}
}
