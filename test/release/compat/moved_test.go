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

	"kafka-retention-exporter/test/internal/releases"
)

// A released name may be an alias of an internal type, or have one in its signature. Other modules cannot import such
// a type, so its package may move. But they can use its fields and methods, which apidiff ignores, and apidiff reports
// every use of a moved type as changed.

// internalTypes are the types of one package that other modules can reach.
type internalTypes struct {
	names string // This regular expression matches the types and their constants.
	// locations has the packages that have held the types, with the present one last. After a move, add the new package
	// with the number of the changelog's top section.
	locations []location
}

// location is a package within the module, and the first version that has the types there.
type location struct{ since, pkg string }

var reachable = []internalTypes{
	{
		"ConfigError|TLSFiles|HostCheck|HostInSAN|HostInSANOrCommonName|HostUnchecked",
		[]location{{"0.1.0", "collector"}, {"0.3.0", "internal/kafkaconn"}, {"0.4.0", "internal/connection/kafkaconn"}},
	},
	{"Connector", []location{{"0.4.0", "internal/connection/kafkaconn"}}},
	{"Prober", []location{{"0.4.0", "collector/internal/probe"}}},
	{"Settings|Thresholds|Match", []location{{"0.3.0", "internal/alertconfig"}, {"0.4.0", "internal/engine/verdict/alertconfig"}}},
	{"Filter|Patterns", []location{{"0.3.0", "internal/query"}}},
	{"Coverage", []location{{"0.4.0", "internal/engine"}}},
	{"Poll|Raise", []location{{"0.3.0", "internal/rollback"}, {"0.4.0", "internal/engine/rollback"}}},
	{"Verdict|Extension", []location{{"0.3.0", "internal/verdict"}, {"0.4.0", "internal/engine/verdict"}}},
}

// packageIn returns the package of the types in a release. It returns false if that release did not expose them.
func (it internalTypes) packageIn(r releases.Release) (string, bool) {
	for _, l := range slices.Backward(it.locations) {
		if !r.Before(l.since) {
			return l.pkg, true
		}
	}
	return "", false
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
func (it internalTypes) changes(t *testing.T, apidiff string, r releases.Release, current string) []string {
	t.Helper()
	released, exposed := it.packageIn(r)
	if !exposed {
		return nil
	}
	present := it.locations[len(it.locations)-1].pkg
	report := output(t, ".", apidiff, "-allow-internal", "-incompatible", exportData(t, r.File("api.zip"), released), exportData(t, current, present))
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
