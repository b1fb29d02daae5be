package wording

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
)

// Command is a shell command as a list of words, each of which is quoted already.
type Command []shell.Line

// Tool returns the start of a command for one of Kafka's scripts, such as kafka-configs.sh.
func Tool(script string) Command { return Command{shell.Tool(script)} }

// RecoverCommand returns the command that shows a group's plan. from is the exporter's address, or "" if none runs.
func RecoverCommand(group, from string, options ...string) Command {
	return ownCommand("recover", from, options...).forGroup(group)
}

// RollbackCommand returns the command that lists the raised topics that a group reads, or all of them if group is "".
func RollbackCommand(group, from string) Command {
	command := ownCommand("rollback", from)
	if group == "" {
		return command
	}
	return command.forGroup(group)
}

// ownCommand returns a command of this program that asks the exporter at from, and can reach the brokers.
func ownCommand(name, from string, options ...string) Command {
	c := Command{shell.Text("kafka-retention-exporter " + name)}.With(options...)
	if from != "" {
		c = append(c, shell.Text("--from="+human.ShellWord(from)))
	}
	return append(c, shell.Address("--kafka.brokers="+shell.Bootstrap))
}

// forGroup returns a copy of an ownCommand with a group as its argument.
func (c Command) forGroup(group string) Command {
	name := Command{shell.Text(human.ShellQuote(group))}
	if looksLikeFlag := strings.HasPrefix(group, "-") || strings.HasPrefix(group, "@"); looksLikeFlag {
		return slices.Concat(c, Command{shell.Text("--")}, name)
	}
	return slices.Concat(c[:1], name, c[1:])
}

// With returns a copy of c with further arguments, which it quotes where a shell needs that.
func (c Command) With(arguments ...string) Command {
	c = slices.Clone(c)
	for _, argument := range arguments {
		c = append(c, shell.Text(human.ShellWord(argument)))
	}
	return c
}

// Option returns a copy of c with an option and its value, which a block keeps on one line.
func (c Command) Option(name, value string) Command {
	return append(slices.Clip(c), shell.Text(name+" "+human.ShellWord(value)))
}

// Group returns a copy of c with the option --group.
func (c Command) Group(name string) Command {
	return append(slices.Clip(c), shell.Text("--group "+human.ShellQuote(name)))
}

// Line returns the command on one line.
func (c Command) Line() shell.Line { return shell.Join(c, " ") }
