package alerts_test

import (
	"regexp"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/alerts"
)

// TestRecordedNamesAreDocumented checks that each kafka_exporter name has a row with its
// expression, and that its rule merges replicas as the alerts do.
func TestRecordedNamesAreDocumented(t *testing.T) {
	var file struct {
		Groups []struct {
			Rules []struct{ Record, Expr string }
		}
	}
	if err := yaml.Unmarshal(read(t, "kafka_exporter_names.yml"), &file); err != nil {
		t.Fatal(err)
	}
	merged := regexp.MustCompile(`max without \([\w, ]+\) \(`).FindString(alertRules(t, alerts.Default())[0].Expr)
	page, replicas := string(read(t, "../docs/reference/metrics.md")), regexp.MustCompile(regexp.QuoteMeta(merged)+`(\w+)\)`)
	for _, r := range file.Groups[0].Rules {
		if row := "| `" + r.Record + "` | `" + replicas.ReplaceAllString(r.Expr, "$1") + "` |"; !strings.Contains(page, row) {
			t.Errorf("no row %s", row)
		}
	}
}
