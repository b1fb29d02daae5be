package wording

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// consumerGroupsCommand returns the start of a kafka-consumer-groups.sh command for a group.
func consumerGroupsCommand(group string) string {
	return `kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group ` + human.ShellQuote(group)
}

// previewNote asks for a wait, so that a poll sees the reset. Otherwise, a consumer that reads its whole backlog at once
// would look as if it had skipped it.
const previewNote = "This previews the reset. Stop the group, repeat it with --execute in place of --dry-run, and wait a minute."

// ResetSteps returns a dry run of a reset, or nil if the reset is empty. For offsets on several partitions, a first step
// writes them to a file.
func ResetSteps(r verdict.Reset) Steps {
	group, offsets := r.Group, r.Offsets
	partitions := slices.SortedFunc(maps.Keys(offsets), model.PartitionKey.Compare)
	switch {
	case len(partitions) == 0:
		return nil
	case r.ToLogStart:
		return logStartSteps(group, partitions)
	case len(partitions) == 1:
		p := partitions[0]
		preview := fmt.Sprintf("%s --topic %s:%d --reset-offsets --to-offset %d --dry-run", consumerGroupsCommand(group), human.ShellWord(p.Topic), p.Partition, offsets[p])
		return Steps{{preview, previewNote}}
	}
	rows := make([]string, len(partitions))
	for i, p := range partitions {
		rows[i] = fmt.Sprintf("%s,%d,%d", human.ShellWord(p.Topic), p.Partition, offsets[p])
	}
	return Steps{
		{`printf '%s\n' ` + strings.Join(rows, " ") + " >reset.csv", "This writes the offsets to a file."},
		{consumerGroupsCommand(group) + " --reset-offsets --from-file reset.csv --dry-run", previewNote},
	}
}

// logStartSteps returns a dry run that moves a group to the log start on the given partitions, which must be sorted. The
// command lists them, because a reset of a whole topic would also rewind the group on its other partitions.
func logStartSteps(group string, partitions []model.PartitionKey) Steps {
	var topics strings.Builder
	for i, p := range partitions {
		if i > 0 && p.Topic == partitions[i-1].Topic {
			fmt.Fprintf(&topics, ",%d", p.Partition)
		} else {
			fmt.Fprintf(&topics, " --topic %s:%d", human.ShellWord(p.Topic), p.Partition)
		}
	}
	return Steps{{consumerGroupsCommand(group) + topics.String() + " --reset-offsets --to-earliest --dry-run", previewNote}}
}

// saveOffsetsSteps returns the step that saves a group's offsets. It needs a note only if a raise comes before it.
func saveOffsetsSteps(d *verdict.Decision) Steps {
	step := Step{Command: saveOffsetsCommand(d.Plan.Group, &d.Evidence)}
	if d.Plan.Raise != nil {
		step.Note = "This saves the offsets to a file."
	}
	return Steps{step}
}

// saveOffsetsCommand returns a command that saves the group's committed offsets in a file for --reset-offsets
// --from-file. kafka-consumer-groups.sh refuses to export the offsets of a group with members, so for such a group the
// command takes them from the output of --describe.
func saveOffsetsCommand(group string, e *verdict.Evidence) string {
	file := human.ShellQuote(fileName(group) + "-offsets.csv")
	if !e.HasMembers {
		return consumerGroupsCommand(group) + " --all-topics --reset-offsets --to-current --dry-run --export >" + file
	}
	// A row of --describe begins with the group's name, which may have spaces. The topic, partition and offset follow.
	topicColumn := len(strings.Fields(group)) + 1
	filter := fmt.Sprintf(`awk -v OFS=, '$%[3]d ~ /^[0-9]+$/ {print $%[1]d, $%[2]d, $%[3]d; n++} END {exit !n}'`,
		topicColumn, topicColumn+1, topicColumn+2)
	return consumerGroupsCommand(group) + " --describe | " + filter + " >" + file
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
