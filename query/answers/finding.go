package answers

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Finding is the JSON form of findings.Finding. Its commands have no shell comment, so that a script can append flags.
type Finding struct {
	// Topic is the topic's name.
	Topic string `json:"topic"`
	// Finding is the kind of the finding.
	Finding string `json:"finding"`
	// Evidence has the configs and measurements that show it.
	Evidence string `json:"evidence"`
	// Consequence says what will happen. It ends with the `notes`, so that a client which shows only this and `cure` still warns of a
	// deletion.
	Consequence string `json:"consequence"`
	// Effect is the part of `consequence` before the notes. It is absent if there are none.
	Effect string `json:"effect,omitempty"`
	// Cure has alternative fixes, each a shell command or a flag of the exporter. A fix that is only advice begins with `#`. You can
	// append flags, such as a login, to any command except the preview in the finding `future_stamp`.
	Cure []string `json:"cure"`
	// Strimzi has each fix as a patch of the KafkaTopic, or "" if it changes no topic config. It is absent if none does.
	Strimzi []string `json:"strimzi,omitempty"`
	// Notes says for each fix what to know before running it, such as the records that it deletes, or has "". It is absent if no fix
	// has a note.
	Notes []string `json:"notes,omitempty"`
}

// Findings converts findings to their JSON form. The result is never nil.
func Findings(found []findings.Finding, login shell.Login) []Finding {
	out := []Finding{}
	for _, f := range found {
		one := Finding{Topic: f.Topic, Finding: f.Kind.String(), Evidence: f.Evidence, Consequence: f.Consequence}
		fixes := f.Cure.Commands()
		for i, fix := range fixes {
			one.Cure = append(one.Cure, fix.Shell.For(login))
			if fix.Comment != "" {
				one.Effect = f.Consequence
				one.Consequence += fmt.Sprintf(" Note on fix %d: %s.", i+1, fix.Comment)
			}
		}
		one.Strimzi = listIfAny(fixes, func(fix topicconfig.Command) string { return fix.Strimzi })
		one.Notes = listIfAny(fixes, func(fix topicconfig.Command) string { return fix.Comment })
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
	for i, cure := range f.Cure {
		fixes[i].Shell = shell.Text(cure)
		if i < len(f.Strimzi) {
			fixes[i].Strimzi = f.Strimzi[i]
		}
		if i < len(f.Notes) {
			fixes[i].Comment = f.Notes[i]
		}
	}
	return fixes
}
