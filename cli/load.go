package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/input"
)

// origin says what set a flag. A higher one overrides a lower one.
type origin int

const (
	fromDefault origin = iota
	fromConfigFile
	fromEnvironment
	fromFlag
)

// assignment is the text that one origin gives to one flag.
type assignment struct {
	flag   *kingpin.FlagModel
	values []string
	origin origin
	where  string // starts an error: the flag, the variable, or file, line and key
}

// load reads the command line, the environment and the configuration file. done is true if it
// printed the help or the version.
//
// All three become assignments, which are tried on a scratch command line so that an error can name
// its place. Those that are not overridden are then parsed as flags.
func load(args []string, env login.Lookup, out io.Writer) (s *settings, done bool, err error) {
	scratch, c := newCommandLine(io.Discard), newCommandLine(out)
	if slices.Contains(args, "--completion-bash") { // the last word is incomplete
		_, err = c.app.Parse(args)
		return &c.settings, c.done, err
	}
	flags := catalog{scratch.app.Model()}
	typed, err := readArguments(flags, args)
	if err != nil {
		return nil, false, err
	}
	m := merger{env: env, args: typed.words, origin: map[string]origin{}}
	if err := m.add(typed.assignments); err != nil {
		return nil, false, err
	}
	if !typed.wantsHelp() {
		if c.warnings, err = checkVariables(flags, typed.command(), env); err != nil {
			return nil, false, err
		}
		if err := m.add(readEnvironment(flags, typed.command(), env)); err != nil {
			return nil, false, err
		}
		file := configReader{path: scratch.configFile, flags: flags, env: env, overrides: m.origin, warn: c.warn}
		if err := file.read(); err != nil {
			return nil, false, err
		}
		if err := m.add(file.assignments); err != nil {
			return nil, false, err
		}
		c.positions = file.positions
	}
	c.origin, c.typed = m.origin, typed
	c.command, err = c.app.Parse(m.args)
	return &c.settings, c.done, err
}

// merger builds one command line from assignments, which must be added highest origin first.
type merger struct {
	env    login.Lookup
	args   []string
	origin map[string]origin
}

func (m *merger) add(assignments []assignment) error {
	for _, a := range assignments {
		name := a.flag.Name
		if m.origin[name] > a.origin && a.origin == fromEnvironment {
			continue // unlike a file, the environment is inherited and need not be valid as a whole
		}
		for _, value := range a.values {
			arg, err := toArgument(a.flag, expandHome(value, m.env))
			switch {
			case err != nil:
				return fmt.Errorf("%s: %w", a.where, err)
			case m.origin[name] > a.origin:
			case m.origin[name] == fromDefault || isRepeatable(a.flag):
				m.args, m.origin[name] = append(m.args, arg), a.origin
			case !slices.Contains(m.args, arg):
				return fmt.Errorf("%s: given twice with different values; keep one", a.where)
			}
		}
	}
	return nil
}

// toArgument sets flag to value and returns the argument that does the same.
func toArgument(flag *kingpin.FlagModel, value string) (string, error) {
	if !flag.IsBoolFlag() {
		return "--" + flag.Name + "=" + value, flag.Value.Set(value)
	}
	on, err := input.Switch(value)
	if on {
		return "--" + flag.Name, nil
	}
	return "--no-" + flag.Name, err
}

// expandHome expands a leading ~/, which shells leave alone after "=".
func expandHome(value string, env login.Lookup) string {
	if home, ok := env("HOME"); ok && strings.HasPrefix(value, "~/") {
		return home + value[1:]
	}
	return value
}
