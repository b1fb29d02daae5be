package doctor

import (
	"testing"

	"kafka-retention-exporter/engine"
)

func TestForecastsAreDescribedInSentences(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		coverage engine.Coverage
		want     string
	}{
		{engine.Coverage{Full: 12}, "The exporter can make 12 full forecasts, one for each group and partition."},
		{
			engine.Coverage{Full: 97, WarmingUp: 94, None: 3, ByReason: engine.Counts{"no_commit": 3}},
			"The exporter can make 97 of 100 forecasts, one for each group and partition. " +
				"For 94 it needs more polls, to measure how fast the group reads. " +
				"It cannot make 3 (no_commit): The group has not committed an offset for the partition yet.",
		},
		{
			engine.Coverage{Full: 1, Reduced: 2, ByBasis: engine.Counts{"nominal+time_only": 2}},
			"The exporter can make 3 of 3 forecasts, one for each group and partition. " +
				"It simplifies 2, because the broker has its own retention code and the log size is unknown (nominal+time_only).",
		},
		{
			engine.Coverage{UnknownGroups: engine.Counts{"unreadable": 1}},
			"The exporter knows of no group that reads a watched partition. " +
				"It does not know the partitions of 1 group (unreadable): The partition's or the group's offsets could not be read.",
		},
	} {
		if got := coverageText(c.coverage); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}
