package verdict

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strconv"
	"strings"
	"unicode"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
	"kafka-retention-exporter/internal/fold"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// retentionRaises suggests one retention for each topic, so that one alert's command does not undo another's.
type retentionRaises struct {
	*evaluation
	byTopic  map[string]topicNeed // built at the first use
	commands map[string]string
}

// topicNeed is a topic's shortest limits, and the used ratio to cover, in terms of the default threshold.
type topicNeed struct {
	age  model.Maybe[model.Millis]
	size model.Maybe[model.Bytes]
	used float64
}

// command returns "" if the topic has no known limit.
func (r *retentionRaises) command(topic string) string {
	if r.byTopic == nil {
		r.collect()
	}
	command, done := r.commands[topic]
	if !done {
		need := r.byTopic[topic]
		keeps, _ := advice.KeepsOf(r.snapshot.Topics[topic])
		room, _ := advice.MoreTime(topic, need.age, need.size, model.Known(need.used), keeps)
		command, r.commands[topic] = room.Command, room.Command
	}
	return command
}

func (r *retentionRaises) collect() {
	r.byTopic, r.commands = map[string]topicNeed{}, map[string]string{}
	lowest := r.settings.LowestUsed()
	for _, f := range r.report.All() {
		need, seen := r.byTopic[f.Key.Topic]
		if !seen {
			need.used = 1
		}
		need.age, need.size = fold.Min(need.age, f.Inputs.RetentionMs), fold.Min(need.size, f.Inputs.RetentionBytes)
		if used := f.Used.Or(0); statusOf(f).Expected() {
			need.used = max(need.used, used)
			if lowest < threshold.WarnUsed && used > usedMargin*lowest {
				need.used = max(need.used, used*threshold.WarnUsed/r.settings.For(f.Key.Group, f.Key.Topic).Used)
			}
		}
		r.byTopic[f.Key.Topic] = need
	}
}

// canRewind reports whether a group can still read records that it skipped.
func canRewind(r predictor.LossRecord) bool { return r.Readable.Len() > 0 && !r.Rewound }

// RewindCommand returns a dry run that moves a group back to the records that it skipped, on all topics. It is empty
// if none can be read, or if Kafka does not store the offsets. Records of other groups are ignored.
func RewindCommand(group string, records []predictor.LossRecord) string {
	offsets := map[model.PartitionKey]model.Offset{}
	for _, r := range records {
		if r.Group != group || !canRewind(r) || r.External {
			continue
		}
		// The tool moves an offset below the log start up to it, so the command stays valid as retention goes on.
		partition := r.Key().PartitionKey
		if old, seen := offsets[partition]; !seen || r.Skipped.From < old {
			offsets[partition] = r.Skipped.From
		}
	}
	return ResetCommand(group, offsets)
}

// restoreCommand returns a dry run that commits all expired offsets of the group again.
func (s *subject) restoreCommand() string {
	offsets := map[model.PartitionKey]model.Offset{}
	r := s.report
	for i := sort.Search(r.Len(), func(i int) bool { return r.Key(i).Group >= s.group }); i < r.Len() && r.Key(i).Group == s.group; i++ {
		f := r.Pair(i)
		if offset, ok := f.ExpiredOffset.Get(); ok && !statusOf(&f).Retired() {
			offsets[f.Key.PartitionKey] = offset
		}
	}
	return ResetCommand(s.group, offsets)
}

func groupsTool(group string) string {
	return `kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group ` + human.ShellQuote(group)
}

// ResetCommand returns a dry run that sets a group's offsets, or "" for none.
func ResetCommand(group string, offsets map[model.PartitionKey]model.Offset) string {
	partitions := slices.SortedFunc(maps.Keys(offsets), model.PartitionKey.Compare)
	switch len(partitions) {
	case 0:
		return ""
	case 1:
		p := partitions[0]
		return fmt.Sprintf("%s --topic %s:%d --reset-offsets --to-offset %d --dry-run", groupsTool(group), human.ShellWord(p.Topic), p.Partition, offsets[p])
	}
	rows := make([]string, len(partitions))
	for i, p := range partitions {
		rows[i] = fmt.Sprintf("%s,%d,%d", human.ShellWord(p.Topic), p.Partition, offsets[p])
	}
	return `printf '%s\n' ` + strings.Join(rows, " ") + " >reset.csv && " + groupsTool(group) + " --reset-offsets --from-file reset.csv --dry-run"
}

// resumeCommand returns a dry run that moves some partitions to the log start. It would rewind any other.
func resumeCommand(group, topic string, partitions []int32) string {
	numbers := make([]string, len(partitions))
	for i, p := range partitions {
		numbers[i] = strconv.Itoa(int(p))
	}
	return groupsTool(group) + " --topic " + human.ShellWord(topic) + ":" + strings.Join(numbers, ",") + " --reset-offsets --to-earliest --dry-run"
}

func saveOffsetsCommand(group string) string {
	return groupsTool(group) + " --all-topics --reset-offsets --to-current --dry-run --export >" + human.ShellQuote(fileName(group)+"-offsets.csv")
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
