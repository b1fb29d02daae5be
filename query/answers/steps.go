package answers

import (
	"fmt"
	"strings"

	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// Step is one of the shell commands that an [Explanation] joins.
type Step struct {
	// Command is one shell command.
	Command string `json:"command"`
	// Note says what to do before the command and, after each "Afterwards:", what to do next.
	Note string `json:"note"`
	// Strimzi is `command` as a patch of the KafkaTopic, if it changes a topic config.
	Strimzi string `json:"strimzi,omitempty"`
}

// listSteps converts the steps of a verdict. patch is the first step for Strimzi, or "".
func listSteps(steps wording.Steps, patch string) []Step {
	list := make([]Step, len(steps))
	for i, step := range steps {
		list[i] = Step{Command: step.Command, Note: step.WholeNote()}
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
	var all wording.Steps
	for _, step := range steps {
		all = append(all, wording.NewStep(step.Command, step.Note))
	}
	all = all.WithLogin(p.login).Listed()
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
