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

const (
	// executeNote stands before the first reset, and likewiseNote before each further one.
	executeNote  = "Stop the group, and use --execute in place of --dry-run."
	likewiseNote = "Do the same here."
	// waitToStart follows the last reset, so that a poll sees it. Otherwise, a consumer that reads its whole backlog at once
	// would look as if it had skipped it.
	waitToStart  = "Wait a minute, and only then start "
	startGroup   = waitToStart + "the group."
	ifShiftFails = "If it fails, see its status page."
	shiftOptions = " --reset-offsets --shift-by 0 --dry-run"
)

// CheckpointNote goes with each reset of a group that never joined.
const CheckpointNote = "A job with its own checkpoint ignores a reset: see the runbook."

// ResetSteps returns the dry runs of a reset, or nil if it is empty. Someone may run them much later, so each is either right at
// any time or says when it no longer is.
func ResetSteps(r verdict.Reset) Steps { return resetSteps(r, startGroup) }

// resetSteps is ResetSteps with the sentences that follow the last command.
func resetSteps(r verdict.Reset, next string) Steps {
	steps := offsetSteps(r)
	if len(r.Shifted) > 0 {
		note := executeNote
		if len(steps) > 0 {
			note = likewiseNote
		}
		steps = append(steps, Step{Command: shiftCommand(r), Note: sentences(note, ifShiftFails)})
	}
	if r.IsPart {
		next = sentences(partialResetNote, next)
	}
	if len(steps) > 0 {
		steps[len(steps)-1].Next = next
	}
	return steps
}

// offsetSteps returns the steps that set r.Offsets. For several partitions, a first step writes them to a file.
func offsetSteps(r verdict.Reset) Steps {
	note := executeNote + " Skip this if it has read there since."
	if r.IsRewind {
		note = executeNote + " Rewind only once."
	}
	partitions := slices.SortedFunc(maps.Keys(r.Offsets), model.PartitionKey.Compare)
	switch len(partitions) {
	case 0:
		return nil
	case 1:
		p := partitions[0]
		options := fmt.Sprintf(" --topic %s:%d --reset-offsets --to-offset %d --dry-run", human.ShellWord(p.Topic), p.Partition, r.Offsets[p])
		return Steps{{Command: consumerGroupsCommand(r.Group) + options, Note: note}}
	}
	rows := make([]string, len(partitions))
	for i, p := range partitions {
		rows[i] = fmt.Sprintf("%s,%d,%d", human.ShellWord(p.Topic), p.Partition, r.Offsets[p])
	}
	return Steps{
		{Command: `printf '%s\n' ` + strings.Join(rows, " ") + " >reset.csv", Note: "Write the offsets to a file."},
		{Command: consumerGroupsCommand(r.Group) + " --reset-offsets --from-file reset.csv --dry-run", Note: note},
	}
}

// shiftCommand returns the dry run for r.Shifted. A shift by 0 moves an offset that is below the log start to the log start,
// leaves any other alone, and fails if a partition has no offset.
func shiftCommand(r verdict.Reset) string {
	var topics strings.Builder
	for _, shifted := range r.Shifted {
		topics.WriteString(" --topic " + human.ShellWord(shifted.Topic))
		if !shifted.AreAll {
			topics.WriteString(":" + strings.Join(partitionNumbers(shifted.Partitions), ","))
		}
	}
	return consumerGroupsCommand(r.Group) + topics.String() + shiftOptions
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
