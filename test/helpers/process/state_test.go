package process

import (
	"os/exec"
	"strings"
	"testing"
)

func TestEachProcessHasItsOwnStateDirectory(t *testing.T) {
	t.Setenv("STATE_DIRECTORY", "/inherited")
	t.Setenv("XDG_STATE_HOME", "/inherited")
	t.Setenv("HOME", "/inherited")
	directory := func(environment ...string) string {
		cmd := exec.Command("sh", "-c", `printf %s "${STATE_DIRECTORY:-${XDG_STATE_HOME:-$HOME}}"`)
		cmd.Env = append(cmd.Environ(), environment...)
		IsolateState(cmd, "/parent")
		out, err := cmd.Output()
		if err != nil {
			t.Fatal(err)
		}
		return string(out)
	}
	if first, second := directory(), directory(); first == second || !strings.HasPrefix(first, "/parent/") {
		t.Errorf("two processes have %s and %s", first, second)
	}
	for _, name := range stateVariables {
		if got := directory(name + "=/chosen"); got != "/chosen" {
			t.Errorf("with %s set, the directory is %s", name, got)
		}
	}
}
