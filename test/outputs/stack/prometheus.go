package stack

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/monitoring"
)

// Prometheus queries a running server.
type Prometheus struct{ base string }

// URL returns the address of the server.
func (p *Prometheus) URL() string { return p.base }

// Start runs Prometheus until the test ends. It scrapes exporter every second and sends alerts to
// alertmanager (both host:port).
func Start(t testing.TB, exporter string, rules []byte, alertmanager string) *Prometheus {
	t.Helper()
	return StartEvery(t, time.Second, exporter, rules, alertmanager)
}

// StartEvery is Start with another scrape and evaluation interval.
func StartEvery(t testing.TB, interval time.Duration, exporter string, rules []byte, alertmanager string) *Prometheus {
	t.Helper()
	config, err := monitoring.PrometheusConfig(exporter, ruleFile, alertmanager)
	if err != nil {
		t.Fatal(err)
	}
	return start(t, strings.ReplaceAll(config, "_interval: 1s", fmt.Sprintf("_interval: %dms", interval.Milliseconds())), rules)
}

// StartClusters is Start for several exporters, keyed by their kafka_cluster label, and without Alertmanager.
func StartClusters(t testing.TB, exporters map[string]string, rules []byte) *Prometheus {
	t.Helper()
	var targets []string
	for cluster, address := range exporters {
		targets = append(targets, fmt.Sprintf("{targets: [%q], labels: {kafka_cluster: %q}}", address, cluster))
	}
	return start(t, fmt.Sprintf(`global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [%s]
scrape_configs: [{job_name: kafka-retention, static_configs: [%s]}]
`, ruleFile, strings.Join(targets, ", ")), rules)
}

// StartWith runs Prometheus with a configuration that names its own rule files.
func StartWith(t testing.TB, config string) *Prometheus {
	t.Helper()
	return start(t, config, nil)
}

// ruleFile is relative to the configuration file.
const ruleFile = "rules.yml"

// Load runs Prometheus on recorded samples, which are in the OpenMetrics format. It scrapes nothing.
func Load(t testing.TB, samples []byte) *Prometheus {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, "samples.txt")
	if err := os.WriteFile(file, samples, 0o644); err != nil {
		t.Fatal(err)
	}
	storage := filepath.Join(dir, "prometheus") // Package monitoring starts the server on this directory.
	if out, err := exec.CommandContext(t.Context(), "promtool", "tsdb", "create-blocks-from", "openmetrics", file, storage).CombinedOutput(); err != nil {
		t.Fatalf("promtool: %v\n%s", err, out)
	}
	return startIn(t, dir, "", nil)
}

func start(t testing.TB, config string, rules []byte) *Prometheus {
	t.Helper()
	return startIn(t, t.TempDir(), config, rules)
}

func startIn(t testing.TB, dir, config string, rules []byte) *Prometheus {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, ruleFile), rules, 0o644); err != nil {
		t.Fatal(err)
	}
	server, err := monitoring.StartPrometheus(t.Context(), dir, loopback(t), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { stop(t, server) })
	return &Prometheus{server.URL}
}

// DiscardAlerts returns the address of a stand-in for Alertmanager that accepts and drops everything.
func DiscardAlerts(t testing.TB) string {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// stop stops server and prints its log if the test failed.
func stop(t testing.TB, server *monitoring.Server) {
	server.Stop()
	if t.Failed() {
		t.Logf("console of %s:\n%s", server.URL, server.Console())
	}
}

func loopback(t testing.TB) string { return fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)) }

// Series is one result of a query.
type Series struct {
	Labels map[string]string
	Points []Point
}

// Point is one sample.
type Point struct {
	At    time.Time
	Value float64
}

// UnmarshalJSON reads [seconds, "value"].
func (p *Point) UnmarshalJSON(text []byte) error {
	var seconds float64
	var value string
	if err := json.Unmarshal(text, &[]any{&seconds, &value}); err != nil {
		return err
	}
	p.At = time.UnixMilli(int64(seconds * 1000))
	var err error
	p.Value, err = strconv.ParseFloat(value, 64)
	return err
}

// Instant runs an instant query.
func (p *Prometheus) Instant(ctx context.Context, expr string, at time.Time) ([]Series, error) {
	return p.query(ctx, "query", url.Values{"query": {expr}, "time": {unix(at)}})
}

// Range runs a range query.
func (p *Prometheus) Range(ctx context.Context, expr string, from, to time.Time, step time.Duration) ([]Series, error) {
	return p.query(ctx, "query_range", url.Values{
		"query": {expr}, "start": {unix(from)}, "end": {unix(to)}, "step": {strconv.FormatFloat(step.Seconds(), 'f', -1, 64)},
	})
}

func unix(t time.Time) string { return strconv.FormatFloat(float64(t.UnixMilli())/1000, 'f', 3, 64) }

func (p *Prometheus) query(ctx context.Context, what string, params url.Values) ([]Series, error) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, p.base+"/api/v1/"+what+"?"+params.Encode(), nil)
	if err != nil {
		return nil, err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer func() { _ = res.Body.Close() }()
	var response struct {
		Error string
		Data  struct {
			Result []struct {
				Metric map[string]string
				Value  *Point
				Values []Point
			}
		}
	}
	if err := json.NewDecoder(res.Body).Decode(&response); err != nil {
		return nil, fmt.Errorf("decode the response: %w", err)
	}
	if response.Error != "" {
		return nil, fmt.Errorf("query prometheus: %s", response.Error)
	}
	var all []Series
	for _, r := range response.Data.Result {
		if r.Value != nil {
			r.Values = []Point{*r.Value}
		}
		all = append(all, Series{r.Metric, r.Values})
	}
	return all, nil
}
