// Package build compiles the repository's programs for the tests that run them.
package build

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"testing"

	"kafka-retention-exporter/test/tier"
)

// Exporter is the import path of the exporter's main package.
const Exporter = "kafka-retention-exporter"

// Program builds a main package into the test's temporary directory, and returns the binary's path.
func Program(t testing.TB, importPath string) string {
	t.Helper()
	binary, err := Into(t.TempDir(), importPath)
	if err != nil {
		t.Fatal(err)
	}
	return binary
}

// Into is Program for a binary that must lie in dir. env adds to the compiler's environment.
func Into(dir, importPath string, env ...string) (string, error) {
	tier.Uncached()
	binary := filepath.Join(dir, path.Base(importPath))
	_, thisFile, _, _ := runtime.Caller(0)
	cmd := exec.Command("go", "build", "-o", binary, importPath)
	cmd.Dir = filepath.Dir(thisFile) // The test may be in a nested module.
	cmd.Env = append(os.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", importPath, err, out)
	}
	return binary, nil
}
