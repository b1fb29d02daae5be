package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// assignedScene is a log with 6 h of retention whose 1000 offsets were written just now, and a member assigned to it.
func assignedScene(t *testing.T, committed model.Offset) (*scene, *reader) {
	s := newScene(t, settings(6*hour, -1, hour))
	s.newest, s.end = stamped(-3*second), 1000
	s.change = func(snap *model.Snapshot) {
		g := snap.Groups["g"]
		g.Assigned = map[model.PartitionKey]bool{key: true}
		snap.Groups["g"] = g
	}
	return s, s.reads("g", committed)
}

func (s *scene) idleUntil(t model.Millis) {
	s.during(max(0, s.now.Sub(epoch)+s.poll), t, func(model.Millis) {})
}

func (s *scene) wantVerdict(status predictor.Status, urgency predictor.Urgency) {
	s.t.Helper()
	f := s.of("g")
	if got := f.Assess(s.now).Urgency; f.Status != status || got != urgency {
		s.t.Errorf("at %v the pair is %v and %v, want %v and %v", s.now.Sub(epoch).Duration(), f.Status, got, status, urgency)
	}
}

func TestGroupOfUnknownRateIsSafeOnlyIfBarelyBehind(t *testing.T) {
	for behind, want := range map[model.Millis]predictor.Urgency{
		3 * second: predictor.UrgencySafe, 20 * minute: predictor.UrgencyUnknown, 4 * hour: predictor.UrgencyWarning,
	} {
		s, _ := assignedScene(t, 900)
		s.newest = stamped(-behind)
		s.idleUntil(pollGap)
		s.wantVerdict(predictor.StatusActive, want)
		f := s.of("g")
		if _, missing := f.Missing(s.now); missing != (want == predictor.UrgencyWarning) {
			t.Errorf("%v behind: forecast missing is %t", behind.Duration(), missing)
		}
	}
}

func TestCommitOnlyGroupOnAnIdleLogIsStoppedWithinMinutes(t *testing.T) {
	s := newScene(t, settings(7*day, -1, 7*day))
	s.newest, s.end = stamped(-7*day*95/100), 1000
	g := s.reads("g", 500)
	g.state, g.proto = "Empty", ""
	s.idleUntil(3 * minute)
	s.wantVerdict(predictor.StatusStopped, predictor.UrgencyWarning)
	s.at(5 * hour)
	s.wantVerdict(predictor.StatusStopped, predictor.UrgencyCritical)
}

func TestOffsetWrittenLongAfterTheLastCommitIsNotTakenForAMarker(t *testing.T) {
	s, _ := assignedScene(t, 1000)
	s.idleUntil(10 * minute)
	s.end++
	s.idleUntil(4 * hour)
	s.wantVerdict(predictor.StatusRemainder, predictor.UrgencyWarning)
	s.start = s.end
	s.idleUntil(4*hour + 30*minute)
	s.wantVerdict(predictor.StatusRemainder, predictor.UrgencyWarning)
	s.idleUntil(5*hour + minute)
	s.wantVerdict(predictor.StatusRemainder, predictor.UrgencySafe)
}

func TestBacklogAfterARemainderIsLostInFull(t *testing.T) {
	s, _ := assignedScene(t, 998)
	s.idleUntil(5 * minute)
	s.wantVerdict(predictor.StatusRemainder, predictor.UrgencySafe)
	s.of("g").reads(2, 0)
	s.end += 100
	s.idleUntil(20 * minute)
	s.wantVerdict(predictor.StatusStopped, predictor.UrgencyLater)
	s.start = s.end
	s.idleUntil(30 * minute)
	s.wantVerdict(predictor.StatusStopped, predictor.UrgencyLost)
	s.of("g").reads(0, 102)
}

func TestStuckConsumerOfARarelyWrittenTopicPages(t *testing.T) {
	s, g := assignedScene(t, 0)
	s.newest = rising(0, hour)
	s.during(0, 11*hour+30*minute, func(at model.Millis) {
		s.end = 1 + model.Offset(at/hour)
		g.position = min(s.end, 5)
	})
	s.wantVerdict(predictor.StatusStopped, predictor.UrgencyCritical)
}

func TestRemainderDeletedBeforeTheFirstPollIsNoLoss(t *testing.T) {
	s, _ := assignedScene(t, 995)
	s.start = s.end
	s.at(0)
	s.wantVerdict(predictor.StatusRemainder, predictor.UrgencySafe)
}

func TestAbandonedGroupThatCommitsOnAnotherPartition(t *testing.T) {
	for other, want := range map[model.PartitionKey]predictor.Status{
		{Topic: "t", Partition: 1}: predictor.StatusStopped,
		{Topic: "u"}:               predictor.StatusLeft,
	} {
		s, g := assignedScene(t, 10)
		s.start, g.state, g.proto = 100, "Empty", ""
		committed := model.Offset(500)
		s.change = func(snap *model.Snapshot) {
			p := snap.Partitions[key]
			p.Key = other
			snap.Partitions[other] = p
			snap.Groups["g"].Offsets[other] = model.ReadAt(model.Commit{Offset: committed}, s.now)
		}
		for _, f := range s.at(0).Pairs {
			if f.Status != predictor.StatusAbandoned {
				t.Errorf("%v is %v, want the whole group abandoned", f.Key, f.Status)
			}
		}
		committed++
		s.idleUntil(10 * minute)
		if pairs := s.report.Pairs; pairs[0].Status != want || !pairs[1].Status.Expected() {
			t.Errorf("after a commit on %v: %v and %v, want %v and a pair in use", other, pairs[0].Status, pairs[1].Status, want)
		}
	}
}
