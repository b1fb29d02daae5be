package alerts_test

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/alerts"
)

func TestBlankOverridesWarn(t *testing.T) {
	for text, want := range map[string]string{
		"- group: a\n  topic:\n  used: 0.9":  "line 2: topic is blank, so the entry matches every topic",
		`- {group: "", topic: a, used: 0.9}`: "line 1: group is blank",
		"":                                   "the file has no entries",
	} {
		var warnings strings.Builder
		c := alerts.Command{Options: alerts.Default(), Format: alerts.FormatPrometheus, Warnings: &warnings, OverridesFile: filepath.Join(t.TempDir(), "o.yml")}
		if err := os.WriteFile(c.OverridesFile, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := c.Run(io.Discard); err != nil || !strings.Contains(warnings.String(), want) {
			t.Errorf("%q: got %q, %v; want %q", text, warnings.String(), err, want)
		}
	}
}
