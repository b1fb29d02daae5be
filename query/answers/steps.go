package answers

import (
	"fmt"
	"strings"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// Step is one of the shell commands that an [Explanation] joins.
type Step struct {
	// Command is one shell command.
	Command string `json:"command"`
	// Note says what to do before the command and, after each "Afterwards:", what to do next.
	Note string `json:"note"`
	// Before is the part of `note` before the first "Afterwards:". It is absent if that is empty, or is the whole note.
	Before string `json:"note_before,omitempty"`
	// Afterwards has the other parts of `note`, which are steps without a command.
	Afterwards []string `json:"afterwards,omitempty"`
	// Strimzi is `command` as a patch of the KafkaTopic, if it changes a topic config.
	Strimzi string `json:"strimzi,omitempty"`
}

// listSteps converts the steps of a verdict. patch is the first step for Strimzi, or "".
func listSteps(steps wording.Steps, patch string, login shell.Login) []Step {
	list := make([]Step, len(steps))
	for i, step := range steps {
		list[i] = Step{Command: step.Command.For(login), Note: step.WholeNote()}
		if len(step.Afterwards) > 0 {
			list[i].Before = step.Before.Text
			list[i].Afterwards = convert(step.Afterwards, func(next wording.Note) string { return next.Text })
		}
	}
	if len(list) > 0 {
		list[0].Strimzi = patch
	}
	return list
}

// stepsToPrint returns the steps of e. A single command without a note is not in Steps, and becomes one.
func (e Explanation) stepsToPrint() []Step {
	if len(e.Steps) > 0 || e.Command == "" {
		return e.Steps
	}
	return []Step{{Command: e.Command, Strimzi: e.Strimzi}}
}

// writeSteps writes each command below its note, and numbers them if there are several. Their forms for Strimzi follow.
func writeSteps(p *printer, steps []Step) {
	var all []Step
	for _, step := range steps {
		if len(step.Afterwards) > 0 {
			step.Note = step.Before
		}
		all = append(all, step)
		for _, next := range step.Afterwards {
			all = append(all, Step{Note: next})
		}
	}
	for i, step := range all {
		label := "  "
		if len(all) > 1 {
			label = fmt.Sprintf("%d. ", i+1)
		}
		for _, line := range []string{step.Note, step.Command} {
			if line != "" {
				p.linef("  %s%s", label, line)
				label = strings.Repeat(" ", len(label))
			}
		}
	}
	for _, step := range steps {
		p.strimzi(topicconfig.Command{Strimzi: step.Strimzi})
	}
}
