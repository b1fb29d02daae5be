package wording

import (
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/shell"
)

// Note has whole sentences without a line break, and the place that they send the reader to.
type Note struct {
	Text string
	Link Link
}

// Step is one shell command, and the sentences around it.
type Step struct {
	Command shell.Line
	// Before says what to do or know before the command. It is empty if the alert's advice has said that.
	Before Note
	// Afterwards has the steps without a command that follow.
	Afterwards []Note
}

// afterwardsMark begins each of Step.Afterwards where a step has room for only one text, as in JSON and in the state file.
const afterwardsMark = "Afterwards: "

// WholeNote returns all notes of the step as one text.
func (s Step) WholeNote() string {
	parts := []string{s.Before.Text}
	for _, next := range s.Afterwards {
		parts = append(parts, afterwardsMark+next.Text)
	}
	return sentences(parts...)
}

// Steps are commands that a person runs one after the other. A text for people never joins them into one command,
// because one may change a config at once while the next is a dry run.
type Steps []Step

// Commands returns the commands with a separator between them.
func (s Steps) Commands(separator string) shell.Line {
	commands := make([]shell.Line, len(s))
	for i, step := range s {
		commands[i] = step.Command
	}
	return shell.Join(commands, separator)
}

// Notes returns the whole notes with a separator between them.
func (s Steps) Notes(separator string) string {
	notes := make([]string, len(s))
	for i, step := range s {
		notes[i] = step.WholeNote()
	}
	return strings.Join(notes, separator)
}

// Listed returns the steps as a person gets them, where those in Afterwards stand on their own.
func (s Steps) Listed() (list Steps) {
	list = slices.Grow(list, 2*len(s))
	for _, step := range s {
		list = append(list, Step{Command: step.Command, Before: step.Before})
		for _, next := range step.Afterwards {
			list = append(list, Step{Before: next})
		}
	}
	return list
}

// MessageSuffix returns the steps as the end of a message. A command that the advice introduces continues its line. Otherwise
// the steps are numbered, and each command has a line of its own.
func (s Steps) MessageSuffix(login shell.Login) string {
	list := s.Listed()
	if len(list) == 1 {
		return " " + sentences(list[0].Before.Text, list[0].Command.For(login))
	}
	parts := make([]string, 0, 32) // The constant capacity keeps the slice on the stack.
	for i, step := range list {
		parts = append(parts, "\n", strconv.Itoa(i+1), ". ", step.Before.Text)
		if step.Before.Text != "" && !step.Command.IsEmpty() {
			parts = append(parts, "\n")
		}
		parts = append(parts, step.Command.For(login))
	}
	return strings.Join(parts, "")
}
