package cli

import (
	"context"
	"log/slog"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/locked"
)

func runShell(script string) supervisor { return supervisor{Path: "sh", Args: []string{"-c", script}} }

// runUntil stops s once its log and its children's output hold text count times, and returns both.
func runUntil(t *testing.T, s supervisor, text string, count int) string {
	t.Helper()
	var out locked.Buffer
	s.Stdout, s.Logger = &out, slog.New(slog.NewTextHandler(&out, nil))
	s.MinBackoff, s.MaxBackoff = time.Millisecond, time.Hour
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	done := make(chan struct{})
	go func() { defer close(done); s.Run(ctx) }()
	for strings.Count(out.String(), text) < count {
		select {
		case <-done:
			t.Fatalf("Run returned before %q appeared %d times:\n%s", text, count, out.String())
		case <-time.After(5 * time.Millisecond):
		}
	}
	stop()
	<-done
	return out.String()
}

func TestEveryExitIsFollowedByARestart(t *testing.T) {
	for cause, s := range map[string]supervisor{
		"exit status 2":  runShell("exit 2"),
		"signal: killed": runShell("kill -KILL $$"),
		"err=<nil>":      runShell("exit 0"),
		"no such file":   {Path: filepath.Join(t.TempDir(), "missing")},
	} {
		if log := runUntil(t, s, cause, 3); !strings.Contains(log, "restart_in=4ms") {
			t.Errorf("the backoff does not double:\n%s", log)
		}
	}
}

func TestChildAboveTheMemoryLimitIsRestarted(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs /proc")
	}
	s := runShell("exec sleep 600")
	s.MaxMemory = 1
	runUntil(t, s, "killed for using", 2)
}

func TestChildShutsDownGracefully(t *testing.T) {
	s := runShell("trap 'echo saved; exit' TERM; sleep 0.6; echo running; while sleep 0.05; do :; done")
	s.MaxMemory = 1 << 30
	if got := runUntil(t, s, "running", 1); got != "running\nsaved\n" {
		t.Errorf("output %q", got)
	}
}
