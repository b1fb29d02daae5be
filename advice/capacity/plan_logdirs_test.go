package capacity_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/advicetest"
)

func TestUnreadLogDirsMakeThePlanUnsure(t *testing.T) {
	refused := model.Problem{Stage: model.StageLogDirs, Class: model.ProblemClusterDenied, Cause: "CLUSTER_AUTHORIZATION_FAILED", Broker: 2, HasBroker: true}
	broken := model.Problem{Stage: model.StageLogDirs, Cause: "KAFKA_STORAGE_ERROR", Broker: 1, HasBroker: true}
	for name, c := range map[string]struct {
		problems   []model.Problem
		unreadable []model.BrokerID
		want       string
	}{
		"all readable":             {nil, nil, ""},
		"missing ACL":              {[]model.Problem{refused}, []model.BrokerID{1, 2}, "broker 2: the free space of its log dirs is unknown (CLUSTER"},
		"a broker that is down":    {nil, []model.BrokerID{2}, "broker 2"},
		"one of several is broken": {[]model.Problem{broken}, nil, "KAFKA_STORAGE_ERROR"},
	} {
		t.Run(name, func(t *testing.T) {
			k := advicetest.Healthy()
			k.Problems = c.problems
			s := k.Snapshot()
			for _, id := range c.unreadable {
				b := s.Brokers[id]
				b.Dirs = nil
				s.Brokers[id] = b
			}
			for _, topic := range []string{"", "t"} {
				plan := answers.NewPlan(capacity.Plan(s, k.Report(), nil, model.Select(topic), model.Known(1000.0), nil, noon), topic != "")
				if warnings := strings.Join(plan.Unsure, "; "); (plan.Exit == answers.ExitSafe) != (c.want == "") || !strings.Contains(warnings, c.want) {
					t.Errorf("topic %q: exit %d, %q", topic, plan.Exit, warnings)
				}
			}
		})
	}
}
