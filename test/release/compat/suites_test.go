package compat

import (
	"regexp"
	"strings"
	"testing"

	"kafka-retention-exporter/test/internal/releases"
	"kafka-retention-exporter/test/tier"
)

var removedTestPackage = regexp.MustCompile(`^- package ` + module + `/(test/\S+): removed\n$`)

// onlyLostASuite reports whether a line of apidiff says only that a package below test is gone which exported nothing
// in the release. No program can have used such a package, so it may move or go. A helper keeps its import path.
func onlyLostASuite(t *testing.T, apidiff string, r releases.Release, line string) bool {
	t.Helper()
	removed := removedTestPackage.FindStringSubmatch(line)
	if removed == nil {
		return false
	}
	// Against a package without exports, apidiff reports each export as removed.
	released := exportData(t, r.File("api.zip"), removed[1])
	empty := exportData(t, releases.Numbered("0.1.0").File("api.zip"), "test/cases")
	return output(t, ".", apidiff, "-incompatible", released, empty) == ""
}

func TestOnlyATestPackageWithoutExportsMayGo(t *testing.T) {
	tier.Run(t)
	apidiff := apidiffProgram(t)
	for pkg, want := range map[string]bool{
		"test/integration": true,
		"test/advice":      true,
		"test/tier":        false,
		"test/kafka":       false,
		"model":            false,
	} {
		if onlyLostASuite(t, apidiff, releases.Numbered("0.5.0"), "- package "+module+"/"+pkg+": removed\n") != want {
			t.Errorf("%s: excused is %t", pkg, !want)
		}
	}
}

// apidiffProgram builds the pinned apidiff and returns its path.
func apidiffProgram(t *testing.T) string {
	t.Helper()
	return strings.TrimSpace(output(t, root+"/test/tools/apidiff", "go", "tool", "-n", "apidiff"))
}
