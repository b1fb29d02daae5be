package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
)

// The consumer returns and seeks to the end without committing, so the committed offset stays
// behind.
func TestSeekToEndWithoutACommit(t *testing.T) {
	s := newFixture(t, settings(hour, -1, 10*minute))
	s.maxTimestamp = evenTimestamps(-100*second, 100) // offset 1000 at t=0
	g := s.addGroup("g", 1000)
	g.state = "Empty"
	update := func(t model.Millis) {
		s.end = 1000 + 10*model.Offset(min(t, 3*hour)/second)
		s.start = 1000 + 6000*model.Offset(max(0, t-hour)/(10*minute))
		if t > 4*hour {
			s.start, s.end = 109_000, 109_000
		}
	}
	s.start, s.end = 0, 1000
	s.pollAt(0)
	s.forecast("g").wantBetween("floor", s.forecast("g").IfStopped.Floor, hour-pollInterval, hour)
	s.pollRange(pollInterval, 70*minute-pollInterval, update)
	s.forecast("g").wantNotLost()
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 70*minute-pollInterval, 75*minute)
	s.pollRange(70*minute, 3*hour, update)
	f := s.forecast("g")
	f.wantLagAndLost(36_000, 72_000)
	f.wantState(forecast.Lost)
	f.wantBetween("loss", f.AtItsRate.At, 70*minute, 70*minute)
	s.pollRange(3*hour+pollInterval, 4*hour+5*minute, update)
	f = s.forecast("g")
	f.wantLagAndLost(0, 108_000)
	f.wantState(forecast.Lost)
	f.wantBetween("loss", f.AtItsRate.At, 70*minute, 70*minute)
}

// Retention deletes whole segments, so the loss comes later than retention.ms and all at once.
func TestGroupStoppedForADay(t *testing.T) {
	const base, perSegment = model.Offset(236_826_666), model.Offset(2_097_152)
	set := settings(day, -1, 7*day)
	set.SegmentBytes = gib
	s := newFixture(t, set)
	s.recordSize = 512
	s.maxTimestamp = func(o model.Offset) model.Instant { return epoch.Add(model.Millis(o - base)) }
	s.addGroup("g", base).state = "Empty"
	update := func(t model.Millis) {
		s.end = base + 1000*model.Offset(t/second)
		for s.start = base - 42*perSegment; s.now.Sub(s.maxTimestamp(s.start+perSegment-1)) > day; {
			s.start += perSegment
		}
	}
	s.now = epoch
	update(0)
	s.pollAt(0)
	s.forecast("g").wantBetween("floor", s.forecast("g").IfStopped.Floor, day-day/1000-pollInterval, day+1)
	s.pollRange(pollInterval, hour, update)
	f := s.forecast("g")
	f.wantBetween("stopped", f.Stopped(), day+34*minute+57*second, day+39*minute+58*second)
	f.wantBetween("floor", f.IfStopped.Floor, day-2*minute, day+1)
	update(12 * hour)
	s.pollAt(12 * hour)
	s.forecast("g").wantUsed(0.5)
	s.end, s.start = base+88_000_000, base+perSegment
	s.pollAt(day + 36*minute)
	s.forecast("g").wantState(forecast.Lost)
	s.forecast("g").wantLagAndLost(88_000_000-perSegment, int64(perSegment))
}

// The slower of two groups falls behind for days until retention overtakes it.
func TestSlowAndFastGroupOnOneTopic(t *testing.T) {
	s := newFixture(t, settings(day, -1, 10*minute))
	s.maxTimestamp = evenTimestamps(0, 1)
	fast, slow := s.addGroup("fast", 0), s.addGroup("slow", 0)
	s.pollRange(5*day-4*hour, 5*day, func(t model.Millis) {
		s.end = 1000 * model.Offset(t/second)
		s.start = 600_000 * model.Offset((t-day)/(10*minute))
		fast.committed, slow.committed = s.end, 900*model.Offset(t/second)
	})
	s.forecast("fast").wantNever("loss", s.forecast("fast").AtItsRate.At)
	s.forecast("fast").wantState(forecast.CaughtUp)
	f := s.forecast("slow")
	f.wantState(forecast.Progressing)
	f.wantUsed(0.5)
	f.wantBetween("stopped", f.Stopped(), 5*day+12*hour, 5*day+12*hour+16*minute)
	f.wantBetween("loss", f.AtItsRate.At, 10*day-2*hour, 10*day+5*hour)
}

// An import fills retention.bytes, so records are deleted within minutes although retention.ms is a
// week.
func TestBurstFillsTheSizeLimit(t *testing.T) {
	set := settings(7*day, 1024*mib, 7*day)
	set.SegmentBytes = 64 * mib
	const before = model.Offset(1024 * 1024) // records of 1 KiB at t=0
	s := newFixtureWithPoll(t, set, 5*second)
	s.recordSize = kib
	s.maxTimestamp = func(o model.Offset) model.Instant {
		if o < before {
			return epoch.Add(100 * model.Millis(o-before))
		}
		return epoch.Add(model.Millis(o-before) * 1000 / (20 * 1024))
	}
	g := s.addGroup("g", 0)
	s.pollRange(-10*minute, 0, func(t model.Millis) {
		s.end = before + model.Offset(t/100)
		g.committed = s.end
	})
	f := s.forecast("g")
	f.wantBetween("stopped", f.Stopped(), 29*hour, 31*hour+5*minute)
	f.wantNever("loss", f.AtItsRate.At)
	importing := func(t model.Millis) {
		s.end = before + 20*1024*model.Offset(t/second)
		g.committed = before + 5*1024*model.Offset(t/second)
	}
	s.pollRange(5*second, 30*second, importing)
	f = s.forecast("g")
	f.wantLagAndLost(450*1024, 0)
	f.wantBetween("loss if the import lasts", f.AtItsRate.IfSurgeLasts, 60*second, 73*second+300*second)
	s.pollRange(35*second, 55*second, importing)
	f = s.forecast("g")
	f.wantBetween("loss", f.AtItsRate.At, 60*second, 73*second+300*second)
	if rule, _ := f.IfStopped.Rule.Get(); rule != logs.BySize {
		t.Errorf("rule is %v, want size", rule)
	}
}

// The only unread offset may be a transaction marker, so its deletion is not counted.
func TestUnreadTransactionMarkerIsNotALoss(t *testing.T) {
	s := newFixture(t, settings(hour, -1, 7*day))
	s.addGroup("g", 99)
	s.maxTimestamp, s.end = evenTimestamps(-100*second, second), 100
	s.pollRange(0, 10*minute, func(model.Millis) {})
	s.start = 100
	s.pollAt(65 * minute)
	f := s.forecast("g")
	f.wantNotLost()
	f.wantLagAndLost(0, 0)
	f.wantUnknown(forecast.SingleOffsetGap)
}

// The unread records of the old topic are lost, and the old committed offset does not apply to the
// new one.
func TestRecreatedTopicInvalidatesTheCommit(t *testing.T) {
	s := newFixture(t, settings(day, -1, 7*day))
	g := s.addGroup("g", 16_302)
	s.maxTimestamp, s.end = sameTimestamp(0), 20_000
	s.pollAt(0)
	s.id, s.end = model.TopicID{2}, 500
	s.pollAt(minute)
	f := s.forecast("g")
	f.wantUnknown(forecast.Recreated)
	if f.Losses.Lost != 3698 {
		t.Errorf("%d offsets counted as lost, want 3698", f.Losses.Lost)
	}
	s.end = 30_000
	s.pollAt(10 * hour)
	s.forecast("g").wantUnknown(forecast.Recreated)
	g.committed = 20_000
	s.pollAt(10*hour + pollInterval)
	if reason, _ := s.forecast("g").Quality.Reason.Get(); reason == forecast.Recreated {
		t.Error("reason is still Recreated after a new commit")
	}
	s.forecast("g").wantLagAndLost(10_000, 3698)
}

func TestCaughtUpGroupHasALossTimeIfStopped(t *testing.T) {
	s := newFixture(t, settings(day, 50*gib, 7*day))
	s.recordSize, s.maxTimestamp = mib, evenTimestamps(0, second)
	g := s.addGroup("g", 0)
	g.state = "Empty"
	s.pollRange(10*1024*second, 10*1024*second+20*minute, func(t model.Millis) {
		s.end = model.Offset(t / second)
		g.committed = s.end
	})
	f := s.forecast("g")
	now := s.now.Sub(epoch)
	f.wantNever("loss", f.AtItsRate.At)
	f.wantUsed(0)
	f.wantBetween("stopped", f.Stopped(), now+50*1024*second, now+51*1024*second+300*second)
	if rule, _ := f.IfStopped.Rule.Get(); rule != logs.BySize {
		t.Errorf("rule is %v, want size", rule)
	}
}

func TestLoweredRetentionAppliesAtTheNextPoll(t *testing.T) {
	for _, lowered := range []model.Millis{hour, minute} {
		s := newFixture(t, settings(7*day, -1, 10*minute))
		s.maxTimestamp = evenTimestamps(-6*hour, second)
		g := s.addGroup("g", 0)
		s.pollRange(-10*minute, 0, func(t model.Millis) {
			s.end = model.Offset((t + 6*hour) / second)
			g.committed = s.end - model.Offset(3*hour/second)
		})
		before := s.forecast("g")
		before.wantBetween("stopped", before.Stopped(), 165*hour, 165*hour+20*minute)
		s.settings.RetentionMs = lowered
		s.end += 30
		s.pollAt(pollInterval)
		f := s.forecast("g")
		f.wantBetween("loss", f.AtItsRate.At, pollInterval, pollInterval+5*minute)
		f.wantBetween("floor", f.IfStopped.Floor, -3*hour, 0)
		f.wantNotLost()
	}
}

// The counter is exact and never decreases.
func TestLostOffsetsAccumulate(t *testing.T) {
	s := newFixture(t, settings(day, -1, day))
	s.maxTimestamp, s.end = sameTimestamp(0), 2_050_000_000
	g := s.addGroup("g", 2_039_744_107)
	for i, c := range []struct {
		committed, start model.Offset
		lost             int64
	}{
		{2_039_744_107, 2_039_744_107, 0},
		{2_039_744_107, 2_040_000_000, 255_893},
		{2_039_744_107, 2_042_206_669, 2_462_562},
		{2_042_206_669, 2_042_206_669, 2_462_562},
		{2_042_250_000, 2_042_300_000, 2_512_562},
	} {
		g.committed, s.start = c.committed, c.start
		s.pollAt(pollInterval * model.Millis(i))
		if got := s.forecast("g").Losses.Lost; got != c.lost {
			t.Errorf("poll %d: %d offsets counted as lost, want %d", i, got, c.lost)
		}
	}
}

// The committed offset expires before the records. The pair is still reported, with unknown lag.
func TestExpiredOffsetIsReported(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.maxTimestamp, s.start, s.end = sameTimestamp(0), 1000, 9000
	g := s.addGroup("g", 4000)
	g.state = "Empty"
	s.pollAt(0)
	g.noCommit = true
	s.pollAt(24 * hour)
	f := s.forecast("g")
	f.wantUnknown(forecast.ExpiredPosition)
	if f.Lag().IsKnown() || f.Position.IsCommitted() {
		t.Errorf("lag %v, committed offset %v after expiry, want both unknown", f.Lag(), f.Position.Committed())
	}
	if unread, ok := f.ExpiredUnread().Get(); !ok || unread != 5000 {
		t.Errorf("ExpiredUnread is %v, want 5000", f.ExpiredUnread())
	}
	g.noCommit, g.committed = false, 9000
	s.pollAt(25 * hour)
	s.forecast("g").wantLagAndLost(0, 0)
	if f := s.forecast("g"); f.Position.HasExpired() {
		t.Errorf("ExpiredUnread is %v after a new commit, want unknown", f.ExpiredUnread())
	}
}
