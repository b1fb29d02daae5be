package alerts_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/docs"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/tier"
)

const manual = "../docs/reference/alerts.md"

// TestManualTables compares the manual's table of alerts with the rules.
func TestManualTables(t *testing.T) {
	have := string(read(t, manual))
	want, err := docs.Replace(have, "alerts", alertTable(alertRules(t, alerts.Default())))
	if err != nil {
		t.Fatal(err)
	}
	if want != have && *update {
		if err := os.WriteFile(manual, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if want != have {
		t.Error("the table in docs/reference/alerts.md is out of date: run make docs")
	}
}

// alertTable returns one row per rule. A rule without a severity label takes that of its series.
func alertTable(rules []rule) string {
	var rows [][]string
	for _, r := range rules {
		name := "[" + r.Alert + "](../../alerts/runbooks/" + r.Alert + ".md)"
		severity := cmp.Or(r.Labels["severity"], "the verdict's")
		if strings.Contains(r.Expr, `severity!="critical"`) {
			severity = "warning, info"
		}
		wait := cmp.Or(r.wait(), "0s")
		if r.waitsUnlessUrgent() {
			wait += fmt.Sprintf(", or 0s with under %.0fm left", threshold.UrgentWithin.Minutes())
		}
		rows = append(rows, []string{name, severity, wait, r.Annotations["summary"]})
	}
	return docs.Table([]string{"alert and runbook", "severity", "wait", "meaning"}, rows)
}

// TestManualCommands runs the manual's commands.
func TestManualCommands(t *testing.T) {
	tier.Full(t)
	text := string(read(t, manual))
	requireTool(t, "promtool", "prometheus")
	shell := shell{dir: t.TempDir(), env: append(os.Environ(), "PATH="+filepath.Dir(endtoend.Build(t))+":"+os.Getenv("PATH"))}
	overrides := endtoend.YAMLExample(t, string(read(t, "../docs/reference/verdict.md")), "overrides")
	write(t, shell.dir, "overrides.yml", []byte(overrides))
	commands := endtoend.Commands(text)
	for _, command := range commands {
		if command == "go run ./examples/stack" {
			continue // its own test runs it
		}
		// test/release/manifests validates the resource in place of kubectl.
		shell.run(t, strings.TrimSuffix(command, " | kubectl apply -f -"))
	}
	if len(commands) < 4 {
		t.Errorf("found %d commands in the manual, want at least 4", len(commands))
	}
}
