package exporter_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// withDeadlines runs a test on an exporter that has polled the groups of DeadlinesReport with these names.
func withDeadlines(t *testing.T, alerts exporter.Alerts, groups []string, test func(*exportertest.Rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := alertingRig(t, exporter.Config{Alerts: alerts})
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := exportertest.DeadlinesReport(s, now)
			report.Pairs = slices.DeleteFunc(report.Pairs, func(f forecast.Pair) bool { return !slices.Contains(groups, f.Key.Group) })
			for i := range report.Pairs {
				report.Pairs[i].Log.Lifetime = model.Known(model.MillisOf(30 * 24 * time.Hour)) // so that it caps no threshold
			}
			return report
		}
		r.Start()
		synctest.Wait()
		test(r)
	})
}

func decode(r *exportertest.Rig, path string, into any) {
	r.T.Helper()
	if err := json.Unmarshal(r.Get(path).Body.Bytes(), into); err != nil {
		r.T.Fatalf("%s: %v", path, err)
	}
}

// The offsets of one group expire in two hours, and retention would take three days for both.
func TestEveryFilterForUrgentGroupsFindsAnExpiry(t *testing.T) {
	withDeadlines(t, exporter.Alerts{}, []string{"expiring", "retention"}, func(r *exportertest.Rig) {
		for query, want := range map[string][]string{
			"severity=critical": {"expiring"}, "severity=none": {"retention"}, "severity=warning,info": nil,
			"severity=critical&severity=none": {"expiring", "retention"}, "severity=critical&group=retention": nil,
		} {
			var body struct{ Verdicts, Pairs []answers.Unsure }
			decode(r, "/api/v1/forecasts?"+query, &body)
			for _, list := range [][]answers.Unsure{body.Verdicts, body.Pairs} {
				if !slices.EqualFunc(list, want, func(got answers.Unsure, group string) bool { return got.Group == group }) {
					t.Errorf("%s lists %+v, want %v", query, list, want)
				}
			}
		}
		if code := r.Get("/api/v1/forecasts?severity=urgent").Code; code != http.StatusBadRequest {
			t.Errorf("an unknown severity gets %d", code)
		}
		for query, want := range map[string]string{"severity=critical": "expiring", "risk=now": "expiring", "risk=later": "retention"} {
			_, table, _ := strings.Cut(r.Get("/?"+query).Body.String(), `<section id="list"`)
			for _, group := range []string{"expiring", "retention"} {
				if listed := strings.Contains(table, "group?name="+group); listed != (group == want) {
					t.Errorf("the status page with %s lists %s: %t", query, group, listed)
				}
			}
		}
	})
}

func TestCheckCountsACriticalVerdictUnlessAHorizonIsGiven(t *testing.T) {
	alerts := exporter.Alerts{Warn: 96 * time.Hour, Page: 96 * time.Hour}
	withDeadlines(t, alerts, []string{"retention"}, func(r *exportertest.Rig) {
		for query, want := range map[string]int{"": answers.ExitRisk, "?within=24h": answers.ExitSafe, "?within=4d": answers.ExitRisk} {
			var check answers.Check
			decode(r, "/api/v1/check"+query, &check)
			if check.Exit != want || check.Verdicts[0].Severity != "critical" {
				t.Errorf("check%s exits with %d for %+v, want %d", query, check.Exit, check.Verdicts, want)
			}
		}
	})
}
