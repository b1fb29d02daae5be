package alerts_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/exporter"
)

// rule is an entry of a rendered file.
type rule struct {
	Record, Alert, Expr, For string            `yaml:",omitempty"`
	KeepFiringFor            string            `yaml:"keep_firing_for,omitempty"`
	Labels, Annotations      map[string]string `yaml:",omitempty"`
}

func rendered(t *testing.T, o alerts.Options) []rule {
	t.Helper()
	text, err := alerts.Render(o)
	if err != nil {
		t.Fatal(err)
	}
	return decoded(t, text)
}

func decoded(t *testing.T, text []byte) []rule {
	t.Helper()
	var file struct {
		Groups []struct{ Rules []rule }
	}
	if err := yaml.Unmarshal(text, &file); err != nil {
		t.Fatal(err)
	}
	var all []rule
	for _, g := range file.Groups {
		all = append(all, g.Rules...)
	}
	return all
}

// alertNames returns the alerts of the full rules and their severities.
func alertNames() map[string][]string {
	return map[string][]string{
		"KafkaRetentionLossPredicted":       {"critical", "warning"},
		"KafkaRetentionLossCertain":         {"critical"},
		"KafkaRetentionNotConsumed":         {"warning"},
		"KafkaRetentionForecastMissing":     {"warning"},
		"KafkaRetentionHalfUsed":            {"warning"},
		"KafkaRetentionRecordsLost":         {"critical"},
		"KafkaRetentionGroupStopped":        {"warning"},
		"KafkaRetentionOffsetsExpiring":     {"warning"},
		"KafkaRetentionOffsetsExpired":      {"warning"},
		"KafkaRetentionFailoverExposed":     {"warning"},
		"KafkaRetentionDiskFilling":         {"critical", "warning"},
		"KafkaRetentionTopicFinding":        {"info"},
		"KafkaRetentionExporterDown":        {"critical"},
		"KafkaRetentionPollStale":           {"critical"},
		"KafkaRetentionForecastUnknown":     {"info"},
		"KafkaRetentionNothingWatched":      {"warning"},
		"KafkaRetentionStateFileNotWritten": {"warning"},
		"KafkaRetentionAuditViolated":       {"warning"},
		"KafkaRetentionClustersMixed":       {"warning"},
		"KafkaRetentionProtectFailing":      {"critical", "warning"},
		"KafkaRetentionProtectDown":         {"critical"},
		"KafkaRetentionRaised":              {"info"},
	}
}

func TestAlertNamesAndSeverities(t *testing.T) {
	have := map[string][]string{}
	for _, r := range rendered(t, alerts.Default()) {
		if r.Alert != "" {
			have[r.Alert] = append(have[r.Alert], r.Labels["severity"])
		}
	}
	for name, severities := range alertNames() {
		if !slices.Equal(have[name], severities) {
			t.Errorf("%s: severities %v, want %v", name, have[name], severities)
		}
		delete(have, name)
	}
	for name := range have {
		t.Errorf("%s is missing from alertNames", name)
	}
}

func TestEveryAlertSaysWhatToDo(t *testing.T) {
	for _, r := range rendered(t, alerts.Default()) {
		if r.Alert == "" {
			continue
		}
		if r.Annotations["summary"] == "" || strings.Contains(r.Annotations["summary"], "{{") {
			t.Errorf("%s: the summary is missing, or not the same for all instances: %q", r.Alert, r.Annotations["summary"])
		}
		if r.Annotations["description"] == "" {
			t.Errorf("%s: no description", r.Alert)
		}
		if !strings.HasSuffix(r.Annotations["runbook_url"], "/"+r.Alert+".md") {
			t.Errorf("%s: runbook_url %q", r.Alert, r.Annotations["runbook_url"])
		}
		if r.KeepFiringFor == "" {
			t.Errorf("%s: no keep_firing_for", r.Alert)
		}
		labeled, _, _ := strings.Cut(r.Expr, "\n  unless on (job, kafka_cluster) ")        // what follows gives the alert no labels
		if strings.Contains(labeled, "by (") && r.Alert != "KafkaRetentionClustersMixed" { // which ignores other labels on purpose
			t.Errorf("%s: by() drops the labels of the target: %s", r.Alert, r.Expr)
		}
	}
}

// TestEveryRuleMergesReplicas guards against two replicas paging twice.
func TestEveryRuleMergesReplicas(t *testing.T) {
	raw := regexp.MustCompile(`kafka_retention_\w+`)
	const selector = `kafka_retention_\w+(?:\{[^}]*\})?`
	alternatives := regexp.MustCompile(`(\(` + selector + `)(?: or ` + selector + `| or last_over_time\(` + selector + `\[2m\]\))+`)
	merged := regexp.MustCompile(`(?:(?:min|max|count|group) without|(?:and|unless) ignoring) \(instance, pod, node, pod_template_hash[\w, ]*\) \(+|count by \(job, kafka_cluster, cluster_id\) \(|unless ignoring \((?:state|broker|status|reason)\) kafka` +
		`|(?:and|unless) on \((?:job, kafka_cluster[\w, ]*|cluster_id)\)\s+\(?kafka|and ignoring \(alert, [\w, ]*\) last_over_time\(kafka|max by \(job, kafka_cluster, topic\) \(|last_over_time\(\w+\[1d\]\)\s+>= bool on`)
	for _, r := range rendered(t, alerts.Default()) {
		if strings.HasPrefix(r.Expr, "max by (job, kafka_cluster, cluster_id) (\n") {
			continue // The whole expression is aggregated.
		}
		r.Expr = alternatives.ReplaceAllString(r.Expr, "$1") // inside the same aggregation
		expr := regexp.MustCompile(`\w+:kafka_retention_\w+:\w+`).ReplaceAllString(r.Expr, "recorded")
		expr = strings.ReplaceAll(expr, "absent(last_over_time(kafka_retention_up", "absent(")
		if have, want := len(merged.FindAllString(expr, -1)), len(raw.FindAllString(expr, -1)); have != want {
			t.Errorf("%s%s: %d raw metrics, %d of them without instance and pod:\n%s", r.Record, r.Alert, want, have, expr)
		}
	}
}

// TestEveryMetricExists checks that each metric in a rule or description is exported or recorded.
func TestEveryMetricExists(t *testing.T) {
	known := servedMetrics()
	rules := append(rendered(t, alerts.Default()), rendered(t, compact(alerts.Default()))...)
	names := regexp.MustCompile(`[\w:]*kafka_retention_[\w:]+`)
	for _, r := range rules {
		if r.Record != "" {
			known = append(known, r.Record)
		}
	}
	for _, r := range rules {
		for _, name := range names.FindAllString(r.Expr+" "+r.Annotations["description"], -1) {
			if !slices.Contains(known, name) {
				t.Errorf("%s%s uses %s, which does not exist", r.Record, r.Alert, name)
			}
		}
	}
}

// TestRulesNeedOnlyStandardDetail checks that --metrics.detail=standard disables no alert.
func TestRulesNeedOnlyStandardDetail(t *testing.T) {
	names := regexp.MustCompile(`[\w:]*kafka_retention_[\w:]+`)
	left := map[string]bool{}
	for _, f := range exporter.Families() {
		left[f.Name] = f.FullOnly
	}
	for _, r := range rendered(t, alerts.Default()) {
		for _, name := range names.FindAllString(r.Expr+" "+r.Annotations["description"], -1) {
			if left[name] {
				t.Errorf("%s%s uses %s, which standard detail leaves out", r.Record, r.Alert, name)
			}
		}
	}
}

func servedMetrics() []string {
	var names []string
	for _, f := range exporter.Families() {
		names = append(names, f.Name)
	}
	return names
}

func TestScaleMultipliesEveryDuration(t *testing.T) {
	o := alerts.Default()
	o.Scale = 1.0 / 60
	for _, r := range rendered(t, o) {
		switch r.Alert {
		case "KafkaRetentionLossPredicted":
			if want := map[string]string{"warning": "< 1440\n", "critical": "< 240\n"}[r.Labels["severity"]]; !strings.Contains(r.Expr, want) {
				t.Errorf("%s does not compare with %q:\n%s", r.Alert, want, r.Expr)
			}
			if want := map[string]string{"warning": "10s", "critical": "2s"}[r.Labels["severity"]]; r.For != want || r.KeepFiringFor != "15s" {
				t.Errorf("%s: for %s, keep_firing_for %s", r.Alert, r.For, r.KeepFiringFor)
			}
		case "KafkaRetentionExporterDown":
			if r.For != "10s" {
				t.Errorf("%s waits %s, want 10s to span several scrapes", r.Alert, r.For)
			}
		case "KafkaRetentionRecordsLost":
			if !strings.Contains(r.Expr, "time() - 15\n") {
				t.Errorf("%s: %s", r.Alert, r.Expr)
			}
		}
	}
	o.Scale = 1.0 / 1440
	for _, r := range rendered(t, o) {
		if r.Alert == "KafkaRetentionRecordsLost" && !strings.Contains(r.Expr, "time() - 10\n") {
			t.Errorf("range is not clamped to 10s: %s", r.Expr)
		}
		if r.Alert == "KafkaRetentionLossCertain" && r.For != "83ms" {
			t.Errorf("%s waits %s", r.Alert, r.For)
		}
	}
}

func TestThresholdsAreRendered(t *testing.T) {
	o := alerts.Default()
	o.Warn, o.Page, o.Used, o.Runbooks = 36*time.Hour, 90*time.Minute, 0.75, "https://wiki.example/retention/"
	var all strings.Builder
	for _, r := range rendered(t, o) {
		all.WriteString(r.Expr + "\n" + r.Annotations["runbook_url"] + "\n")
	}
	for _, want := range []string{"< 129600\n", "< 5400\n", "> 0.75\n", "https://wiki.example/retention/KafkaRetentionHalfUsed.md"} {
		if !strings.Contains(all.String(), want) {
			t.Errorf("no rule has %q", want)
		}
	}
}

func TestResourceHoldsTheSameRules(t *testing.T) {
	text, err := os.ReadFile("prometheusrule.yml")
	if err != nil {
		t.Fatal(err)
	}
	var resource struct {
		APIVersion string `yaml:"apiVersion"`
		Kind       string
		Metadata   struct{ Name string }
		Spec       yaml.Node
	}
	if err := yaml.Unmarshal(text, &resource); err != nil {
		t.Fatal(err)
	}
	if resource.APIVersion != "monitoring.coreos.com/v1" || resource.Kind != "PrometheusRule" || resource.Metadata.Name == "" {
		t.Errorf("not a PrometheusRule: %+v", resource)
	}
	spec, err := yaml.Marshal(&resource.Spec)
	if err != nil {
		t.Fatal(err)
	}
	have, want := decoded(t, spec), rendered(t, alerts.Default())
	if !slices.EqualFunc(have, want, func(a, b rule) bool {
		return a.Expr == b.Expr && a.Annotations["description"] == b.Annotations["description"] && a.For == b.For
	}) {
		t.Error("the PrometheusRule differs from the rule file")
	}
}
