package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// The segment of a low-volume topic rolls only after a week, so records outlive retention.ms by
// days.
func TestLowVolumeTopicOutlivesRetention(t *testing.T) {
	s := newFixture(t, settings(10*minute, -1, 7*day))
	s.maxTimestamp = evenTimestamps(-6*day, minute)
	s.start = 1                                 // a log start other than 0 need not be a segment base
	const committed = model.Offset(6 * 24 * 60) // the record of t=0
	g := s.addGroup("g", committed)
	update := func(t model.Millis) { s.end = model.Offset((t+6*day)/minute) + 1 }
	s.pollRange(-20*minute, 0, func(t model.Millis) {
		update(t)
		g.committed = min(s.end, committed)
	})
	f := s.forecast("g")
	f.wantBetween("floor", f.IfStopped.Floor, 10*minute-2*second, 10*minute+1)
	f.wantBetween("stopped", f.Stopped(), day+10*minute, day+16*minute)
	s.pollRange(pollInterval, 20*minute, update)
	f = s.forecast("g")
	f.wantNotLost()
	f.wantBetween("floor", f.IfStopped.Floor, 0, 10*minute+1)
	f.wantBetween("loss", f.AtItsRate.At, day+10*minute, day+16*minute)
	f.wantBetween("latest", f.AtItsRate.Latest, day+10*minute, 7*day+15*minute)
}

// Once the producer stops, retention deletes the active segment too.
func TestActiveSegmentIsDeleted(t *testing.T) {
	s := newFixture(t, settings(hour, -1, 7*day))
	s.maxTimestamp, s.end = evenTimestamps(-499*second, second), 500
	x, y := s.addGroup("x", 480), s.addGroup("y", 500)
	x.state, y.state = "Empty", "Empty"
	s.pollRange(0, 30*minute, func(model.Millis) {})
	s.forecast("x").wantBetween("stopped", s.forecast("x").IfStopped.At, hour, 65*minute)
	s.start = 500
	s.pollAt(65 * minute)
	s.forecast("x").wantState(forecast.Lost)
	s.forecast("x").wantLagAndLost(0, 20)
	f := s.forecast("y")
	f.wantNever("loss", f.AtItsRate.At)
	f.wantUsed(0)
	f.wantLagAndLost(0, 0)
	f.wantNotLost()
}

// A segment is deleted at the first retention check strictly after retention.ms. If the broker
// fails to delete it, the partition is overdue but nothing is lost.
func TestOverdueDeletionIsNotALoss(t *testing.T) {
	const newest = model.Instant(1_739_782_794_807)
	set := settings(43_200_000, -1, 7*day)
	set.SegmentBytes = 92_636_371
	s := newFixture(t, set)
	s.recordSize = 92_636_371 / (3_053_267 - 3_048_556)
	s.start, s.end = 3_048_556, 3_055_000
	s.maxTimestamp = func(o model.Offset) model.Instant { return newest.Add(second * model.Millis(o-3_053_266)) }
	s.addGroup("g", 3_050_000).state = "Empty"
	ago := epoch.Sub(newest)
	s.pollRange(hour-ago, 2*hour-ago, func(model.Millis) {})
	f := s.forecast("g")
	due := 12*hour - ago + 1
	f.wantBetween("stopped", f.Stopped(), due, due+300*second)
	s.pollRange(3*day-ago, 3*day+10*minute-ago, func(model.Millis) {})
	f = s.forecast("g")
	now := s.now.Sub(epoch)
	f.wantNotLost()
	f.wantBetween("loss", f.AtItsRate.At, now, now+300*second)
	f.wantLagAndLost(5000, 0)
	since := reporttest.Outlook(s.report, key).Overdue
	f.wantBetween("overdue", since, due, due+300*second)
}

// A timestamp in microseconds blocks deletion by time. A size limit deletes the blocking segment,
// and the same retention check deletes the expired segments after it.
func TestFutureTimestampBlocksDeletionByTime(t *testing.T) {
	const perHour, behind = 1024, model.Offset(9 * 1024)
	for _, limit := range []model.Bytes{-1, 21 * gib / 2} {
		set := settings(48*hour, limit, 7*day)
		set.SegmentBytes = gib
		s := newFixture(t, set)
		s.recordSize = mib
		s.maxTimestamp = sameTimestamp(1_518_000_000_000_000 - model.Millis(epoch))
		s.addGroup("g", behind).state = "Empty"
		s.pollRange(0, 10*minute, func(t model.Millis) { s.end = 10*1024 + model.Offset(t*perHour/hour) })
		f := s.forecast("g")
		if limit < 0 {
			f.wantNever("loss", f.AtItsRate.At)
			f.wantNever("stopped", f.Stopped())
			f.wantUsed(0)
			continue
		}
		f.wantBetween("loss", f.AtItsRate.At, 90*minute-5*minute, 95*minute+5*minute)
		f.wantBetween("floor", f.IfStopped.Floor, 0, 90*minute)
	}
}

// Timestamps in seconds fall in January 1970, so the next retention check deletes the records.
func TestTimestampsInSeconds(t *testing.T) {
	s := newFixture(t, settings(168*hour, -1, 7*day))
	s.maxTimestamp, s.end = func(model.Offset) model.Instant { return 1_494_000_000 }, 10_000
	s.addGroup("g", 0)
	s.pollAt(0)
	f := s.forecast("g")
	f.wantBetween("loss", f.AtItsRate.At, 0, 5*minute)
	if used, _ := f.Backlog.Used.Get(); used < 1 {
		t.Errorf("used ratio is %v for expired records, want at least 1", used)
	}
	s.start = 10_000
	s.pollAt(5 * minute)
	s.forecast("g").wantState(forecast.Lost)
	s.forecast("g").wantLagAndLost(0, 10_000)
}

// The records are lost although no poll saw any lag.
func TestRecordsProducedAndDeletedBetweenPolls(t *testing.T) {
	s := newFixture(t, settings(168*hour, -1, 7*day))
	s.addGroup("g", 0)
	s.pollAt(0)
	s.start, s.end = 10_000, 10_000
	s.pollAt(pollInterval)
	s.forecast("g").wantState(forecast.Lost)
	s.forecast("g").wantLagAndLost(0, 10_000)
}

// A backdated record is retained as long as a current record before it. Alone, it is deleted at
// once.
func TestBackdatedRecords(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.end = 101
	s.maxTimestamp = func(o model.Offset) model.Instant { return epoch.Add(-second * model.Millis(max(1, 100-o))) }
	s.addGroup("g", 100)
	s.pollAt(0)
	f := s.forecast("g")
	week := 7 * day
	f.wantBetween("floor", f.IfStopped.Floor, week-week/1000, week)
	if used, ok := f.Backlog.Used.Get(); !ok || used > 0.001 {
		t.Errorf("used ratio is %v (known %v)", used, ok)
	}
	old := newFixture(t, settings(7*day, -1, 7*day))
	old.maxTimestamp, old.end = sameTimestamp(-10*day), 101
	old.addGroup("g", 100)
	old.pollAt(0)
	f = old.forecast("g")
	f.wantBetween("loss", f.AtItsRate.At, 0, 5*minute)
}

// One unread record on an idle log has a floor without any history.
func TestFloorAtTheFirstPoll(t *testing.T) {
	s := newFixture(t, settings(48*hour, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(-40*hour), 1
	s.addGroup("g", 0)
	s.pollAt(0)
	f := s.forecast("g")
	f.wantBetween("floor", f.IfStopped.Floor, 8*hour, 8*hour+1)
	f.wantUsed(0.8333)
}

// Sizes are denied, so only timestamp lookups date the oldest unread record.
func TestFloorFromTimestampLookupsAlone(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.recordSize = 0
	s.maxTimestamp = func(o model.Offset) model.Instant { return epoch.Add(-6*day - 20*hour + minute*model.Millis(o-100)) }
	s.start, s.end = 100, 5000
	s.addGroup("g", 100)
	s.pollAt(0)
	f := s.forecast("g")
	f.wantBetween("floor", f.IfStopped.Floor, 4*hour, 4*hour+1)
}

// Deleting the first record of the active segment does not change when the segment rolls.
func TestDeleteRecordsWithinTheActiveSegment(t *testing.T) {
	set := settings(day, -1, 10*hour)
	set.SegmentBytes = gib
	s := newFixture(t, set)
	s.maxTimestamp = evenTimestamps(0, 10*second)
	s.addGroup("g", 300)
	s.pollRange(hour, 2*hour, func(t model.Millis) { s.end = model.Offset(t / (10 * second)) })
	s.pollRange(2*hour+pollInterval, 3*hour, func(t model.Millis) { s.start, s.end = 200, model.Offset(t/(10*second)) })
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 34*hour, 34*hour+10*second+300*second)
}

// Each segment subtracts a random part of segment.jitter.ms from segment.ms. The forecast uses the
// mean.
func TestSegmentJitter(t *testing.T) {
	set := settings(day, -1, 10*hour)
	set.SegmentBytes, set.SegmentJitterMs = gib, 4*hour
	s := newFixture(t, set)
	s.maxTimestamp = evenTimestamps(0, 10*second)
	s.addGroup("g", 300)
	s.pollRange(hour, 2*hour, func(t model.Millis) { s.end = model.Offset(t / (10 * second)) })
	s.forecast("g").wantBetween("stopped, not rolled yet", s.forecast("g").IfStopped.At, 32*hour, 32*hour+10*second+300*second)
	s.pollRange(9*hour, 9*hour+10*minute, func(t model.Millis) { s.end = model.Offset(t / (10 * second)) })
	s.forecast("g").wantBetween("stopped, rolled", s.forecast("g").IfStopped.At, 32*hour, 32*hour+10*second+300*second)
}
