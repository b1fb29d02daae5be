package planted

import (
	"os"
	"syscall"
	"testing"
)

// firstRun leaves a marker that Go's test cache does not track.
func firstRun(t *testing.T) bool { return syscall.Mkdir(t.Name(), 0o700) == nil }

func TestPasses(*testing.T) {}

func TestFailsOnce(t *testing.T) {
	if firstRun(t) {
		t.Error("first run")
	}
}

func TestFailsLater(t *testing.T) {
	if !firstRun(t) {
		t.Error("second run")
	}
}

func TestPanics(*testing.T) { panic("planted") }

func TestExits(*testing.T) { syscall.Exit(0) }

func TestKillsItself(*testing.T) { syscall.Kill(os.Getpid(), syscall.SIGKILL) }

// The parent is the go test that TestPlantedFaultsFailTheRun started.
func TestKillsGoTest(*testing.T) { syscall.Kill(os.Getppid(), syscall.SIGKILL) }
