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

// move is a set of released types that another package now defines, with aliases in their old place.
// apidiff does not follow such an alias: it reports every use as changed, and ignores the members.
type move struct {
	from, to string // package paths within the module
	types    string // regular expression of the types
	values   string // regular expression of their constants
}

var kafkaconnMove = move{"collector", "internal/connection/kafkaconn", "ConfigError|TLSFiles|HostCheck", "HostInSAN|HostInSANOrCommonName|HostUnchecked"}

// explains reports whether a line of apidiff says only that a moved type has its new package.
func (m move) explains(line string) bool {
	change := regexp.MustCompile(`^- \./` + m.from + `\.\S+: changed from (.*\b(?:` + m.types + `)\b.*) to (.*)\n$`).FindStringSubmatch(line)
	return change != nil && change[1] == strings.ReplaceAll(change[2], module+"/"+m.to+".", "")
}

// changes compares the moved types and constants of a release with their present definitions.
func (m move) changes(t *testing.T, apidiff, released, current string) []string {
	t.Helper()
	report := output(t, ".", apidiff, "-allow-internal", "-incompatible", exportData(t, released, m.from), exportData(t, current, m.to))
	moved := regexp.MustCompile(`^- (\(\*)?(` + m.types + `|` + m.values + `)\b`)
	return slices.DeleteFunc(slices.Collect(strings.Lines(report)), func(line string) bool { return !moved.MatchString(line) })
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
