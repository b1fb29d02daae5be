package alerts_test

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/metrics"
)

// alertNames returns the severity and the wait of each alert's rules. "verdict" is the severity that the exporter reports.
func alertNames() map[string]string {
	return map[string]string{
		"KafkaRetentionRecordsLost":         "verdict 0s",
		"KafkaRetentionLossPredicted":       "critical 2m, verdict 10m",
		"KafkaRetentionHalfUsed":            "verdict 5m",
		"KafkaRetentionNotConsumed":         "verdict 10m",
		"KafkaRetentionFailoverExposed":     "verdict 10m",
		"KafkaRetentionForecastMissing":     "verdict 15m",
		"KafkaRetentionMaxLagExceeded":      "verdict 0s",
		"KafkaRetentionProtectFailing":      "verdict 2m",
		"KafkaRetentionRaised":              "verdict 0s",
		"KafkaRetentionProtectDown":         "critical 5m",
		"KafkaRetentionExporterDown":        "critical 5m",
		"KafkaRetentionPollStale":           "critical 5m",
		"KafkaRetentionExporterTooOld":      "critical 10m",
		"KafkaRetentionNothingWatched":      "warning 15m",
		"KafkaRetentionSetupBroken":         "warning 15m",
		"KafkaRetentionStateFileNotWritten": "warning 15m",
		"KafkaRetentionClustersMixed":       "warning 10m",
		"KafkaRetentionAuditViolated":       "warning 0s",
		"KafkaRetentionDiskFilling":         "critical 5m, warning 10m",
		"KafkaRetentionTopicFinding":        "info 15m",
	}
}

func severitiesAndWaits(t *testing.T, o alerts.Options) map[string]string {
	t.Helper()
	all := map[string]string{}
	for _, r := range alertRules(t, o) {
		text := cmp.Or(r.Labels["severity"], "verdict") + " " + cmp.Or(r.wait(), "0s")
		all[r.Alert] = strings.TrimPrefix(all[r.Alert]+", "+text, ", ")
	}
	return all
}

func TestAlertNamesSeveritiesAndWaits(t *testing.T) {
	for form, o := range forms() {
		if have := severitiesAndWaits(t, o); !maps.Equal(have, alertNames()) {
			t.Errorf("%s: got %q, want %q", form, have, alertNames())
		}
	}
}

// A wait that must span several scrapes is at least 10 s at any scale.
func TestScaleMultipliesTheWaits(t *testing.T) {
	o := alerts.Default()
	o.Scale = 1.0 / 60
	have := severitiesAndWaits(t, o)
	for alert, want := range map[string]string{
		"KafkaRetentionLossPredicted": "critical 2s, verdict 10s",
		"KafkaRetentionHalfUsed":      "verdict 5s",
		"KafkaRetentionExporterDown":  "critical 10s",
		"KafkaRetentionTopicFinding":  "info 15s",
	} {
		if have[alert] != want {
			t.Errorf("%s: got %q, want %q", alert, have[alert], want)
		}
	}
}

// TestEveryMetricExists checks that each metric in a rule or description is exported or recorded.
func TestEveryMetricExists(t *testing.T) {
	known := servedMetrics()
	rules := rendered(t, alerts.Default())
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

// TestRulesNeedNoDetail checks that no value of --metrics.detail disables an alert.
func TestRulesNeedNoDetail(t *testing.T) {
	used := regexp.MustCompile(`kafka_retention_\w+`).FindAllString(string(read(t, "rules.yml")), -1)
	for _, f := range metrics.Families() {
		isAlwaysServed := metrics.Summary.Serves(f.Name) && metrics.Standard.Serves(f.Name) && metrics.Full.Serves(f.Name)
		if slices.Contains(used, f.Name) && !isAlwaysServed {
			t.Errorf("the rules use %s, which some detail leaves out", f.Name)
		}
	}
}

func servedMetrics() []string {
	var names []string
	for _, f := range metrics.Families() {
		names = append(names, f.Name)
	}
	return names
}
