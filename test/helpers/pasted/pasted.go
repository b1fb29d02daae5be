// Package pasted judges the commands that a reader of the manual pastes into a shell at once.
package pasted

import (
	"regexp"
	"slices"
	"strings"
)

var (
	continuation = regexp.MustCompile(`(\\|\|)\n`)
	// preparation matches the lines that only serve the command beside them.
	preparation = regexp.MustCompile(`^(#|\w+=\$\(|(echo|sleep|for|case) [^|]*$|for \w+ in \$\(.*; do$|\S+\) set -- |esac$|done$|$)`)
	write       = regexp.MustCompile(`--(execute|alter|create|delete|delete-offsets|add|remove)( |$)|protect release|` +
		`kafka-(delete-records|console-producer)|kafka-console-consumer.* --group|` +
		`kubectl (apply|create|delete|patch|rollout|scale)|helm (install|upgrade|uninstall)|amtool .*silence add`)
	grant = regexp.MustCompile(`^kafka-acls\.sh .* --add --allow-principal `)
)

// Writes reports whether some command of a text changes a cluster.
func Writes(text string) bool { return slices.ContainsFunc(commandsOf(text), write.MatchString) }

// HidesAWrite reports whether a text has a command that changes a cluster, and another command too. A list of ACLs to grant counts
// as one command, because Kafka's tool needs a call for each kind of resource.
func HidesAWrite(text string) bool {
	commands := commandsOf(text)
	isOnlyGrants := !slices.ContainsFunc(commands, func(command string) bool { return !grant.MatchString(command) })
	return Writes(text) && len(commands) > 1 && !isOnlyGrants
}

func commandsOf(text string) (commands []string) {
	for line := range strings.Lines(continuation.ReplaceAllString(text, "$1 ")) {
		line = strings.TrimSpace(line)
		if write.MatchString(line) || !preparation.MatchString(line) {
			commands = append(commands, line)
		}
	}
	return commands
}
