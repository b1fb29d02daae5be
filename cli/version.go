package cli

import (
	"regexp"
	"runtime/debug"
	"strings"

	"github.com/prometheus/common/version"
)

var releaseHeading = regexp.MustCompile(`(?m)^## (\d+\.\d+\.\d+)`)

// SetVersion gives a version to a binary that was built without -ldflags -X, as by "go install".
// --version, the log and kafka_retention_build_info all show it.
func SetVersion(changelog string) {
	if info, ok := debug.ReadBuildInfo(); ok && version.Version == "" {
		version.Version = versionOf(changelog, info)
	}
}

// versionOf returns what packaging/version prints for the sources of a build: the tag of a tagged commit, or else the
// number of the changelog's top section with the commit's time and hash.
func versionOf(changelog string, info *debug.BuildInfo) string {
	heading := releaseHeading.FindStringSubmatch(changelog)
	if heading == nil {
		return info.Main.Version
	}
	release := heading[1]

	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	revision := settings["vcs.revision"]
	if revision == "" {
		return release + "+source"
	}
	hash := revision[:min(8, len(revision))]
	commitTime := strings.NewReplacer("-", "", "T", "", ":", "", "Z", "").Replace(settings["vcs.time"])
	untagged := release + "+" + commitTime + "." + hash
	if settings["vcs.modified"] == "true" {
		return untagged + ".dirty"
	}
	// For a commit without a tag, Go makes up a module version that ends in the hash.
	if tag, ok := strings.CutPrefix(info.Main.Version, "v"); ok && !strings.Contains(tag, hash) {
		return tag
	}
	return untagged
}
