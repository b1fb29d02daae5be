package endtoend

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/build"
	"kafka-retention-exporter/test/helpers/invariants"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/locked"
	"kafka-retention-exporter/test/helpers/process"
)

// Program is a running exporter.
type Program struct {
	t     testing.TB
	base  string
	check *invariants.Checker
	log   *locked.Buffer
	cmd   *exec.Cmd
	dead  bool // by Kill or Stop
}

// Start builds the exporter and runs it with a one-second poll interval until the test ends.
func Start(t testing.TB, brokers []string, flags ...string) *Program {
	t.Helper()
	return Run(t, Build(t), brokers, nil, flags...)
}

// Run is Start with a prebuilt binary and extra environment variables (NAME=value).
func Run(t testing.TB, binary string, brokers, environment []string, flags ...string) *Program {
	t.Helper()
	listen := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	return RunAt(t, binary, listen, brokers, environment, append([]string{"--poll.interval=1s"}, flags...)...)
}

// RunAt is Run on a given address (host:port) and with the program's default poll interval.
func RunAt(t testing.TB, binary, listen string, brokers, environment []string, flags ...string) *Program {
	t.Helper()
	p := &Program{t: t, base: "http://" + listen, check: invariants.New(), log: &locked.Buffer{}}
	args := append([]string{"--kafka.brokers=" + strings.Join(brokers, ","), "--web.listen-address=" + listen}, flags...)
	cmd := exec.Command(binary, args...)
	cmd.Env = append(cmd.Environ(), environment...)
	process.IsolateState(cmd, t.TempDir())
	cmd.Stdout, cmd.Stderr = p.log, p.log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatalf("start the program: %v", err)
	}
	p.cmd = cmd
	t.Cleanup(p.stop)
	return p
}

// Kill sends SIGKILL and waits for the exit.
func (p *Program) Kill() {
	_ = p.cmd.Process.Kill()
	_ = p.cmd.Wait() // only reports the signal
	p.dead = true
}

// Stop sends SIGTERM and requires a clean exit.
func (p *Program) Stop() {
	p.stop()
	p.dead = true
}

// PID returns the process ID.
func (p *Program) PID() int { return p.cmd.Process.Pid }

// ProcessorTime returns the total CPU time used. Call Kill first.
func (p *Program) ProcessorTime() time.Duration {
	return p.cmd.ProcessState.UserTime() + p.cmd.ProcessState.SystemTime()
}

// Build builds the exporter into the test's temporary directory and returns its path.
func Build(t testing.TB) string {
	t.Helper()
	return build.Program(t, build.Exporter)
}

// stop sends SIGTERM and requires a clean exit.
func (p *Program) stop() {
	if p.dead {
		return
	}
	cmd := p.cmd
	done := make(chan error, 1)
	go func() { done <- cmd.Wait() }()
	_ = cmd.Process.Signal(syscall.SIGTERM)
	select {
	case err := <-done:
		if err != nil {
			p.t.Errorf("the exporter exited with %v", err)
		}
	case <-time.After(15 * time.Second):
		_ = cmd.Process.Kill()
		p.t.Error("the exporter did not exit on SIGTERM")
	}
	if p.t.Failed() {
		p.t.Logf("the program's log:\n%s", p.log.Tail(4000))
	}
}

// Get returns the body at path; ok is true only for status 200.
func (p *Program) Get(path string) (body []byte, ok bool) {
	body, status := p.Fetch(path)
	return body, status == http.StatusOK
}

// Status returns the HTTP status at path, or 0 if the request fails.
func (p *Program) Status(path string) int {
	_, status := p.Fetch(path)
	return status
}

// Fetch returns the body and HTTP status at path. The status is 0 if the request fails.
func (p *Program) Fetch(path string) (body []byte, status int) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, p.base+path, nil)
	if err != nil {
		p.t.Fatal(err)
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, 0
	}
	defer func() { _ = res.Body.Close() }()
	if body, err = io.ReadAll(res.Body); err != nil {
		return nil, 0
	}
	return body, res.StatusCode
}

// Log returns the exporter's output so far.
func (p *Program) Log() string { return p.log.String() }

// BuildRelease compiles a released commit from the git history, and returns the path of the binary.
func BuildRelease(t testing.TB, commit string) string {
	t.Helper()
	dir := t.TempDir()
	const script = `git -C "$(git rev-parse --show-toplevel)" archive "$1" | tar -x -C "$2" && go build -C "$2" -buildvcs=false -o release .`
	if out, err := exec.Command("bash", "-o", "pipefail", "-c", script, "bash", commit, dir).CombinedOutput(); err != nil {
		t.Fatalf("build %s, which needs a clone with its history: %v\n%s", commit, err, out)
	}
	return filepath.Join(dir, "release")
}
