package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/losses"
)

// expire stops group g at t=0 and removes it with its offset seven days later.
func expire(s *fixture, committed model.Offset) *fakeGroup {
	g := s.addGroup("g", committed)
	g.subscribed = map[string]bool{"t": true}
	s.stopAll(0)
	s.pollAt(7 * day)
	g.unlisted = true
	s.pollAfter(pollInterval)
	return g
}

// returnAt brings a group back with members and a commit. Ten records arrive meanwhile.
func (s *fixture) returnAt(g *fakeGroup, committed model.Offset) {
	g.unlisted, g.noCommit, g.state, g.committed = false, false, "Stable", committed
	s.end += 10
	s.pollAfter(pollInterval)
}

func (s *fixture) onlyLoss() losses.Record {
	s.t.Helper()
	if len(s.report.Losses) != 1 {
		s.t.Fatalf("losses are %+v, want one", s.report.Losses)
	}
	return s.report.Losses[0]
}

func TestAJumpAfterAnExpiryIsALoss(t *testing.T) {
	for name, meanwhile := range map[string]func(*fixture, *fakeGroup){
		"at once":        func(*fixture, *fakeGroup) {},
		"hours later":    func(s *fixture, _ *fakeGroup) { s.pollAfter(5 * hour) },
		"days later":     func(s *fixture, _ *fakeGroup) { s.pollAfter(2 * day); s.wantNoPairs(); s.pollAfter(day) },
		"after restarts": func(s *fixture, _ *fakeGroup) { s.pollAfter(2 * day); s.restart(); s.pollAfter(day) },
		"still listed":   func(s *fixture, g *fakeGroup) { g.unlisted, g.noCommit = false, true; s.pollAfter(3 * day) },
		"it joins long before it commits": func(s *fixture, g *fakeGroup) {
			g.unlisted, g.noCommit, g.state = false, true, "Stable"
			for range 20 {
				s.pollAfter(pollInterval)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			withRestarts(t, func(t *testing.T, restart func(*fixture)) {
				s := longLog(t)
				g := expire(s, 100)
				meanwhile(s, g)
				restart(s)
				s.returnAt(g, 100_005)
				jumped, skipped := s.now, losses.OffsetRange{From: 100, To: 100_005}
				for range 3 {
					r, f := s.onlyLoss(), s.forecast("g")
					if !r.Expired || r.MaybeRead || r.Rewound || r.Lost != 0 || r.Skipped != skipped || r.Readable != skipped {
						t.Errorf("the record is %+v", r)
					}
					f.wantBetween("ReadableUntil", r.ReadableUntil, 29*day, 31*day)
					if f.Losses.Skipped != skipped.Len() || f.Losses.Lost != 0 || f.Losses.Last != model.Known(jumped) {
						t.Errorf("skipped %d, lost %d, last at %v", f.Losses.Skipped, f.Losses.Lost, f.Losses.Last)
					}
					restart(s)
					s.pollAfter(pollInterval)
				}
			})
		})
	}
}

func TestRecordsDeletedAfterAnExpiryAreLost(t *testing.T) {
	for name, c := range map[string]struct {
		committed model.Offset
		skipped   int64
	}{"latest": {100_005, 60_005}, "earliest": {40_500, 0}} {
		t.Run(name, func(t *testing.T) {
			s := longLog(t)
			g := expire(s, 100)
			s.start = 40_000
			s.pollAfter(hour)
			s.returnAt(g, c.committed)
			s.pollAfter(pollInterval)
			r, f := s.onlyLoss(), s.forecast("g")
			if !r.Expired || r.Deleted != (losses.OffsetRange{From: 100, To: 40_000}) || r.Lost != 39_900 || r.Skipped.Len() != c.skipped {
				t.Errorf("the record is %+v", r)
			}
			if f.Losses.Lost != 39_900 || f.Losses.Skipped != c.skipped {
				t.Errorf("lost %d, skipped %d", f.Losses.Lost, f.Losses.Skipped)
			}
		})
	}
}

func TestOtherReturnsAfterAnExpiryAreNoLoss(t *testing.T) {
	for name, play := range map[string]func(*fixture){
		"from earliest":   func(s *fixture) { s.returnAt(expire(s, 5000), 300) },
		"restored":        func(s *fixture) { s.returnAt(expire(s, 5000), 5000) },
		"nothing unread":  func(s *fixture) { s.returnAt(expire(s, s.end), 100_005) },
		"a marker unread": func(s *fixture) { s.returnAt(expire(s, s.end-1), 100_005) },
		"only missing from the responses": func(s *fixture) {
			g := s.addGroup("g", 100)
			s.maxTimestamp = sameTimestamp(-20 * day)
			s.pollAt(0)
			g.noCommit = true
			s.pollAfter(pollInterval)
			s.returnAt(g, 100_005)
		},
		"deleted": func(s *fixture) {
			g := s.addGroup("g", 100)
			s.stopAll(0)
			g.unlisted = true
			s.pollAfter(day)
			s.returnAt(g, 100_005)
		},
		"a simple group deleted while the exporter was down": func(s *fixture) {
			g := s.addGroup("g", 100)
			g.state, g.proto = "Empty", ""
			s.pollAt(0)
			g.committed++
			s.pollAfter(pollInterval)
			s.restart()
			s.pollAfter(day)
			s.restart()
			g.unlisted = true
			s.pollAfter(day)
			s.returnAt(g, 100_005)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := longLog(t)
			play(s)
			s.returnAt(s.groups["g"], s.end) // it catches up
			// No poll shows whether the new records came before or after the start, so they are listed as in doubt.
			listed := map[string]int{"nothing unread": 1, "a marker unread": 1}[name]
			isRight := len(s.report.Losses) == listed && (listed == 0 || isOnlyInDoubt(s.report.Losses[0]))
			if f := s.forecast("g"); !isRight || f.Losses.Skipped != 0 || f.Losses.Last.IsKnown() {
				t.Errorf("losses %+v, skipped %d, last at %v", s.report.Losses, f.Losses.Skipped, f.Losses.Last)
			}
		})
	}
}

func TestAJumpAfterAnExpiryPagesOnlyIfItIsCertainAndUnintended(t *testing.T) {
	for name, c := range map[string]struct {
		end, committed   model.Offset
		epoch            int32
		down             model.Millis
		operator         bool
		maybeRead, pages bool
	}{
		"a small log":                       {end: 300, committed: 305, maybeRead: true},
		"a small log, and no record read":   {end: 300, committed: 300, epoch: noEpoch, pages: true},
		"it has read the last old record":   {end: 100_000, committed: 100_000, maybeRead: true},
		"more than any consumer reads":      {end: 9_000_000, committed: 9_000_000, pages: true},
		"the exporter was down for an hour": {end: 100_000, committed: 100_005, down: hour, maybeRead: true},
		"an operator moves it":              {end: 100_000, committed: 100_000, epoch: noEpoch, operator: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := longLog(t)
			s.end, s.maxTimestamp = c.end, sameTimestamp(0)
			g := expire(s, 100)
			s.restart()
			g.unlisted, g.state, g.committed, g.epoch = false, "Stable", c.committed, c.epoch
			if c.operator {
				g.state, g.proto = "Empty", ""
			}
			s.end += 10
			s.pollAfter(pollInterval + c.down)
			r, f := s.onlyLoss(), s.forecast("g")
			if r.MaybeRead != c.maybeRead || f.Losses.Last.IsKnown() != c.pages || (f.Losses.Skipped == 0) != c.maybeRead {
				t.Errorf("the record is %+v, skipped %d, last at %v", r, f.Losses.Skipped, f.Losses.Last)
			}
		})
	}
}

func TestAReturnWithinTheBacklogIsOnlyInDoubt(t *testing.T) {
	s := longLog(t)
	s.returnAt(expire(s, 5000), 30_000)
	r, f := s.onlyLoss(), s.forecast("g")
	a := r.Account()
	if !isOnlyInDoubt(r) || a.InDoubt != (losses.OffsetRange{From: 5000, To: 30_000}) || a.Skip.State != losses.SkipListed {
		t.Errorf("the account is %+v", a)
	}
	if f.Losses.Skipped != 0 || f.Losses.Last.IsKnown() {
		t.Errorf("skipped %d, last at %v", f.Losses.Skipped, f.Losses.Last)
	}
}

func TestADeletionAfterAnExpiryMovesNoCounter(t *testing.T) {
	s := longLog(t)
	expire(s, 100)
	s.start = 40_000
	s.pollAfter(hour)
	r, f := s.onlyLoss(), s.forecast("g")
	if a := r.Account(); !r.OnlyListed() || a.CertainRecords != 39_900 || !a.Growing || f.Losses.Lost != 0 || f.Losses.Last.IsKnown() {
		t.Errorf("the account is %+v, with %d counted at %v", a, f.Losses.Lost, f.Losses.Last)
	}
	s.rules.IsExempt = func(string, string) bool { return true }
	if s.pollAfter(pollInterval); len(s.report.Losses) > 0 {
		t.Errorf("a group that need not read keeps %+v", s.report.Losses)
	}
}

func TestAnExpiredGroupIsForgotten(t *testing.T) {
	type kind struct{ isVisitor, hasGeneratedID bool }
	for k, days := range map[kind]int{{true, true}: 7, {true, false}: 30, {false, true}: 30, {false, false}: 30} {
		s := longLog(t)
		s.rules.IsVisitor = func(string, string) bool { return k.isVisitor }
		s.rules.IsToolGroup = func(string) bool { return k.hasGeneratedID }
		expire(s, 100)
		for range days - 1 {
			s.pollAfter(day)
		}
		if m := s.pred.Save(); len(m.Remembered) != 1 || len(m.Pairs)+len(m.Groups) > 0 {
			t.Errorf("before %d days, the state must have only the offset: %+v", days, m)
		}
		s.pollAfter(2 * day)
		if m := s.pred.Save(); len(m.Remembered)+len(m.Pairs)+len(m.Groups) > 0 {
			t.Errorf("after %d days, the state still has the group: %+v", days, m)
		}
	}
}

func TestARewindIntoASkippedRangeIsRemembered(t *testing.T) {
	for name, skip := range map[string]func(*fixture) *fakeGroup{
		"after an expiry": func(s *fixture) *fakeGroup { return expire(s, 100) },
		"after a deletion": func(s *fixture) *fakeGroup {
			g := s.addGroup("g", 100)
			s.stopAll(0)
			s.start = 1000
			s.pollAfter(pollInterval)
			return g
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := longLog(t)
			g := skip(s)
			s.returnAt(g, 100_005)
			s.returnAt(g, 100_015)
			r := s.onlyLoss()
			if r.Rewound || r.Skipped.Len() == 0 {
				t.Fatalf("before the rewind the record is %+v", r)
			}
			s.returnAt(g, r.Skipped.From)
			s.restart()
			s.returnAt(g, s.end)
			if r = s.onlyLoss(); !r.Rewound {
				t.Errorf("after the rewind the record is %+v", r)
			}
		})
	}
}

func TestAnExpiredGroupBeginsAtZeroOnARecreatedTopic(t *testing.T) {
	s := longLog(t)
	g := expire(s, 100)
	s.pollAfter(hour)
	s.id, s.end = model.TopicID{2}, 50_000
	s.pollAfter(hour)
	s.returnAt(g, 50_005)
	if r := s.report.Losses[0]; r.TopicID != s.id || r.Skipped != (losses.OffsetRange{From: 0, To: 50_005}) || r.Expired {
		t.Errorf("the loss is %+v, want a skip of the whole new log", r)
	}
}

// The skipped records were written in a burst, so only lookups can date them.
func TestSkippedRecordsKeepTheirDeadlineAfterARestart(t *testing.T) {
	s := longLog(t)
	s.maxTimestamp = func(o model.Offset) model.Instant {
		if o < 100_000 {
			return epoch.Add(-10 * day)
		}
		return epoch.Add(7 * day)
	}
	s.returnAt(expire(s, 100), 100_005)
	s.restart()
	s.pollAfter(pollInterval)
	s.forecast("g").wantBetween("ReadableUntil", s.onlyLoss().ReadableUntil, 20*day, 20*day+hour)
}

// A group that only commits may be running while the offset of an idle partition expires.
func TestAGroupThatOnlyCommitsSkipsOnlyAnOldBacklog(t *testing.T) {
	for age, losses := range map[model.Millis]int{0: 0, hour: 1} {
		s := longLog(t)
		s.end = 99_000
		g := s.addGroup("g", s.end)
		g.state, g.proto, g.epoch = "Empty", "", -1
		s.pollAt(0)
		for range 10 {
			s.end += 100
			g.committed = s.end
			s.pollAfter(pollInterval)
		}
		s.pollAfter(7 * day)
		g.unlisted = true
		for range 20 {
			s.pollAfter(pollInterval)
		}
		s.end += 2000
		for range 1 + age/pollInterval {
			s.pollAfter(pollInterval)
		}
		g.unlisted, g.committed = false, s.end
		s.pollAfter(pollInterval)
		if len(s.report.Losses) != losses {
			t.Errorf("after a backlog of %v the losses are %+v", age.Duration(), s.report.Losses)
		}
	}
}

// An older exporter has ended the warning at a short rewind, and has saved nothing about the rest.
func TestAnUpgradeReopensNoWarning(t *testing.T) {
	s := longLog(t)
	g := expire(s, 100)
	s.returnAt(g, 100_005)
	g.state, g.committed, g.epoch = "Empty", 60_000, noEpoch
	s.pollAfter(pollInterval)
	if r := s.onlyLoss(); r.Skip().State != losses.SkipRewoundShort {
		t.Fatalf("the account is %+v", r.Account())
	}
	older := s.pred.Save()
	older.Losses[0].Rewind.FellShort = false
	s.pred = predictor.New(predictor.Config{Poll: pollInterval})
	s.pred.Restore(older)
	s.pollAfter(pollInterval)
	if r := s.onlyLoss(); r.Skip().IsRisk() || r.Account().Readable != (losses.OffsetRange{From: 100, To: 60_000}) {
		t.Errorf("the account is %+v", r.Account())
	}
}
