package engine

import (
	"slices"
	"testing"

	"kafka-retention-exporter/model"
)

func TestARebalanceIsEndlessAfterAnHourOfPolls(t *testing.T) {
	const minute = model.Instant(60_000)
	var r Result
	for at := minute; at <= 100*minute; at += minute {
		groups := map[string]model.Group{
			"stuck": {State: "PreparingRebalance"}, "settled once": {State: "CompletingRebalance"}, "stable": {State: "Stable"},
		}
		if at == 30*minute {
			groups["settled once"] = groups["stable"]
		}
		r.Snapshot = &model.Snapshot{At: at, Reached: at != 95*minute, Groups: groups}
		r.noteRebalances()
		var want []string
		switch {
		case at >= 95*minute: // The poll that failed may have missed a stable state.
		case at >= 91*minute:
			want = []string{"settled once", "stuck"}
		case at >= 61*minute:
			want = []string{"stuck"}
		}
		if got := r.EndlessRebalances(); !slices.Equal(got, want) {
			t.Fatalf("after %d minutes, got %q, want %q", at/minute, got, want)
		}
	}
}
