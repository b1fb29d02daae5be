package advice

import (
	"regexp"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// The names in this file are kept for programs that use them. The exporter uses package topicconfig directly.

// Keeps is the longest retention that any broker applies to a topic; negative is unlimited.
type Keeps struct {
	Age       model.Millis
	Size      model.Bytes
	localTied bool
}

// KeepsOf returns the topic's longest retention. ok is false if no broker returned its config.
func KeepsOf(t model.Topic) (k Keeps, ok bool) {
	longest, ok := topicconfig.LongestOf(t)
	return Keeps{longest.Age, longest.Size, topicconfig.LocalRetentionBlocksChange(t)}, ok
}

// Rollback returns one command that sets some of retention.ms and retention.bytes, given as name=value, and removes others.
func (k Keeps) Rollback(topic string, set, deleted []string) string {
	return topicconfig.Change{Topic: topic, Set: parseEntries(strings.Join(set, ",")), Delete: deleted, ResetLocalRetention: k.localTied}.Shell()
}

// Room is a config change that raises a topic's retention limits.
type Room struct {
	Command string                    // the command that applies it
	Age     model.Maybe[model.Millis] // the new retention.ms; unknown if unchanged
	Size    model.Maybe[model.Bytes]  // the new retention.bytes; unknown if unchanged
}

// MoreTime suggests higher retention limits to postpone a loss, disk space permitting. ok is false if the topic has no
// limit. Each limit becomes a round value of at least three times the limit, or the lag if used, the ratio of lag to
// limit, exceeds 1. No suggestion is lower than keeps.
func MoreTime(topic string, age model.Maybe[model.Millis], size model.Maybe[model.Bytes], used model.Maybe[float64], keeps Keeps) (r Room, ok bool) {
	present := topicconfig.Limits{Age: age.Or(topicconfig.Unlimited), Size: size.Or(topicconfig.Unlimited)}
	raised := present.Raised(used.Or(0), topicconfig.Limits{Age: keeps.Age, Size: keeps.Size})
	if raised == (topicconfig.Limits{}) {
		return Room{}, false
	}
	change := topicconfig.Change{Topic: topic, Set: raised.Entries(), ResetLocalRetention: keeps.localTied}
	return Room{change.Shell(), model.MaybeOf(raised.Age, raised.Age != 0), model.MaybeOf(raised.Size, raised.Size != 0)}, true
}

// KeepTombstones returns the command that keeps a compacted topic's future tombstones for longer. It does nothing for
// those that compaction has already seen.
func KeepTombstones(topic string, deleteRetention model.Millis) string {
	return topicconfig.Set(topic, topicconfig.Number("delete.retention.ms", topicconfig.AgeFor(deleteRetention))).Shell
}

// StrimziNote introduces the Strimzi form of a command.
const StrimziNote = "Strimzi and Terraform undo a direct change, so make it where the topic is defined. With Strimzi:"

var (
	configCommand = regexp.MustCompile(`^` + regexp.QuoteMeta(topicconfig.AlterTopic) +
		`'?([\w.-]+)'?(?: --add-config '([^']+)')?(?: --delete-config ([\w.,]+))?( (?:#|&&) .*|(?:\n.*)+)?$`)
	configEntry = regexp.MustCompile(`([\w.]+)=(?:\[([^\]]*)\]|([^,]*))`)
)

// StrimziPatch returns a suggested command as a patch of the topic's KafkaTopic resource, with the same comment
// or further commands. It returns "" for a command that changes no topic config.
func StrimziPatch(command string) string {
	m := configCommand.FindStringSubmatch(command)
	if m == nil {
		return ""
	}
	deleted := strings.FieldsFunc(m[3], func(r rune) bool { return r == ',' })
	patch := topicconfig.Change{Topic: m[1], Set: parseEntries(m[2]), Delete: deleted}.Command().Strimzi
	if patch == "" {
		return ""
	}
	return patch + m[4]
}

func parseEntries(text string) (entries []topicconfig.Entry) {
	for _, m := range configEntry.FindAllStringSubmatch(text, -1) {
		entries = append(entries, topicconfig.Entry{Name: m[1], Value: m[2] + m[3]})
	}
	return entries
}
