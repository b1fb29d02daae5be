// Package ruletest runs "promtool test rules" for tests.
package ruletest

import (
	"os/exec"
	"testing"
)

// Output runs the unit tests for rules in a file, and returns what promtool prints.
func Output(t testing.TB, file string) ([]byte, error) {
	cmd := exec.CommandContext(t.Context(), "promtool", "test", "rules", file)
	cmd.Env = append(cmd.Environ(), "GOGC=400", "GOMAXPROCS=1") // This saves CPU time, and the tests run in parallel anyway.
	return cmd.CombinedOutput()
}

// Run fails t unless the unit tests for rules in a file pass.
func Run(t testing.TB, file string) {
	t.Helper()
	if out, err := Output(t, file); err != nil {
		t.Errorf("promtool test rules %s: %v\n%s", file, err, out)
	}
}
