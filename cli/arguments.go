package cli

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

// maxArgumentFiles stops argument files that include each other.
const maxArgumentFiles = 16

var errUnknownFlag = errors.New("unknown flag")

// arguments is a command line, split into words and flags.
type arguments struct {
	words       []string            // the command, which may follow "help"
	group       model.Maybe[string] // the argument of recover or rollback
	assignments []assignment
}

// readArguments accepts more than kingpin does: a value for a switch, a value that starts with a
// dash, a single dash before a name, and a command's flags before the command. It reports all unknown flags at once.
func readArguments(flags catalog, args []string) (a arguments, err error) {
	args, a.group = cutLiteralGroup(args)
	if args, err = expandArgumentFiles(args); err != nil {
		return a, err
	}
	all := flags.of(flags.commands()...)
	var unknown errorList
	for len(args) > 0 {
		used := 1
		switch arg := args[0]; {
		case arg == "--":
		case strings.HasPrefix(arg, "-"):
			used, err = a.addFlag(all, args)
		default:
			err = a.addWord(flags.commands(), arg)
		}
		switch {
		case errors.Is(err, errUnknownFlag):
			unknown = unknown.with(err)
			used = spanOfUnknownFlag(args, flags.commands())
		case err != nil && len(unknown) == 0:
			return a, err
		case err != nil: // The error is left out, because it could quote a part of an unknown flag's secret.
			used = 1
		}
		args = args[used:]
	}
	if len(unknown) > 0 {
		return a, unknown
	}
	return a, a.bindToCommand(flags)
}

func takesGroup(command string) bool { return command == recoverCommand || command == rollbackCommand }

// cutLiteralGroup removes "-- GROUP" from the end of the arguments of recover or rollback. Such a name may begin with "-" or "@".
func cutLiteralGroup(args []string) (rest []string, group model.Maybe[string]) {
	dashes := len(args) - 2
	if dashes < 1 || args[dashes] != "--" || !slices.ContainsFunc(args[:dashes], takesGroup) {
		return args, group
	}
	return args[:dashes], model.Known(args[dashes+1])
}

// spanOfUnknownFlag returns 2 if the argument after an unknown flag may be its value, which must not be printed.
func spanOfUnknownFlag(args, commands []string) int {
	if len(args) == 1 || strings.Contains(args[0], "=") {
		return 1
	}
	startsAnother := strings.HasPrefix(args[1], "--") || slices.Contains(commands, args[1])
	if startsAnother && !namesSecret(args[0]) {
		return 1
	}
	return 2
}

func (a *arguments) addWord(commands []string, word string) error {
	switch both := a.command() + " " + word; {
	case slices.Contains(commands, both):
		a.words[len(a.words)-1] = both
		return nil
	case takesGroup(a.command()) && !a.group.IsKnown():
		a.group = model.Known(word)
		return nil
	case takesGroup(a.command()):
		return fmt.Errorf("unexpected argument %s; %s takes one group, and a name with spaces needs quotes", input.Quote(word), a.command())
	case a.command() == protectCommand:
		return fmt.Errorf("unexpected argument %s; want protect, protect status or protect release, and --policy=FILE", input.Quote(word))
	case len(a.words) > 0 && a.command() != "help":
		return fmt.Errorf("unexpected argument %s; write --flag=value, and quote a value with spaces or *", input.Quote(word))
	case word != "help" && !slices.Contains(commands, word):
		return fmt.Errorf("unknown command %s; want one of %s, or --flag=value", input.Quote(word), strings.Join(commands, ", "))
	}
	a.words = append(a.words, word)
	return nil
}

// addFlag reads the flag that args starts with, and returns the number of arguments that it spans.
func (a *arguments) addFlag(flags flagList, args []string) (used int, err error) {
	name, value, hasValue := strings.Cut(strings.TrimLeft(args[0], "-"), "=")
	for _, f := range flags {
		if f.Short != 0 && name == string(f.Short) {
			name = f.Name
		}
	}
	flag, negated := flags.find(name), false
	if flag == nil {
		flag, negated = flags.find(strings.TrimPrefix(name, "no-")), true
	}
	if flag == nil || negated && !flag.IsBoolFlag() {
		if first, _, spaced := strings.Cut(name, " "); spaced { // the rest may be a secret
			return 0, fmt.Errorf("--%s and its value are one argument; join them with = and no space", input.Name(first))
		}
		return 0, fmt.Errorf("%w --%s%s", errUnknownFlag, input.Name(name), flags.suggest(name, "--"))
	}
	used = 1
	if !hasValue && len(args) > 1 && !strings.HasPrefix(args[1], "--") {
		if _, err := input.Switch(args[1]); err == nil || !flag.IsBoolFlag() {
			value, hasValue, used = args[1], true, 2
		}
	}
	switch {
	case hasValue && negated:
		return 0, fmt.Errorf("--%s takes no value; write --%s=false or --%[2]s=true", name, flag.Name)
	case !hasValue && !flag.IsBoolFlag():
		return 0, fmt.Errorf("%s: the value is missing; write --%[1]s=VALUE", name)
	case !hasValue:
		value = strconv.FormatBool(!negated)
	}
	a.assignments = append(a.assignments, assignment{flag, []string{value}, fromFlag, flag.Name})
	return used, nil
}

// bindToCommand picks the command's own flag where several commands use one name.
func (a *arguments) bindToCommand(flags catalog) error {
	own := flags.of(a.command())
	var misplaced errorList
	for i := range a.assignments {
		name := a.assignments[i].flag.Name
		if a.assignments[i].flag = own.find(name); a.assignments[i].flag == nil {
			owners := slices.DeleteFunc(flags.commands(), func(c string) bool { return flags.of(c).find(name) == nil })
			misplaced = misplaced.with(fmt.Errorf("--%s is a flag of %s, not of %s%s", name, strings.Join(owners, " and "), a.command(), own.suggest(name, "--")))
		}
	}
	if len(misplaced) > 0 {
		return misplaced
	}
	return nil
}

func (a *arguments) command() string {
	if len(a.words) == 0 {
		return serveCommand
	}
	return a.words[len(a.words)-1]
}

func (a *arguments) wantsHelp() bool {
	return slices.Contains(a.words, "help") || slices.ContainsFunc(a.assignments, func(s assignment) bool { return isHelpFlag(s.flag) })
}

// expandArgumentFiles replaces each @path with the file's lines, except blank lines and comments.
// kingpin's own expansion has no size limit and reads only UTF-8.
func expandArgumentFiles(args []string) ([]string, error) {
	for files := 0; ; files++ {
		i := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "@") })
		if i < 0 {
			return args, nil
		}
		if files == maxArgumentFiles {
			return nil, fmt.Errorf("read arguments: more than %d files; does one include itself?", maxArgumentFiles)
		}
		text, err := input.ReadLooseTextFile(args[i][1:], input.MaxSettings)
		if err != nil {
			return nil, fmt.Errorf("read arguments: %w", input.HideSecretPath(err))
		}
		var lines []string
		for line := range strings.Lines(strings.ReplaceAll(string(text), "\r", "\n")) {
			if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
				lines = append(lines, line)
			}
		}
		args = slices.Concat(args[:i], lines, args[i+1:])
	}
}
