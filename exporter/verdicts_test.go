package exporter_test

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// severityOf returns the series of billing's verdict, which loses records in an hour.
func severityOf(owner, value string) string {
	return `kafka_retention_verdict_severity{cause="behind",consumergroup="billing",owner="` + owner + `",risk="retention",topic="orders"} ` + value
}

func alertingRig(t *testing.T, config exporter.Config) *exportertest.Rig {
	t.Helper()
	config.PollInterval = 30 * time.Second
	r := exportertest.NewRig(t, config.PollInterval, time.Now, exportertest.HealthyCluster)
	r.Build(config, time.Now)
	return r
}

func scrapeAfter(r *exportertest.Rig, wait time.Duration) string {
	time.Sleep(wait)
	synctest.Wait()
	return r.Scrape()
}

func TestVerdictSeriesAtEveryDetail(t *testing.T) {
	for _, shape := range []exporter.Shape{{}, {Detail: metrics.Standard}, {Detail: metrics.Summary}, {Granularity: exporter.ByTopic}} {
		synctest.Test(t, func(t *testing.T) {
			r := alertingRig(t, exporter.Config{Metrics: shape})
			exportertest.Has(t, r.Scrape(), `kafka_retention_verdict_threshold_seconds{severity="critical"} 14400`)
			r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
				report := exportertest.SimpleReport(s, now)
				if f := &report.Pairs[0]; r.Predictor.Observed.Load() > 1 {
					f.State, f.AtItsRate.At = model.Known(forecast.CaughtUp), model.Known(model.Forever)
					f.AtItsRate.Latest = f.AtItsRate.At
				}
				return report
			}
			r.Start()
			exportertest.Has(t, scrapeAfter(r, 0), severityOf("", "3"), `kafka_retention_verdicts{severity="critical"} 1`,
				`kafka_retention_verdict_deadline_timestamp_seconds{consumergroup="billing",topic="orders"} 9.466884e+08`)
			if n := strings.Count(scrapeAfter(r, 30*time.Second), "\nkafka_retention_verdict"); n != 5 {
				t.Errorf("%+v: a healthy cluster has %d verdict series", shape, n)
			}
		})
	}
}

func TestThresholdsChangeOnlyTheVerdictSeries(t *testing.T) {
	others := func(alerts exporter.Alerts, want string) (page string) {
		synctest.Test(t, func(t *testing.T) {
			r := alertingRig(t, exporter.Config{Alerts: alerts})
			r.Start()
			page = scrapeAfter(r, time.Minute)
		})
		exportertest.Has(t, page, want)
		return regexp.MustCompile(`(?m)^.*kafka_retention_(verdict|group_priority).*\n`).ReplaceAllString(page, "")
	}
	if others(exporter.Alerts{}, severityOf("", "3")) != others(exporter.Alerts{Warn: 2 * time.Hour, Page: time.Minute, Used: 0.1}, severityOf("", "2")) {
		t.Error("the other series differ")
	}
}

func TestThePollAfterAChangeAppliesTheOverrides(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "overrides.yml")
		write := func(text string) {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write("[{group: billing, owner: payments}]")
		r := alertingRig(t, exporter.Config{Alerts: exporter.Alerts{OverridesFile: path}})
		r.Start()
		exportertest.Has(t, scrapeAfter(r, time.Hour), severityOf("payments", "3"), "kafka_retention_overrides_reload_failing 0")
		write("[{group: billing, severity: warning}]")
		exportertest.Has(t, scrapeAfter(r, 30*time.Second), severityOf("", "2"))
		write("[{group: billing, severity: never}]")
		exportertest.Has(t, scrapeAfter(r, 30*time.Second), severityOf("", "2"), "kafka_retention_overrides_reload_failing 1")
	})
}

func TestALateGroupIsShownLikeAnyOtherWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const (
			series   = `kafka_retention_verdict_severity{cause="behind",consumergroup="billing",owner="payments",risk="late",topic="orders"} 2`
			sentence = "Its oldest unread record has waited for more than 30 minutes, and max_lag is 15 minutes."
		)
		path := filepath.Join(t.TempDir(), "overrides.yml")
		write := func(maxLag string) {
			if err := os.WriteFile(path, []byte("[{group: '.*', max_lag: "+maxLag+"}, {group: billing, owner: payments}]"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write("15m")
		r := alertingRig(t, exporter.Config{Alerts: exporter.Alerts{Warn: time.Minute, Page: time.Second, OverridesFile: path}})
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := exportertest.SimpleReport(s, now)
			report.Pairs[0].Backlog.Waited = model.Known(model.MillisOf(40 * time.Minute))
			return report
		}
		r.Start()
		exportertest.Has(t, scrapeAfter(r, 0), series, `kafka_retention_verdict_deadline_timestamp_seconds{consumergroup="billing",topic="orders"} 9.466884e+08`)
		for _, route := range []string{"/?group=billing", "/group?name=billing", "/api/v1/check?within=1m"} {
			if body := r.Get(route).Body.String(); !strings.Contains(body, sentence) || !strings.Contains(body, "MaxLagExceeded") {
				t.Errorf("%s lacks the warning:\n%s", route, body)
			}
		}
		write("1000")
		exportertest.Has(t, scrapeAfter(r, 30*time.Second), series, "kafka_retention_overrides_reload_failing 1")
		write("2h")
		exportertest.HasNot(t, scrapeAfter(r, 30*time.Second), "kafka_retention_verdict_severity{")
	})
}

// examples/prometheus/stopped-groups.rules.yml takes the owner from this series.
func TestTheOwnerOfAGroupIsServedWhileItsLossIsTooFarOffToAlert(t *testing.T) {
	const alert = "kafka_retention_verdict_alert{"
	scrape := func(overrides string) (page string) {
		synctest.Test(t, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "overrides.yml")
			if err := os.WriteFile(path, []byte(overrides), 0o600); err != nil {
				t.Fatal(err)
			}
			r := alertingRig(t, exporter.Config{Alerts: exporter.Alerts{Warn: time.Minute, Page: time.Second, OverridesFile: path}})
			r.Start()
			page = scrapeAfter(r, 0)
		})
		return page
	}
	owned := scrape("[{group: billing, owner: payments}]")
	exportertest.Has(t, owned, alert+`alert="",consumergroup="billing",message="",owner="payments",reason="",severity="info",status="",topic="orders"} +Inf`)
	exportertest.HasNot(t, owned, "kafka_retention_verdict_severity{")
	exportertest.HasNot(t, scrape("[{group: other, owner: payments}]"), alert)
	exportertest.HasNot(t, scrape("[{group: billing, owner: payments, warn: 2h}]"), alert+`alert=""`)
}

func TestAVerdictOutlastsTheClusterUntilThatPages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := alertingRig(t, exporter.Config{})
		r.Start()
		synctest.Wait()
		r.Source.SetPoll(func(_ context.Context, now func() model.Instant) *model.Snapshot {
			return exportertest.Unreachable(now())
		})
		exportertest.Has(t, scrapeAfter(r, 15*time.Minute), severityOf("", "3"))
		page := scrapeAfter(r, time.Second)
		exportertest.HasNot(t, page, "kafka_retention_verdict_severity{")
		exportertest.HasNot(t, page, "kafka_retention_verdicts{")
	})
}

func TestAnOldPollShowsNothingAsSafe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := alertingRig(t, exporter.Config{Alerts: exporter.Alerts{Warn: time.Minute, Page: time.Second}})
		r.Start()
		synctest.Wait()
		r.Source.SetPoll(func(_ context.Context, now func() model.Instant) *model.Snapshot {
			return exportertest.Unreachable(now())
		})
		for _, want := range []string{`"risk":"retention"`, `"risk":"unknown"`} {
			if body := r.Get("/api/v1/forecasts").Body.String(); !strings.Contains(body, want) {
				t.Errorf("no %s in %s", want, body)
			}
			time.Sleep(2 * time.Minute)
		}
	})
}

func TestAPageOutlastsACrash(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		first := alertingRig(t, exporter.Config{StateFile: filepath.Join(dir, "first")})
		first.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			if first.Predictor.Observed.Load() == 1 { // the first poll is always saved
				return &reporttest.Draft{At: now}
			}
			return exportertest.SimpleReport(s, now)
		}
		first.Start()
		exportertest.Has(t, scrapeAfter(first, 30*time.Second), severityOf("", "3"))
		saved, err := os.ReadFile(filepath.Join(dir, "first"))
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, "second"), saved, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}

		second := alertingRig(t, exporter.Config{StateFile: filepath.Join(dir, "second")})
		second.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			key := exportertest.SimpleReport(s, now).Pairs[0].Key
			return &reporttest.Draft{At: now, Pairs: []forecast.Pair{{Key: key, Quality: forecast.Quality{Reason: model.Known(forecast.NotEnoughHistory), Incomplete: true}}}}
		}
		second.Start()
		exportertest.Has(t, scrapeAfter(second, time.Minute), severityOf("", "3"))
	})
}

func TestAGroupThatIsNotRequiredKeepsItsSeriesAndIsListedApart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "overrides.yml")
		if err := os.WriteFile(path, []byte("[{group: billing, required: false}]"), 0o600); err != nil {
			t.Fatal(err)
		}
		r := alertingRig(t, exporter.Config{Alerts: exporter.Alerts{OverridesFile: path}})
		r.Start()
		page := scrapeAfter(r, time.Minute)
		exportertest.HasNot(t, page, "kafka_retention_verdict_severity{")
		for text, want := range map[string]string{
			page:                     `kafka_retention_group_loss_timestamp_seconds{consumergroup="billing"`,
			r.Get("/").Body.String(): `<section id="abandoned"`,
			r.Get("/group?name=billing").Body.String(): "Not required, says the overrides file.",
			r.Get("/api/v1/forecasts").Body.String():   `"required":false,"required_by":"overrides"`,
			r.Get("/api/v1/check").Body.String():       `"exit":0`,
		} {
			if !strings.Contains(text, want) {
				t.Errorf("no %s in:\n%s", want, text)
			}
		}
	})
}
