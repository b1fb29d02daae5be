package alerts_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/test/docs"
	"kafka-retention-exporter/test/endtoend"
)

const manual = "../docs/alerts.md"

// TestManualTables compares the manual's table of alerts with the rules.
func TestManualTables(t *testing.T) {
	have := string(read(t, manual))
	want, err := docs.Replace(have, "alerts", alertTable(rendered(t, alerts.Default())))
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
		t.Error("the table in docs/alerts.md is out of date: run make docs")
	}
}

// alertTable returns one row per alert name.
func alertTable(rules []rule) string {
	var rows [][]string
	for _, r := range rules {
		if r.Alert == "" {
			continue
		}
		wait := r.For
		if wait == "" {
			wait = "0s"
		}
		name, severity := "["+r.Alert+"](../alerts/runbooks/"+r.Alert+".md)", r.Labels["severity"]
		if i := slices.IndexFunc(rows, func(row []string) bool { return row[0] == name }); i >= 0 {
			rows[i][1] += ", " + severity
			rows[i][2] += ", " + wait
			continue
		}
		rows = append(rows, []string{name, severity, wait, r.Annotations["summary"]})
	}
	return docs.Table([]string{"alert and runbook", "severity", "for", "meaning"}, rows)
}

// TestManualCommands runs the manual's commands.
func TestManualCommands(t *testing.T) {
	text := string(read(t, manual))
	requireTool(t, "promtool", "prometheus")
	shell := shell{dir: t.TempDir(), env: append(os.Environ(), "PATH="+filepath.Dir(endtoend.Build(t))+":"+os.Getenv("PATH"))}
	_, overrides, _ := strings.Cut(text, "```yaml\noverrides:")
	overrides, _, _ = strings.Cut(overrides, "```")
	write(t, shell.dir, "overrides.yml", []byte("overrides:"+overrides))
	commands := endtoend.Commands(text)
	for _, command := range commands {
		if command == "go run ./examples/stack" {
			continue // its own test runs it
		}
		// test/manifests validates the resource in place of kubectl.
		shell.run(t, strings.TrimSuffix(command, " | kubectl apply -f -"))
	}
	if len(commands) < 5 {
		t.Errorf("found %d commands in the manual, want at least 5", len(commands))
	}
	if !strings.Contains(text, "| **shipped pages**") {
		t.Error("the page has no score: go test ./test/endtoend -run TestThirteenScenarios -update")
	}
}
