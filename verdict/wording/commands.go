package wording

import (
	"fmt"
	"strings"
	"unicode"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/verdict"
)

// consumerGroupsCommand returns the start of a kafka-consumer-groups.sh command for a group.
func consumerGroupsCommand(group string) string {
	return `kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group ` + human.ShellQuote(group)
}

// saveOffsetsStep returns the step that saves a group's committed offsets in a file. The file's name has the time, because a
// second run after the expiry would otherwise empty it.
func saveOffsetsStep(d *verdict.Decision) Step {
	group := d.Plan.Group
	export := " --all-topics --reset-offsets --to-current --dry-run --export"
	if d.Evidence.HasMembers {
		// The tool refuses to export the offsets of a group with members. A row of --describe begins with the group's name,
		// which may have spaces. The topic, partition and offset follow.
		topicColumn := len(strings.Fields(group)) + 1
		export = fmt.Sprintf(` --describe | awk -v OFS=, '$%[3]d ~ /^[0-9]+$/ {print $%[1]d, $%[2]d, $%[3]d; n++} END {exit !n}'`,
			topicColumn, topicColumn+1, topicColumn+2)
	}
	return Step{
		Command: consumerGroupsCommand(group) + export + " >" + fileName(group) + "-offsets-$(date +%s).csv",
		Note:    "If it cannot run in time, save its offsets.",
		Next:    "After an expiry, first restore the last non-empty file with --reset-offsets --from-file FILE --execute.",
	}
}

// fileName turns the first 100 bytes of a group's name into a safe file name. Every character other than an ASCII
// letter, a digit, '-' or '.' becomes '_'.
func fileName(group string) string {
	return strings.Map(func(r rune) rune {
		isAlphanumeric := r < unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r))
		if isAlphanumeric || r == '-' || r == '.' {
			return r
		}
		return '_'
	}, group[:min(len(group), 100)])
}
