package whatif_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice/visibility"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/advicetest"
)

// A group that is not listed, or that reads a hidden topic, may be losing records.
func TestInvisibleGroupsAndTopicsAreReported(t *testing.T) {
	none := func(s *model.Snapshot) { s.Groups, s.GroupsSeen = nil, 0 }
	for name, c := range map[string]struct {
		mutate        func(*model.Snapshot)
		check, whatIf string // expected substrings of the warnings
	}{
		"everything is visible": {func(*model.Snapshot) {}, "", ""},
		"a coordinator that does not list its groups": {func(s *model.Snapshot) {
			s.Problems = []model.Problem{{Stage: model.StageGroups, Class: model.ProblemCoordinator, Cause: "COORDINATOR_LOAD_IN_PROGRESS", Broker: 2, HasBroker: true}}
		}, "groups of broker 2", "groups of broker 2"},
		"describing a group fails": {func(s *model.Snapshot) {
			s.Problems = []model.Problem{{Stage: model.StageGroups, Class: model.ProblemDeadline, Cause: "deadline", Broker: 2, HasBroker: true, Group: "g"}}
		}, "", ""},
		"no groups, with the cluster ACL": {none, "", ""},
		"no groups, without the cluster ACL": {func(s *model.Snapshot) {
			none(s)
			s.Brokers = map[model.BrokerID]model.Broker{1: {ID: 1}}
		}, "no group is visible", "no group is visible"},
		"no group matches the filters":       {func(s *model.Snapshot) { none(s); s.GroupsSeen = 7 }, "none of 7 groups", "none of 7 groups"},
		"no topic matches the filters":       {func(s *model.Snapshot) { s.Topics, s.Partitions = nil, model.Partitions{} }, "no topic is watched", "the topic is not watched"},
		"a topic that we may not describe":   {func(s *model.Snapshot) { s.TopicsHidden = []string{"payments"} }, "topic payments is hidden", ""},
		"a hidden topic that is now visible": {func(s *model.Snapshot) { s.TopicsHidden = []string{"t"} }, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := advicetest.Healthy().Snapshot()
			c.mutate(s)
			for want, got := range map[string][]string{"check: " + c.check: visibility.Untold(s), "whatif: " + c.whatIf: blindSpots(s, advicetest.Healthy().Report())} {
				who, want, _ := strings.Cut(want, ": ")
				if text := strings.Join(got, "; "); (text == "") != (want == "") || !strings.Contains(text, want) {
					t.Errorf("%s says %q, want %q", who, text, want)
				}
			}
		})
	}
}
