// Package mutant runs tests on a product whose source has been edited, to show that they notice the edit. The edits are
// compiled from an overlay, so the working tree does not change.
package mutant

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Edit replaces text that occurs once in a file.
type Edit struct{ file, from, to string }

// Replace returns the edit that replaces the text from in a file.
func Replace(file, from, to string) Edit { return Edit{file, from, to} }

// Apply returns the edited files by absolute path. The files of the edits are relative to dir.
func Apply(t *testing.T, dir string, edits []Edit) map[string]string {
	t.Helper()
	sources := map[string]string{}
	for _, e := range edits {
		path, err := filepath.Abs(filepath.Join(dir, e.file))
		must(t, err)
		if _, edited := sources[path]; !edited {
			text, err := os.ReadFile(path)
			must(t, err)
			sources[path] = string(text)
		}
		if n := strings.Count(sources[path], e.from); n != 1 {
			t.Fatalf("%q occurs %d times in %s, want once", e.from, n, e.file)
		}
		sources[path] = strings.Replace(sources[path], e.from, e.to, 1)
	}
	return sources
}

// Test runs the tests of the current package that match a pattern on edited sources, until one fails. It returns their
// output, from which the caller tells whether they failed for the right reason. env adds to the environment.
func Test(t *testing.T, sources map[string]string, pattern string, env ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "test", "-overlay", overlay(t, sources),
		"-vet=off", "-count=1", "-failfast", "-timeout=60m", "-run", pattern, ".")
	cmd.Env = append(os.Environ(), env...)
	out, _ := cmd.CombinedOutput()
	return string(out)
}

// overlay writes the edited files, and returns the argument of go's -overlay.
func overlay(t *testing.T, sources map[string]string) string {
	dir, replace := t.TempDir(), map[string]string{}
	for path, text := range sources {
		replace[path] = filepath.Join(dir, fmt.Sprint(len(replace), ".go"))
		must(t, os.WriteFile(replace[path], []byte(text), 0o600))
	}
	list, err := json.Marshal(map[string]map[string]string{"Replace": replace})
	must(t, err)
	path := filepath.Join(dir, "overlay.json")
	must(t, os.WriteFile(path, list, 0o600))
	return path
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
