package wording

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/verdict"
)

// declaredCauses returns the values of the constants of the type verdict.Cause, except NoCause. Go cannot list them.
func declaredCauses(t *testing.T) (declared []verdict.Cause) {
	source, err := os.ReadFile("../cause.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, match := range regexp.MustCompile(`(?m)^\t\w+ +Cause = "(\w+)"`).FindAllSubmatch(source, -1) {
		declared = append(declared, verdict.Cause(match[1]))
	}
	return declared
}

func TestEachCauseHasItsWords(t *testing.T) {
	if declared := declaredCauses(t); !slices.Equal(declared, Causes()) {
		t.Fatalf("the causes are\n%q, but these have words:\n%q", declared, Causes())
	}
	for _, w := range causes {
		if w.name == "" || w.state == "" || w.sentence == nil || w.remedy == nil {
			t.Fatalf("%s lacks its name, its state, its sentence or its remedy", w.cause)
		}
		d := &verdict.Decision{Cause: w.cause, Evidence: verdict.Evidence{Partitions: []int32{0}}}
		remedy := w.remedy(d)
		for _, text := range []string{w.sentence(&d.Evidence), sentences(remedy.startText(), remedy.text)} {
			isLeftToPlan := text == "" && w.cause == verdict.OffsetReset && w.sentence(&d.Evidence) != ""
			if !strings.HasSuffix(text, ".") && !isLeftToPlan {
				t.Errorf("%s has %q in place of a sentence", w.cause, text)
			}
		}
	}
}
