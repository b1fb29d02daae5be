package cli

import (
	"context"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/common/promslog"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/input"
)

const (
	superviseCommand = "supervise"
	superviseHelp    = "Run serve or protect in a child process and restart it whenever it exits or uses twice GOMEMLIMIT. For a sidecar, whose container must keep running. Must be the first argument."
)

// supervise runs the exporter with args until ctx ends. It leaves their parsing to the child, so that
// a configuration error does not stop the container.
func supervise(ctx context.Context, args []string, stdout, stderr io.Writer) {
	self, err := os.Executable()
	if err != nil { // no /proc
		self = os.Args[0]
	}
	signal.Ignore(syscall.SIGHUP)
	supervisor{
		Path: self, Args: args, Stdout: stdout, Stderr: stderr,
		Logger:     promslog.New(&promslog.Config{Writer: stderr}),
		MaxMemory:  2 * uint64(debug.SetMemoryLimit(-1)), // -1 only reads GOMEMLIMIT, which defaults to MaxInt64
		MinBackoff: time.Second, MaxBackoff: time.Minute,
	}.Run(ctx)
}

// splitSupervise removes a leading supervise command. supervised is false if the remaining arguments do not serve but
// print something and exit: restarting those would never end.
func splitSupervise(args []string, env login.Lookup) (rest []string, supervised bool) {
	if len(args) == 0 || args[0] != superviseCommand {
		return args, false
	}
	flags := catalog{newCommandLine(io.Discard).app.Model()}
	typed, err := readArguments(flags, args[1:])
	if err != nil {
		typed = validArguments(flags, args[1:])
	}
	if len(typed.words) == 0 && slices.ContainsFunc(typed.assignments, func(a assignment) bool { return a.flag.Name == "help" }) {
		return args, false // the help of supervise
	}
	return args[1:], serves(typed.command()) && !typed.wantsHelp() && !wantsConfigCheck(typed.assignments, readEnvironment(flags, serveCommand, env))
}

// validArguments returns what can be read of a command line that has an error: the known flags and a leading command.
func validArguments(flags catalog, args []string) (a arguments) {
	if expanded, err := expandArgumentFiles(args); err == nil {
		args = expanded
	}
	args = strings.Fields(strings.Join(args, " ")) // a flag and its value may be one argument
	for i, arg := range args {
		if strings.HasPrefix(arg, "-") {
			_, _ = a.addFlag(flags.of(), args[i:])
		} else if i == len(a.words) {
			_ = a.addWord(flags.commands(), arg)
		}
	}
	return a
}

// wantsConfigCheck reports whether the first origin that sets config.check gives it any value but false.
func wantsConfigCheck(origins ...[]assignment) bool {
	for _, assignments := range origins {
		set := false
		for _, a := range assignments {
			if a.flag.Name != "config.check" {
				continue
			}
			if on, err := input.Switch(a.values[0]); on || err != nil {
				return true
			}
			set = true
		}
		if set {
			break
		}
	}
	return false
}
