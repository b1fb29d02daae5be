package predictor_test

import (
	"math/rand"
	"testing"

	"kafka-retention-exporter/model"
)

// An expired segment stays readable until the next retention check.
func TestGroupCanReadUntilTheRetentionCheck(t *testing.T) {
	const leaves, base, due = 7280 * second, 7202, 7201 * second // the second segment
	for _, c := range []struct {
		name string
		late model.Millis
		lost bool
	}{{"before the expected retention check", 0, false}, {"long after it", 300 * second, true}} {
		t.Log(c.name)
		s := newFixture(t, settings(day, -1, hour))
		s.maxTimestamp, s.start = evenTimestamps(-day, second), 3601
		g := s.addGroup("g", 0)
		s.pollRange(4500*second, 5400*second, func(now model.Millis) {
			s.end = model.Offset((now + day) / second)
			g.committed = base - model.Offset(1.03*float64((leaves+c.late-now)/second))
		})
		if c.lost {
			s.forecast("g").wantBetween("loss", s.forecast("g").AtItsRate.At, due, due+300*second)
		} else {
			s.forecast("g").wantNever("loss", s.forecast("g").AtItsRate.At)
		}
	}
}

// If each deletion is observed before the next commit, the counter is exact. A job without members
// reads, pauses, is overtaken and resumes at the log start.
func TestLossCounterMatchesItsDefinition(t *testing.T) {
	for seed := range int64(6) {
		random := rand.New(rand.NewSource(seed))
		s, g := busyLog(t)
		s.end, s.start, g.committed = 10_000, 0, 4000
		g.state = "Empty"
		s.pollAt(0)
		counted, lost, want, moved := s.start, false, int64(0), false
		var last model.Maybe[model.Instant]
		for i := range model.Millis(40) {
			s.end += 1000
			switch random.Intn(4) {
			case 2:
				s.start = min(s.end, s.start+model.Offset(random.Intn(6000)))
			case 0:
				g.committed = min(s.end, g.committed+model.Offset(random.Intn(3000)))
			case 1:
				g.committed = min(s.end, max(g.committed, s.start+model.Offset(random.Intn(30))))
			}
			s.pollAt((i + 1) * pollInterval)
			if gap := s.start - g.committed; gap != 1 || lost {
				if n := int64(max(0, s.start-max(g.committed, counted))); n > 0 {
					want, last = want+n, model.Known(s.now)
				}
				counted, lost = max(counted, s.start), gap > 0
			}
			moved = moved || want > 0
			if f := s.forecast("g"); f.Losses.Lost != want || f.Losses.Last != last {
				t.Fatalf("seed %d, poll %d: %d offsets counted as lost, the last at %v, want %d at %v", seed, i+1, f.Losses.Lost, f.Losses.Last, want, last)
			}
		}
		if !moved {
			t.Errorf("seed %d: nothing is lost", seed)
		}
	}
}

// A group that reads at half the produce rate is overtaken and resets to the log start. The jump is
// not consumption, so it will lose the next segment too.
func TestOffsetResetDoesNotRaiseTheConsumptionRate(t *testing.T) {
	for _, waits := range []bool{true, false} { // once overtaken, it waits or reads its fetch buffer
		s := fastPollFixture(t, settings(hour, -1, 5*minute))
		g := s.addGroup("g", 0)
		now := 2 * hour
		for ; g.committed >= s.start; now += 10 * second {
			s.retain(now, hour)
			g.committed = 2600 + model.Offset(now/(2*second))
			s.pollAt(now)
		}
		fell := now
		for ; now < fell+150*second; now += 10 * second {
			s.retain(now, hour)
			if !waits {
				g.committed += 5
			}
			s.pollAt(now)
		}
		g.committed = s.start + 5
		s.pollAt(now)
		next := fell + perSegment*second
		s.forecast("g").wantBetween("loss", s.forecast("g").AtItsRate.At, next-20*second, next+20*second)
		if latest, ok := s.forecast("g").AtItsRate.Latest.Get(); !ok || latest > epoch.Add(next+minute) {
			t.Errorf("Latest is %v, want within a minute of the next deletion", latest)
		}
	}
}
