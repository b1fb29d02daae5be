package predictor_test

import (
	"fmt"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
)

func TestLossRecordHasDeletedAndReadableRanges(t *testing.T) {
	r := newResetRun(t, client{perSecond: 40, commitEvery: 5 * second, buffer: 500, latest: true}, byTime(), 0)
	r.runUntil(r.firstDeletion() + 50*second)
	if len(r.gaps) != 1 || len(r.report.Losses) != 1 {
		t.Fatalf("gaps %+v and records %+v, want one of each", r.gaps, r.report.Losses)
	}
	gap, got, start := r.gaps[0], r.report.Losses[0], r.log.Start()
	if got.Inferred || got.Deleted.From > gap.from || got.Deleted.From < gap.from-200 || got.Deleted.To != start {
		t.Errorf("record is %+v, want an observed deletion from the commit before %d to %d", got, gap.from, start)
	}
	if first := r.timestamps[gap.from]; got.FromTime > first || got.FromTime < first.Add(-r.poll) || got.ToTime != r.timestamps[start] {
		t.Errorf("record times are %v to %v, want %v to %v", got.FromTime, got.ToTime, first, r.timestamps[start])
	}
	upToCommit := losses.OffsetRange{From: start, To: got.JumpedTo}
	if got.Skipped.From != start || max(got.Skipped.To-gap.to, gap.to-got.Skipped.To) > 200 || got.Readable != upToCommit {
		t.Errorf("skipped %v of which %v is readable, want %d to %d", got.Skipped, got.Readable, start, gap.to)
	}

	r.perSecond = 1000
	r.restartAt(r.firstDeletion()+minute, nil)
	r.runUntil(15 * minute)
	deleted, _ := r.lossOf(start)
	if until, _ := got.ReadableUntil.Get(); max(until.Sub(deleted), deleted.Sub(until)) > r.checkInterval {
		t.Errorf("readable until %v, deleted at %v", until, deleted)
	}
	got.Readable, got.ReadableUntil, got.ReadableFromTime = losses.OffsetRange{}, model.Maybe[model.Instant]{}, 0
	got.LastingFrom = 0
	got.ClosedAt = r.report.Losses[0].ClosedAt
	if len(r.report.Losses) != 1 || r.report.Losses[0] != got || r.report.Pair(0).Losses.Skipped != got.Skipped.Len() {
		t.Errorf("after a restart the records are %+v with %d skipped, want %+v", r.report.Losses, r.report.Pair(0).Losses.Skipped, got)
	}
}

func TestAStoppedGroupHasOneRecordUntilItResumes(t *testing.T) {
	for _, latest := range []bool{false, true} {
		r := newResetRun(t, client{perSecond: 300, commitEvery: 5 * second, latest: latest}, byTime(), 0)
		r.runUntil(2 * minute)
		r.perSecond, r.state = 0, "Empty"
		r.runUntil(10 * minute)
		r.stopRetention()
		r.perSecond, r.state = 300, "Stable"
		r.runUntil(12 * minute)
		r.wantCounted()
		if l := r.report.Losses; len(l) != 1 || l[0].Lost != l[0].Deleted.Len() || l[0].Deleted.To != r.log.Start() || (l[0].Skipped.Len() > 0) != latest {
			t.Errorf("latest=%t: records are %+v", latest, l)
		}
	}
}

func TestSamplesAreBoundedAndEveryPairKeepsItsLoss(t *testing.T) {
	const groups = losses.MaxRecords + 50
	s := newFixture(t, settings(hour, -1, 10*minute))
	s.maxTimestamp, s.end = evenTimestamps(-2*hour, second), 7200
	for i := range groups {
		s.addGroup(fmt.Sprint("g", i), 100)
	}
	if n := len(s.pollAt(0).Sample); n != 100 {
		t.Errorf("%d groups are sampled, want 100", n)
	}
	s.start = 600
	want := func(records int, at model.Millis) {
		t.Helper()
		if n := len(s.pollAt(at).Losses); n != records {
			t.Errorf("%d records at %v, want %d", n, at.Duration(), records)
		}
	}
	want(groups, pollInterval)
	s.restart()
	want(groups, 2*pollInterval)
	want(groups, 31*day)

	// The 30 days begin when the groups have moved on.
	for _, committed := range []model.Offset{600, 601} {
		for _, g := range s.groups {
			g.committed = committed
		}
		s.pollAfter(pollInterval)
	}
	want(groups, 60*day)
	want(0, 62*day)
}

func TestMovingARetiredGroupToTheEndDoesNotPage(t *testing.T) {
	for _, protocol := range []string{"consumer", ""} {
		s := newFixture(t, settings(day, -1, hour))
		s.maxTimestamp, s.start, s.end = evenTimestamps(-2*hour, second), 600, 7200
		g := s.addGroup("g", 100)
		g.state, g.proto = "Empty", protocol
		s.pollAt(0)
		g.committed = s.end
		s.pollAt(pollInterval)
		if f := s.forecast("g"); f.Losses.Skipped != 6600 || f.Losses.Lost != 0 || f.Losses.Last.IsKnown() {
			t.Errorf("protocol %q: %d skipped and %d lost, last at %v; want only 6600 skipped", protocol, f.Losses.Skipped, f.Losses.Lost, f.Losses.Last)
		}
	}
}
