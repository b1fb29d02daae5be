package capacity_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/capacity"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/advicetest"
)

// outageScene is a topic of 30 days, whose one reader has kept up for nine.
type outageScene struct {
	*advicetest.Cluster
	question capacity.OutageQuestion
	usage    readers.Topic
	adjust   func(*model.Snapshot)
}

func (s *outageScene) limit(age model.Millis, size model.Bytes) {
	s.Configure(func(c *model.Settings) { c.RetentionMs, c.RetentionBytes = age, size })
}

func TestPlanOutage(t *testing.T) {
	once := []readers.Behavior{{Group: "g", Time: readers.Peaks[model.Millis]{Largest: 10 * day}}}
	weekly := []readers.Behavior{{Group: "g", Period: 7 * day}}
	busyDay := slices.Concat(slices.Repeat([]model.Bytes{mib}, 200), slices.Repeat([]model.Bytes{10 * mib}, 24))
	for want, change := range map[string]func(*outageScene){
		"0 can_shorten [retention.ms=345600000]":  func(*outageScene) {},
		"0 can_shorten [retention.ms=1123200000]": func(s *outageScene) { s.usage.Readers = once },
		"0 can_shorten [retention.ms=1468800000]": func(s *outageScene) { s.usage.Readers = weekly },
		"0 enough []  No topic":                   func(s *outageScene) { s.usage.Readers = once; s.limit(4*day, -1) },
		"1 too_short [retention.ms=345600000]":    func(s *outageScene) { s.limit(hour, -1) },
		"The volumes hold that":                   func(s *outageScene) { s.limit(hour, -1) },
		"A volume would fill up":                  func(s *outageScene) { s.limit(hour, -1); s.Volume.Usable = model.ReadAt(mib, noon) },
		"Whether the volumes hold that is unknown": func(s *outageScene) {
			s.limit(hour, -1)
			s.Problems = []model.Problem{{Stage: model.StageLogDirs, HasBroker: true, Broker: s.Part.Leader, Cause: "timeout"}}
		},
		// The busiest three days have 288 MiB, and two minutes and a tenth more make 318 MiB.
		"1 too_short [retention.bytes=333447168]": func(s *outageScene) { s.limit(-1, 200*mib); s.usage.Hourly = busyDay },
		"2 unknown [] it has retention.bytes":     func(s *outageScene) { s.limit(-1, gib); s.Outlook = logs.Outlook{} },
		"2 unknown [] its config":                 func(s *outageScene) { s.Part.LeaderKnown = false },
		"2 unknown [] group g":                    func(s *outageScene) { s.Pairs[0].Quality.Reason = model.Known(forecast.Stale) },

		"0 enough [] it must be watched for another 10d":  func(s *outageScene) { s.usage.Watched = 5 * day },
		"0 enough [] no group is known that must read it": func(s *outageScene) { s.Pairs[0].Status = forecast.StatusAbandoned },
		"0 enough [] the members of group left read only other topics": func(s *outageScene) {
			s.Pairs = append(s.Pairs, forecast.Pair{Key: model.PairKey{Group: "left", PartitionKey: s.Part.Key}, Status: forecast.StatusLeft})
		},
		"0 enough [] the offsets of group old have expired": func(s *outageScene) {
			expired := forecast.Pair{Key: model.PairKey{Group: "old", PartitionKey: s.Part.Key}}
			expired.Position.Kind, expired.Backlog.Offsets = forecast.Expired, model.Known[model.Offset](100)
			s.Pairs = append(s.Pairs, expired)
		},
		"0 enough [] it is tiered":            func(s *outageScene) { s.Configure(func(c *model.Settings) { c.Tiered = true }) },
		"0 enough [] it is compacted":         func(s *outageScene) { s.Configure(func(c *model.Settings) { c.Policy = model.PolicyCompactDelete }) },
		"0 enough [] protect has extended it": func(s *outageScene) { s.question.Restores = map[string][]advice.Change{"t": nil} },
		"1 too_short [retention.ms=2592000000]": func(s *outageScene) {
			s.question.Restores = map[string][]advice.Change{"t": {advice.LimitChange("retention.ms", int64(hour))}}
		},
		"0 enough [] it is internal": func(s *outageScene) {
			s.adjust = func(c *model.Snapshot) { c.Topics["t"] = model.Topic{Internal: true, Settings: c.Topics["t"].Settings} }
		},
		"0 enough [] some groups": func(s *outageScene) { s.adjust = func(c *model.Snapshot) { c.GroupsUnwatched = []string{"other"} } },
		"2 enough [] some groups": func(s *outageScene) { s.Problems = []model.Problem{{Stage: model.StageGroups, Cause: "timeout"}} },
	} {
		s := &outageScene{Cluster: advicetest.Healthy(), usage: readers.Topic{Watched: 15 * day}, adjust: func(*model.Snapshot) {}}
		s.question = capacity.OutageQuestion{Outage: 3 * day, Factor: 2, Usage: func(string) readers.Topic { return s.usage }}
		s.Part.Size = model.ReadAt(model.SizeRead{Bytes: 2500 * mib}, noon)
		s.limit(30*day, -1)
		change(s)
		snapshot := s.Snapshot()
		s.adjust(snapshot)
		s.question.Poll = s.Poll()
		s.question.Poll.Snapshot = snapshot
		plan := answers.NewOutagePlan(capacity.PlanOutage(s.question, snapshot, s.Report(), noon), 3*day, noon.Add(capacity.PlanHorizon))
		topic := plan.Topics[0]
		if got := fmt.Sprintln(plan.Exit, topic.Fit, topic.Needs, topic.Reason, plan.Verdict()); !strings.Contains(got, want) {
			t.Errorf("got %swant %s", got, want)
		}
	}
}
