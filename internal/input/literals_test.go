package input_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/internal/input"
)

func TestLiterals(t *testing.T) {
	for pattern, want := range map[string]string{
		"billing": "billing", "a.b|c-d": "a.b c-d", `^a\.b$`: "a.b", "bill.*": "", "a|(b|c|d)-x|e": "a e", `a\|b|[|]|c`: "c", "(?:(?i)a)|b": "b", "": "", `a\`: "",
	} {
		if got := strings.Join(input.Literals(pattern), " "); got != want {
			t.Errorf("%q has the names %q, want %q", pattern, got, want)
		}
	}
}
