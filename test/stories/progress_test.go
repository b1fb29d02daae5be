package stories

import (
	"maps"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
)

func TestOnlyAGroupThatWaitsHasALastProgress(t *testing.T) {
	tier.Run(t)
	s := player.New()
	_, err := s.Play(`topic orders partitions=2
topic idle
group steady orders
group slow orders
group stopped orders
group stalled orders
group done idle

0s topic idle rate=0
10m read slow 0.5
10m stop done
20m stop stopped
30m pause stalled 1
40m read stalled 0
2h end
`)
	if err != nil {
		t.Fatal(err)
	}
	result, got := s.Exporter.Engine.Last(), map[string]model.Millis{}
	for i := range result.Verdicts {
		if at, isKnown := verdict.LagOf(&result.Verdicts[i]).LastProgress().Get(); isKnown {
			got[result.Verdicts[i].Group] = at.Sub(sim.Epoch) / sim.Minute
		}
	}
	if want := map[string]model.Millis{"stopped": 20, "stalled": 30}; !maps.Equal(got, want) {
		t.Errorf("the minutes of the last progress are %v, want %v", got, want)
	}
}
