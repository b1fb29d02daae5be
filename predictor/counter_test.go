package predictor_test

import (
	"math/rand"
	"testing"

	"kafka-retention-exporter/model"
)

// Where each deletion is seen before the group's next commit, the counter is exactly its formula.
// Here a job without members reads, pauses, is overtaken and goes on from the log start.
func TestTheCounterOfLossesIsItsFormula(t *testing.T) {
	for seed := range int64(6) {
		random := rand.New(rand.NewSource(seed))
		s, g := busy(t)
		s.end, s.start, g.position = 10_000, 0, 4000
		g.state = "Empty"
		s.at(0)
		counted, lost, want, moved := s.start, false, int64(0), false
		var last model.Maybe[model.Instant]
		for i := range model.Millis(40) {
			s.end += 1000
			switch random.Intn(4) {
			case 2:
				s.start = min(s.end, s.start+model.Offset(random.Intn(6000)))
			case 0:
				g.position = min(s.end, g.position+model.Offset(random.Intn(3000)))
			case 1:
				g.position = min(s.end, max(g.position, s.start+model.Offset(random.Intn(30))))
			}
			s.at((i + 1) * pollGap)
			if gap := s.start - g.position; gap != 1 || lost {
				if n := int64(max(0, s.start-max(g.position, counted))); n > 0 {
					want, last = want+n, model.Known(s.now)
				}
				counted, lost = max(counted, s.start), gap > 0
			}
			moved = moved || want > 0
			if f := s.of("g"); f.LostOffsets != want || f.LastLost != last {
				t.Fatalf("seed %d, poll %d: %d offsets are counted lost, the last at %v, want %d at %v", seed, i+1, f.LostOffsets, f.LastLost, want, last)
			}
		}
		if !moved {
			t.Errorf("seed %d: nothing is lost", seed)
		}
	}
}
