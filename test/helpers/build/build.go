// Package build compiles the repository's programs for the tests that run them.
package build

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/tier"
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
	root, err := moduleRoot()
	if err != nil {
		return "", err
	}
	cmd := exec.Command("go", "build", "-o", binary, importPath)
	cmd.Dir = root // The test may be in a nested module.
	cmd.Env = append(os.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", importPath, err, out)
	}
	return binary, nil
}

// packageDir is the directory of the test's package, from which the test may move away.
var packageDir, _ = os.Getwd()

func moduleRoot() (string, error) {
	cmd := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", Exporter)
	cmd.Dir = packageDir
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("find the module %s: %w", Exporter, err)
	}
	return strings.TrimSpace(string(out)), nil
}
