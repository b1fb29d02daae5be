package compat

import (
	"archive/zip"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A released name may be an alias of an internal type, or have one in its signature. Other modules cannot import such
// a type, so its package may move. But they can use its fields and methods, which apidiff ignores, and apidiff reports
// every use of a moved type as changed.

// internalTypes are those of one package that other modules can reach.
type internalTypes struct {
	// pkg is the present package, and released the one in each release that has them. Both are within the module.
	pkg      string
	released map[release]string
	names    string // regular expression of the types and their constants
}

var reachable = []internalTypes{
	{
		"internal/connection/kafkaconn",
		map[release]string{"7998167": "collector", "df1c88b": "collector", "f55f81c": "internal/kafkaconn", "40f5f17": "internal/connection/kafkaconn", "239ecb5": "internal/connection/kafkaconn"},
		"ConfigError|TLSFiles|HostCheck|HostInSAN|HostInSANOrCommonName|HostUnchecked",
	},
	{"internal/connection/kafkaconn", map[release]string{"40f5f17": "internal/connection/kafkaconn", "239ecb5": "internal/connection/kafkaconn"}, "Connector"},
	{"collector/internal/probe", map[release]string{"40f5f17": "collector/internal/probe", "239ecb5": "collector/internal/probe"}, "Prober"},
	{
		"internal/engine/verdict/alertconfig",
		map[release]string{"f55f81c": "internal/alertconfig", "40f5f17": "internal/engine/verdict/alertconfig", "239ecb5": "internal/engine/verdict/alertconfig"},
		"Settings|Thresholds|Match",
	},
	{"internal/query", map[release]string{"f55f81c": "internal/query", "40f5f17": "internal/query", "239ecb5": "internal/query"}, "Filter|Patterns"},
	{"internal/engine", map[release]string{"40f5f17": "internal/engine", "239ecb5": "internal/engine"}, "Coverage"},
	{"internal/engine/rollback", map[release]string{"f55f81c": "internal/rollback", "40f5f17": "internal/engine/rollback", "239ecb5": "internal/engine/rollback"}, "Poll|Raise"},
	{"internal/engine/verdict", map[release]string{"f55f81c": "internal/verdict", "40f5f17": "internal/engine/verdict", "239ecb5": "internal/engine/verdict"}, "Verdict|Extension"},
}

var (
	changedType     = regexp.MustCompile(`^- \S+: changed from (.*) to (.*)\n$`)
	internalPackage = regexp.MustCompile(module + `/internal/[\w/]+\.`)
)

// onlyMoved reports whether a line of apidiff says only that an internal type has another package.
func onlyMoved(line string) bool {
	change := changedType.FindStringSubmatch(line)
	return change != nil && internalPackage.ReplaceAllString(change[1], "") == internalPackage.ReplaceAllString(change[2], "")
}

// changes compares the types of a release with their present definitions.
func (it internalTypes) changes(t *testing.T, apidiff string, r release, current string) []string {
	t.Helper()
	if it.released[r] == "" {
		return nil
	}
	report := output(t, ".", apidiff, "-allow-internal", "-incompatible", exportData(t, r.file("api.zip"), it.released[r]), exportData(t, current, it.pkg))
	concerned := regexp.MustCompile(`^- (\(\*)?(` + it.names + `)\b`)
	return slices.DeleteFunc(slices.Collect(strings.Lines(report)), func(line string) bool { return !concerned.MatchString(line) || onlyMoved(line) })
}

func TestOnlyAMoveIsExcused(t *testing.T) {
	const old, moved = module + "/internal/verdict.", module + "/internal/engine/verdict."
	for line, want := range map[string]bool{
		"changed from func([]" + old + "Verdict) to func([]" + moved + "Verdict)":      true,
		"changed from func([]" + old + "Verdict) to func([]" + moved + "Alert)":        false,
		"changed from func([]" + old + "Verdict) to func([]" + moved + "Verdict, int)": false,
		"changed from int to int64": false,
		"removed":                   false,
	} {
		if onlyMoved("- ./answers.F: "+line+"\n") != want {
			t.Errorf("%s: excused is %t", line, !want)
		}
	}
}

// exportData writes one package of a module's recorded API in the format of "apidiff -w".
func exportData(t *testing.T, archive, pkg string) string {
	t.Helper()
	files, err := zip.OpenReader(archive)
	must(t, err)
	defer func() { must(t, files.Close()) }()
	data, err := fs.ReadFile(files, module+"/"+pkg+".x")
	must(t, err)
	path := filepath.Join(t.TempDir(), "package.x")
	must(t, os.WriteFile(path, append([]byte(module+"/"+pkg+"\n"), data...), 0o644))
	return path
}
