package wording

import (
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
)

// Login says whether a command needs a file of client properties to reach a cluster, as it does with TLS or SASL.
type Login bool

// These are the values of a Login.
const (
	NoLogin    Login = false
	NeedsLogin Login = true
)

// LoginOption names the file of client properties, for Kafka's tools and for this program.
const LoginOption = "--command-config admin.properties"

// These words give a command the address of the cluster. The reader sets the variable.
const (
	bootstrap     = `"$BOOTSTRAP"`
	serverOption  = "--bootstrap-server"
	brokersOption = "--kafka.brokers=" + bootstrap
)

// Command is a shell command as a list of words, each of which is quoted already.
type Command []string

// Tool returns the start of a command for one of Kafka's scripts, such as kafka-configs.sh.
func Tool(script string) Command { return Command{script, serverOption, bootstrap} }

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
	c := slices.Concat(Command{"kafka-retention-exporter", name}, options)
	if from != "" {
		c = append(c, "--from="+human.ShellWord(from))
	}
	return append(c, brokersOption)
}

// forGroup returns a copy of an ownCommand with a group as its argument.
func (c Command) forGroup(group string) Command {
	name := Command{human.ShellQuote(group)}
	if looksLikeFlag := strings.HasPrefix(group, "-") || strings.HasPrefix(group, "@"); looksLikeFlag {
		return slices.Concat(c, Command{"--"}, name)
	}
	return slices.Concat(c[:2], name, c[2:])
}

// With returns a copy of c with further arguments, which it quotes where a shell needs that.
func (c Command) With(arguments ...string) Command {
	c = slices.Clone(c)
	for _, argument := range arguments {
		c = append(c, human.ShellWord(argument))
	}
	return c
}

// Group returns a copy of c with the option --group.
func (c Command) Group(name string) Command {
	return slices.Concat(c, Command{"--group", human.ShellQuote(name)})
}

// Line returns the command for a shell. The login option follows the cluster's address.
func (c Command) Line(login Login) string {
	words := make([]string, 0, len(c)+1)
	for i, word := range c {
		words = append(words, word)
		if login == NeedsLogin && c.isAddress(i) {
			words = append(words, LoginOption)
		}
	}
	return strings.Join(words, " ")
}

// isAddress reports whether a word gives the address of the cluster to a program.
func (c Command) isAddress(i int) bool {
	isOfScript := i >= 2 && strings.HasSuffix(c[i-2], ".sh") && c[i-1] == serverOption
	return isOfScript || c[i] == brokersOption
}

// AddTo returns shell commands, one on each line, with the login option. JSON and the state file hold commands without it,
// because scripts add their own.
func (l Login) AddTo(commands string) string {
	if l == NoLogin {
		return commands
	}
	lines := strings.Split(commands, "\n")
	for i, line := range lines {
		lines[i] = parseCommand(line).Line(l)
	}
	return strings.Join(lines, "\n")
}

// parseCommand splits a line at each space outside of single quotes, so that a quoted name stays one word.
func parseCommand(line string) (c Command) {
	start, isQuoted := 0, false
	for i := 0; i < len(line); i++ {
		switch {
		case line[i] == '\'':
			isQuoted = !isQuoted
		case isQuoted:
			continue
		case line[i] == '\\':
			i++ // The next character is escaped.
		case line[i] == ' ':
			c, start = append(c, line[start:i]), i+1
		}
	}
	return append(c, line[start:])
}
