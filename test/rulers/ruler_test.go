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

	kafkatest "kafka-retention-exporter/test/kafka"
	"kafka-retention-exporter/test/monitoring"
	"kafka-retention-exporter/test/process"
	"kafka-retention-exporter/test/stack"
)

// ruler is the address of a server with Prometheus' rules API.
type ruler string

// startFunc starts a ruler with the given scrape_configs and rule file.
type startFunc func(t *testing.T, scrapes, rules string) ruler

type ruleState struct {
	Name, LastError string
	Alerts          []alert
}

type alert struct {
	State, ActiveAt     string
	Labels, Annotations map[string]string
}

func (r ruler) rules(t *testing.T) (rules []ruleState, err error) {
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+string(r)+"/api/v1/rules", nil)
	must(t, err)
	res, err := (&http.Client{Timeout: time.Minute}).Do(req)
	if err != nil {
		return nil, err
	}
	defer func() { _ = res.Body.Close() }()
	var response struct {
		Data struct{ Groups []struct{ Rules []ruleState } }
	}
	err = json.NewDecoder(res.Body).Decode(&response)
	for _, g := range response.Data.Groups {
		rules = append(rules, g.Rules...)
	}
	return rules, err
}

// buildPrometheus3 leaves out service discovery, whose cloud SDKs are slow to compile.
func buildPrometheus3(t *testing.T) string {
	t.Helper()
	binary, err := filepath.Abs("../../.cache/bin/prometheus3")
	must(t, err)
	build := exec.CommandContext(t.Context(), "go", "build", "-C", "../tools/prometheus", "-tags=remove_all_sd", "-ldflags=-s",
		"-o", binary, "github.com/prometheus/prometheus/cmd/prometheus")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build Prometheus 3: %v\n%s", err, out)
	}
	return binary
}

func prometheus(binary string) startFunc {
	return func(t *testing.T, scrapes, rules string) ruler {
		config := fmt.Sprintf("global: {evaluation_interval: 2s}\nrule_files: [%q]\n%s", tempFile(t, rules), scrapes)
		address := loopback(t)
		server, err := monitoring.StartPrometheusAs(t.Context(), binary, t.TempDir(), address, config)
		must(t, err)
		t.Cleanup(func() {
			server.Stop()
			if t.Failed() {
				t.Logf("log of %s:\n%.3000s", binary, server.Console())
			}
		})
		return ruler(address)
	}
}

// vmalert also starts its VictoriaMetrics. Their delays are shortened to suit the scaled rules.
func vmalert(t *testing.T, scrapes, rules string) ruler {
	rules = regexp.MustCompile(`(?m)^ *keep_firing_for: .*\n`).ReplaceAllString(rules, "") // needs 1.92; Debian 12 has 1.79
	// VictoriaMetrics takes up to 10 s to show a new series, first the scraped and then the recorded one. That delay
	// cannot be scaled, so the hold of the portable rules must still cover it.
	rules = regexp.MustCompile(`(last_over_time\(kafka_retention:alert:min\{.*\})\[\w+\]`).ReplaceAllString(rules, "${1}[40s]")
	storage, address := loopback(t), loopback(t)
	serve(t, "victoria-metrics", "-httpListenAddr="+storage, "-promscrape.config="+tempFile(t, scrapes), "-storageDataPath="+t.TempDir(),
		"-search.latencyOffset=2s", "-loggerLevel=WARN")
	serve(t, "vmalert", "-httpListenAddr="+address, "-rule="+tempFile(t, rules), "-notifier.url=http://"+stack.DiscardAlerts(t),
		"-datasource.url=http://"+storage, "-remoteWrite.url=http://"+storage, "-external.url=http://"+address, "-external.label=ruler=a",
		"-evaluationInterval=2s", "-remoteWrite.flushInterval=500ms", "-datasource.queryStep=10s", "-loggerLevel=WARN")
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

func loopback(t *testing.T) string { return fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
