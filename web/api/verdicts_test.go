package api_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func withDeadlines(t *testing.T, f func(*exportertest.Rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now)
			for _, f := range exportertest.DeadlinesReport(s, now).Pairs {
				s.Groups[f.Key.Group] = model.Group{Name: f.Key.Group}
			}
			return s
		})
		r.Predictor.ReportFunc = exportertest.DeadlinesReport
		r.Start()
		synctest.Wait()
		f(r)
	})
}

func TestCheckAndForecastsHaveTheSameVerdicts(t *testing.T) {
	withDeadlines(t, func(r *exportertest.Rig) {
		verdicts := getJSON[answers.Check](r, "/api/v1/check?within=7d").Verdicts
		var got []string
		for _, v := range verdicts {
			got = append(got, fmt.Sprintln(v.Group, v.Severity, v.Risk, v.Cause, v.TimeLeft.Or(-1), v.Unread, len(v.Alerts)))
		}
		want := "skipped critical skipped_records reset 3600 40 2\n" +
			"expiring critical offsets_expire no_members 7200 40 1\n" +
			"unseen warning offsets_expire no_members 1800 40 1\n" +
			"tombstones warning tombstones no_members 10800 40 1\n" +
			"retention none retention no_members 259200 40 0\n"
		if strings.Join(got, "") != want {
			t.Errorf("got\n%s\nwant\n%s", strings.Join(got, ""), want)
		}
		slices.SortFunc(verdicts, func(a, b answers.Verdict) int { return strings.Compare(a.Group, b.Group) })
		if all := getJSON[struct{ Verdicts []answers.Verdict }](r, "/api/v1/forecasts").Verdicts; !reflect.DeepEqual(all, verdicts) {
			t.Errorf("forecasts has %+v, check %+v", all, verdicts)
		}
	})
}

func TestOnlyTheExpiryOfAGroupInUseCountsForCheck(t *testing.T) {
	withDeadlines(t, func(r *exportertest.Rig) {
		for params, want := range map[string]struct {
			exit, verdicts int
			text           string
		}{
			"group=expiring":            {answers.ExitRisk, 1, "critical 2h expiring orders 1 40 no members offsets expire expiring on orders: It has no members"},
			"group=expiring&within=2h":  {answers.ExitRisk, 1, "1 of 1 group at risk within 2h: 1 critical."},
			"group=expiring&within=1h":  {answers.ExitSafe, 1, "No group is at risk within 1h. The table also lists 1 group with a later or different risk."},
			"group=unseen":              {answers.ExitSafe, 1, "warning 30m unseen"},
			"group=tombstones":          {answers.ExitSafe, 1, "A higher delete.retention.ms does not keep"},
			"group=retention":           {answers.ExitSafe, 0, "No group is at risk. 1 group checked."},
			"group=retention&within=3d": {answers.ExitRisk, 1, "no alert 3d retention orders"},
		} {
			c := getJSON[answers.Check](r, "/api/v1/check?"+params)
			var summary, table strings.Builder
			c.Summary(&summary, 0)
			if c.Exit != want.exit || len(c.Verdicts) != want.verdicts || !strings.Contains(strings.Join(strings.Fields(summary.String()), " "), want.text) {
				t.Errorf("%s: exit %d, want %+v:\n%s", params, c.Exit, want, &summary)
			}
			c.Table(&table)
			for _, v := range c.Verdicts {
				if !strings.Contains(table.String(), "  "+v.Group+"  ") || !strings.Contains(table.String(), v.Command) {
					t.Errorf("%s: the detailed table lacks the verdict:\n%s", params, &table)
				}
			}
		}
	})
}

func TestLossesHaveARewindCommandForTheWholeGroup(t *testing.T) {
	withDeadlines(t, func(r *exportertest.Rig) {
		body := r.Get("/api/v1/losses?topic=orders").Body.String()
		for _, want := range []string{`"expired":true,"rewound":false`, "--topic orders:0 --reset-offsets --to-offset 10", `"group_rewinds":[{"consumergroup":"skipped","command":"printf '%s\\n' orders,0,10 payments,0,10 `} {
			if !strings.Contains(body, want) {
				t.Errorf("%s lacks %s", body, want)
			}
		}
	})
}
