package install

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// releasedPackages are the versions of the Debian packages that were built while the changelog named only 0.1.0.
var releasedPackages = []string{
	"0.1.0", "0.1.0+source",
	"0.1.0+20261225125310.df1c88bf",
	"0.1.0+20261226100423.f55f81c8",
	"0.1.0+20261227063309.40f5f173",
	"0.1.0+20261228232651.239ecb56",
}

// releaseNumbers returns the numbers of the changelog's releases, with the newest first.
func releaseNumbers(t *testing.T) (numbers []string) {
	t.Helper()
	// A release cannot name its own commit, so the next commit adds that.
	release := regexp.MustCompile(`^## (\d+\.\d+\.\d+) \(\d{4}-\d\d-\d\d(, commit [0-9a-f]{7,})?\)\n`)
	for line := range strings.Lines(read(t, root, "CHANGELOG.md")) {
		if !strings.HasPrefix(line, "## ") || line == "## Unreleased\n" {
			continue
		}
		heading := release.FindStringSubmatch(line)
		if heading == nil {
			t.Fatalf("the heading %q lacks a version or a date", line)
		}
		numbers = append(numbers, heading[1])
	}
	if len(numbers) == 0 {
		t.Fatal("the changelog has no release")
	}
	return numbers
}

func TestNewPackagesSortAboveExistingOnes(t *testing.T) {
	if _, err := exec.LookPath("dpkg"); err != nil {
		t.Skip("needs dpkg")
	}
	compare := func(a, relation, b string) {
		t.Helper()
		run(t, ".", "dpkg", "--compare-versions", a, relation, b)
	}
	present := strings.ReplaceAll(run(t, root, "packaging/version"), "-", "~")
	for _, existing := range releasedPackages {
		compare(present, "gt", existing)
	}
	numbers := releaseNumbers(t)
	compare(present, "ge", numbers[0])
	for i, older := range numbers[1:] {
		compare(numbers[i], "gt", older+"+source") // No build after a release sorts higher than this one.
	}
}
