package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"syscall"
	"time"
)

const (
	stopTimeout         = 10 * time.Second // from SIGTERM to SIGKILL
	memoryCheckInterval = 250 * time.Millisecond
)

// supervisor restarts a child process whenever it exits. Kubernetes marks a pod unready while any of its containers
// is not running, so an exporter in a broker's pod must restart inside its container.
type supervisor struct {
	Path           string
	Args           []string
	Stdout, Stderr io.Writer
	Logger         *slog.Logger
	// MaxMemory is the resident size in bytes above which the child is killed, on Linux; 0 means no
	// limit. It replaces a container's memory limit, at which cgroup v2 kills the supervisor too.
	MaxMemory uint64
	// The wait before a restart doubles from MinBackoff to MaxBackoff. A run longer than MaxBackoff resets it.
	MinBackoff, MaxBackoff time.Duration
}

// Run returns only after ctx has ended and the child has exited.
func (s supervisor) Run(ctx context.Context) {
	for backoff := s.MinBackoff; ; backoff = min(2*backoff, s.MaxBackoff) {
		started := time.Now()
		err := s.runChild(ctx)
		if ctx.Err() != nil {
			return
		}
		if time.Since(started) > s.MaxBackoff {
			backoff = s.MinBackoff
		}
		s.Logger.Error("Exporter exited", "err", err, "restart_in", backoff)
		select {
		case <-ctx.Done():
			return
		case <-time.After(backoff):
		}
	}
}

func (s supervisor) runChild(ctx context.Context) error {
	child := exec.CommandContext(ctx, s.Path, s.Args...)
	child.Stdout, child.Stderr = s.Stdout, s.Stderr
	child.Cancel = func() error { return child.Process.Signal(syscall.SIGTERM) }
	child.WaitDelay = stopTimeout
	if err := child.Start(); err != nil {
		return err
	}
	exited := make(chan error, 1)
	go func() { exited <- child.Wait() }()
	for {
		select {
		case err := <-exited:
			return err
		case <-time.After(memoryCheckInterval):
		}
		if used, known := residentBytes(child.Process.Pid); known && s.MaxMemory > 0 && used > s.MaxMemory {
			_ = child.Process.Kill() // fails only if it has just exited
			return errors.Join(fmt.Errorf("killed for using %d MiB of memory; the limit is %d MiB", used>>20, s.MaxMemory>>20), <-exited)
		}
	}
}

func residentBytes(pid int) (size uint64, known bool) {
	statm, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		return 0, false
	}
	var totalPages, residentPages uint64
	_, err = fmt.Sscan(string(statm), &totalPages, &residentPages)
	return residentPages * uint64(os.Getpagesize()), err == nil
}
