package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/internal/expiry"
)

// lastReadAt is the timestamp of the last record that the group of foundStopped has read.
const lastReadAt = -2 * day

// foundStopped has a record for each second of the last ten days, which retention never deletes. The group g has no
// members, and has not read the last two days.
func foundStopped(t *testing.T) (*fixture, *fakeGroup) {
	s := newFixture(t, settings(-1, -1, day))
	s.maxTimestamp, s.end = evenTimestamps(-10*day, second), model.Offset(10*day/second)
	g := s.addGroup("g", model.Offset(8*day/second)+1)
	g.state = "Empty"
	return s, g
}

func (f checkedForecast) wantEstimate(lastRead model.Millis) {
	f.t.Helper()
	f.wantBetween("the estimated expiry", f.Expiry.Estimate, lastRead+7*day-11*minute, lastRead+7*day)
	if f.Expiry.At.IsKnown() || f.Position.LooksUnused {
		f.t.Errorf("the expiry is %v and LooksUnused is %t, want only an estimate", f.Expiry.At, f.Position.LooksUnused)
	}
}

func TestTheLastRecordThatWasReadDatesAnExpiry(t *testing.T) {
	s, g := foundStopped(t)
	// The first unread record arrives a day after the stop, and is no bound.
	even := s.maxTimestamp
	s.maxTimestamp = func(o model.Offset) model.Instant {
		if o < g.committed {
			return even(o)
		}
		return max(even(o), epoch.Add(-day))
	}
	s.pollAt(0)
	s.forecast("g").wantEstimate(lastReadAt)
}

func TestAnEstimatedExpiryIsSavedButNotAsAKnownOne(t *testing.T) {
	s, g := foundStopped(t)
	s.pollAt(0)
	s.pollAt(5*day - hour)
	saved := s.pred.Save()
	if saved.Pairs[0].Expires != 0 || saved.Pairs[0].Committed != 0 || len(saved.Groups) > 0 {
		t.Errorf("the estimate is saved as a fact: %+v, %+v", saved.Pairs[0], saved.Groups)
	}
	s.start = g.committed
	s.restart()
	s.pollAt(6 * day)
	s.forecast("g").wantEstimate(lastReadAt)
}

func TestOnlyAStoppedGroupWithUnreadRecordsNeedsLookups(t *testing.T) {
	for name, c := range map[string]struct {
		change      func(*fixture, *fakeGroup)
		least, most int
	}{
		"stopped":             {func(*fixture, *fakeGroup) {}, 1, 11},
		"stopped for a week":  {func(_ *fixture, g *fakeGroup) { g.committed = 1000 }, 0, 1},
		"nothing unread":      {func(s *fixture, g *fakeGroup) { g.committed = s.end }, 0, 0},
		"running with assign": {func(_ *fixture, g *fakeGroup) { g.kind, g.proto = model.KindClassic, "" }, 0, 0},
	} {
		s, g := foundStopped(t)
		g.kind = model.KindConsumer
		c.change(s, g)
		// The log's other lookups are made while the group cannot be taken for stopped.
		g.state = "Reconciling"
		s.pollAt(0)
		g.state = "Empty"
		if lookups := s.observe(pollInterval); lookups < c.least || lookups > c.most {
			t.Errorf("%s: %d lookups, want %d to %d", name, lookups, c.least, c.most)
		}
		if lookups := s.observe(2 * pollInterval); lookups > 0 {
			t.Errorf("%s: %d more lookups in the next poll", name, lookups)
		}
	}
}

func TestOffsetsThatExpireTogetherGoByTheNewestRecord(t *testing.T) {
	for kind, want := range map[model.GroupKind]model.Millis{model.KindClassic: lastReadAt, model.KindConsumer: -5 * day} {
		s, g := foundStopped(t)
		g.kind = kind
		s.editSnapshot = func(snap *model.Snapshot) { addOffset(snap, otherPartition, model.Offset(5*day/second)+1) }
		s.pollAt(0)
		s.forecastOn(otherPartition).wantEstimate(want)
	}
}

func TestAPartitionThatCannotBeReadDelaysTheEstimateByTenMinutes(t *testing.T) {
	s, _ := foundStopped(t)
	s.editSnapshot = func(snap *model.Snapshot) {
		addOffset(snap, otherPartition, 5)
		snap.Partitions.Put(otherPartition, model.Partition{Key: otherPartition, TopicID: s.id})
	}
	s.pollRange(0, 9*minute, func(model.Millis) {})
	if estimate := s.forecastOn(key).Expiry.Estimate; estimate.IsKnown() {
		t.Errorf("the estimate is %v although the other partition may have a newer record", estimate)
	}
	s.pollRange(9*minute+pollInterval, 10*minute, func(model.Millis) {})
	s.forecastOn(key).wantEstimate(lastReadAt)
}

// A consumer of KIP-848 on a long idle topic has made no commit that a poll could see.
func TestAnUndatedExpiryCountsFromTheLastMemberThatWasSeen(t *testing.T) {
	s, g := foundStopped(t)
	g.kind, g.committed, g.state, g.subscribed = model.KindConsumer, 1000, "Stable", map[string]bool{"t": true}
	s.pollAt(0)
	g.state, g.subscribed = "Empty", nil
	s.pollAfter(pollInterval)
	s.forecast("g").wantEstimate(0)
}

func TestAGroupThatAnOlderStateFileMarksAsSupersededIsAbandoned(t *testing.T) {
	s, _ := foundStopped(t)
	s.pollAt(0)
	saved := s.pred.Save()
	saved.Pairs[0].LastRead = &expiry.LastRead{Superseded: true}
	s.pred = predictor.New(predictor.Config{Poll: s.poll})
	s.pred.Restore(saved)
	s.pollAfter(pollInterval)
	if f := s.forecast("g"); f.Expiry.Estimate.IsKnown() || f.Status != forecast.StatusAbandoned {
		t.Errorf("the estimate is %v and the status is %v", f.Expiry.Estimate, f.Status)
	}
}

func TestASupersededGroupStaysSoWhenItsSuccessorIsDeleted(t *testing.T) {
	const old, successor = "job-1799970000", "job-1799973600"
	s, g := foundStopped(t)
	newer := *g
	newer.committed++
	s.groups = map[string]*fakeGroup{old: g, successor: &newer}
	s.pollAt(0)
	s.forecast(successor).wantEstimate(lastReadAt + second)
	newer.unlisted = true
	s.restart()
	s.pollAfter(pollInterval)
	if f := s.forecast(old); f.Expiry.Estimate.IsKnown() || f.Status != forecast.StatusAbandoned {
		t.Errorf("the estimate is %v and the status is %v", f.Expiry.Estimate, f.Status)
	}

	s.rules.IsRequired = func(string, string) bool { return true }
	s.pollAfter(pollInterval)
	s.forecast(old).wantEstimate(lastReadAt)
}
