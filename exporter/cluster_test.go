package exporter_test

import (
	"context"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func TestTheLagChartDoesNotJoinTwoClusters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lags := map[string]time.Duration{"home": 5 * time.Hour, "standby": 2 * time.Hour}
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := exportertest.SimpleReport(s, now)
			for i := range report.Pairs {
				report.Pairs[i].Backlog.Age = model.Known(model.MillisOf(lags[s.ClusterID]))
			}
			return report
		}
		leadTo := func(cluster string) {
			r.Source.SetPoll(func(_ context.Context, now func() model.Instant) *model.Snapshot {
				s := exportertest.HealthyCluster(now())
				s.ClusterID = cluster
				return s
			})
		}
		wantChart := func(caption string) {
			t.Helper()
			time.Sleep(10*time.Minute + time.Second)
			got := regexp.MustCompile(`<figcaption>(The lag went [^<]*)`).FindStringSubmatch(r.Get("/group?name=billing").Body.String())
			if got == nil || !regexp.MustCompile(caption).MatchString(got[1]) {
				t.Errorf("the caption is %q, want %s", got, caption)
			}
		}
		leadTo("home")
		r.Start()
		wantChart(`^The lag went from 5h \(10m.* to 5h `)
		leadTo("standby")
		wantChart(`^The lag went from 2h \(9m.* to 2h `)
		exportertest.Has(t, r.Scrape(), "kafka_retention_polls_total 41")
	})
}
