package random

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/test/helpers/ruletest"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// servedPage is a page as Prometheus gets it.
type servedPage struct{ topic, message string }

// TestReleasedRulesAndTemplateMakeTheTitles passes the pages of an incident through the files that an operator has installed
// before an upgrade. Each page has two hours left.
func TestReleasedRulesAndTemplateMakeTheTitles(t *testing.T) {
	tier.Run(t)
	for _, tool := range []string{"promtool", "amtool"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip(tool, " is missing: install Prometheus and Alertmanager")
		}
	}
	const (
		orders   = "topic orders retention.ms=6h segment.ms=30m\ngroup billing orders latest\n"
		refunds  = "topic refunds retention.ms=6h segment.ms=30m\ngroup billing refunds latest\n"
		incident = "10m stop billing\n7h read billing 100\n7h5m end\n"
		unsized  = "topic orders retention.ms=1d retention.bytes=1GiB segment.ms=1h\ngroup billing orders\npoll 5m\nunreadable sizes\n"
	)
	for title, story := range map[string]string{
		"billing has stopped, and will lose records of orders in 2h":                   orders + incident,
		"billing has lost records of orders, and will lose more in 2h":                 orders + incident,
		"billing may have skipped records of orders, and retention deletes them in 2h": orders + incident,
		"billing has stopped, and will lose records of 2 topics, on the first in 2h":   orders + refunds + incident,
		"billing has lost records of 2 topics, and will lose more, on the first in 2h": orders + refunds + incident,
		"billing has stopped, and will lose records of orders in at most 2h":           unsized + "1h stop billing\n22h end\n",
	} {
		t.Run(title, func(t *testing.T) {
			pages := pagesWithTitle(t, story, title)
			if len(pages) == 0 {
				t.Fatal("the story has no such page")
			}
			for _, page := range pages {
				_, text, _ := strings.Cut(page.message, ". ")
				annotations := map[string]string{"title": title, "text": "Deadline: 1970-01-01 02:00 UTC. " + text}
				wantReleasedAnnotations(t, page, annotations)
				if got := renderReleasedTemplate(t, annotations); !strings.HasPrefix(got, title+"\n"+annotations["text"]) {
					t.Errorf("the template makes this of %q:\n%s", page.message, got)
				}
			}
		})
	}
}

// pagesWithTitle returns the distinct pages of a story whose headline has the first words of a title.
func pagesWithTitle(t *testing.T, story, title string) []servedPage {
	beginning, _, _ := strings.Cut(strings.TrimPrefix(title, "billing"), " records of ")
	isSeveral, isAtMost := strings.Contains(title, "2 topics"), strings.Contains(title, "at most")
	pages, s := map[servedPage]bool{}, player.New()
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		for _, a := range judges.ServedAlerts(r.Verdicts, r.Incidents) {
			message, d := wording.Message(a.Decision, shell.NoLogin), a.Decision
			hasScope := isSeveral == (d.Several != nil) && isAtMost == d.AtMost && (!isSeveral || len(d.Several.Topics) == 2)
			if (a.Severity == alertconfig.Critical || isAtMost) && hasScope && strings.HasPrefix(message, "It"+beginning) {
				pages[servedPage{a.Topic, message}] = true
			}
		}
	})
	if _, err := s.Play(story); err != nil {
		t.Fatal(err)
	}
	return slices.Collect(maps.Keys(pages))
}

func wantReleasedAnnotations(t *testing.T, page servedPage, want map[string]string) {
	var file struct {
		Groups []struct{ Rules []map[string]any }
	}
	readYAML(t, filepath.Join(releasedFiles, "rules.yml"), &file)
	var rules []map[string]any
	for _, group := range file.Groups {
		for _, rule := range group.Rules {
			if annotations, isAlert := rule["annotations"].(map[string]any); isAlert {
				maps.DeleteFunc(annotations, func(name string, _ any) bool { return want[name] == "" })
			}
			if rule["alert"] == "KafkaRetentionRecordsLost" || rule["record"] != nil {
				rules = append(rules, rule)
			}
		}
	}
	// The rules of all alerts about a group have the same annotations, and that for a loss has no wait.
	labels := map[string]string{"alert": "RecordsLost", "severity": "critical", "consumergroup": "billing", "topic": page.topic}
	series := fmt.Sprintf(`kafka_retention_verdict_alert{alert="RecordsLost",severity="critical",consumergroup="billing",topic=%q,message=%q}`, page.topic, page.message)
	dir := t.TempDir()
	writeYAML(t, filepath.Join(dir, "rules.yml"), map[string]any{"groups": []map[string]any{{"name": "pages", "rules": rules}}})
	writeYAML(t, filepath.Join(dir, "test.yml"), map[string]any{"rule_files": []string{"rules.yml"}, "tests": []map[string]any{{
		"interval": "1m", "input_series": []map[string]string{{"series": series, "values": "7205"}},
		"alert_rule_test": []map[string]any{{
			"eval_time": "0m", "alertname": "KafkaRetentionRecordsLost",
			"exp_alerts": []map[string]any{{"exp_labels": labels, "exp_annotations": want}},
		}},
	}}})
	ruletest.Run(t, filepath.Join(dir, "test.yml"))
}

// renderReleasedTemplate returns the title and the text of the notification for a page.
func renderReleasedTemplate(t *testing.T, annotations map[string]string) string {
	labels := map[string]string{"alertname": "KafkaRetentionRecordsLost", "severity": "critical", "consumergroup": "billing"}
	alert := map[string]any{"status": "firing", "labels": labels, "annotations": annotations}
	data, err := json.Marshal(map[string]any{"status": "firing", "alerts": []any{alert}, "commonLabels": labels, "commonAnnotations": annotations})
	file := filepath.Join(t.TempDir(), "data.json")
	if err == nil {
		err = os.WriteFile(file, data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), "amtool", "template", "render", "--template.data="+file,
		"--template.glob="+filepath.Join(releasedFiles, "alertmanager.example.tmpl"),
		`--template.text={{ template "kafka_retention.title" . }}`+"\n"+`{{ template "kafka_retention.text" . }}`).CombinedOutput()
	if err != nil {
		t.Fatalf("amtool: %v\n%s", err, out)
	}
	return string(out)
}
