package compat

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const (
	module = "kafka-retention-exporter"
	root   = "../../.."
)

// release is a released commit, and the name of its directory in testdata.
type release string

// releases are in order, with the latest last.
var releases = []release{"7998167", "df1c88b", "f55f81c", "40f5f17", "239ecb5"}

var recording = flag.String("record", "", "record the API and the names of this tree as those of the given release")

// eachRelease runs a subtest per release.
func eachRelease(t *testing.T, test func(*testing.T, release)) {
	for _, r := range releases {
		t.Run(string(r), func(t *testing.T) { test(t, r) })
	}
}

func (r release) file(name string) string { return filepath.Join("testdata", string(r), name) }

// record replaces a file of the release if -record names it. Only a checkout of that commit may do so.
func (r release) record(t *testing.T, name string, content []byte) {
	t.Helper()
	if *recording != string(r) {
		return
	}
	if head := output(t, root, "git", "rev-parse", "HEAD"); !strings.HasPrefix(head, string(r)) {
		t.Fatalf("-record needs a checkout of %s; this is %s", r, head)
	}
	must(t, os.WriteFile(r.file(name), content, 0o644))
}

// output runs a program in dir and returns its standard output.
func output(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s%s", cmd, err, out, &stderr)
	}
	return string(out)
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return text
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
