package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/nearness"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// assignedLog has 6 h of retention, 1000 offsets written just now, and a member assigned to it.
func assignedLog(t *testing.T, committed model.Offset) (*fixture, *fakeGroup) {
	s := newFixture(t, settings(6*hour, -1, hour))
	s.maxTimestamp, s.end = sameTimestamp(-3*second), 1000
	s.editSnapshot = func(snap *model.Snapshot) {
		g := snap.Groups["g"]
		g.Assigned = model.PartitionSet{key.Topic: {key.Partition}}
		snap.Groups["g"] = g
	}
	return s, s.addGroup("g", committed)
}

func (s *fixture) idleUntil(t model.Millis) {
	s.pollRange(max(0, s.now.Sub(epoch)+s.poll), t, func(model.Millis) {})
}

func (s *fixture) wantStatus(status forecast.Status, level nearness.Level) {
	s.t.Helper()
	f := s.forecast("g")
	if got := nearness.Of(f.Pair, s.now); f.Status != status || got != level {
		s.t.Errorf("at %v the pair is %v and %v, want %v and %v", s.now.Sub(epoch).Duration(), f.Status, got, status, level)
	}
}

func TestGroupOfUnknownRateIsSafeOnlyIfBarelyBehind(t *testing.T) {
	for behind, want := range map[model.Millis]nearness.Level{
		3 * second: nearness.Safe, 20 * minute: nearness.Unknown, 4 * hour: nearness.Warning,
	} {
		s, _ := assignedLog(t, 900)
		s.maxTimestamp = sameTimestamp(-behind)
		s.idleUntil(pollInterval)
		s.wantStatus(forecast.StatusActive, want)
		f := s.forecast("g")
		if _, missing := f.Missing(s.now); missing != (want == nearness.Warning) {
			t.Errorf("%v behind: forecast missing is %t", behind.Duration(), missing)
		}
	}
}

func TestCommitOnlyGroupOnAnIdleLogIsStoppedWithinMinutes(t *testing.T) {
	s := newFixture(t, settings(7*day, -1, 7*day))
	s.maxTimestamp, s.end = sameTimestamp(-7*day*95/100), 1000
	g := s.addGroup("g", 500)
	g.state, g.proto = "Empty", ""
	s.idleUntil(3 * minute)
	s.wantStatus(forecast.StatusStopped, nearness.Warning)
	s.pollAt(5 * hour)
	s.wantStatus(forecast.StatusStopped, nearness.Critical)
}

func TestOffsetWrittenLongAfterTheLastCommitIsNotTakenForAMarker(t *testing.T) {
	s, _ := assignedLog(t, 1000)
	s.idleUntil(10 * minute)
	s.end++
	s.idleUntil(4 * hour)
	s.wantStatus(forecast.StatusRemainder, nearness.Warning)
	s.start = s.end
	s.idleUntil(4*hour + 30*minute)
	s.wantStatus(forecast.StatusRemainder, nearness.Warning)
	s.idleUntil(5*hour + minute)
	s.wantStatus(forecast.StatusRemainder, nearness.Safe)
}

func TestUpTo16UnreadOffsetsMayBeMarkersAndMoreAreRecords(t *testing.T) {
	for unread, want := range map[model.Offset]forecast.Status{16: forecast.StatusRemainder, 17: forecast.StatusStopped} {
		s, _ := assignedLog(t, 1000-unread)
		s.idleUntil(30 * minute)
		if got := s.forecast("g").Status; got != want {
			t.Errorf("with %d unread offsets, the status is %v, want %v", unread, got, want)
		}
	}
}

func TestBacklogAfterARemainderIsLostInFull(t *testing.T) {
	s, _ := assignedLog(t, 998)
	s.idleUntil(5 * minute)
	s.wantStatus(forecast.StatusRemainder, nearness.Safe)
	s.forecast("g").wantLagAndLost(2, 0)
	s.end += 100
	s.idleUntil(20 * minute)
	s.wantStatus(forecast.StatusStopped, nearness.Later)
	s.start = s.end
	s.idleUntil(30 * minute)
	s.wantStatus(forecast.StatusStopped, nearness.Lost)
	s.forecast("g").wantLagAndLost(0, 102)
}

func TestStuckConsumerOfARarelyWrittenTopicPages(t *testing.T) {
	s, g := assignedLog(t, 0)
	s.maxTimestamp = evenTimestamps(0, hour)
	s.pollRange(0, 11*hour+30*minute, func(at model.Millis) {
		s.end = 1 + model.Offset(at/hour)
		g.committed = min(s.end, 5)
	})
	s.wantStatus(forecast.StatusStopped, nearness.Critical)
}

func TestRemainderDeletedBeforeTheFirstPollIsNoLoss(t *testing.T) {
	s, _ := assignedLog(t, 995)
	s.start = s.end
	s.pollAt(0)
	s.wantStatus(forecast.StatusRemainder, nearness.Safe)
}

func TestAbandonedGroupThatCommitsOnAnotherPartition(t *testing.T) {
	for other, want := range map[model.PartitionKey]forecast.Status{
		{Topic: "t", Partition: 1}: forecast.StatusStopped,
		{Topic: "u"}:               forecast.StatusLeft,
	} {
		s, g := assignedLog(t, 10)
		s.start, g.state, g.proto = 100, "Empty", ""
		committed := model.Offset(500)
		s.editSnapshot = func(snap *model.Snapshot) {
			p := snap.Partitions.Get(key)
			p.Key = other
			snap.Partitions.Put(other, p)
			snap.Groups["g"].Offsets.Put(other, model.ReadAt(model.Commit{Offset: committed}, s.now))
		}
		for _, f := range reporttest.Pairs(s.pollAt(0)) {
			if f.Status != forecast.StatusAbandoned {
				t.Errorf("%v is %v, want the whole group abandoned", f.Key, f.Status)
			}
		}
		committed++
		s.idleUntil(10 * minute)
		if pairs := reporttest.Pairs(s.report); pairs[0].Status != want || !pairs[1].Status.Expected() {
			t.Errorf("after a commit on %v: %v and %v, want %v and a pair in use", other, pairs[0].Status, pairs[1].Status, want)
		}
	}
}
