package rulers

import (
	"os"
	"regexp"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

// The rules are not scaled here, because the times are those of Prometheus and Alertmanager.
func TestAPageOutlastsAnOutageOfPrometheusOnlyWithTheFlagOfTheManual(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	manual, err := os.ReadFile("../../../docs/reference/alerts.md")
	must(t, err)
	resendDelay := regexp.MustCompile(`--rules\.alert\.resend-delay=\w+`).Find(manual)
	if resendDelay == nil {
		t.Fatal("the manual recommends no resend delay")
	}
	harness.Scenarios{
		"default":     func(t *testing.T) { stopPrometheusDuringAPage(t).await(t, "page", "resolved") },
		"recommended": func(t *testing.T) { stopPrometheusDuringAPage(t, string(resendDelay)).expect(t, "page", "firing") },
	}.Run(t)
}

// stopPrometheusDuringAPage returns the pager once the page fires again, after an outage of under five minutes.
func stopPrometheusDuringAPage(t *testing.T, flags ...string) *pager {
	const outage, notification = 4*time.Minute + 15*time.Second, 10 * time.Second
	exporter, pager := startStubExporter(t), startPager(t)
	dir, address := t.TempDir(), loopback(t)
	config := prometheusConfig(t, exporter.scrapes(), renderAt(t, form{}, 1), pager.alertmanager)
	verdicts := []verdict{{"RecordsLost", "page", "critical", "Why.", 3 * time.Hour}}
	exporter.set(verdicts...)
	server := runPrometheus(t, "prometheus", dir, address, config, flags...)
	pager.await(t, "page", "firing")

	server.Stop()
	time.Sleep(outage)
	runPrometheus(t, "prometheus", dir, address, config, flags...)
	wait.NoError(t, patience, func() error { return ruler(address).fires(t, verdicts) })
	time.Sleep(notification)
	return pager
}
