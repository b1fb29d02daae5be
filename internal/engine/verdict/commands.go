package verdict

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// CanRewind reports whether a group has skipped records that are still in the log, and has not moved back to them yet.
func CanRewind(r predictor.LossRecord) bool { return r.Readable.Len() > 0 && !r.Rewound }

// RewindSteps returns a dry run that moves a group back to the first record that it skipped on each partition, on all
// topics. It ignores the losses of other groups, skipped records that cannot be read any more, and offsets that are
// stored outside Kafka. It returns nil if that leaves nothing to rewind.
func RewindSteps(group string, records []predictor.LossRecord) Steps {
	return reset{}.withSkips(group, records).steps(group)
}

// consumerGroupsCommand returns the start of a kafka-consumer-groups.sh command for a group.
func consumerGroupsCommand(group string) string {
	return `kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group ` + human.ShellQuote(group)
}

// previewNote asks for a wait, so that a poll sees the reset. Otherwise, a consumer that reads its whole backlog at once
// would look as if it had skipped it.
const previewNote = "This previews the reset. Stop the group, repeat it with --execute in place of --dry-run, and wait a minute."

// ResetSteps returns a dry run that sets a group's committed offsets, or nil if offsets is empty. For several
// partitions, a first step writes the offsets to a file.
func ResetSteps(group string, offsets map[model.PartitionKey]model.Offset) Steps {
	partitions := slices.SortedFunc(maps.Keys(offsets), model.PartitionKey.Compare)
	switch len(partitions) {
	case 0:
		return nil
	case 1:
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

func partitionStrings(partitions []int32) []string {
	numbers := make([]string, len(partitions))
	for i, p := range partitions {
		numbers[i] = strconv.Itoa(int(p))
	}
	return numbers
}

// saveOffsetsCommand returns a command that saves the group's committed offsets in a file for --reset-offsets
// --from-file. kafka-consumer-groups.sh refuses to export the offsets of a group with members, so for such a group the
// command takes them from the output of --describe.
func (s *subject) saveOffsetsCommand() string {
	file := human.ShellQuote(fileName(s.group) + "-offsets.csv")
	if !s.snapshot.Groups[s.group].HasMembers() {
		return consumerGroupsCommand(s.group) + " --all-topics --reset-offsets --to-current --dry-run --export >" + file
	}
	// A row of --describe begins with the group's name, which may have spaces. The topic, partition and offset follow.
	topicColumn := len(strings.Fields(s.group)) + 1
	filter := fmt.Sprintf(`awk -v OFS=, '$%[3]d ~ /^[0-9]+$/ {print $%[1]d, $%[2]d, $%[3]d; n++} END {exit !n}'`,
		topicColumn, topicColumn+1, topicColumn+2)
	return consumerGroupsCommand(s.group) + " --describe | " + filter + " >" + file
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
