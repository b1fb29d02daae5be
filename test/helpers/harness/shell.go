package harness

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Shell runs commands as an operator would.
type Shell struct {
	Dir       string // Dir is the working directory.
	Tools     string // Tools is the folder with Kafka's tools.
	Bootstrap string // Bootstrap is the value of $BOOTSTRAP.
}

// Paste runs a command with --execute in place of --dry-run, and with further variables as NAME=VALUE. It also reads the
// output, because Kafka's tool may report an error only there.
func (s Shell) Paste(t *testing.T, command string, variables ...string) {
	t.Helper()
	shell := exec.CommandContext(t.Context(), "bash", "-euc", strings.ReplaceAll(command, "--dry-run", "--execute"))
	shell.Dir = s.Dir
	shell.Env = append(os.Environ(), "PATH="+s.Tools+":"+os.Getenv("PATH"), "BOOTSTRAP="+s.Bootstrap)
	shell.Env = append(shell.Env, variables...)
	if out, err := shell.CombinedOutput(); err != nil || strings.Contains(string(out), "Error: ") {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
}
