// Package releases reads the list of releases from the headings of CHANGELOG.md.
//
// Its functions panic outside the repository and on an unknown number, because both are mistakes in a test.
package releases

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

// Release is a commit that the changelog names in a heading.
type Release struct {
	Number string // The number has the form 1.2.3.
	Commit string // The abbreviated hash is also the name of the folder of the release's fixtures.
}

// All returns the releases, oldest first.
func All() []Release { return parse(changelog()) }

// Latest returns the newest release.
func Latest() Release {
	all := All()
	return all[len(all)-1]
}

// Numbered returns the release that has a number.
func Numbered(number string) Release { return Since(number)[0] }

// Since returns the release that has a number and all later ones, oldest first.
func Since(number string) []Release {
	all := All()
	first := slices.IndexFunc(all, func(r Release) bool { return r.Number == number })
	if first < 0 {
		panic("the changelog has no release " + number)
	}
	return all[first:]
}

// Before reports whether the release is older than the version number, which need not be released yet.
func (r Release) Before(number string) bool {
	return slices.Compare(components(r.Number), components(number)) < 0
}

// File returns the absolute path of one of the release's fixtures.
func (r Release) File(name string) string {
	return filepath.Join(root(), "test/release/compat/testdata", r.Commit, name)
}

func components(number string) []int {
	var major, minor, patch int
	if _, err := fmt.Sscanf(number, "%d.%d.%d", &major, &minor, &patch); err != nil {
		panic(fmt.Errorf("read the version number %q: %w", number, err))
	}
	return []int{major, minor, patch}
}

var heading = regexp.MustCompile(`(?m)^## (\d+\.\d+\.\d+) \(\d{4}-\d\d-\d\d, commit ([0-9a-f]{7,})\)$`)

// parse returns the releases of a changelog, oldest first.
func parse(changelog string) (all []Release) {
	for _, match := range slices.Backward(heading.FindAllStringSubmatch(changelog, -1)) {
		all = append(all, Release{Number: match[1], Commit: match[2]})
	}
	return all
}

func changelog() string {
	text, err := os.ReadFile(filepath.Join(root(), "CHANGELOG.md"))
	if err != nil {
		panic(err)
	}
	return string(text)
}

// startDir is the working directory of the process at its start. A test may change to another.
var startDir, _ = os.Getwd()

// root returns the nearest directory that has a changelog, at or above startDir.
func root() string {
	for dir := startDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "CHANGELOG.md")); err == nil {
			return dir
		}
	}
	panic("the working directory is outside the repository")
}
