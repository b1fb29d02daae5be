package doctor

import (
	"strings"
	"testing"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/model"
)

func TestPlatformLimitsAndPollProblems(t *testing.T) {
	snap := &model.Snapshot{
		Reached:  true,
		Platform: model.Platform{Name: "Event Hubs", Evidence: "host name", Lacks: model.EmptyGroups | model.LogSizes},
		Problems: []model.Problem{
			{Stage: model.StageEnds, Cause: "deadline", Broker: 2, HasBroker: true}, {Stage: model.StageGroups, Cause: "deadline"},
			{Stage: model.StageOffsets, Cause: "position_source", Detail: "job\x1b: no such file"},
		},
	}
	var text strings.Builder
	must(t, Config{}.newReport(append(describePlatform(snap), checkPoll(snap, collector.Config{}, false)...), nil).Table(&text))
	for _, want := range []string{
		"Event Hubs (host name); offers broker configs, follower offsets", "does not offer log sizes", "--group.name",
		"stage ends on broker 2", `job\x1b: no such file`, "1 failure, 2 warnings",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("want %q in:\n%s", want, &text)
		}
	}
}
