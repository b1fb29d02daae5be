package answers

import (
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/human"
)

// Finding is the JSON form of advice.Finding. Its commands have no shell comment, so that a script can append flags.
type Finding struct {
	Topic       string `json:"topic"`
	Finding     string `json:"finding"`
	Evidence    string `json:"evidence"`
	Consequence string `json:"consequence"`
	// Cure has alternative fixes. A fix for which there is no command is a sentence that begins with "#".
	Cure []string `json:"cure"`
	// Strimzi has each Cure for a KafkaTopic, or "" if it changes no topic config. It is nil if none does.
	Strimzi []string `json:"strimzi,omitempty"`
	// Notes says for each Cure what to know before running it, such as the records that it deletes, or is "".
	// Notes is nil if no Cure has a note.
	Notes []string `json:"notes,omitempty"`
}

// Findings converts findings to their JSON form. The result is never nil.
func Findings(findings []advice.Finding) []Finding {
	out := []Finding{}
	for _, f := range findings {
		cure, notes := cutComments(f.Cure)
		strimzi, _ := cutComments(f.Strimzi) // A patch has no comment that its command lacks.
		out = append(out, Finding{
			Topic: f.Topic, Finding: f.Kind.String(), Evidence: f.Evidence, Consequence: f.Consequence,
			Cure: cure, Strimzi: strimzi, Notes: notes,
		})
	}
	return out
}

// cutComments splits each line into its command and its shell comment. comments is nil if no line has one.
func cutComments(lines []string) (commands, comments []string) {
	commands = slices.Clone(lines)
	for i, line := range lines {
		command, comment := human.CutShellComment(line)
		if comment == "" {
			continue
		}
		if comments == nil {
			comments = make([]string, len(lines))
		}
		commands[i], comments[i] = command, comment
	}
	return commands, comments
}

// withNotes returns Cure or Strimzi for a person to read, with each note as a shell comment after its command.
func (f Finding) withNotes(commands []string) []string {
	lines := slices.Clone(commands)
	for i := range min(len(commands), len(f.Notes)) {
		if commands[i] != "" && f.Notes[i] != "" {
			lines[i] += " # " + f.Notes[i]
		}
	}
	return lines
}
