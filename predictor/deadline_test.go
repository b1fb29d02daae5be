package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// logStartAt returns the log start at t for two hours of retention and one record per second.
// Segments start at from and hold length records. Retention checks run 200 s into each five
// minutes.
func logStartAt(t model.Millis, from, length model.Offset) model.Offset {
	checkAt := (t-200*second)/(300*second)*(300*second) + 200*second
	deleted := model.Offset(checkAt / second)
	if deleted < from {
		return 0
	}
	return from + (deleted-from)/length*length
}

func TestCheckTimeIsLearnedFromOneDeletion(t *testing.T) {
	s := newFixture(t, settings(2*hour, -1, 910*second-1))
	s.maxTimestamp = evenTimestamps(-2*hour, second)
	s.addGroup("g", 1500)
	s.pollRange(0, 1300*second, func(now model.Millis) {
		s.end, s.start = model.Offset((now+2*hour)/second)+1, logStartAt(now, 0, 910)
	})
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 1980*second, 2020*second)
}

// Polls are as infrequent as retention checks. The check time still follows from the rule that the
// first check after its expiry deletes a segment.
func TestCheckTimeIsLearnedFromInfrequentPolls(t *testing.T) {
	s := newFixtureWithPoll(t, settings(2*hour, -1, 470*second-1), 300*second)
	s.maxTimestamp = evenTimestamps(-2*hour, second)
	g := s.addGroup("g", 1500)
	s.pollRange(0, 2*hour, func(now model.Millis) {
		s.end, s.start = model.Offset((now+2*hour)/second)+1, logStartAt(now, 0, 470)
		g.committed = s.start + 600
	})
	base := g.committed / 470 * 470
	deleted := model.Millis(base+470) * second
	checkAt := (deleted-200*second+300*second-1)/(300*second)*(300*second) + 200*second
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, checkAt-50*second, checkAt+50*second)
}

// A run of large records makes some segments short. Their bases must still be known after a
// restart.
func TestByteHistorySurvivesARestart(t *testing.T) {
	total := func(o model.Offset) model.Bytes {
		return 100*model.Bytes(o) + 400*model.Bytes(min(max(0, o-9000), 2000))
	}
	bases := []model.Offset{0}
	for o := range model.Offset(20_000) {
		if total(o+1)-total(bases[len(bases)-1]) > 100_000 {
			bases = append(bases, o)
		}
	}
	s := newFixture(t, sizedSegments(100_000))
	s.maxTimestamp = evenTimestamps(-2*hour, second)
	s.editSnapshot = s.variableSizes(total, func() model.Offset { return s.start })
	g := s.addGroup("g", 9500)
	advance := func(now model.Millis) {
		s.end = model.Offset((now+2*hour)/second) + 1
		for _, base := range bases {
			if model.Millis(base)*second < now {
				s.start = base
			}
		}
	}
	s.pollRange(0, 2*hour, advance)
	s.restart()
	s.pollRange(2*hour+minute, 2*hour+2*minute, advance)
	for _, o := range []model.Offset{9350, 10_250, 11_500} {
		g.committed = o
		s.pollAt(s.now.Sub(epoch) + second)
		i := 0
		for bases[i+1] <= o {
			i++
		}
		due := model.Millis(bases[i+1]) * second
		s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, due-30*second, due+330*second)
	}
}

// The new leader has different segment bases but the same record sizes, so its log size locates
// them.
func TestSegmentsOfANewLeaderAreFoundByItsSize(t *testing.T) {
	s := newFixture(t, sizedSegments(100_000))
	s.maxTimestamp = evenTimestamps(-2*hour, second)
	total := func(o model.Offset) model.Bytes { return 100 * model.Bytes(o) }
	first, leader := func() model.Offset { return s.start }, model.BrokerID(1)
	s.editSnapshot = func(snap *model.Snapshot) {
		s.variableSizes(total, first)(snap)
		p := snap.Partitions.Get(key)
		p.Leader, p.Replicas, p.ISR = leader, []model.BrokerID{1, 2}, []model.BrokerID{1, 2}
		snap.Partitions.Put(key, p)
		snap.Brokers[2] = snap.Brokers[1]
		snap.Topics["t"].Settings[2] = snap.Topics["t"].Settings[1]
	}
	s.addGroup("g", 6500)
	s.pollRange(0, 2*hour-21*minute, func(now model.Millis) {
		s.end, s.start = model.Offset((now+2*hour)/second)+1, model.Offset(now/second)/1000*1000
	})
	leader, first = 2, func() model.Offset { return s.start - 700 }
	s.pollAt(s.now.Sub(epoch) + 30*second)
	s.pollAt(s.now.Sub(epoch) + 30*second)
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 7300*second-30*second, 7300*second+330*second)
}
