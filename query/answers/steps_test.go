package answers_test

import (
	"encoding/json"
	"strings"
	"testing"

	"kafka-retention-exporter/query/answers"
)

func TestCheckNumbersStepsAndExplainsEachAboveItsCommand(t *testing.T) {
	text := tableOf(t, `{"advice": "To read them: This raises. This previews. Afterwards: Start it.", "intro": "To read them:", "command": "raise && reset --dry-run",
		"strimzi": "patch && reset --dry-run", "command_notes": "This raises. This previews. Afterwards: Start it.", "steps": [
		{"command": "raise", "note": "This raises.", "strimzi": "patch"}, {"command": "reset --dry-run", "note": "This previews. Afterwards: Start it.",
		"note_before": "This previews.", "afterwards": ["Start it."]}]}`)
	const want = "  To read them:\n  1. This raises.\n     raise\n  2. This previews.\n     reset --dry-run\n  3. Start it.\n"
	if !strings.Contains(text, want) || !strings.Contains(text, "\n    patch\n") || strings.Count(text, "--dry-run") != 1 {
		t.Errorf("got:\n%s\nwant the patch alone, after:\n%s", text, want)
	}
}

func TestCheckEscapesAStep(t *testing.T) {
	text := tableOf(t, `{"command": "reset", "steps": [{"command": "reset\n\u001b[2J", "note": "a\rb"}]}`)
	if want := "    a\\rb\n    reset\\n\\x1b[2J\n"; !strings.Contains(text, want) {
		t.Errorf("got:\n%s\nwant:\n%s", text, want)
	}
}

// tableOf returns the detailed text of check for one verdict, whose explanation is given in JSON.
func tableOf(t *testing.T, explanation string) string {
	t.Helper()
	v := answers.Verdict{Group: "billing", Topic: "orders", Severity: "critical"}
	if err := json.Unmarshal([]byte(explanation), &v.Explanation); err != nil {
		t.Fatal(err)
	}
	check := answers.Check{Verdicts: []answers.Verdict{v}}
	roundTrip(t, check)
	var out strings.Builder
	if err := check.Table(&out); err != nil {
		t.Fatal(err)
	}
	return out.String()
}
