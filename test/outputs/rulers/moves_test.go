package rulers

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

// minute is how long a minute of the rules lasts in these tests.
const (
	minute    = 5 * time.Second
	moveScale = float64(minute) / float64(time.Minute)
)

// longEnough outlasts the wait of KafkaRetentionExporterDown, and the time for which an alert outlasts its verdict.
const longEnough = 10 * minute

func TestTheRulesFollowAnExporterThatMoves(t *testing.T) {
	tier.Full(t)
	prometheus3 := buildPrometheus3(t)
	t.Parallel()
	plain, portable := form{}, form{portable: true}
	harness.Scenarios{
		"new pods on prometheus 2":          func(t *testing.T) { replaceThePodTwice(t, prometheus("prometheus"), plain) },
		"new pods on prometheus 3 portable": func(t *testing.T) { replaceThePodTwice(t, prometheus(prometheus3), portable) },
		"unknown label on prometheus 3":     func(t *testing.T) { replaceAPodWithAnUnknownLabel(t, prometheus(prometheus3), plain) },
		"unknown label on vmalert portable": func(t *testing.T) { replaceAPodWithAnUnknownLabel(t, vmalert, portable) },
		"new job on prometheus 2":           func(t *testing.T) { rename(t, "prometheus", "job", plain) },
		"new kafka_cluster on prometheus 3": func(t *testing.T) { rename(t, prometheus3, "kafka_cluster", plain) },
	}.Run(t)
}

func TestTheAlertsOfADeadExporterAreKept(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	harness.Scenarios{
		"prometheus 2":     func(t *testing.T) { dieBesideAnotherTeam(t, prometheus("prometheus"), form{}) },
		"vmalert portable": func(t *testing.T) { dieBesideAnotherTeam(t, vmalert, form{portable: true}) },
	}.Run(t)
}

// pageAndWarning returns the verdicts of two groups, which are called page and warning.
func pageAndWarning(message string, left time.Duration) []verdict {
	return []verdict{{"LossPredicted", "page", "critical", message, left}, {"HalfUsed", "warning", "warning", message, left}}
}

func replaceThePodTwice(t *testing.T, start startFunc, f form) {
	var pods []*stubExporter
	var targets []string
	for i := range 3 {
		pod := startStubExporter(t)
		pod.stop()
		pods = append(pods, pod)
		targets = append(targets, pod.target(fmt.Sprintf("pod: p%d, kubernetes_pod_name: p%[1]d, node_name: n%[1]d, node_ip: ip%[1]d", i)))
	}
	pager := startPager(t)
	pods[0].set(pageAndWarning("First.", 3*time.Hour)...)
	api := start(t, scrapesOf(targets...), renderAt(t, f, moveScale), pager.alertmanager)
	pager.await(t, "page", "firing")
	wait.NoError(t, patience, func() error {
		if len(pager.chatTexts()) == 0 {
			return errors.New("chat has not heard of the warning")
		}
		return nil
	})

	pods[0].stop()
	time.Sleep(2 * minute)
	pods[1].set(pageAndWarning("Second.", 3*time.Hour+time.Minute)...)
	time.Sleep(minute)

	pods[1].stop()
	time.Sleep(2 * minute)
	pods[2].set() // This one has its verdicts only at its second poll.
	time.Sleep(minute / 2)
	last := pageAndWarning("Third.", 3*time.Hour-time.Minute)
	pods[2].set(last...)

	time.Sleep(longEnough)
	must(t, api.fires(t, last))
	pager.expect(t, "page", "firing")
	pager.expect(t, "")
	if texts := pager.chatTexts(); len(texts) != 1 {
		t.Errorf("chat got %q, want one message", texts)
	}
}

func replaceAPodWithAnUnknownLabel(t *testing.T, start startFunc, f form) {
	old, replacement, pager := startStubExporter(t), startStubExporter(t), startPager(t)
	verdicts := pageAndWarning("Why.", 3*time.Hour)
	old.set(verdicts...)
	replacement.stop()
	api := start(t, scrapesOf(old.target("rack: old"), replacement.target("rack: new")), renderAt(t, f, moveScale), pager.alertmanager)
	pager.await(t, "page", "firing")

	replacement.set(verdicts...) // This is a rolling update.
	time.Sleep(2 * minute)
	old.stop()
	time.Sleep(3 * longEnough) // The tests give vmalert a longer hold.
	api.expectOnly(t, "rack", "new", verdicts)
	pager.expect(t, "")
}

// rename changes a target label in the configuration of a running Prometheus, and then cures the groups.
func rename(t *testing.T, binary, label string, f form) {
	exporter, pager := startStubExporter(t), startPager(t)
	dir, address := t.TempDir(), loopback(t)
	api := ruler(address)
	config := prometheusConfig(t, scrapesOf(exporter.target(label+": old")), renderAt(t, f, moveScale), pager.alertmanager)
	verdicts := pageAndWarning("Why.", 3*time.Hour)
	exporter.set(verdicts...)
	server := runPrometheus(t, binary, dir, address, config)
	wait.NoError(t, patience, func() error { return api.fires(t, verdicts) })

	renamed := strings.Replace(config, label+": old", label+": new", 1)
	must(t, os.WriteFile(filepath.Join(dir, filepath.Base(binary)+".yml"), []byte(renamed), 0o644))
	must(t, server.Process().Signal(syscall.SIGHUP))
	api.awaitSeries(t, "kafka_retention_up{"+label+`="new"}`)
	time.Sleep(longEnough)
	api.expectOnly(t, label, "new", verdicts)

	exporter.set()
	time.Sleep(longEnough)
	api.expectOnly(t, label, "new", nil)
	pager.expect(t, "")
}

// dieBesideAnotherTeam stops an exporter while another job goes on reporting the same Kafka cluster.
func dieBesideAnotherTeam(t *testing.T, start startFunc, f form) {
	exporter, other, pager := startStubExporter(t), startStubExporter(t), startPager(t)
	verdicts := pageAndWarning("Why.", 3*time.Hour)
	exporter.set(verdicts...)
	api := start(t, scrapesOf(exporter.target("job: ours"), other.target("job: theirs")), renderAt(t, f, moveScale), pager.alertmanager)
	pager.await(t, "page", "firing")
	wait.NoError(t, patience, func() error { return api.fires(t, verdicts) })
	time.Sleep(15 * minute) // The other exporter is then too old to be a successor.

	exporter.stop()
	pager.await(t, "", "firing")
	time.Sleep(2 * longEnough)
	must(t, api.fires(t, verdicts))
	pager.expect(t, "page", "firing")
	pager.expect(t, "", "firing")

	exporter.set()
	pager.await(t, "page", "resolved")
	pager.await(t, "", "resolved")
}

// expectOnly checks that the ruler has one alert for each verdict and no other, and that they have a label.
func (r ruler) expectOnly(t *testing.T, label, value string, verdicts []verdict) {
	t.Helper()
	must(t, r.fires(t, verdicts))
	active := r.alerts(t)
	if len(active) != len(verdicts) {
		t.Errorf("the ruler has %+v, want %d alerts", active, len(verdicts))
	}
	for _, a := range active {
		if a.Labels[label] != value {
			t.Errorf("the ruler has %+v, want only alerts with %s=%s", a, label, value)
		}
	}
}
