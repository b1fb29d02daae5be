package answers_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/answers"
)

func TestCheckNumbersStepsAndExplainsEachBelowItsCommand(t *testing.T) {
	check := answers.Check{Verdicts: []answers.Verdict{{
		Group: "billing", Topic: "orders", Severity: "critical",
		Explanation: answers.Explanation{
			Advice: "To read them:", Command: "raise\nreset --dry-run", Strimzi: "patch\nreset --dry-run", Notes: "This raises.\nThis previews.",
		},
	}}}
	var out strings.Builder
	if err := check.Table(&out); err != nil {
		t.Fatal(err)
	}
	const want = "  To read them:\n  1. raise\n     This raises.\n  2. reset --dry-run\n     This previews.\n"
	if text := out.String(); !strings.Contains(text, want) || !strings.Contains(text, "\n    patch\n") || strings.Count(text, "--dry-run") != 1 {
		t.Errorf("got:\n%s\nwant the patch alone, after:\n%s", text, want)
	}
}
