package whatif_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/visibility"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/advicetest"
)

func TestPartialCoverageIsReported(t *testing.T) {
	shard, sidecar := advicetest.Healthy().Snapshot(), advicetest.Healthy().Snapshot()
	shard.Shard = model.ShardOf(50, []int32{1, 2})
	sidecar.Topics["t"] = model.Topic{Name: "t", Partitions: 3}
	for _, c := range []struct {
		name string
		s    *model.Snapshot
		want string
	}{
		{"whole cluster", advicetest.Healthy().Snapshot(), ""},
		{"a part of the groups", shard, "a part of the groups"},
		{"one broker's partitions", sidecar, "1 of 3 partitions"},
	} {
		t.Run(c.name, func(t *testing.T) {
			whatIf := blindSpots(c.s, advicetest.Healthy().Report())
			plan := capacity.Plan(c.s, advicetest.Healthy().Report(), nil, model.Select("t"), model.Known(1000.0), nil, noon).Unsure
			for _, unsure := range [][]string{visibility.LeftToOthers(c.s, ""), whatIf, plan} {
				if got := strings.Join(unsure, "; "); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
					t.Errorf("got %q, want %q", got, c.want)
				}
			}
		})
	}
	if got := visibility.LeftToOthers(sidecar, "other"); len(got) > 0 {
		t.Errorf("another topic: %q", got)
	}
}
