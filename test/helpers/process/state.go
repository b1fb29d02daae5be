package process

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// stateVariables choose the exporter's state directory. The first that is set wins.
var stateVariables = []string{"STATE_DIRECTORY", "XDG_STATE_HOME", "HOME"}

// IsolateState gives the exporter that cmd runs a new state directory in parent, unless the test has chosen one in
// cmd.Env. Otherwise processes that reuse a port would share a state file. Only the exporter creates the directory.
func IsolateState(cmd *exec.Cmd, parent string) {
	chosen := slices.IndexFunc(stateVariables, func(name string) bool { return overrides(cmd, name) })
	cmd.Env = cmd.Environ()
	if chosen < 0 {
		cmd.Env = append(cmd.Env, "STATE_DIRECTORY="+filepath.Join(parent, "state-"+rand.Text()))
		return
	}
	for _, inherited := range stateVariables[:chosen] {
		cmd.Env = append(cmd.Env, inherited+"=")
	}
}

// overrides reports whether cmd has a value for the variable that it has not inherited from this process.
func overrides(cmd *exec.Cmd, name string) bool {
	return slices.ContainsFunc(cmd.Env, func(entry string) bool {
		return strings.HasPrefix(entry, name+"=") && !slices.Contains(os.Environ(), entry)
	})
}
