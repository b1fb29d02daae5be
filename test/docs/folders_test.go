package docs_test

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
)

// TestAFolderSaysWhichPartToRun checks that each suite below test/PART runs in that part of test/full.
func TestAFolderSaysWhichPartToRun(t *testing.T) {
	tier.Uncached()
	list, err := exec.CommandContext(t.Context(), "../full", "--list").Output()
	if err != nil {
		t.Fatal(err)
	}
	isPart, partsOf := map[string]bool{}, map[string][]string{}
	for line := range strings.Lines(string(list)) {
		words := strings.Fields(line)
		isPart[words[0]] = true
		for _, word := range words {
			if suite, ok := strings.CutPrefix(word, "./test/"); ok {
				partsOf[suite] = append(partsOf[suite], words[0])
			}
		}
	}
	if len(partsOf) == 0 {
		t.Fatalf("no suite in:\n%s", list)
	}
	_, weekly, _ := strings.Cut(textOf(t, "../../.github/workflows/ci.yml"), "part: [")
	weekly, _, _ = strings.Cut(weekly, "]")
	for part := range isPart {
		if !slices.Contains(strings.Split(weekly, ", "), part) {
			t.Errorf("the weekly workflow does not run the part %s", part)
		}
	}
	for suite, parts := range partsOf {
		folder, _, _ := strings.Cut(suite, "/")
		if isPart[folder] && !slices.Contains(parts, folder) {
			t.Errorf("test/%s runs in %v; add it to a step of the part %s in test/full", suite, parts, folder)
		}
	}
}
