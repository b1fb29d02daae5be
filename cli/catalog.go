package cli

import (
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/input"
)

// catalog looks up commands and flags by name.
type catalog struct{ app *kingpin.ApplicationModel }

type flagList []*kingpin.FlagModel

func (c catalog) commands() (names []string) {
	for _, command := range c.app.Commands {
		names = append(names, command.Name)
	}
	return names
}

// of returns the global flags and those of the commands.
func (c catalog) of(commands ...string) flagList {
	flags := slices.Clone(c.app.Flags)
	for _, command := range c.app.Commands {
		if slices.Contains(commands, command.Name) {
			flags = append(flags, command.Flags...)
		}
	}
	return flags
}

// find returns the named flag, or nil.
func (l flagList) find(name string) *kingpin.FlagModel {
	if i := slices.IndexFunc(l, func(f *kingpin.FlagModel) bool { return f.Name == name }); i >= 0 {
		return l[i]
	}
	return nil
}

// suggest returns the end of an error about an unknown name. prefix precedes a suggested flag.
func (l flagList) suggest(name, prefix string) string {
	name = strings.ToLower(name)
	if namesSecret(name) {
		return "; secrets are read from files, such as " + prefix + "kafka.sasl.password-file, or from the variable " + login.PasswordVariable
	}
	if advice, ok := l.adviceOnForeignFlag(name, prefix); ok {
		return "; " + advice
	}
	var names, longer []string
	for _, f := range l {
		names = append(names, f.Name)
		if strings.Contains("."+f.Name+".", "."+name+".") {
			longer = append(longer, prefix+f.Name)
		}
	}
	if len(longer) > 0 {
		return "; did you mean " + strings.Join(longer[:min(len(longer), 3)], " or ") + "?"
	}
	if closest := input.Closest(name, names); closest != "" {
		return "; did you mean " + prefix + closest + "?"
	}
	return "; see --help"
}

func namesSecret(name string) bool {
	name = strings.ToLower(name)
	return strings.HasSuffix(name, "password") || strings.HasSuffix(name, "secret")
}

func isRepeatable(flag *kingpin.FlagModel) bool {
	value, ok := flag.Value.(interface{ IsCumulative() bool })
	return ok && value.IsCumulative()
}

// isHelpFlag reports whether the flag prints something about the program and exits.
func isHelpFlag(flag *kingpin.FlagModel) bool {
	return flag.Name == "version" || strings.HasPrefix(flag.Name, "help") || strings.HasPrefix(flag.Name, "completion")
}
