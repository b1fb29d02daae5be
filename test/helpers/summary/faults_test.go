package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/build"
	"kafka-retention-exporter/test/helpers/tier"
)

// TestPlantedFaultsFailTheRun runs the tests in testdata/planted through test/lib.sh and checks the
// closing line and the exit code. The step itself counts as one more result.
func TestPlantedFaultsFailTheRun(t *testing.T) {
	tier.Run(t)
	tier.Uncached()
	lib, err := filepath.Abs("../../lib.sh")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/planted")); err != nil {
		t.Fatal(err)
	}
	if _, err := build.Into(filepath.Join(dir, ".cache/bin"), build.Exporter+"/test/helpers/summary"); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ name, command, want string }{
		{"no fault", "plain_tests -run Passes .", "2 passed, 0 failed, 0 skipped"},
		{"fails only once", "plain_tests -run 'Passes|FailsOnce' .", "1 passed, 2 failed, 0 skipped"},
		{"fails after a cacheable pass", "eval 'plain_tests -run Later . && plain_tests -run Later .'", "1 passed, 2 failed, 0 skipped"},
		{"failure in the background", "eval 'in_background one step other false; await_background'", "1 passed, 1 failed, 0 skipped"},
		{"two in the background", "eval 'in_background one step a false; in_background two step b false; await_background'", "1 passed, 2 failed, 0 skipped"},
		{"killed background", "eval 'in_background one exit 137; await_background'", "1 passed, 1 failed, 0 skipped"},
		{"panic", "plain_tests -run 'Passes|Panics' .", "1 passed, 2 failed, 0 skipped"},
		{"exit code 0 in a test", "plain_tests -run 'Passes|Exits' .", "2 passed, 2 failed, 0 skipped"}, // go test reports the test as passed, but not the package
		{"killed test binary", "plain_tests -run 'Passes|KillsItself' .", "1 passed, 2 failed, 0 skipped"},
		{"killed go test", "plain_tests -run KillsGoTest .", "0 passed, 2 failed, 0 skipped"},
		{"build failure", "plain_tests -tags broken .", "0 passed, 2 failed, 0 skipped"},
		{"no test matches", "plain_tests -run Misspelled .", "0 passed, 2 failed, 0 skipped"},
		{"last event missing", "counted sh -c 'go test -json -run Passes . | head -n -1'", "1 passed, 2 failed, 0 skipped"},
		{"last event cut", "counted sh -c 'go test -json -run Passes . | head -c -5'", "1 passed, 3 failed, 0 skipped"},
		{"failure between packages", "counted sh -c 'go test -json -run Passes .; exit 137'", "1 passed, 1 failed, 0 skipped"},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := exec.CommandContext(t.Context(), "bash", "-c", `. "$0"; step planted `+c.command+"; finish", lib)
			run.Dir = dir
			run.Env = append(run.Environ(), "GOTMPDIR="+t.TempDir()) // a killed go test leaves its files
			out, err := run.CombinedOutput()
			if !strings.HasSuffix(string(out), "\n"+c.want+"\n") || (err == nil) != strings.Contains(c.want, " 0 failed") {
				t.Errorf("want %q and a matching exit code; got error %v after\n%s", c.want, err, out)
			}
		})
	}
}

// Each case goes on with the results of those before it.
func TestARecordedRunGoesOnWhereItStopped(t *testing.T) {
	tier.Uncached()
	lib, err := filepath.Abs("../../lib.sh")
	if err != nil {
		t.Fatal(err)
	}
	const commit = "git -c user.name=test -c user.email=test@example.com commit --quiet --allow-empty --message=next; "
	dir := t.TempDir()
	for _, c := range []struct{ name, script, want string }{
		{"interrupted", "git init --quiet; echo .cache >.git/info/exclude; " + commit + "recorded_step a true; recorded_step b kill $$", "== b"},
		{"resumed", "recorded_step a false; recorded_step b false", "1 passed, 1 failed, 0 skipped"},
		{"a failure stays", "recorded_step a true; recorded_step b true", "1 passed, 1 failed, 0 skipped"},
		{"new commit", commit + "recorded_step a true; recorded_step b true", "2 passed, 0 failed, 0 skipped"},
		{"changed tree", "recorded_step c touch new", "the tree has changed during the step c"},
	} {
		run := exec.CommandContext(t.Context(), "bash", "-c", `. "$0"; results=.cache/results; `+c.script+"; finish", lib)
		run.Dir = dir
		out, err := run.CombinedOutput()
		if !strings.HasSuffix(string(out), c.want+"\n") || (err == nil) != strings.Contains(c.want, " 0 failed") {
			t.Errorf("%s: want %q and a matching exit code; got error %v after\n%s", c.name, c.want, err, out)
		}
	}
}
