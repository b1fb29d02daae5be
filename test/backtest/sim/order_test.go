package sim

import "testing"

// The episode has one giant segment, in which later offsets were once forecast to be deleted before
// earlier ones.
func TestConsumingLosesNoEarlierThanStopping(t *testing.T) {
	episode := Play(Draw(family(t, "delete_records"), short, 11))
	for i := range episode.Polls {
		p := &episode.Polls[i]
		stopped, ok := p.Said.Stopped().Get()
		if loss, predicted := p.Said.AtItsRate.At.Get(); ok && predicted && loss < stopped {
			t.Fatalf("poll %d: lost at %d if it keeps consuming, at %d if it stops", i, loss, stopped)
		}
	}
}
