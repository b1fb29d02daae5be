package eventlog_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestSummaryIsLoggedOnce(t *testing.T) {
	down := func(s *model.Snapshot) { s.Reached = false }
	slow := problems(model.Problem{Stage: model.StageConfigs, Class: model.ProblemDeadline, Cause: "deadline"})
	denied := problems(model.Problem{Stage: model.StageLogDirs, Class: model.ProblemClusterDenied, Cause: "CLUSTER_AUTHORIZATION_FAILED"})
	vendor := func(s *model.Snapshot) { s.Platform = model.Platform{Name: "WarpStream", Lacks: model.LogSizes} }
	for want, polls := range map[string][]func(*model.Snapshot){
		"missing_acls=1 pairs_full=": {down, slow, denied, down, problems()},
		`platform="Apache Kafka"`:    {slow},
		`platform_lacks="log sizes"`: {vendor},
	} {
		synctest.Test(t, func(t *testing.T) {
			polled := 0
			r := exportertest.NewRig(t, 10*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
				s := exportertest.HealthyCluster(now)
				polls[min(polled, len(polls)-1)](s)
				polled++
				return s
			})
			r.Start()
			time.Sleep(95 * time.Second)
			synctest.Wait()
			if got := exportertest.SummaryLine.FindAllString(r.Log.String(), -1); len(got) != 1 || !strings.Contains(got[0], want) {
				t.Errorf("logged %q, want one line with %s", got, want)
			}
		})
	}
}
