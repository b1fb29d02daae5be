package topicconfig

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// Entry is one topic config. The items of a list value are separated by commas.
type Entry struct{ Name, Value string }

// Number returns an entry with an integer value.
func Number[T ~int64](name string, value T) Entry {
	return Entry{name, strconv.FormatInt(int64(value), 10)}
}

// Change is a config change that is suggested to an operator.
type Change struct {
	Topic  string
	Set    []Entry
	Delete []string
	// UntieLocal also makes local.retention.* follow retention.*; see [TiesLocal].
	UntieLocal bool
}

// Set returns the command that sets some configs of a topic.
func Set(topic string, entries ...Entry) Command { return Change{Topic: topic, Set: entries}.Command() }

// SetLimits is Set for retention limits. It adds what the topic's brokers require along with them.
func SetLimits(name string, topic model.Topic, entries ...Entry) Command {
	return Change{Topic: name, Set: entries, UntieLocal: TiesLocal(topic)}.Command()
}

// TiesLocal reports whether local.retention.* has a value while remote.log.copy.disable is on. Brokers then reject a
// retention.* that differs from it (LogConfig.validateRetentionConfigsWhenRemoteCopyDisabled).
func TiesLocal(t model.Topic) bool {
	for _, read := range t.Settings {
		s, _ := read.Get()
		if s.Tiered && s.RemoteCopyDisabled && (s.LocalRetentionMs != model.SameAsTotal || s.LocalRetentionBytes != model.SameAsTotal) {
			return true
		}
	}
	return false
}

// Command is a shell command for an operator. The zero value is none.
type Command struct {
	Shell string
	// Strimzi does the same through the topic's KafkaTopic resource. It is empty unless a topic config changes.
	Strimzi string
	// ChangesLimit is set if the command sets or deletes retention.ms or retention.bytes.
	ChangesLimit bool
}

// Commented returns the command with a shell comment after it.
func (c Command) Commented(comment string) Command {
	c.Shell += " # " + comment
	if c.Strimzi != "" {
		c.Strimzi += " # " + comment
	}
	return c
}

// AlterTopic begins the shell command of a Change. The topic's name follows it.
const AlterTopic = `kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name `

// Command writes the change for kafka-configs.sh and for Strimzi.
func (c Change) Command() Command {
	if c.UntieLocal {
		c.Set = append(slices.Clip(c.Set), Number("local.retention.ms", int64(model.SameAsTotal)), Number("local.retention.bytes", int64(model.SameAsTotal)))
	}
	changesLimit := slices.ContainsFunc(c.Set, func(e Entry) bool { return Key(e.Name).IsLimit() }) ||
		slices.ContainsFunc(c.Delete, func(name string) bool { return Key(name).IsLimit() })
	return Command{Shell: c.shell(), Strimzi: c.strimziPatch(), ChangesLimit: changesLimit}
}

func (c Change) shell() string {
	command := AlterTopic + human.ShellWord(c.Topic)
	if len(c.Set) > 0 {
		settings := make([]string, len(c.Set))
		for i, e := range c.Set {
			if strings.Contains(e.Value, ",") {
				e.Value = "[" + e.Value + "]"
			}
			settings[i] = e.Name + "=" + e.Value
		}
		command += " --add-config '" + strings.Join(settings, ",") + "'"
	}
	if len(c.Delete) > 0 {
		command += " --delete-config " + strings.Join(c.Delete, ",")
	}
	return command
}

var validTopic = regexp.MustCompile(`^[\w.-]+$`)

// strimziPatch returns "" for a topic name that it would have to quote.
func (c Change) strimziPatch() string {
	// Values are strings, which no tool on the way rounds or writes with an exponent. Null removes a key.
	fields := make([]string, 0, len(c.Set)+len(c.Delete))
	for _, e := range c.Set {
		fields = append(fields, `"`+e.Name+`":`+strconv.Quote(e.Value))
	}
	for _, name := range c.Delete {
		fields = append(fields, `"`+name+`":null`)
	}
	if len(fields) == 0 || !validTopic.MatchString(c.Topic) {
		return ""
	}
	slices.Sort(fields)
	// The resource's name need not be the topic's, and cannot be if that has capitals or underscores.
	return `kubectl patch kafkatopic "$(kubectl get kafkatopic -o jsonpath='{.items[?(@.status.topicName=="` + c.Topic + `")].metadata.name}')"` +
		` --type merge -p '{"spec":{"config":{` + strings.Join(fields, ",") + `}}}'`
}
