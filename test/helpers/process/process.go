// Package process runs child processes for tests and examples. Each leads its own process group,
// which is signaled as a whole. On Linux the child is killed when its parent dies.
package process

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"time"
)

// Process is a started program.
type Process struct {
	pid  int
	done chan struct{} // closed on exit
	err  error         // result of Wait; valid once done is closed
}

// Start runs a command with its output appended to a file. The goroutine that starts it keeps its
// thread until the program ends: the parent-death signal is bound to the thread, not to the process.
// An exporter keeps its state beside that file; see [IsolateState].
func Start(cmd *exec.Cmd, logFile string) (*Process, error) {
	logDir, err := filepath.Abs(filepath.Dir(logFile))
	if err != nil {
		return nil, fmt.Errorf("find the directory of the console log: %w", err)
	}
	IsolateState(cmd, logDir)
	out, err := os.OpenFile(logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open console log: %w", err)
	}
	cmd.Stdout, cmd.Stderr = out, out
	cmd.SysProcAttr = procAttr()
	p := &Process{done: make(chan struct{})}
	started := make(chan error)
	go func() {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		defer func() { _ = out.Close() }()
		err := cmd.Start()
		if err == nil {
			p.pid = cmd.Process.Pid
		}
		started <- err
		if err != nil {
			return
		}
		p.err = cmd.Wait()
		close(p.done)
	}()
	if err := <-started; err != nil {
		return nil, fmt.Errorf("start %s: %w", cmd.Path, err)
	}
	return p, nil
}

// PID returns the process ID.
func (p *Process) PID() int { return p.pid }

// Done is closed when the program has ended.
func (p *Process) Done() <-chan struct{} { return p.done }

// Err returns the exit error. It is valid once Done is closed.
func (p *Process) Err() error { return p.err }

// Running reports whether the program has not exited yet.
func (p *Process) Running() bool {
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

// Signal signals the process group, or returns os.ErrProcessDone. After SIGSTOP it waits until the program has stopped,
// because its other threads go on working until the main thread has had its turn on a CPU.
func (p *Process) Signal(sig syscall.Signal) error {
	if !p.Running() {
		return os.ErrProcessDone
	}
	if err := syscall.Kill(-p.pid, sig); err != nil {
		return err
	}
	for sig == syscall.SIGSTOP && p.hasYetToStop() {
		time.Sleep(time.Millisecond)
	}
	return nil
}

// hasYetToStop is false for a program that has stopped or exited, and on a system without /proc.
func (p *Process) hasYetToStop() bool {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.pid))
	return err == nil && !bytes.Contains(status, []byte("State:\tT"))
}

// Stop sends SIGTERM, then SIGKILL after timeout, and waits for the exit.
func (p *Process) Stop(timeout time.Duration) {
	_ = p.Signal(syscall.SIGCONT) // a stopped process would keep SIGTERM pending
	_ = p.Signal(syscall.SIGTERM)
	select {
	case <-p.done:
	case <-time.After(timeout):
		p.Kill()
	}
}

// Kill sends SIGKILL and waits for the exit.
func (p *Process) Kill() {
	_ = p.Signal(syscall.SIGKILL)
	<-p.done
}
