package mistakes_test

import (
	"os"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/model/vectors/mistakes"
)

const root = "../../../.."

// readInputs lists the directories that only subprocesses read, so that a change in them
// invalidates go test's cache.
func readInputs(t *testing.T) {
	t.Helper()
	for _, dir := range []string{"/model", "/model/testdata/vectors", "/test/helpers/kafkalog", "/test/model/vectors/replay", "/test/model/vectors/sample"} {
		if _, err := os.ReadDir(root + dir); err != nil {
			t.Fatal(err)
		}
	}
}

func TestVectorsCatchEveryMutant(t *testing.T) {
	tier.Full(t)
	readInputs(t)
	for _, m := range mistakes.All() {
		t.Run(m.Rule+": "+m.Name, func(t *testing.T) {
			t.Parallel()
			outcome, err := mistakes.Plant(t.Context(), root, m)
			if err != nil {
				t.Fatal(err)
			}
			if !outcome.Caught() {
				t.Errorf("no vector differs with %q in %s", m.New, m.File)
			}
		})
	}
}

// This is the control: without it, a replay that always fails would catch every mutant.
func TestEquivalentMutantIsNotCaught(t *testing.T) {
	tier.Full(t)
	outcome, err := mistakes.Plant(t.Context(), root, mistakes.Mistake{
		Name: "equivalent condition", File: "model/retention.go", Old: "if limit < 0 {\n\t\treturn stop\n\t}\n\tafter", New: "if limit <= -1 {\n\t\treturn stop\n\t}\n\tafter",
	})
	if err != nil {
		t.Fatal(err)
	}
	if outcome.Caught() {
		t.Errorf("caught by %s", outcome.NoticedBy())
	}
}

func TestPanickingMutantIsCaught(t *testing.T) {
	tier.Full(t)
	outcome, err := mistakes.Plant(t.Context(), root, mistakes.Mistake{
		Name: "panics", File: "model/retention.go", Old: "verdict.Deleted = deleted\n", New: "panic(deleted)\n",
	})
	if err != nil {
		t.Fatal(err)
	}
	if !outcome.Caught() || outcome.NoticedBy() != "panics" {
		t.Errorf("caught %t, caught by %q", outcome.Caught(), outcome.NoticedBy())
	}
}

func TestInvalidMutantIsAnError(t *testing.T) {
	for _, c := range []struct{ name, old, wrong, want string }{
		{"text is gone", "no such text", "", "occurs 0 times"},
		{"text is not unique", "return stop", "", "times in model/retention.go, want once"},
		{"does not compile", "package model", "package model\n\nvar x int = \"\"", "compile"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := mistakes.Plant(t.Context(), root, mistakes.Mistake{Name: c.name, File: "model/retention.go", Old: c.old, New: c.wrong})
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("error %v, want one with %q", err, c.want)
			}
		})
	}
}

// Building the mutants is slow. This catches an edit of the model that breaks one, in every tier.
func TestEveryMutantApplies(t *testing.T) {
	for _, m := range mistakes.All() {
		source, err := os.ReadFile(root + "/" + m.File)
		if err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(string(source), m.Old); n != 1 {
			t.Errorf("%s: %q occurs %d times in %s, want once", m.Name, m.Old, n, m.File)
		}
	}
}
