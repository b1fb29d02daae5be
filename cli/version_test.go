package cli

import (
	"runtime/debug"
	"testing"
)

func TestVersionIsTheTopSectionWithTheCommit(t *testing.T) {
	const changelog = "# Changelog\n\n### 9.9.9\n\n## 0.10.0 (unreleased)\n\n## 0.9.0 (2027-01-01, commit 2222222)\n"
	commit := func(modified string) []debug.BuildSetting {
		return []debug.BuildSetting{
			{Key: "vcs.revision", Value: "0123456789abcdef0123456789abcdef01234567"},
			{Key: "vcs.time", Value: "2027-01-03T04:05:06Z"},
			{Key: "vcs.modified", Value: modified},
		}
	}
	for _, c := range []struct {
		name, module string
		settings     []debug.BuildSetting
		want         string
	}{
		{"without git", "(devel)", nil, "0.10.0+source"},
		{"no module version", "(devel)", commit("false"), "0.10.0+20270103040506.01234567"},
		{"no tags", "v0.0.0-20270103040506-0123456789ab", commit("false"), "0.10.0+20270103040506.01234567"},
		{"after a tag", "v0.10.1-0.20270103040506-0123456789ab", commit("false"), "0.10.0+20270103040506.01234567"},
		{"at a tag", "v0.11.0-rc.1", commit("false"), "0.11.0-rc.1"},
		{"edited at a tag", "v0.10.0+dirty", commit("true"), "0.10.0+20270103040506.01234567.dirty"},
	} {
		info := &debug.BuildInfo{Main: debug.Module{Version: c.module}, Settings: c.settings}
		if got := versionOf(changelog, info); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
