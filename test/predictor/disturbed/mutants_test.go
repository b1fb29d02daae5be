package disturbed

import (
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/mutant"
	"kafka-retention-exporter/test/helpers/tier"
)

var plantedFaults = map[string][]mutant.Edit{
	"an empty description subscribes to nothing": {
		mutant.Replace("collector/describe.go", "m.rebalancing || m.empty", "m.rebalancing"),
		mutant.Replace("collector/describe.go", "m.opaque || len(m.subscribed) == 0", "m.opaque || false"),
	},
	"an old log end is a truncation": {
		mutant.Replace("predictor/internal/reset/tracker.go", "|| r.Committed < t.last.Committed {", "|| r.Committed < t.last.Committed || r.End < t.last.End {"),
		mutant.Replace("predictor/internal/pairstate/resets.go", "OldEnd:    !poll.hasFreshEnd()", "OldEnd: false"),
	},
	"a new leader starts without sizes": {
		mutant.Replace("predictor/internal/logstate/observe.go", "p.leaderChanged = true", "p.forgetReplica(); *p.log.AppendedBytes(), p.traffic = *new(Partition).log.AppendedBytes(), nil"),
	},
}

func TestPlantedFaultsApply(t *testing.T) {
	for _, edits := range plantedFaults {
		mutant.Apply(t, "../../..", edits)
	}
}

func TestMutantsAreCaught(t *testing.T) {
	tier.Full(t)
	for name, edits := range plantedFaults {
		t.Run(name, func(t *testing.T) {
			out := mutant.Test(t, mutant.Apply(t, "../../..", edits), "^TestGapsOfThreePolls/^seed=[0-3]$")
			if caught := strings.Count(out, "disturbances: ["); caught == 0 {
				t.Errorf("no disturbed exporter differs:\n%s", out)
			} else {
				t.Logf("%d disturbed exporters differ", caught)
			}
		})
	}
}
