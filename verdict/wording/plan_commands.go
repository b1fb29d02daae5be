package wording

// This file has Kafka's own commands for a group's plan.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/plan"
)

// These are sizes in bytes.
const (
	// blockWidth is where a long command continues on the next line. A terminal cuts a pasted line at 4,096.
	blockWidth = 160
	// maxTopicOption limits one value of --topic, so that a topic with thousands of partitions fits on such lines too.
	maxTopicOption = 1000
	// maxTopicOptions limits those of one command. Linux allows a command at least 128 KiB, with its environment, and
	// Kafka's scripts add their class path.
	maxTopicOptions = 60_000
)

// indent begins each further line of a command.
const indent = "  "

// resetFile is the file that a reset writes and then reads.
const resetFile = "reset.csv"

// raiseCommands returns the commands for the raises of a plan, and their Strimzi patches. Kafka's tool changes one topic at a
// time, so those that are losing records come first.
func raiseCommands(p *verdict.GroupPlan) (commands shell.Line, patches string) {
	isLosing := map[string]bool{}
	for _, o := range p.Offsets {
		if o.Reason.Moves() || o.Rewind.IsKnown() {
			isLosing[o.Topic] = true
		}
	}
	var first, rest []plan.PlannedRaise
	for _, r := range p.Raises {
		if isLosing[r.Topic()] {
			first = append(first, r)
		} else {
			rest = append(rest, r)
		}
	}
	var lines []shell.Line
	var strimzi []string
	for _, r := range slices.Concat(first, rest) {
		command := r.Change.Command()
		lines = append(lines, command.Shell)
		if command.Strimzi != "" {
			strimzi = append(strimzi, command.Strimzi)
		}
	}
	return shell.Join(lines, "\n"), strings.Join(strimzi, "\n")
}

// shiftByZero returns the dry runs that shift some committed offsets by 0. That moves an offset below the log start up to
// it, commits any other again, and fails if one has expired. So it is right at any time.
func shiftByZero(group string, offsets []plan.PlannedOffset) (commands []Command) {
	start := Tool(consumerGroupsTool).Group(group)
	values := topicOptions(offsets)
	for len(values) > 0 {
		command := slices.Clone(start)
		for size := 0; len(values) > 0 && size < maxTopicOptions; values = values[1:] {
			command = append(command, shell.Text("--topic "+human.ShellWord(values[0])))
			size += len("--topic  ") + len(values[0])
		}
		commands = append(commands, command.With("--reset-offsets").Option("--shift-by", "0").With("--dry-run"))
	}
	return commands
}

// topicOptions returns values of --topic, such as "orders:0,1", for offsets that are sorted by topic.
func topicOptions(offsets []plan.PlannedOffset) (values []string) {
	for i, o := range offsets {
		partition, last := strconv.Itoa(int(o.Partition)), len(values)-1
		if continuesTopic := i > 0 && offsets[i-1].Topic == o.Topic; continuesTopic && len(values[last]) < maxTopicOption {
			values[last] += "," + partition
		} else {
			values = append(values, o.Topic+":"+partition)
		}
	}
	return values
}

// setCommands returns a command that writes the targets of some offsets to a file, and the dry run that commits those. Kafka's
// tool takes the log start for any lower offset.
func setCommands(group string, offsets []plan.PlannedOffset) []Command {
	set := Tool(consumerGroupsTool).Group(group).With("--reset-offsets").Option("--from-file", resetFile).With("--dry-run")
	return []Command{append(printTargets(offsets), shell.Text(">"+resetFile)), set}
}

// printTargets returns a command that prints the targets of some offsets in the format of --from-file. printf is built into the
// shell, so it takes any number of arguments.
func printTargets(offsets []plan.PlannedOffset) Command {
	rows := make([]string, len(offsets))
	for i, o := range offsets {
		rows[i] = fmt.Sprintf("%s,%d,%d", o.Topic, o.Partition, o.Target)
	}
	return Command{shell.Text("printf")}.With(`%s\n`).With(rows...)
}

// rewound returns the offsets that a rewind sets, each with its target in that case. It includes those below the log start,
// because a consumer that still runs may skip there too before it is stopped.
func rewound(p *verdict.GroupPlan) []plan.PlannedOffset {
	return withRewinds(offsetsWhere(p.Offsets, func(o plan.PlannedOffset) bool { return canRewind(o) || isBelowLogStart(o) }))
}

// withRewinds returns a copy of offsets in which each target is the first skipped offset, if there is one.
func withRewinds(offsets []plan.PlannedOffset) []plan.PlannedOffset {
	offsets = slices.Clone(offsets)
	for i, o := range offsets {
		offsets[i].Target = o.Rewind.Or(o.Target)
	}
	return offsets
}

func canRewind(o plan.PlannedOffset) bool { return o.Rewind.IsKnown() }

// offsetsWhere returns the offsets that pass a test.
func offsetsWhere(offsets []plan.PlannedOffset, test func(plan.PlannedOffset) bool) []plan.PlannedOffset {
	return slices.DeleteFunc(slices.Clone(offsets), func(o plan.PlannedOffset) bool { return !test(o) })
}

func hasCommit(o plan.PlannedOffset) bool { return o.Committed.IsKnown() }

// RewindCommand returns the dry run of a plan's rewind as one line for a script, or "" if the plan has no rewind. It also sets
// the offsets that the group lacks.
func RewindCommand(p verdict.GroupPlan) string {
	if !p.CanRewind() {
		return ""
	}
	missing := offsetsWhere(p.Offsets, func(o plan.PlannedOffset) bool { return !hasCommit(o) && !o.Rewind.IsKnown() })
	offsets := append(rewound(&p), missing...)
	slices.SortFunc(offsets, func(a, b plan.PlannedOffset) int { return a.Compare(b.PartitionKey) })
	if len(offsets) == 1 {
		target := strconv.FormatInt(int64(offsets[0].Target), 10)
		command := Tool(consumerGroupsTool).Group(p.Group).With("--topic", topicOptions(offsets)[0])
		return command.With("--reset-offsets", "--to-offset", target, "--dry-run").Line().String()
	}
	commands := setCommands(p.Group, offsets)
	return commands[0].Line().String() + " && " + commands[1].Line().String()
}

// Restore is the dry run that gives a group without a plan the offsets that it had. The zero value has no steps.
type Restore struct{ write, set shell.Line }

// RestoreOf returns the Restore of some offsets. Without any, that only names the tool.
func RestoreOf(group string, offsets map[model.PartitionKey]model.Offset) Restore {
	if len(offsets) == 0 {
		return Restore{set: shell.Text(consumerGroupsTool + " --reset-offsets")}
	}
	var sorted []plan.PlannedOffset
	for partition, offset := range offsets {
		sorted = append(sorted, plan.PlannedOffset{PartitionKey: partition, Target: offset})
	}
	slices.SortFunc(sorted, func(a, b plan.PlannedOffset) int { return a.Compare(b.PartitionKey) })
	commands := setCommands(group, sorted)
	return Restore{commands[0].Line(), commands[1].Line()}
}

// Steps returns the commands with their notes.
func (r Restore) Steps() Steps {
	switch {
	case r.set.IsEmpty():
		return nil
	case r.write.IsEmpty():
		return Steps{{Command: r.set}}
	}
	return Steps{
		{Command: r.write, Before: Note{Text: "Write the offsets to a file."}},
		{
			Command:    r.set,
			Before:     Note{Text: "Unless it has read any of these partitions since, stop the group and set its offsets. " + useExecute},
			Afterwards: []Note{{Text: "Wait a minute, and only then start the group."}},
		},
	}
}

// block returns commands for a person to paste. Each begins on a line of its own, and a long one continues on further lines.
func block(commands []Command) shell.Line {
	var lines []shell.Line
	for _, words := range commands {
		var parts []shell.Line
		first, width := 0, 0
		for i, word := range words {
			length := len(word.String())
			if i > first && width+length > blockWidth {
				parts = append(parts, words[first:i].Line())
				first, width = i, len(indent)
			}
			width += length + 1
		}
		lines = append(lines, shell.Join(append(parts, words[first:].Line()), " \\\n"+indent))
	}
	return shell.Join(lines, "\n")
}

const consumerGroupsTool = "kafka-consumer-groups.sh"
