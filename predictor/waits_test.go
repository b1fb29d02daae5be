package predictor_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

// Two offsets that arrive with the last commit may be transaction markers, except for a share group: the broker counts
// what that has not acknowledged.
func TestLastTwoOffsetsWaitOnlyForAShareGroup(t *testing.T) {
	s, share := shareFixture(t)
	s.addGroup("classic", 98)
	s.rules.MaxLag = func(_, _ string) model.Millis { return 10 * minute }
	const polls = 40
	for poll := range polls + 1 {
		s.pollShare(share, poll, sharePoll{shareStart: 98, unfinished: 2, end: 100})
	}
	for group, want := range map[string]model.Millis{"g": polls * pollInterval, "classic": 0} {
		if got := s.forecast(group).Backlog.Waited; got != model.Known(want) {
			t.Errorf("%s: waited %v, want %v", group, got, want)
		}
	}
}
