package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// unknownSizes retains two hours of one record per second. Sizes are denied, so the topic config
// does not give the segment length.
func unknownSizes(t *testing.T) *fixture {
	s := newFixture(t, settings(2*hour, -1, 7*day))
	s.maxTimestamp, s.recordSize = evenTimestamps(-2*hour, second), 0
	return s
}

// advanceLog sets the log start and end at now. From offset since on, segments hold length records.
func (s *fixture) advanceLog(now model.Millis, since, length model.Offset) {
	s.end = model.Offset((now+2*hour)/second) + 1
	if o := model.Offset(now / second); o >= since {
		s.start = since + (o-since)/length*length
	}
}

func TestSegmentLengthIsLearnedFromDeletions(t *testing.T) {
	s := unknownSizes(t)
	g := s.addGroup("g", 5100)
	s.pollRange(0, hour, func(now model.Millis) { s.advanceLog(now, 0, 500) })
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 5499*second, 5499*second+310*second)
	for o := model.Offset(5600); o < 10_000; o += 1100 {
		g.committed = o
		s.pollAt(hour + model.Millis(o))
		last := model.Millis(o/500*500+499) * second
		s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, last, last+310*second)
	}
}

func TestActiveSegmentRollsAtTheLearnedLength(t *testing.T) {
	s := unknownSizes(t)
	s.addGroup("g", 10_790)
	s.pollRange(0, hour, func(now model.Millis) { s.advanceLog(now, 0, 500) })
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 10_950*second, 11_050*second+310*second)
}

func TestLearnedLengthFollowsAChange(t *testing.T) {
	for _, length := range []model.Offset{300, 850, 1700} {
		s := unknownSizes(t)
		s.advanceLog(0, 0, 500)
		g := s.addGroup("g", 100)
		s.pollRange(0, 40*minute, func(now model.Millis) { s.advanceLog(now, 0, 500) })
		s.pollRange(40*minute+pollInterval, 6*hour, func(now model.Millis) { s.advanceLog(now, 2000, length) })
		since := 2000 + (model.Offset(6*hour/second)-2000)/length*length
		g.committed = since + 2*length + 20
		s.pollAt(6*hour + second)
		last := model.Millis(since+3*length-1) * second
		s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, last-30*second, last+340*second)
	}
}

// Segments that one retention check deletes are learned as one.
func TestSeveralSegmentsPerRetentionCheck(t *testing.T) {
	s := unknownSizes(t)
	s.addGroup("g", 10_100)
	s.pollRange(0, 2*hour, func(now model.Millis) { s.advanceLog(now/(5*minute)*(5*minute), 0, 50) })
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 10_100*second, 10_500*second+310*second)
}

// Segments roll by size during the day and by time at night.
func TestLearnedLengthWithTimeRolls(t *testing.T) {
	s := newFixture(t, settings(2*hour, -1, 20*minute))
	s.recordSize = 0
	slow, quick := 10*second, second
	s.maxTimestamp = func(o model.Offset) model.Instant { // fast for ten hours, then slow
		at := model.Millis(o) * quick
		if o > 36_000 {
			at = 36_000*quick + model.Millis(o-36_000)*slow
		}
		return epoch.Add(at)
	}
	bases := []model.Offset{0}
	for o := model.Offset(1); o < 40_000; o++ {
		base := bases[len(bases)-1]
		if o-base >= 500 || s.maxTimestamp(o).Sub(s.maxTimestamp(base)) > 20*minute {
			bases = append(bases, o)
		}
	}
	advance := func(now model.Millis) {
		for s.maxTimestamp(s.end) <= epoch.Add(now) {
			s.end++
		}
		for i := 0; i+1 < len(bases) && epoch.Add(now-2*hour) > s.maxTimestamp(bases[i+1]-1); i++ {
			s.start = bases[i+1]
		}
	}
	g := s.addGroup("g", 0)
	s.pollRange(0, 9*hour, advance)
	check := func() {
		t.Helper()
		g.committed = s.start + (s.end-s.start)*2/5
		s.pollAt(s.now.Sub(epoch) + second)
		i := 0
		for bases[i+1] <= g.committed {
			i++
		}
		due := s.maxTimestamp(bases[i+1]-1).Sub(epoch) + 2*hour
		s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, due-30*second, due+320*second)
	}
	check()
	s.pollRange(9*hour+minute, 16*hour, advance)
	check()
}

func TestNoLengthIsLearnedIfTheConfigExplainsRolls(t *testing.T) {
	for _, set := range []model.Settings{settings(2*hour, -1, 500*second-1), sizedSegments(50_000)} {
		s := newFixture(t, set)
		s.maxTimestamp = evenTimestamps(-2*hour, second)
		s.addGroup("g", 5100)
		s.pollRange(0, hour, func(now model.Millis) { s.advanceLog(now, 0, 500) })
		if saved := s.pred.Save().Partitions[0]; saved.Strides != nil {
			t.Errorf("learned segment lengths %v, want none", saved.Strides)
		}
		s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 5499*second, 5499*second+310*second)
	}
}

func sizedSegments(bytes model.Bytes) model.Settings {
	set := settings(2*hour, -1, 7*day)
	set.SegmentBytes = bytes
	return set
}

// Sizes are read at the start and then hours later.
func TestSegmentsFillBetweenSizeReads(t *testing.T) {
	s := newFixture(t, sizedSegments(50_000))
	s.maxTimestamp = evenTimestamps(-2*hour, second)
	g := s.addGroup("g", 5100)
	var size model.Read[model.SizeRead]
	s.editSnapshot = func(snap *model.Snapshot) {
		p := snap.Partitions.Get(key)
		if read, ok := size.At(); ok && s.now < read.Add(5*hour) {
			p.Size = size
		}
		size = p.Size
		snap.Partitions.Put(key, p)
	}
	s.pollRange(0, hour, func(now model.Millis) { s.advanceLog(now, 0, 500) })
	for _, o := range []model.Offset{5100, 8300, 10_100} {
		g.committed = o
		s.pollAt(hour + model.Millis(o))
		last := model.Millis(o/500*500+499) * second
		s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, last-10*second, last+310*second)
	}
}

// Periodic DeleteRecords calls advance the log start evenly, but not to segment bases.
func TestNoLengthIsLearnedFromDeleteRecords(t *testing.T) {
	s := unknownSizes(t)
	s.addGroup("g", 6500)
	s.pollRange(0, hour, func(now model.Millis) {
		s.advanceLog(now, 0, 1<<40)
		s.start = 1000 + 500*model.Offset(now/(10*minute))
	})
	if saved := s.pred.Save().Partitions[0]; saved.Strides != nil {
		t.Errorf("learned segment lengths %v, want none", saved.Strides)
	}
}

func TestLearnedLengthSurvivesARestart(t *testing.T) {
	s := unknownSizes(t)
	s.addGroup("g", 5100)
	s.pollRange(0, hour, func(now model.Millis) { s.advanceLog(now, 0, 500) })
	s.restart()
	s.advanceLog(hour+minute, 0, 500)
	s.pollAt(hour + minute)
	s.advanceLog(hour+2*minute, 0, 500)
	s.pollAt(hour + 2*minute)
	s.forecast("g").wantBetween("stopped", s.forecast("g").IfStopped.At, 5499*second, 5499*second+310*second)
}
