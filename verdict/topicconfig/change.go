package topicconfig

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
)

// Entry is the name and value of one topic config. If the value is a list, its items are separated by commas.
type Entry struct{ Name, Value string }

// Number returns a config entry with an integer value.
func Number[T ~int64](name string, value T) Entry {
	return Entry{name, strconv.FormatInt(int64(value), 10)}
}

// Change is a config change that is suggested to an operator.
type Change struct {
	Topic  string
	Set    []Entry
	Delete []string
	// ResetLocalRetention also sets local.retention.ms and local.retention.bytes to -2, so that they follow
	// retention.ms and retention.bytes. Some tiered topics reject a new retention otherwise; see
	// [LocalRetentionBlocksChange].
	ResetLocalRetention bool
}

// Set returns the command that sets some configs of a topic.
func Set(topic string, entries ...Entry) Command { return Change{Topic: topic, Set: entries}.Command() }

// LimitsChange returns the change that sets retention limits of a topic. If the brokers would reject the new limits
// because of local.retention.*, it also makes local.retention.* follow retention.*.
func LimitsChange(name string, topic model.Topic, entries ...Entry) Change {
	return Change{Topic: name, Set: entries, ResetLocalRetention: LocalRetentionBlocksChange(topic)}
}

// SetLimits returns the command for a [LimitsChange].
func SetLimits(name string, topic model.Topic, entries ...Entry) Command {
	return LimitsChange(name, topic, entries...).Command()
}

// LocalRetentionBlocksChange reports whether a tiered topic has its own value for local.retention.* while
// remote.log.copy.disable is on. Brokers then reject a retention.* that differs from local.retention.*, in Kafka's
// LogConfig.validateRetentionConfigsWhenRemoteCopyDisabled.
func LocalRetentionBlocksChange(t model.Topic) bool {
	for _, read := range t.Settings {
		settings, _ := read.Get()
		// SameAsTotal is Kafka's -2, which makes local.retention.* follow retention.*.
		hasLocalLimit := settings.LocalRetentionMs != model.SameAsTotal || settings.LocalRetentionBytes != model.SameAsTotal
		if settings.Tiered && settings.RemoteCopyDisabled && hasLocalLimit {
			return true
		}
	}
	return false
}

// Command is a shell command for an operator. The zero value means that there is no command.
type Command struct {
	Shell shell.Line
	// Strimzi is a kubectl command that makes the same change as Shell through the topic's KafkaTopic resource. It is
	// empty unless the command changes a topic config.
	Strimzi string
	// Comment says what to know before running either command, such as the records that it deletes. It may be empty.
	Comment string
	// ChangesLimit is set if the command sets or deletes retention.ms or retention.bytes.
	ChangesLimit bool
}

// StrimziNote introduces the Strimzi form of a command.
const StrimziNote = "Strimzi and Terraform undo a direct change, so make it where the topic is defined, which is in Git under Argo CD or Flux. With Strimzi:"

// Remark returns a fix that is only advice, as a comment for the shell.
func Remark(text string) Command { return Command{Shell: shell.Text("# " + text)} }

// Flag returns a fix that is a flag of the exporter.
func Flag(flag, comment string) Command { return Command{Shell: shell.Text(flag), Comment: comment} }

// Commented returns the command with a comment.
func (c Command) Commented(comment string) Command {
	c.Comment = comment
	return c
}

// ShellLine returns Shell for a person to read, with Comment as a shell comment after it.
func (c Command) ShellLine(login shell.Login) string {
	return withComment(c.Shell.For(login), c.Comment)
}

// StrimziLine returns Strimzi in the form of ShellLine, or "" if there is none.
func (c Command) StrimziLine() string { return withComment(c.Strimzi, c.Comment) }

func withComment(command, comment string) string {
	if command == "" || comment == "" {
		return command
	}
	return command + " # " + comment
}

// AlterTopic is the start of every kafka-configs.sh command that changes a topic. The topic's name comes next.
var AlterTopic = shell.Tool("kafka-configs.sh").Add(" --alter --entity-type topics --entity-name ")

// Command returns the change as a kafka-configs.sh command and as a kubectl command for Strimzi.
func (c Change) Command() Command {
	changesLimit := slices.ContainsFunc(c.Set, func(e Entry) bool { return Key(e.Name).IsLimit() }) ||
		slices.ContainsFunc(c.Delete, func(name string) bool { return Key(name).IsLimit() })
	return Command{Shell: c.Shell(), Strimzi: c.strimziPatch(), ChangesLimit: changesLimit}
}

// entries returns all that the change sets.
func (c Change) entries() []Entry {
	if !c.ResetLocalRetention {
		return c.Set
	}
	// SameAsTotal is Kafka's -2, which makes local.retention.* follow retention.*.
	return append(slices.Clip(c.Set),
		Number("local.retention.ms", int64(model.SameAsTotal)),
		Number("local.retention.bytes", int64(model.SameAsTotal)))
}

// Shell returns the kafka-configs.sh command for the change.
func (c Change) Shell() shell.Line {
	command := human.ShellWord(c.Topic)
	if entries := c.entries(); len(entries) > 0 {
		settings := make([]string, len(entries))
		for i, e := range entries {
			if strings.Contains(e.Value, ",") {
				e.Value = "[" + e.Value + "]" // kafka-configs.sh needs brackets around a list.
			}
			settings[i] = e.Name + "=" + e.Value
		}
		command += " --add-config '" + strings.Join(settings, ",") + "'"
	}
	if len(c.Delete) > 0 {
		command += " --delete-config " + strings.Join(c.Delete, ",")
	}
	return AlterTopic.Add(command)
}

// topicCharacters are those that Kafka allows in the name of a topic.
const topicCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

// strimziPatch returns the kubectl command that makes the change in the topic's KafkaTopic resource. It returns "" if
// the change is empty, or if the topic's name has characters that would need quoting.
func (c Change) strimziPatch() string {
	// Values are written as JSON strings, so that no tool rounds a large number or gives it an exponent. In a merge
	// patch, null removes a key.
	fields := make([]string, 0, len(c.Set)+len(c.Delete))
	for _, e := range c.entries() {
		fields = append(fields, `"`+e.Name+`":`+strconv.Quote(e.Value))
	}
	for _, name := range c.Delete {
		fields = append(fields, `"`+name+`":null`)
	}
	isValidTopic := c.Topic != "" && strings.TrimLeft(c.Topic, topicCharacters) == ""
	if len(fields) == 0 || !isValidTopic {
		return ""
	}
	slices.Sort(fields)
	// The command finds the resource by its status.topicName. The resource's own name can differ from the topic's, and
	// must differ if the topic's name has capitals or underscores.
	return `kubectl patch kafkatopic "$(kubectl get kafkatopic -o jsonpath='{.items[?(@.status.topicName=="` + c.Topic + `")].metadata.name}')"` +
		` --type merge -p '{"spec":{"config":{` + strings.Join(fields, ",") + `}}}'`
}

// LocalConflicts says why the brokers would reject new limits for a tiered topic, as Kafka's LogConfig.validate does. A local limit
// must not exceed the total one, and must equal it while copying is disabled.
func LocalConflicts(s model.Settings, limits Limits) (clauses []string) {
	local := Limits{s.LocalRetentionMs, s.LocalRetentionBytes}
	for _, k := range Keys() {
		total, own := limits.Get(k), local.Get(k)
		isChanged := k.Normalize(total) != k.Normalize(LimitsOf(s).Get(k))
		differs := s.Tiered && isChanged && own != int64(model.SameAsTotal) && own != total
		if differs && (s.RemoteCopyDisabled || k.KeepsLess(total, own)) {
			clauses = append(clauses, fmt.Sprintf("brokers reject %s=%d while local.%s is %d", k, total, k, own))
		}
	}
	return clauses
}
