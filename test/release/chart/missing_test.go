package chart

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"sigs.k8s.io/yaml"
)

const noExporterAtAll = "absent(last_over_time(kafka_retention_up[1d]))"

func rulesOfThreeClusters(t *testing.T, monitor string) []byte {
	t.Helper()
	text, err := yaml.Marshal(renderedFrom(t, fmt.Sprintf(`{prometheusRule: {enabled: true}, serviceMonitor: {%s},
		defaults: {config: {kafka.brokers: [kafka]}}, clusters: [{name: a}, {name: b}, {name: c}, {name: paused, replicas: 0}]}`, monitor)).rules[0].Spec)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// missingClusterTest has the samples of the clusters a, b and c, and the clusters that must page. Each of those has one
// alert in two days, which fires at every evaluation after the second hour.
const missingClusterTest = `
  - interval: 2m
    input_series:
      - {series: 'kafka_retention_up{job="a", instance="a", kafka_cluster="a"}', values: %s}
      - {series: 'kafka_retention_up{job="b", instance="b", kafka_cluster="b"}', values: %s}
      - {series: 'kafka_retention_up{job="c", instance="c", kafka_cluster="c"}', values: %s}
    promql_expr_test:
      - {eval_time: 50h, expr: 'count by (kafka_cluster) (count_over_time(%[4]s[50h]))', exp_samples: [%[5]s]}
      - {eval_time: 50h, expr: 'count by (kafka_cluster) (count_over_time(%[4]s[47h59m]) == 1440)', exp_samples: [%[5]s]}`

func TestAMissingClusterPagesOnce(t *testing.T) {
	const runs, stops, never = "1x1500", "1x30 stale", "_"
	tests := "rule_files: [rules.yml]\nevaluation_interval: 2m\ntests:"
	for _, c := range [][4]string{{runs, runs, never, "c"}, {stops, stops, stops, "abc"}, {never, never, never, "abc"}, {runs, stops, never, "bc"}} {
		var want []string
		for _, cluster := range c[3] {
			want = append(want, fmt.Sprintf(`{labels: '{kafka_cluster="%c"}', value: 1}`, cluster))
		}
		tests += fmt.Sprintf(missingClusterTest, c[0], c[1], c[2], `ALERTS{alertname="KafkaRetentionExporterDown", alertstate="firing"}`, strings.Join(want, ", "))
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{"rules.yml": {Data: rulesOfThreeClusters(t, "enabled: true")}, "test.yml": {Data: []byte(tests)}}); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "promtool", "test", "rules", filepath.Join(dir, "test.yml")).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestClustersAreExpectedOnlyIfTheirLabelIsKnown(t *testing.T) {
	for monitor, isKnown := range map[string]bool{
		"enabled: false": false,
		"enabled: true, relabelings: [{targetLabel: region, replacement: north}, {action: labeldrop, regex: pod}]": true,
		"enabled: true, relabelings: [{targetLabel: kafka_cluster, replacement: other}]":                           false,
		"enabled: true, endpoint: {relabelings: [{action: labelkeep, regex: job}]}":                                false,
		"enabled: true, endpoint: {metricRelabelings: [{action: LabelDrop, regex: kafka_.*}]}":                     false,
	} {
		if bytes.Contains(rulesOfThreeClusters(t, monitor), []byte(noExporterAtAll)) == isKnown {
			t.Errorf("%s: want the clusters to be expected: %t", monitor, isKnown)
		}
	}
}

func TestEachClusterOfTheReadmeHasTheSharedOverride(t *testing.T) {
	example := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindStringSubmatch(read(t, folder+"/README.md"))[1]
	if got := strings.Count(text(t, "README", load(t), inline(t, example)), "tmp-.*"); got != 2 {
		t.Errorf("%d of the 2 clusters have it", got)
	}
}
