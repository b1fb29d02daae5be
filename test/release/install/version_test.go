package install

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/releases"
)

// releasedPackages are the versions of the Debian packages that were built while the changelog named only 0.1.0.
var releasedPackages = []string{
	"0.1.0", "0.1.0+source",
	"0.1.0+20261225125310.df1c88bf",
	"0.1.0+20261226100423.f55f81c8",
	"0.1.0+20261227063309.40f5f173",
	"0.1.0+20261228232651.239ecb56",
}

// TestChangelogNumbersAscend checks the headings from which a build takes its number, and the guards their releases.
func TestChangelogNumbersAscend(t *testing.T) {
	changelog := read(t, root, "CHANGELOG.md")
	all := releases.All()
	headings := regexp.MustCompile(`(?m)^## .*`).FindAllString(changelog, -1)
	if len(headings) != len(all)+1 {
		t.Fatalf("each heading but the first must be like \"## 1.2.3 (2027-01-02, commit 1234abcd)\", but they are %q", headings)
	}
	top := regexp.MustCompile(`^## (\d+\.\d+\.\d+) \(unreleased\)$`).FindStringSubmatch(headings[0])
	if top == nil {
		t.Fatalf("the first heading must be like \"## 1.2.3 (unreleased)\", but it is %q", headings[0])
	}
	later := top[1]
	for _, r := range slices.Backward(all) {
		if !r.Before(later) {
			t.Errorf("the section %s is above %s, so it needs a higher number", later, r.Number)
		}
		later = r.Number
	}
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
	for _, r := range releases.All() {
		compare(present, "gt", r.Number+"+source") // No build with that number sorts higher than this one.
	}
}
