package rulers

import (
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/monitoring"
)

var baseline = flag.String("baseline", "HEAD", "the commit with which BenchmarkRules compares the rules")

const costInterval = 3 * time.Second

// BenchmarkRules evaluates the rules of the working tree and of a commit on two Prometheus servers, which
// scrape the same exporter at the same time. Run it with -benchtime 1x.
func BenchmarkRules(b *testing.B) {
	const file = "alerts/compact.rules.yml" // The stub exporter has no findings.
	before, err := exec.CommandContext(b.Context(), "git", "show", *baseline+":"+file).Output()
	if err != nil {
		b.Fatalf("read the rules of %s, which needs a clone with its history: %v", *baseline, err)
	}
	now, err := os.ReadFile("../../../" + file)
	if err != nil {
		b.Fatal(err)
	}
	for _, size := range []struct{ groups, warnings int }{{0, 0}, {1000, 0}, {1000, 1000}} {
		b.Run(fmt.Sprintf("groups=%d/warnings=%d", size.groups, size.warnings), func(b *testing.B) {
			server := httptest.NewServer(clusterOf(size.groups, size.warnings))
			b.Cleanup(server.Close)
			exporter := server.Listener.Addr().String()
			ms := medianEvaluations(b, startCostServer(b, exporter, before), startCostServer(b, exporter, now))
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(ms[0], "baseline-ms")
			b.ReportMetric(ms[1], "ms")
			b.ReportMetric(ms[1]/ms[0], "ratio")
		})
	}
}

// clusterOf serves the series that the rules read, for groups with one topic each.
func clusterOf(groups, warnings int) http.HandlerFunc {
	exporter := &stubExporter{address: "exporter", filterHash: "all"}
	for i := range warnings {
		exporter.verdicts = append(exporter.verdicts, verdict{"HalfUsed", fmt.Sprint("group-", i), "warning", strings.Repeat("Why. ", 100), 24 * time.Hour})
	}
	var page []byte
	for i := range groups {
		page = fmt.Appendf(page, `kafka_retention_group_lost_records_total{consumergroup="group-%d",topic="topic-%[1]d"} 0
kafka_retention_topic_retention_seconds{topic="topic-%[1]d"} 604800
`, i)
	}
	return func(w http.ResponseWriter, r *http.Request) {
		exporter.ServeHTTP(w, r)
		_, _ = w.Write(page)
	}
}

// startCostServer returns the URL of a Prometheus whose alerts fire without a wait.
func startCostServer(b *testing.B, exporter string, rules []byte) string {
	dir := b.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "rules.yml"), regexp.MustCompile(`(?m)^ +for: .*\n`).ReplaceAll(rules, nil), 0o644); err != nil {
		b.Fatal(err)
	}
	config := fmt.Sprintf(`global: {scrape_interval: %v, evaluation_interval: %[1]v}
rule_files: [rules.yml]
scrape_configs: [{job_name: kafka-retention, static_configs: [{targets: [%q]}]}]
`, costInterval, exporter)
	server, err := monitoring.StartPrometheus(b.Context(), dir, loopback(b), config)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(server.Stop)
	return server.URL
}

var groupDuration = regexp.MustCompile(`(?m)^prometheus_rule_group_last_duration_seconds(\S+) (\S+)$`)

// medianEvaluations returns, for each server, the sum of its rule groups' median durations in milliseconds.
func medianEvaluations(b *testing.B, servers ...string) []float64 {
	const warmUp, evaluations = 4, 21
	time.Sleep(warmUp * costInterval)
	byGroup := make([]map[string][]float64, len(servers))
	for i := range servers {
		byGroup[i] = map[string][]float64{}
	}
	for range evaluations {
		time.Sleep(costInterval)
		for i, server := range servers {
			for _, match := range groupDuration.FindAllStringSubmatch(ownMetrics(b, server), -1) {
				seconds, err := strconv.ParseFloat(match[2], 64)
				if err != nil {
					b.Fatal(err)
				}
				byGroup[i][match[1]] = append(byGroup[i][match[1]], 1000*seconds)
			}
		}
	}
	sums := make([]float64, len(servers))
	for i, groups := range byGroup {
		for _, durations := range groups {
			slices.Sort(durations)
			sums[i] += durations[len(durations)/2]
		}
	}
	return sums
}

func ownMetrics(b *testing.B, server string) string {
	request, err := http.NewRequestWithContext(b.Context(), http.MethodGet, server+"/metrics", nil)
	if err != nil {
		b.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		b.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	page, err := io.ReadAll(response.Body)
	if err != nil {
		b.Fatal(err)
	}
	return string(page)
}
