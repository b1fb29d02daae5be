package sim

import (
	"testing"

	"kafka-retention-exporter/test/backtest/score"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestASurgeEndsInALossThatIsDueAPage(t *testing.T) {
	tier.Run(t)
	const episodes = 4
	scores := score.New(short.Seed)
	for _, f := range surges() {
		if f.weight != 0 {
			t.Errorf("other families draw %s", f.Name)
		}
		for i := range episodes {
			played := Play(Draw(f, short, i))
			scores.Add(played)
			loss := played.Polls[0].Loss.Or(0)
			lasted := float64(loss.Sub(played.Onset.Or(0))) / float64(played.Retention)
			if lasted < 0.015 || lasted > 0.5 {
				t.Errorf("%s/%d: the loss comes %.3f of the retention after the surge began", f.Name, i, lasted)
			}
		}
	}
	result := scores.Result()
	if due, want := result.Surges.All.Pages[0].Losses, episodes*len(surges()); due != want {
		t.Errorf("%d of %d losses are due a page", due, want)
	}
	if result.Tuned.Episodes != 0 {
		t.Errorf("%d surges are pooled with the other families", result.Tuned.Episodes)
	}
}
