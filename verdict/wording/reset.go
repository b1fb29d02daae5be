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

// CheckpointNote goes with each reset of a group that never joined.
const CheckpointNote = "A job with its own checkpoint ignores a reset: see the runbook."

// These are the conditions and the actions of the steps of a reset.
const (
	ifNotRead     = "Unless it has read any of these partitions " + sinceMessage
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

// inShort has the phrases for a message whose commands leave no room for the full ones. No condition is left out.
var inShort = strings.NewReplacer(
	appendToFile, "Unless auto.offset.reset is earliest, add these.",
	ifNotEarliest+" "+ifNotRead, ifNotReadInShort+" or uses earliest",
	ifNotRead, ifNotReadInShort,
	ifNotRewound, "Only once",
	shiftOffsets, shiftInShort,
	renewOffsets, "renew its offsets",
	setOffsets, "set its offsets",
	rewindGroup, "rewind it",
	writeFile, "Write the offsets.",
	executeAgain, " with --execute.",
	ifShiftFails, "If it fails, see its status page.",
	ifLate, "If the deadline has passed, see its status page.",
	waitToStart, "Wait a minute, then start ",
	backfill, "Backfill what its page lists.",
	"required: false instead.", "required: false.",
)

const (
	shiftInShort     = "move offsets up to the log start"
	ifNotReadInShort = "Unless it has read these partitions since"
)

// inShortest shortens the phrases of inShort further, as the last resort before a message loses its commands.
var inShortest = strings.NewReplacer(
	shiftInShort, "shift it",
	ifNotReadInShort, "Unless it has read there since",
	"set its offsets", "reset it",
)

// ResetSteps returns the dry runs of a reset, or nil if it is empty. Someone may run them much later, so each is either right at
// any time or says when it no longer is.
func ResetSteps(r verdict.Reset) Steps {
	return resetSteps(r, "", false).followedBy(sentences(partialResetText(r), startGroup))
}

// resetSteps returns the commands of a reset. The shift comes first, because it is right at any time. ifStuck is its condition,
// or "". isShort is passed on to printRows.
func resetSteps(r verdict.Reset, ifStuck string, isShort bool) (steps Steps) {
	if len(r.Shifted) > 0 {
		action := shiftOffsets
		if r.OnlyRenews {
			action = renewOffsets
		}
		steps = Steps{{Command: shiftCommand(r), Note: sentences(stopAnd(ifStuck, action), ifShiftFails)}}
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
	steps = append(steps, Step{Command: printRows(r, always, isShort) + " >reset.csv", Note: writeFile})
	if len(unlessEarliest) > 0 {
		steps = append(steps, Step{Command: printRows(r, unlessEarliest, isShort) + " >>reset.csv", Note: appendToFile})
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
// If isShort is set, it names a common topic only once.
func printRows(r verdict.Reset, partitions []model.PartitionKey, isShort bool) string {
	topic := partitions[0].Topic
	isPlain := human.ShellWord(topic) == topic && !strings.ContainsAny(topic, `%\`) && !strings.HasPrefix(topic, "-")
	isShared := isShort && isPlain && topic == partitions[len(partitions)-1].Topic
	words := []string{`printf '%s\n'`}
	if isShared {
		words[0] = "printf '" + topic + `,%s\n'`
	}
	for _, p := range partitions {
		row := fmt.Sprintf("%d,%d", p.Partition, r.Offsets[p])
		if !isShared {
			row = human.ShellWord(p.Topic) + "," + row
		}
		words = append(words, row)
	}
	return strings.Join(words, " ")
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
