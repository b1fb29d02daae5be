package findings_test

import (
	"testing"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/advice/habits"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/advicetest"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/unread"
)

const (
	second = model.Millis(1000)
	hour   = 3600 * second
	day    = 24 * hour
	mib    = model.Bytes(1 << 20)
	gib    = 1024 * mib
	noon   = model.Instant(1_700_000_000_000)
)

// findingsOf reviews the cluster with the lags that an exporter has after its first poll.
func findingsOf(c *advicetest.Cluster) []findings.Finding {
	s, report := c.Snapshot(), c.Report()
	return reviewedFindings(s, report, habitsAfterPoll(nil, s, report).CountedLags(), noon)
}

func habitsAfterPoll(before habits.History, s *model.Snapshot, report *forecast.Report) habits.History {
	update := before.Update(s, report, 30*second)
	new(verdict.Judge).Evaluate(verdict.Input{Snapshot: s, Report: report, Judged: update.Add})
	return update.Finish(func(string, string) (byDefault unread.Requirement) { return byDefault })
}

// reviewedFindings returns the findings beside the verdicts under the default settings.
func reviewedFindings(s *model.Snapshot, report *forecast.Report, lags advice.Lags, now model.Instant) []findings.Finding {
	verdicts := new(verdict.Judge).Evaluate(verdict.Input{Snapshot: s, Report: report})
	return findings.Review(verdicts, s, report, lags, nil, now)
}

func TestHealthyClusterHasNoFindings(t *testing.T) {
	for _, f := range findingsOf(advicetest.Healthy()) {
		t.Errorf("%+v", f)
	}
}

// differing returns a local replica whose files differ from the leader's response.
func differing(d model.Difference) map[model.PartitionKey]*model.LocalReplica {
	key := model.PartitionKey{Topic: "t"}
	return map[model.PartitionKey]*model.LocalReplica{key: {Differs: model.Known(d)}}
}
