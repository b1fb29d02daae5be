package statuspage_test

import (
	"html"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/verdict/wording"
)

const (
	toServer  = `.sh --bootstrap-server "$BOOTSTRAP"`
	withLogin = toServer + " --command-config admin.properties "
)

// withAbandonedGroup adds a group whose offsets the pages offer to delete.
func withAbandonedGroup(s *model.Snapshot, now model.Instant) *reporttest.Draft {
	report := withInputs(s, now)
	old := pairForecast("zzz", "orders", 0, now, time.Hour)
	old.Status, old.Unconsumed.Deadline = forecast.StatusAbandoned, old.AtItsRate.At
	report.Pairs = append(report.Pairs, old)
	return report
}

// allPages returns the text of the list, and of the opened row, the page and a pair of each group.
func allPages(r *exportertest.Rig) string {
	pages := r.Get("/?findings=all").Body.String()
	for _, group := range groupsOf(pages) {
		for _, path := range []string{"/?group=", "/group?name=", "/pair?topic=orders&partition=0&group="} {
			pages += r.Get(path + group).Body.String()
		}
	}
	return html.UnescapeString(pages)
}

func TestEveryCommandLogsInIfTheExporterDoes(t *testing.T) {
	for _, c := range []struct {
		report   func(*model.Snapshot, model.Instant) *reporttest.Draft
		commands []string
	}{
		{withAbandonedGroup, []string{"--alter", "--reset-offsets", "--describe --group", "--delete --group"}},
		{exportertest.DeadlinesReport, []string{"--from-file"}},
	} {
		for _, secured := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
					s := exportertest.VariedCluster(now)
					s.Secured = secured
					return s
				})
				r.Predictor.ReportFunc = c.report
				r.Start()
				synctest.Wait()
				pages := allPages(r)
				for _, command := range c.commands {
					if !strings.Contains(pages, command) {
						t.Errorf("no page has a command with %s", command)
					}
				}
				want := 0
				if secured {
					want = strings.Count(pages, ".sh --bootstrap-server") + strings.Count(pages, "--kafka.brokers=")
				}
				if got := strings.Count(pages, `"$BOOTSTRAP" --command-config admin.properties`); got != want || strings.Count(pages, "--command-config") != want {
					t.Errorf("secured %t: %d commands log in, want %d", secured, got, want)
				}
				for _, route := range []string{"forecasts", "check", "losses"} {
					body := r.Get("/api/v1/" + route).Body.String()
					inNotes := strings.Count(body, `kafka-delete-records.sh --bootstrap-server \"$BOOTSTRAP\" --command-config`)
					if strings.Count(body, "--command-config") > inNotes {
						t.Errorf("secured %t: a command of %s logs in", secured, route)
					}
				}
				asked := r.Get("/api/v1/check?login=true").Body.String()
				if got := strings.Count(asked, "--command-config"); secured && got < strings.Count(asked, "$BOOTSTRAP") || !secured && got > 0 {
					t.Errorf("secured %t: %d commands log in with login=true", secured, got)
				}
			})
		}
	}
}

func TestCommandsOfRaisesAndProtectLogIn(t *testing.T) {
	get := pagesAfter(t, engine.Result{
		Snapshot: &model.Snapshot{Secured: true},
		Raises:   []raised.Raise{{Topic: "orders", Safe: true, Command: shell.Tool("kafka-configs.sh").Add(" rollback")}},
		Protection: &protect.Status{StateKnown: true, Problems: []protect.Problem{
			{Topic: "orders", Reason: protect.OffsetsExpired, Message: "Reset it.", Restore: wording.RestoreOf("billing", map[model.PartitionKey]model.Offset{{Topic: "orders"}: 7})},
		}},
	}, 0)
	for _, url := range []string{"/", billingPage, billingPair} {
		says(t, get(url), 1, withLogin+"rollback", withLogin+"--group 'billing' --reset-offsets --from-file")
	}
}
