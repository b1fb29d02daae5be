package wording

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

const (
	// execute stands before the first reset.
	execute = "Use --execute in place of --dry-run."
	// waitToStart follows the last reset, so that a poll sees it. Otherwise, a consumer that reads its whole backlog at once
	// would look as if it had skipped it.
	waitToStart  = "Wait a minute, and only then start "
	startGroup   = waitToStart + "the group."
	shiftOptions = " --reset-offsets --shift-by 0 --dry-run"
)

// These are the conditions and the actions of the steps of a reset.
const (
	ifNotRead     = "Unless it has read any of these partitions since you loaded this page"
	ifNotRewound  = "Unless you have run this command before"
	ifNotEarliest = "Skip this step if its auto.offset.reset is earliest."

	shiftOffsets = "move any offset below the log start to the log start, so that it skips nothing more"
	renewOffsets = "commit its offsets again, so that none expires before it starts"
	setOffsets   = "set its offsets, so that it skips and repeats nothing"
	rewindGroup  = "rewind it, so that it reads the skipped records"
	writeFile    = "Write the offsets to a file."
	appendToFile = ifNotEarliest + " Otherwise, add the partitions without a commit to the file."
	// executeAgain follows the action of each reset but the first.
	executeAgain = ". Use --execute here too."
)

// ResetSteps returns the dry runs of a reset, or nil if it is empty. Someone may run them much later, so each is either right at
// any time or says when it no longer is.
func ResetSteps(r verdict.Reset) Steps {
	return resetSteps(r).followedBy(sentences(partialResetText(r), startGroup))
}

// resetSteps returns the commands of a reset. The shift comes first, because it is right at any time.
func resetSteps(r verdict.Reset) (steps Steps) {
	if len(r.Shifted) > 0 {
		action := shiftOffsets
		if r.OnlyRenews {
			action = renewOffsets
		}
		steps = Steps{{Command: shiftCommand(r), Note: sentences(stopAnd("", action), "If that fails, reload this page.")}}
	}
	partitions := slices.SortedFunc(maps.Keys(r.Offsets), model.PartitionKey.Compare)
	if len(partitions) == 0 {
		return steps
	}
	always := slices.DeleteFunc(slices.Clone(partitions), func(p model.PartitionKey) bool { return r.PassesOlder[p] })
	unlessEarliest := slices.DeleteFunc(slices.Clone(partitions), func(p model.PartitionKey) bool { return !r.PassesOlder[p] })
	condition, action := ifNotRead, setOffsets
	switch {
	case r.IsRewind:
		condition, action = ifNotRewound, rewindGroup
	case len(always) == 0:
		condition, always, unlessEarliest = ifNotEarliest+" "+ifNotRead, unlessEarliest, nil
	}
	note := stopAnd(condition, action)
	if isStopped := len(steps) > 0; isStopped {
		note = condition + ", " + action + executeAgain
	}

	if len(partitions) == 1 {
		p := partitions[0]
		options := fmt.Sprintf(" --topic %s:%d --reset-offsets --to-offset %d --dry-run", human.ShellWord(p.Topic), p.Partition, r.Offsets[p])
		return append(steps, Step{Command: consumerGroupsCommand(r.Group) + options, Note: note})
	}
	steps = append(steps, Step{Command: printRows(r, always) + " >reset.csv", Note: writeFile})
	if len(unlessEarliest) > 0 {
		steps = append(steps, Step{Command: printRows(r, unlessEarliest) + " >>reset.csv", Note: appendToFile})
	}
	return append(steps, Step{Command: consumerGroupsCommand(r.Group) + " --reset-offsets --from-file reset.csv --dry-run", Note: note})
}

func consumerGroupsCommand(group string) string {
	return Tool(consumerGroupsTool).Group(group).Line(NoLogin)
}

// stopAnd returns the note of the first reset. condition may be "".
func stopAnd(condition, action string) string {
	if condition == "" {
		return "Stop the group and " + action + ". " + execute
	}
	return condition + ", stop the group and " + action + ". " + execute
}

// printRows returns a command that prints the offsets of some partitions, which must be sorted, in the format of --from-file.
func printRows(r verdict.Reset, partitions []model.PartitionKey) string {
	words := []string{`printf '%s\n'`}
	for _, p := range partitions {
		words = append(words, fmt.Sprintf("%s,%d,%d", human.ShellWord(p.Topic), p.Partition, r.Offsets[p]))
	}
	return strings.Join(words, " ")
}

// partialResetText qualifies a reset that leaves out the partitions of other sidecars, and is otherwise "".
func partialResetText(r verdict.Reset) string {
	if !r.IsPart {
		return ""
	}
	return "These steps cover only the partitions of one sidecar, so also run those that each other sidecar shows for the group."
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
