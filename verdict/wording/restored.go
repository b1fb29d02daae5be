package wording

// This file reads the steps of an alert from the state file, whose format has them as text. It is the only code that does.

import (
	"strings"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict"
)

// restoredSteps pairs each line of the saved commands with the same line of the notes.
func restoredSteps(saved *verdict.Text) (steps Steps) {
	if saved.Command == "" {
		return nil
	}
	notes := saved.Notes
	for command := range strings.SplitSeq(saved.Command, "\n") {
		var note string
		note, notes, _ = strings.Cut(notes, "\n")
		parts := strings.Split(note, afterwardsMark)
		step := Step{Command: restoredCommand(command), Before: Note{Text: strings.TrimSpace(parts[0])}}
		for _, next := range parts[1:] {
			step.Afterwards = append(step.Afterwards, Note{Text: strings.TrimSpace(next)})
		}
		steps = append(steps, step)
	}
	return steps
}

// restoredCommand finds the place of the login option, which follows the first address outside of a quoted name.
func restoredCommand(line string) shell.Line {
	isQuoted := false
	for i := 0; i < len(line); i++ {
		switch {
		case line[i] == '\'':
			isQuoted = !isQuoted
		case isQuoted:
			continue
		case line[i] == '\\':
			i++ // The next character is escaped.
		case strings.HasPrefix(line[i:], shell.Bootstrap):
			end := i + len(shell.Bootstrap)
			return shell.Address(line[:end]).Add(line[end:])
		}
	}
	return shell.Text(line)
}
