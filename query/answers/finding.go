package answers

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Finding is the JSON form of advice.Finding. Its commands have no shell comment, so that a script can append flags.
type Finding struct {
	Topic    string `json:"topic"`
	Finding  string `json:"finding"`
	Evidence string `json:"evidence"`
	// Consequence ends with Notes, so that a client which shows only Consequence and Cure still warns of a deletion.
	Consequence string `json:"consequence"`
	// Effect is the part of Consequence before the notes. It is empty if there are none.
	Effect string `json:"effect,omitempty"`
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
		one := Finding{Topic: f.Topic, Finding: f.Kind.String(), Evidence: f.Evidence, Consequence: f.Consequence}
		for i, fix := range f.Cure {
			one.Cure = append(one.Cure, fix.Shell)
			if fix.Comment != "" {
				one.Effect = f.Consequence
				one.Consequence += fmt.Sprintf(" Note on fix %d: %s.", i+1, fix.Comment)
			}
		}
		one.Strimzi = listIfAny(f.Cure, func(fix topicconfig.Command) string { return fix.Strimzi })
		one.Notes = listIfAny(f.Cure, func(fix topicconfig.Command) string { return fix.Comment })
		out = append(out, one)
	}
	return out
}

// listIfAny returns one field of each fix, or nil if that field is empty in all.
func listIfAny(fixes []topicconfig.Command, field func(topicconfig.Command) string) (list []string) {
	for _, fix := range fixes {
		list = append(list, field(fix))
	}
	if !slices.ContainsFunc(list, func(value string) bool { return value != "" }) {
		return nil
	}
	return list
}

// fixes returns each Cure with its patch and its note.
func (f Finding) fixes() []topicconfig.Command {
	fixes := make([]topicconfig.Command, len(f.Cure))
	for i, shell := range f.Cure {
		fixes[i].Shell = shell
		if i < len(f.Strimzi) {
			fixes[i].Strimzi = f.Strimzi[i]
		}
		if i < len(f.Notes) {
			fixes[i].Comment = f.Notes[i]
		}
	}
	return fixes
}
