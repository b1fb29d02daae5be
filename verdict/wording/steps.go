package wording

import (
	"slices"
	"strconv"
	"strings"
)

// Step is one shell command, and the sentences around it. None contains a line break.
type Step struct {
	Command string
	// Note says what to do or know before the command. It is empty if the alert's advice has said that.
	Note string
	// Next says what to do after the command, or is empty. nextMark separates several steps in it.
	Next string
}

// nextMark separates Note from Next where a step has room for only one text, as in JSON and in the state file.
const nextMark = "Afterwards: "

// NewStep returns the step of a command and its [Step.WholeNote].
func NewStep(command, wholeNote string) Step {
	note, next, _ := strings.Cut(wholeNote, nextMark)
	return Step{command, strings.TrimSpace(note), next}
}

// WholeNote returns Note and Next as one text.
func (s Step) WholeNote() string {
	if s.Next == "" {
		return s.Note
	}
	return sentences(s.Note, nextMark+s.Next)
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
		var note string
		note, notes, _ = strings.Cut(notes, "\n")
		steps = append(steps, NewStep(command, note))
	}
	return steps
}

// followedBy returns a copy of s whose last command has further steps after it. Those may be empty.
func (s Steps) followedBy(next ...string) Steps {
	if len(s) == 0 {
		return nil
	}
	s = slices.Clone(s)
	last := &s[len(s)-1]
	all := slices.DeleteFunc(append([]string{last.Next}, next...), func(text string) bool { return text == "" })
	last.Next = strings.Join(all, " "+nextMark)
	return s
}

// WithLogin returns a copy of s whose commands log in as login says.
func (s Steps) WithLogin(login Login) Steps {
	s = slices.Clone(s)
	for i := range s {
		s[i].Command = login.AddTo(s[i].Command)
	}
	return s
}

// Commands returns the commands, one on each line.
func (s Steps) Commands() string { return s.join("\n", func(step Step) string { return step.Command }) }

// OneLine returns the commands for a script: a single shell command that stops at the first step that fails.
func (s Steps) OneLine() string {
	return s.join(" && ", func(step Step) string { return step.Command })
}

// Notes returns the notes, one on each line.
func (s Steps) Notes() string { return s.join("\n", Step.WholeNote) }

// join returns one field of each step, with a separator between them.
func (s Steps) join(separator string, field func(Step) string) string {
	values := make([]string, len(s))
	for i, step := range s {
		values[i] = field(step)
	}
	return strings.Join(values, separator)
}

// Listed returns the steps as a person gets them, where those in Next stand on their own, without a command.
func (s Steps) Listed() (list Steps) {
	list = slices.Grow(list, 2*len(s))
	for _, step := range s {
		list = append(list, Step{Command: step.Command, Note: step.Note})
		for next := range strings.SplitSeq(step.Next, " "+nextMark) {
			if next != "" {
				list = append(list, Step{Note: next})
			}
		}
	}
	return list
}

// MessageSuffix returns the steps as the end of a message. A command that the advice introduces continues its line. Otherwise
// the steps are numbered, and each command has a line of its own.
func (s Steps) MessageSuffix() string {
	list := s.Listed()
	if len(list) == 1 {
		return " " + sentences(list[0].Note, list[0].Command)
	}
	parts := make([]string, 0, 32) // The constant capacity keeps the slice on the stack.
	for i, step := range list {
		parts = append(parts, "\n", strconv.Itoa(i+1), ". ", step.Note)
		if step.Note != "" && step.Command != "" {
			parts = append(parts, "\n")
		}
		parts = append(parts, step.Command)
	}
	return strings.Join(parts, "")
}
