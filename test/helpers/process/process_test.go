package process

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// childLogEnv makes the re-executed test binary start a child and wait to be killed.
const childLogEnv = "KRE_TEST_CHILD_LOG"

func TestProgramDiesWithTheTestBinary(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has a parent-death signal")
	}
	if file := os.Getenv(childLogEnv); file != "" {
		p, err := Start(exec.Command("sleep", "60"), file)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Printf("pid %d\n", p.pid)
		<-p.done
		return
	}
	parent := exec.Command(os.Args[0], "-test.run=^TestProgramDiesWithTheTestBinary$")
	parent.Env = append(os.Environ(), childLogEnv+"="+filepath.Join(t.TempDir(), "log"))
	out, err := parent.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	pid, atoi := strconv.Atoi(strings.TrimSpace(strings.TrimPrefix(line, "pid ")))
	_ = parent.Process.Kill()
	_ = parent.Wait()
	if err != nil || atoi != nil {
		t.Fatalf("read the program's pid from %q: %v, %v", line, err, atoi)
	}
	for end := time.Now().Add(10 * time.Second); alive(pid); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			_ = syscall.Kill(pid, syscall.SIGKILL)
			t.Fatalf("process %d still runs 10 s after its parent was killed", pid)
		}
	}
}

// alive reports whether a process exists and is not a zombie.
func alive(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return err == nil && !strings.Contains(string(stat), ") Z ")
}

func TestStopKillsProcessThatIgnoresSIGTERM(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	p, err := Start(exec.Command("sh", "-c", `trap "" TERM; echo up; while :; do sleep 0.1; done`), log)
	if err != nil {
		t.Fatal(err)
	}
	for !strings.Contains(string(must(os.ReadFile(log))), "up") && p.Running() {
		time.Sleep(10 * time.Millisecond)
	}
	p.Stop(100 * time.Millisecond)
	if p.Running() {
		t.Error("still running after Stop")
	}
	if err := p.Signal(syscall.SIGCONT); !errors.Is(err, os.ErrProcessDone) {
		t.Errorf("Signal after exit: %v", err)
	}
}

func TestStopResumesPausedProcess(t *testing.T) {
	p, err := Start(exec.Command("sleep", "60"), filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	if p.hasYetToStop() {
		t.Error("Signal returned before the process had stopped")
	}
	begin := time.Now()
	p.Stop(time.Minute)
	if took := time.Since(begin); took > 30*time.Second {
		t.Errorf("stop took %v: SIGTERM was never delivered", took)
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
