package wording

import (
	"fmt"
	"strings"
	"unicode"
)

// saveOffsetsStep returns the step that saves a group's committed offsets in a file. The file's name has the time, because a
// second run after the expiry would otherwise empty it.
func saveOffsetsStep(group string, hasMembers bool) PlanStep {
	command := exportOffsets(group).Line()
	if hasMembers { // The tool refuses to export the offsets of a group with members.
		topic := columnsOf(group) + 1
		command = Tool(consumerGroupsTool).Group(group).With("--describe").Line().
			Add(fmt.Sprintf(` | awk -v OFS=, '$%[3]d ~ /^[0-9]+$/ {print $%[1]d, $%[2]d, $%[3]d; n++} END {exit !n}'`, topic, topic+1, topic+2))
	}
	const note = "If it cannot run in time, save its offsets. " +
		"After an expiry, first restore the last non-empty file with --reset-offsets --from-file FILE --execute."
	return PlanStep{Kind: StepSave, Note: note, Commands: command.Add(" >" + fileName(group) + "-offsets-$(date +%s).csv")}
}

const consumerGroupsTool = "kafka-consumer-groups.sh"

// exportOffsets returns the read-only command that prints all committed offsets of a group without members.
func exportOffsets(group string) Command {
	return Tool(consumerGroupsTool).Group(group).With("--all-topics", "--reset-offsets", "--to-current", "--dry-run", "--export")
}

// columnsOf returns how many of awk's fields a group's name takes in a row of --describe, where the topic, the partition and
// the offset follow it. awk splits only at spaces, tabs and line breaks.
func columnsOf(group string) int {
	lastLine := group[strings.LastIndex(group, "\n")+1:]
	return len(strings.FieldsFunc(lastLine, func(r rune) bool { return r == ' ' || r == '\t' }))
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
