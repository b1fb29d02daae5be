package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/build"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/locked"
	"kafka-retention-exporter/test/helpers/monitoring"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

// The stack runs in real time, so these tests need an idle machine.

const alertTimeout = 3 * time.Minute

// stack is a running stack binary.
type stack struct {
	t         *testing.T
	command   *exec.Cmd
	out       locked.Buffer
	dir       string // its TMPDIR
	addresses []string
}

const importPath = build.Exporter + "/examples/stack"

func startStack(t *testing.T) *stack {
	t.Helper()
	s := &stack{t: t, dir: t.TempDir()}
	s.command = exec.Command(build.Program(t, importPath))
	for _, flag := range []string{"web.listen-address", "prometheus", "alertmanager"} {
		address := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
		s.command.Args = append(s.command.Args, "--"+flag+"="+address)
		s.addresses = append(s.addresses, address)
	}
	s.command.Env = append(os.Environ(), "TMPDIR="+s.dir)
	s.command.Stdout, s.command.Stderr = &s.out, &s.out
	if err := s.command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = s.command.Process.Kill() // needed only if the test failed early
		if t.Failed() {
			t.Logf("output:\n%s", s.out.String())
		}
	})
	return s
}

// await waits for text in the output.
func (s *stack) await(text string) {
	s.t.Helper()
	if !wait.Holds(alertTimeout, func() bool { return strings.Contains(normalize(s.out.String()), normalize(text)) }) {
		s.t.Fatalf("not printed within %v:\n%s", alertTimeout, text)
	}
}

// normalize removes differences in numbers and white space.
func normalize(text string) string {
	text = regexp.MustCompile(`\d+(\.\d+)?`).ReplaceAllString(text, "0")
	return strings.Join(strings.Fields(text), " ")
}

func TestAnAlertAboutTheLosingGroupArrives(t *testing.T) {
	tier.Full(t)
	if missing := monitoring.Missing(); len(missing) > 0 {
		if os.Getenv("KRE_BROKER") == "1" {
			t.Fatalf("programs are missing: apt-get install --no-install-recommends %v", missing)
		}
		t.Skipf("the stack needs Debian's packages %v", missing)
	}
	began := time.Now()
	s := startStack(t)
	for _, message := range documentedMessages(t) {
		s.await(message)
		t.Logf("%.0f s after the start: %.100s", time.Since(began).Seconds(), message)
	}
	if !strings.Contains(s.out.String(), "[page]") {
		t.Error("no notification reached the page receiver")
	}
	s.interrupt()
	s.checkCleanedUp()
}

// documentedMessages returns the notifications in the documented output, without their times.
func documentedMessages(t *testing.T) (messages []string) {
	t.Helper()
	text, err := os.ReadFile("../../docs/reference/alerts.md")
	if err != nil {
		t.Fatal(err)
	}
	_, after, found := strings.Cut(string(text), "$ go run ./examples/stack\n")
	if !found {
		t.Fatal("docs/reference/alerts.md does not show the command")
	}
	output, _, _ := strings.Cut(after, "```")
	for _, message := range regexp.MustCompile(`(?m)^\d\d:\d\d:\d\d  `).Split(output, -1)[1:] {
		messages = append(messages, strings.TrimSpace(message))
	}
	if len(messages) < 2 {
		t.Fatalf("docs/reference/alerts.md shows %d messages", len(messages))
	}
	return messages
}

// interrupt sends SIGINT and expects a clean exit.
func (s *stack) interrupt() {
	s.t.Helper()
	if err := s.command.Process.Signal(os.Interrupt); err != nil {
		s.t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- s.command.Wait() }()
	select {
	case err := <-ended:
		if err != nil {
			s.t.Errorf("exit error: %v", err)
		}
	case <-time.After(30 * time.Second):
		s.t.Fatal("still running 30 s after the signal")
	}
}

// checkCleanedUp checks that no file, child process or listener remains.
func (s *stack) checkCleanedUp() {
	s.t.Helper()
	if files, err := os.ReadDir(s.dir); err != nil || len(files) > 0 {
		s.t.Errorf("files are left: %v (%v)", files, err)
	}
	processes, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil {
		s.t.Fatal(err)
	}
	for _, p := range processes {
		if line, err := os.ReadFile(p); err == nil && strings.Contains(string(line), s.dir) {
			s.t.Errorf("leftover process: %s", strings.ReplaceAll(string(line), "\x00", " "))
		}
	}
	for _, address := range s.addresses {
		if c, err := net.Dial("tcp", address); err == nil {
			_ = c.Close()
			s.t.Errorf("%s is still open", address)
		}
	}
}

func TestNamesMissingPackages(t *testing.T) {
	tier.Full(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	command := exec.CommandContext(ctx, build.Program(t, importPath), "--web.listen-address=127.0.0.1:0")
	command.Env = []string{"PATH=" + t.TempDir()}
	out, err := command.CombinedOutput()
	if exit := new(exec.ExitError); !errors.As(err, &exit) || exit.ExitCode() != 1 {
		t.Errorf("got %v, want exit code 1", err)
	}
	if want := "apt-get install --no-install-recommends prometheus prometheus-alertmanager\n"; !strings.HasSuffix(string(out), want) {
		t.Errorf("unexpected output %q", out)
	}
}
