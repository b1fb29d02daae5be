package stack

import (
	"fmt"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/dashboards"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/monitoring"
)

// With native histograms, Prometheus stores no _bucket, _sum or _count series of the poll duration.
func TestPollDurationsShowWithAndWithoutNativeHistograms(t *testing.T) {
	kafkatest.Require(t)
	t.Parallel()
	all, err := dashboards.All()
	must(t, err)
	for form, flags := range map[string][]string{"classic": nil, "native": {"--enable-feature=native-histograms"}} {
		t.Run(form, func(t *testing.T) {
			t.Parallel()
			p, queries := scrapeIdleExporter(t, flags), 0
			for _, d := range all {
				for _, panel := range d.Panels {
					for _, q := range panel.Targets {
						if strings.Contains(q.Expr, "poll_duration_seconds") {
							queries++
							awaitPositive(t, p, panel, q)
						}
					}
				}
			}
			buckets, err := p.Instant(t.Context(), "kafka_retention_poll_duration_seconds_bucket", time.Now())
			if err != nil || queries == 0 || (len(buckets) > 0) != (form == "classic") {
				t.Errorf("%d queries, %d classic buckets (%v)", queries, len(buckets), err)
			}
		})
	}
}

// scrapeIdleExporter runs an exporter on an empty in-process cluster, and Prometheus with the given flags.
func scrapeIdleExporter(t *testing.T, flags []string) *Prometheus {
	t.Helper()
	cluster := kfaketest.Start(t)
	config := exporter.Default()
	config.Cluster.Brokers, config.PollInterval = cluster.ListenAddrs(), time.Second
	running, err := app.New(config, slog.New(slog.DiscardHandler))
	must(t, err)
	t.Cleanup(func() { running.Close() })
	handler, err := running.Handler("/metrics")
	must(t, err)
	running.Start(t.Context())
	target := httptest.NewServer(handler)
	t.Cleanup(target.Close)

	scrape := fmt.Sprintf("scrape_configs: [{job_name: exporter, scrape_interval: 1s, static_configs: [{targets: [%q]}]}]", target.Listener.Addr())
	server, err := monitoring.StartPrometheusAs(t.Context(), "prometheus", t.TempDir(), loopback(t), scrape, flags...)
	must(t, err)
	t.Cleanup(server.Stop)
	return &Prometheus{server.URL}
}

func awaitPositive(t *testing.T, p *Prometheus, panel dashboards.Panel, q dashboards.Query) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(200 * time.Millisecond) {
		now := time.Now()
		v := View{From: now, To: now, Step: time.Second, Scrape: 15 * time.Second, Variables: map[string]string{"job": ".*", "kafka_cluster": ".*", "instance": ".*"}}
		got, err := v.Ask(t.Context(), p, panel, q)
		if len(got) == 1 && got[0].Points[0].Value > 0 {
			return
		}
		if now.After(deadline) {
			t.Fatalf("%s: %v (%v)", q.Expr, got, err)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
