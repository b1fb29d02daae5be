package answers

import (
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/human"
)

// Finding is the JSON form of advice.Finding. Its commands have no shell comment, so that a script can append flags.
type Finding struct {
	Topic    string `json:"topic"`
	Finding  string `json:"finding"`
	Evidence string `json:"evidence"`
	// Consequence ends with Notes, so that a client which shows only Consequence and Cure still warns of a deletion.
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
			Topic: f.Topic, Finding: f.Kind.String(), Evidence: f.Evidence, Consequence: f.Consequence + notesSuffix(notes),
			Cure: cure, Strimzi: strimzi, Notes: notes,
		})
	}
	return out
}

// notesSuffix returns the end of a finding's Consequence, which has a sentence for each note.
func notesSuffix(notes []string) string {
	var out strings.Builder
	for i, note := range notes {
		if note != "" {
			fmt.Fprintf(&out, " Note on fix %d: %s.", i+1, note)
		}
	}
	return out.String()
}

// consequenceWithoutNotes returns Consequence for a text that shows each note beside its fix.
func (f Finding) consequenceWithoutNotes() string {
	return strings.TrimSuffix(f.Consequence, notesSuffix(f.Notes))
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
