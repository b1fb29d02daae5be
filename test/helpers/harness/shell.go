package harness

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Shell runs commands as an operator would.
type Shell struct {
	Dir       string // Dir is the working directory.
	Tools     string // Tools is the folder with Kafka's tools.
	Exporter  string // Exporter is the path of the exporter's binary.
	Bootstrap string // Bootstrap is the value of $BOOTSTRAP.
}

// Command returns a shell that runs a command, with further variables as NAME=VALUE.
func (s Shell) Command(ctx context.Context, command string, variables ...string) *exec.Cmd {
	shell := exec.CommandContext(ctx, "bash", "-euc", command)
	shell.Dir = s.Dir
	path := strings.Join([]string{s.Tools, filepath.Dir(s.Exporter), os.Getenv("PATH")}, string(os.PathListSeparator))
	shell.Env = append(os.Environ(), "PATH="+path, "BOOTSTRAP="+s.Bootstrap)
	shell.Env = append(shell.Env, variables...)
	return shell
}

// Run runs a command as it is, and returns its output and its exit code.
func (s Shell) Run(t *testing.T, command string, variables ...string) (output string, exit int) {
	t.Helper()
	shell := s.Command(t.Context(), command, variables...)
	out, err := shell.CombinedOutput()
	if _, hasRun := errors.AsType[*exec.ExitError](err); !hasRun {
		Must(t, err)
	}
	return string(out), shell.ProcessState.ExitCode()
}

// Paste runs a command with --execute, and requires that it works. It also reads the output, because Kafka's tool may
// report an error only there.
func (s Shell) Paste(t *testing.T, command string, variables ...string) (output string) {
	t.Helper()
	output, exit := s.Run(t, Executing(command), variables...)
	if exit != 0 || strings.Contains(output, "Error: ") {
		t.Fatalf("%s: exit code %d\n%s", command, exit, output)
	}
	return output
}

// Executing turns the dry runs of Kafka's tools and of recover into commands that write.
func Executing(command string) string {
	return strings.NewReplacer("--dry-run", "--execute", Recover, Recover+"--execute ").Replace(command)
}
