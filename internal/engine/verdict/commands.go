package verdict

import (
	"fmt"
	"maps"
	"slices"
	"sort"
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
	offsets := map[model.PartitionKey]model.Offset{}
	for _, r := range records {
		if r.Group != group || !CanRewind(r) || r.External {
			continue
		}
		// kafka-consumer-groups.sh treats an offset below the log start as the log start, so the command stays valid
		// while retention deletes more.
		partition := r.Key().PartitionKey
		if old, seen := offsets[partition]; !seen || r.Skipped.From < old {
			offsets[partition] = r.Skipped.From
		}
	}
	return ResetSteps(group, offsets)
}

// restoreSteps returns the shell commands for a dry run that commits the group's expired offsets again. It leaves out
// retired offsets, which are those of an abandoned group or on a topic that the group has left.
func (s *subject) restoreSteps() Steps {
	offsets := map[model.PartitionKey]model.Offset{}
	report := s.report
	// The report is sorted by group, so the group's pairs on all topics follow each other.
	first := sort.Search(report.Len(), func(i int) bool { return report.Key(i).Group >= s.group })
	for i := first; i < report.Len() && report.Key(i).Group == s.group; i++ {
		f := report.Pair(i)
		if offset, ok := f.ExpiredOffset.Get(); ok && !StatusOf(&f).Retired() {
			offsets[f.Key.PartitionKey] = offset
		}
	}
	return ResetSteps(s.group, offsets)
}

// consumerGroupsCommand returns the start of a kafka-consumer-groups.sh command for a group.
func consumerGroupsCommand(group string) string {
	return `kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group ` + human.ShellQuote(group)
}

const previewNote = "This previews the reset. Stop the group, and repeat it with --execute in place of --dry-run."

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

// logStartSteps returns a dry run that moves a group to the log start on the given partitions. The command lists them,
// because a reset of the whole topic would also rewind the group on its other partitions.
func logStartSteps(group, topic string, partitions []int32) Steps {
	preview := consumerGroupsCommand(group) + " --topic " + human.ShellWord(topic) + ":" + strings.Join(partitionStrings(partitions), ",") + " --reset-offsets --to-earliest --dry-run"
	return Steps{{preview, previewNote}}
}

func partitionStrings(partitions []int32) []string {
	numbers := make([]string, len(partitions))
	for i, p := range partitions {
		numbers[i] = strconv.Itoa(int(p))
	}
	return numbers
}

// canReset reports whether kafka-consumer-groups.sh can reset the group's offset. It cannot for offsets that are stored
// outside Kafka, nor for share groups and streams groups, which have their own tools.
func canReset(f *predictor.Forecast) bool {
	kind := f.Inputs.GroupKind
	return kind != model.KindExternal && kind != model.KindShare && kind != model.KindStreams
}

// neverCommittedSteps returns a dry run that moves the group to its first unread record on each of the given
// partitions, on which it has no committed offset.
func (s *subject) neverCommittedSteps(partitions []int32) Steps {
	offsets := map[model.PartitionKey]model.Offset{}
	allAtLogStart := true
	for _, f := range s.pairs {
		unread, known := f.Unconsumed.Offsets.Get()
		if !known || !canReset(f) || !slices.Contains(partitions, f.Key.Partition) {
			continue
		}
		firstUnread := f.Inputs.End.Or(0) - unread
		offsets[f.Key.PartitionKey] = firstUnread
		if firstUnread > f.Inputs.LogStart.Or(0) {
			allAtLogStart = false
		}
	}
	if allAtLogStart && len(offsets) > 0 {
		// An alert's text should change rarely, and --to-earliest stays the same after each deletion, unlike offsets.
		return logStartSteps(s.group, s.topic, partitions)
	}
	return ResetSteps(s.group, offsets)
}

// uncommittedBacklog returns the partitions on which a group that must read the topic has unread records and has never
// committed. reset is a dry run that sets its offsets to the first of those records.
func (s *subject) uncommittedBacklog() (partitions []int32, reset Steps) {
	offsets := map[model.PartitionKey]model.Offset{}
	for _, f := range s.pairs {
		if hasUncommittedBacklog(f) && canReset(f) {
			partitions = append(partitions, f.Key.Partition)
			offsets[f.Key.PartitionKey] = f.FirstUnread.Or(0)
		}
	}
	return partitions, ResetSteps(s.group, offsets)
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
