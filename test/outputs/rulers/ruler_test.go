package rulers

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/monitoring"
	"kafka-retention-exporter/test/helpers/process"
)

// ruler is the address of a server with Prometheus' rules API.
type ruler string

// startFunc starts a ruler with the given scrape_configs, rule file and address of an Alertmanager.
type startFunc func(t *testing.T, scrapes, rules, alertmanager string) ruler

type ruleState struct {
	Name, LastError string
	Alerts          []alert
}

type alert struct {
	State, ActiveAt     string
	Labels, Annotations map[string]string
}

// get decodes the data of an API response.
func (r ruler) get(t *testing.T, path string, data any) error {
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+string(r)+"/api/v1/"+path, nil)
	must(t, err)
	res, err := (&http.Client{Timeout: time.Minute}).Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = res.Body.Close() }()
	return json.NewDecoder(res.Body).Decode(&struct{ Data any }{data})
}

func (r ruler) rules(t *testing.T) (rules []ruleState, err error) {
	var data struct{ Groups []struct{ Rules []ruleState } }
	err = r.get(t, "rules", &data)
	for _, g := range data.Groups {
		rules = append(rules, g.Rules...)
	}
	return rules, err
}

// buildPrometheus3 leaves out service discovery, whose cloud SDKs are slow to compile.
// Call it before t.Parallel, so that no build replaces a program that is running.
func buildPrometheus3(t *testing.T) string {
	t.Helper()
	binary, err := filepath.Abs("../../../.cache/bin/prometheus3")
	must(t, err)
	build := exec.CommandContext(t.Context(), "go", "build", "-C", "../../helpers/tools/prometheus", "-tags=remove_all_sd", "-ldflags=-s",
		"-o", binary, "github.com/prometheus/prometheus/cmd/prometheus")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build Prometheus 3: %v\n%s", err, out)
	}
	return binary
}

func prometheus(binary string) startFunc {
	return func(t *testing.T, scrapes, rules, alertmanager string) ruler {
		address := loopback(t)
		runPrometheus(t, binary, t.TempDir(), address, prometheusConfig(t, scrapes, rules, alertmanager))
		return ruler(address)
	}
}

func prometheusConfig(t *testing.T, scrapes, rules, alertmanager string) string {
	const config = `global: {evaluation_interval: 2s}
rule_files: [%q]
alerting: {alertmanagers: [{static_configs: [{targets: [%q]}]}]}
%s`
	return fmt.Sprintf(config, tempFile(t, rules), alertmanager, scrapes)
}

// runPrometheus runs a server with its data in dir, until it is stopped or the test ends.
func runPrometheus(t *testing.T, binary, dir, address, config string, flags ...string) *monitoring.Server {
	t.Helper()
	server, err := monitoring.StartPrometheusAs(t.Context(), binary, dir, address, config, flags...)
	must(t, err)
	t.Cleanup(func() {
		server.Stop()
		if t.Failed() {
			t.Logf("log of %s:\n%.3000s", binary, server.Console())
		}
	})
	return server
}

// vmalert also starts its VictoriaMetrics. Their delays are shortened to suit the scaled rules.
func vmalert(t *testing.T, scrapes, rules, alertmanager string) ruler {
	rules = regexp.MustCompile(`(?m)^ *keep_firing_for: .*\n`).ReplaceAllString(rules, "") // needs 1.92; Debian 12 has 1.79
	// VictoriaMetrics takes up to 10 s to show a new series, first the scraped and then the recorded one. That delay
	// cannot be scaled, so the hold of the portable rules and the range that bridges a failed scrape must still cover it.
	holdOrBridge := regexp.MustCompile(`(last_over_time\((kafka_retention:alert:min\{alert="\w+"(, severity!?="critical")?\}|kafka_retention_verdict_alert))\[\w+\]`)
	rules = holdOrBridge.ReplaceAllString(rules, "${1}[40s]")
	storage, address := loopback(t), loopback(t)
	serve(t, "victoria-metrics", "-httpListenAddr="+storage, "-promscrape.config="+tempFile(t, scrapes), "-storageDataPath="+t.TempDir(),
		"-search.latencyOffset=2s", "-loggerLevel=WARN")
	serve(t, "vmalert", "-httpListenAddr="+address, "-rule="+tempFile(t, rules), "-notifier.url=http://"+alertmanager,
		"-datasource.url=http://"+storage, "-remoteWrite.url=http://"+storage, "-external.url=http://"+address, "-external.label=ruler=a",
		"-evaluationInterval=2s", "-remoteWrite.flushInterval=500ms", "-datasource.queryStep=10s", "-loggerLevel=WARN",
		"-rule.resendDelay=1m") // Without this delay, Alertmanager ends an alert that it has not heard of for four evaluations.
	return ruler(address)
}

// serve runs a program until the test ends, and prints the start of its log on failure.
func serve(t *testing.T, program string, args ...string) {
	t.Helper()
	log := tempFile(t, "")
	p, err := process.Start(exec.Command(program, args...), log)
	must(t, err)
	t.Cleanup(func() {
		p.Kill()
		if text, _ := os.ReadFile(log); t.Failed() {
			t.Logf("log of %s:\n%.3000s", program, text)
		}
	})
}

func tempFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(text), 0o644))
	return path
}

func loopback(t testing.TB) string { return fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
