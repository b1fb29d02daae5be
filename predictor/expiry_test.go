package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// wantExpiry checks that the group's offsets expire in [want-within, want].
func (s *fixture) wantExpiry(group string, want, within model.Millis) {
	s.t.Helper()
	at, ok := s.report.Groups[group].OffsetsExpire.Get()
	if !ok || at > epoch.Add(want) || at < epoch.Add(want-within) {
		s.t.Errorf("offsets of %s expire at t=%v (known %v), want up to %v before %v", group, at.Sub(epoch).Duration(), ok, within.Duration(), want.Duration())
	}
}

func (s *fixture) wantNoExpiry(group string, forever bool) {
	s.t.Helper()
	at, ok := s.report.Groups[group].OffsetsExpire.Get()
	if ok != forever || ok && at != model.Forever {
		s.t.Errorf("offsets of %s expire at %v (known %v), want known %v and never", group, at, ok, forever)
	}
}

// groupsOfEachKind returns a fixture whose groups last committed between the polls at t=0 and t=30
// s.
func groupsOfEachKind(t *testing.T) *fixture {
	s := newFixture(t, settings(30*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 1000
	topic := map[string]bool{"t": true}
	for name, r := range map[string]fakeGroup{
		"classic": {state: "Stable", proto: "consumer", kind: model.KindClassic, subscribed: topic},
		"connect": {state: "Stable", proto: "connect", kind: model.KindClassic},
		"simple":  {state: "Empty", kind: model.KindClassic},
		"new":     {state: "Stable", proto: "consumer", kind: model.KindConsumer, subscribed: topic},
		"moved":   {state: "Stable", proto: "consumer", kind: model.KindClassic, subscribed: map[string]bool{"other": true}},
		"bare":    {state: "Stable", proto: "consumer", kind: model.KindClassic},
	} {
		s.groups[name] = &r
	}
	s.pollAt(0)
	for _, r := range s.groups {
		r.committed = 500
	}
	s.pollAt(pollInterval)
	return s
}

// The event that starts offsets.retention.minutes depends on the kind of group.
func TestExpiryOfEachKindOfGroup(t *testing.T) {
	s := groupsOfEachKind(t)
	s.wantNoExpiry("classic", true)
	s.wantNoExpiry("connect", true)
	s.wantNoExpiry("new", true)
	s.wantNoExpiry("bare", false) // its subscription is unknown
	s.wantExpiry("simple", 7*day+pollInterval, pollInterval)
	s.wantExpiry("moved", 7*day+pollInterval, pollInterval)

	s.pollAt(day)
	for _, r := range s.groups {
		r.state, r.subscribed = "Empty", nil
	}
	s.pollAt(day + pollInterval)
	s.wantExpiry("classic", 8*day+pollInterval, pollInterval)
	s.wantExpiry("connect", 8*day+pollInterval, pollInterval)
	s.wantExpiry("simple", 7*day+pollInterval, pollInterval)
	s.wantExpiry("new", 7*day+pollInterval, pollInterval)

	s.groups["classic"].state = "PreparingRebalance"
	s.pollAt(2 * day)
	s.wantNoExpiry("classic", true)
}

// Before Kafka 2.1, each offset expires by its commit time, whatever the group's state.
func TestExpiryOnOldBrokers(t *testing.T) {
	s := newFixture(t, settings(30*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 1000
	g := s.addGroup("g", 1)
	s.editSnapshot = func(snap *model.Snapshot) {
		b := snap.Brokers[1]
		b.Version = model.ReadAt("2.0", s.now)
		snap.Brokers[1] = b
	}
	s.pollAt(0)
	g.committed = 2
	s.pollAt(pollInterval)
	s.wantExpiry("g", 7*day+pollInterval, pollInterval)
}

// The commit is already old when the last member leaves, so the coordinator's next cleanup may
// remove it.
func TestExpiryOfAnIdlePartitionWhenTheLastMemberLeaves(t *testing.T) {
	s := groupsOfEachKind(t)
	s.pollAt(8 * day)
	s.groups["new"].state, s.groups["new"].subscribed = "Empty", nil
	s.pollAt(8*day + pollInterval)
	s.wantExpiry("new", 8*day+pollInterval, pollInterval)
}

// The expiry must not be counted from the first poll.
func TestExpiryIsUnknownWithoutObservedActivity(t *testing.T) {
	s := newFixture(t, settings(30*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(0), 1000
	s.addGroup("empty", 5).state = "Empty"
	simple := s.addGroup("simple", 5)
	simple.state, simple.proto = "Empty", ""
	s.pollRange(0, 10*pollInterval, func(model.Millis) {})
	s.wantNoExpiry("empty", false)
	s.wantNoExpiry("simple", false)
	if _, ok := s.report.Groups["nobody"]; ok {
		t.Error("a nonexistent group is reported")
	}
}

// An unavailable coordinator leaves stale group data in the snapshot, which must not postpone the
// expiry.
func TestStaleGroupDataDoesNotPostponeExpiry(t *testing.T) {
	s := groupsOfEachKind(t)
	s.editSnapshot = func(snap *model.Snapshot) {
		for name, g := range snap.Groups {
			g.OffsetsRead = model.ReadAt(struct{}{}, epoch.Add(pollInterval))
			g.Offsets = model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: 500}, epoch.Add(pollInterval))})
			snap.Groups[name] = g
		}
	}
	s.pollAt(day)
	s.editSnapshot = nil
	s.groups["classic"].state = "Empty"
	s.pollAt(day + pollInterval)
	s.wantExpiry("classic", 7*day+pollInterval, 0)
}

// Kafka removes a group with its last offset. Its pairs are reported as expired for a day.
func TestExpiredGroupIsReported(t *testing.T) {
	s := groupsOfEachKind(t)
	for _, name := range []string{"classic", "simple", "new"} {
		s.groups[name].state = "Empty"
	}
	s.pollAt(2 * pollInterval)
	for _, name := range []string{"classic", "simple", "new"} {
		s.groups[name].unlisted = true
	}
	s.pollAt(7*day + 10*minute)
	for _, name := range []string{"classic", "simple", "new"} {
		s.forecast(name).wantUnknown(forecast.ExpiredPosition)
	}
	s.pollAt(7*day + 23*hour)
	s.forecast("simple").wantUnknown(forecast.ExpiredPosition)
	if f := s.forecast("classic"); !f.Position.HasExpired() {
		t.Error("ExpiredUnread of an expired group is unknown")
	}
	s.groups["simple"].unlisted, s.groups["simple"].committed = false, 1000
	s.pollAt(7*day + 24*hour)
	s.forecast("simple").wantLagAndLost(0, 0)
	s.pollAt(8*day + hour)
	for _, f := range reporttest.Pairs(s.report) {
		if f.Key.Group == "classic" || f.Key.Group == "new" {
			t.Errorf("%s is still reported after a day", f.Key.Group)
		}
	}
}

// The group is deleted before its offsets could expire.
func TestDeletedGroupIsNotReported(t *testing.T) {
	s := groupsOfEachKind(t)
	s.groups["classic"].state = "Empty"
	s.pollAt(2 * pollInterval)
	s.groups["classic"].unlisted, s.groups["new"].unlisted = true, true
	s.pollAt(3 * pollInterval)
	for _, f := range reporttest.Pairs(s.report) {
		if f.Key.Group == "classic" || f.Key.Group == "new" {
			t.Errorf("%s was deleted but is reported with reason %v", f.Key.Group, f.Quality.Reason)
		}
	}
}

// The offset on a topic that the group no longer subscribes to is forecast, and marked Unsubscribed
// while the group has members. Its expiry is not reported.
func TestUnsubscribedTopic(t *testing.T) {
	s := groupsOfEachKind(t)
	s.pollAt(6 * day)
	for _, f := range reporttest.Pairs(s.report) {
		if want := f.Key.Group == "moved"; f.Standing.Unsubscribed != want {
			t.Errorf("%s: unsubscribed is %v", f.Key.Group, f.Standing.Unsubscribed)
		}
	}
	s.groups["moved"].state = "Empty"
	s.pollAt(6*day + pollInterval)
	if f := s.forecast("moved"); f.Standing.Unsubscribed {
		t.Error("a group without members is marked Unsubscribed")
	}
	s.groups["moved"].state = "Stable"
	s.groups["moved"].noCommit = true
	s.pollAt(7*day + 10*minute)
	for _, f := range reporttest.Pairs(s.report) {
		if f.Key.Group == "moved" {
			t.Errorf("an unsubscribed topic is reported with reason %+v", f.Quality.Reason)
		}
	}
}

// The fixture's offsets.retention.minutes is seven days.
func TestOffsetsDeletedLongBeforeTheyCanExpireAreNotReported(t *testing.T) {
	for name, c := range map[string]struct {
		age      model.Millis // of the last record that the group read
		seen     bool         // with members
		wait     model.Millis
		unlisted bool
		expired  bool
	}{
		"seen to stop":                    {age: 8 * day, seen: true, wait: 6 * day},
		"found stopped":                   {age: day},
		"found stopped, the group too":    {age: day, unlisted: true},
		"found stopped, perhaps for days": {age: 8 * day, expired: true},
		"seen to stop a week ago":         {age: day, seen: true, wait: 7 * day, expired: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFixture(t, settings(30*day, -1, 7*day))
			s.maxTimestamp, s.end = sameTimestamp(-c.age), 1000
			g := s.addGroup("g", 100)
			if c.seen {
				s.pollAt(0)
			}
			g.state = "Empty"
			s.pollAt(pollInterval)
			s.pollAfter(c.wait + pollInterval)
			g.noCommit, g.unlisted = true, c.unlisted
			for range 3 {
				s.pollAfter(pollInterval)
				if c.expired {
					s.forecast("g").wantUnknown(forecast.ExpiredPosition)
				} else {
					s.wantNoPairs()
				}
				s.restart()
			}
		})
	}
}
