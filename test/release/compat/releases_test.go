package compat

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/releases"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	module = "kafka-retention-exporter"
	root   = "../../.."
	// next has the files that a user of this tree would write. Each release records a copy.
	next = "testdata/next"
	// latest has that copy of the latest release, with its names and its example of package embedded.
	latest = "testdata/latest"
)

var recording = flag.String("record", "", "write the fixtures of this tree to the given directory")

// eachRelease runs a subtest per release.
func eachRelease(t *testing.T, test func(*testing.T, releases.Release)) {
	for _, r := range releases.All() {
		t.Run(r.Number, func(t *testing.T) { test(t, r) })
	}
}

// record writes a fixture of this tree if the flag -record is given.
func record(t *testing.T, name string, content []byte) {
	t.Helper()
	if *recording != "" {
		must(t, os.WriteFile(filepath.Join(*recording, name), content, 0o644))
	}
}

// TestEachReleaseHasItsFixtures also fails for fixtures without a heading, because no guard would read them.
func TestEachReleaseHasItsFixtures(t *testing.T) {
	var listed, recorded []string
	for _, r := range releases.All() {
		listed = append(listed, r.Commit)
	}
	files, err := filepath.Glob("testdata/*/state")
	must(t, err)
	for _, file := range files {
		recorded = append(recorded, filepath.Base(filepath.Dir(file)))
	}
	slices.Sort(listed)
	if !slices.Equal(listed, recorded) {
		t.Errorf("the changelog has the releases %v, but testdata has %v; test/release/record records a new one", listed, recorded)
	}
}

// output runs a program in dir and returns its standard output.
func output(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	tier.Uncached()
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
