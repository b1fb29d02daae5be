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

// CanRewind reports whether a group can still read records that it skipped.
func CanRewind(r predictor.LossRecord) bool { return r.Readable.Len() > 0 && !r.Rewound }

// RewindSteps returns a dry run that moves a group back to the records that it skipped, on all topics. It is empty
// if none can be read, or if Kafka does not store the offsets. Records of other groups are ignored.
func RewindSteps(group string, records []predictor.LossRecord) Steps {
	offsets := map[model.PartitionKey]model.Offset{}
	for _, r := range records {
		if r.Group != group || !CanRewind(r) || r.External {
			continue
		}
		// The tool moves an offset below the log start up to it, so the command stays valid as retention goes on.
		partition := r.Key().PartitionKey
		if old, seen := offsets[partition]; !seen || r.Skipped.From < old {
			offsets[partition] = r.Skipped.From
		}
	}
	return ResetSteps(group, offsets)
}

// restoreSteps returns a dry run that commits all expired offsets of the group again.
func (s *subject) restoreSteps() Steps {
	offsets := map[model.PartitionKey]model.Offset{}
	r := s.report
	for i := sort.Search(r.Len(), func(i int) bool { return r.Key(i).Group >= s.group }); i < r.Len() && r.Key(i).Group == s.group; i++ {
		f := r.Pair(i)
		if offset, ok := f.ExpiredOffset.Get(); ok && !StatusOf(&f).Retired() {
			offsets[f.Key.PartitionKey] = offset
		}
	}
	return ResetSteps(s.group, offsets)
}

func groupsTool(group string) string {
	return `kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group ` + human.ShellQuote(group)
}

const previewNote = "This previews the reset. Stop the group, and repeat it with --execute in place of --dry-run."

// ResetSteps returns a dry run that sets a group's offsets, or nil for none.
func ResetSteps(group string, offsets map[model.PartitionKey]model.Offset) Steps {
	partitions := slices.SortedFunc(maps.Keys(offsets), model.PartitionKey.Compare)
	switch len(partitions) {
	case 0:
		return nil
	case 1:
		p := partitions[0]
		preview := fmt.Sprintf("%s --topic %s:%d --reset-offsets --to-offset %d --dry-run", groupsTool(group), human.ShellWord(p.Topic), p.Partition, offsets[p])
		return Steps{{preview, previewNote}}
	}
	rows := make([]string, len(partitions))
	for i, p := range partitions {
		rows[i] = fmt.Sprintf("%s,%d,%d", human.ShellWord(p.Topic), p.Partition, offsets[p])
	}
	return Steps{
		{`printf '%s\n' ` + strings.Join(rows, " ") + " >reset.csv", "This writes the offsets to a file."},
		{groupsTool(group) + " --reset-offsets --from-file reset.csv --dry-run", previewNote},
	}
}

// resumeSteps returns a dry run that moves some partitions to the log start. It would rewind any other.
func resumeSteps(group, topic string, partitions []int32) Steps {
	preview := groupsTool(group) + " --topic " + human.ShellWord(topic) + ":" + strings.Join(decimals(partitions), ",") + " --reset-offsets --to-earliest --dry-run"
	return Steps{{preview, previewNote}}
}

func decimals(partitions []int32) []string {
	numbers := make([]string, len(partitions))
	for i, p := range partitions {
		numbers[i] = strconv.Itoa(int(p))
	}
	return numbers
}

// canReset reports whether kafka-consumer-groups.sh can reset a pair's offset.
func canReset(f *predictor.Forecast) bool {
	kind := f.Inputs.GroupKind
	return kind != model.KindExternal && kind != model.KindShare && kind != model.KindStreams
}

// startSteps returns a dry run that moves the group to what it has left unread on partitions without a committed offset.
func (s *subject) startSteps(partitions []int32) Steps {
	offsets, allAtStart := map[model.PartitionKey]model.Offset{}, true
	for _, f := range s.pairs {
		unread, known := f.Unconsumed.Offsets.Get()
		if known && canReset(f) && slices.Contains(partitions, f.Key.Partition) {
			from := f.Inputs.End.Or(0) - unread
			offsets[f.Key.PartitionKey], allAtStart = from, allAtStart && from <= f.Inputs.LogStart.Or(0)
		}
	}
	if allAtStart && len(offsets) > 0 { // this form does not change with each deletion
		return resumeSteps(s.group, s.topic, partitions)
	}
	return ResetSteps(s.group, offsets)
}

// uncommittedBacklog returns the partitions on which a required group has unread records and no offset, and a dry run
// that moves it to those records.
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

// saveOffsetsCommand writes a file for --reset-offsets --from-file. The tool refuses to export the offsets of a group
// with members, so those are taken from its description.
func saveOffsetsCommand(group string, hasMembers bool) string {
	file := human.ShellQuote(fileName(group) + "-offsets.csv")
	if !hasMembers {
		return groupsTool(group) + " --all-topics --reset-offsets --to-current --dry-run --export >" + file
	}
	topic := len(strings.Fields(group)) + 1 // the column after the group's name
	columns := fmt.Sprintf(`awk -v OFS=, '$%[3]d ~ /^[0-9]+$/ {print $%[1]d, $%[2]d, $%[3]d; n++} END {exit !n}'`, topic, topic+1, topic+2)
	return groupsTool(group) + " --describe | " + columns + " >" + file
}

// fileName replaces what a group's name may hold and a file's should not.
func fileName(group string) string {
	return strings.Map(func(r rune) rune {
		if r < unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r)) || r == '-' || r == '.' {
			return r
		}
		return '_'
	}, group[:min(len(group), 100)])
}
