package wording

import (
	"fmt"
	"strings"
)

// Step is one shell command, and the sentences that explain it. Neither contains a line break.
type Step struct {
	Command string
	Note    string // Note is empty if the alert's advice already explains the command.
}

// Steps are commands that a person runs one after the other. A text for people never joins them into one command,
// because one may change a config at once while the next is a dry run.
type Steps []Step

// StepsOf pairs each line of commands with the same line of notes. It reverses [Steps.Commands] and [Steps.Notes].
func StepsOf(commands, notes string) Steps {
	if commands == "" {
		return nil
	}
	var steps Steps
	for command := range strings.SplitSeq(commands, "\n") {
		step := Step{Command: command}
		step.Note, notes, _ = strings.Cut(notes, "\n")
		steps = append(steps, step)
	}
	return steps
}

// Commands returns the commands, one on each line.
func (s Steps) Commands() string { return s.join("\n", func(step Step) string { return step.Command }) }

// OneLine returns the commands for a script: a single shell command that stops at the first step that fails.
func (s Steps) OneLine() string {
	return s.join(" && ", func(step Step) string { return step.Command })
}

// Notes returns the notes, one on each line.
func (s Steps) Notes() string { return s.join("\n", func(step Step) string { return step.Note }) }

// join returns one field of each step, with a separator between them.
func (s Steps) join(separator string, field func(Step) string) string {
	values := make([]string, len(s))
	for i, step := range s {
		values[i] = field(step)
	}
	return strings.Join(values, separator)
}

// MessageSuffix returns the steps as the end of a message. A single step continues the line, and several are numbered
// lines. A note is a shell comment, so that a person can paste the rest of the line.
func (s Steps) MessageSuffix() string {
	var out strings.Builder
	for i, step := range s {
		if len(s) > 1 {
			fmt.Fprintf(&out, "\n%d.", i+1)
		}
		out.WriteString(" " + step.Command)
		if step.Note != "" {
			out.WriteString(" # " + step.Note)
		}
	}
	return out.String()
}
