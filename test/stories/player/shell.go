package player

import (
	"bytes"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict/topicconfig"
)

// shellTools replaces each program by a function that prints a line with its name and its arguments, separated by tabs.
// The rows of a file take the place of its name.
const shellTools = `
exec 3>&1 >/dev/null
BOOTSTRAP=kafka:9092
record() {
	local previous word
	for word; do
		if [ "$previous" = --from-file ]; then word=$(<"$word") || exit; fi
		printf '%s\t' "${word//$'\n'/ }"
		previous=$word
	done >&3
	echo >&3
}
kafka-configs.sh() { record kafka-configs.sh "$@"; }
kafka-consumer-groups.sh() { record kafka-consumer-groups.sh "$@"; }
kafka-retention-exporter() { record kafka-retention-exporter "$@"; }
`

// Call is a program's name and its arguments.
type Call []string

// Has reports whether an option is among the arguments.
func (c Call) Has(option string) bool { return slices.Contains(c, option) }

// values returns the argument after each use of an option.
func (c Call) values(option string) (values []string) {
	for i := 1; i < len(c); i++ {
		if c[i-1] == option {
			values = append(values, c[i])
		}
	}
	return values
}

func (c Call) value(option string) string { return strings.Join(c.values(option), ",") }

// Paste runs commands in bash, in a folder, and returns the calls that they make.
func Paste(commands, folder string) (calls []Call, _ error) {
	var complaints bytes.Buffer
	bash := exec.Command("bash", "-s")
	bash.Dir, bash.Stdin, bash.Stderr = folder, strings.NewReader(shellTools+commands+"\n"), &complaints
	out, err := bash.Output()
	if err != nil || complaints.Len() > 0 {
		return nil, fmt.Errorf("bash cannot run %q: %s", commands, &complaints)
	}
	for line := range strings.Lines(string(out)) {
		calls = append(calls, strings.Split(strings.TrimSuffix(line, "\t\n"), "\t"))
	}
	return calls, nil
}

// AlterConfigs does what kafka-configs.sh --alter does.
func (s *Story) AlterConfigs(c Call) {
	for entry := range strings.SplitSeq(c.value("--add-config"), ",") {
		key, value, _ := strings.Cut(entry, "=")
		s.Set(s.Topic(c.value("--entity-name")), topicconfig.Key(key), sim.Override(int64(judges.Number(value))))
	}
}

// LowersLimit reports whether a call of kafka-configs.sh would lower a limit.
func (s *Story) LowersLimit(c Call) bool {
	config := s.Topic(c.value("--entity-name")).Config()
	for entry := range strings.SplitSeq(c.value("--add-config"), ",") {
		key, value, _ := strings.Cut(entry, "=")
		if config.Setting(config.Overrides, topicconfig.Key(key)).Value > int64(judges.Number(value)) {
			return true
		}
	}
	return false
}

// These are the refusals of kafka-consumer-groups.sh. It then changes no offset.
var (
	errGroupIsActive  = errors.New("the group has members")
	errNothingToShift = errors.New("a partition has no offset to shift")
)

// ResetOffsets does what kafka-consumer-groups.sh --reset-offsets does. It takes an offset outside the log for its nearer end.
func (s *Story) ResetOffsets(c Call) error {
	group := c.value("--group")
	if s.HasMembers(group) {
		return errGroupIsActive
	}
	targets, err := s.ResetTargets(c)
	if err != nil || !c.Has("--execute") {
		return err
	}
	for _, consumer := range s.ConsumersOf(group) {
		for i, p := range consumer.Topic.Partitions {
			if to, listed := targets[p.Key]; listed {
				s.SetOffset(consumer, i, min(max(to, p.Log.Start()), p.Log.End()))
			}
		}
	}
	return nil
}

// ResetTargets returns the offsets that a call of kafka-consumer-groups.sh asks for.
func (s *Story) ResetTargets(c Call) (map[model.PartitionKey]model.Offset, error) {
	targets := map[model.PartitionKey]model.Offset{}
	for row := range strings.FieldsSeq(c.value("--from-file")) {
		columns := strings.Split(row, ",")
		targets[model.PartitionKey{Topic: columns[0], Partition: int32(judges.Number(columns[1]))}] = model.Offset(judges.Number(columns[2]))
	}
	for _, consumer := range s.ConsumersOf(c.value("--group")) {
		for i, p := range consumer.Topic.Partitions {
			switch isInScope := c.names(p.Key) || c.Has("--all-topics") && consumer.HasOffset(i); {
			case !isInScope:
			case c.Has("--to-offset"):
				targets[p.Key] = model.Offset(judges.Number(c.value("--to-offset")))
			case c.Has("--to-earliest"):
				targets[p.Key] = p.Log.Start()
			case !consumer.HasOffset(i):
				return nil, errNothingToShift
			default:
				targets[p.Key] = consumer.CommittedOffset(i) + model.Offset(judges.Number(c.value("--shift-by")))
			}
		}
	}
	return targets, nil
}

// names reports whether an option --topic covers a partition.
func (c Call) names(key model.PartitionKey) bool {
	return slices.ContainsFunc(c.values("--topic"), func(scope string) bool {
		topic, partitions, isPart := strings.Cut(scope, ":")
		return topic == key.Topic && (!isPart || slices.Contains(strings.Split(partitions, ","), strconv.Itoa(int(key.Partition))))
	})
}

// ConsumersOf returns those of a group, one for each topic.
func (s *Story) ConsumersOf(group string) []*sim.Consumer {
	return slices.DeleteFunc(slices.Clone(s.Consumers), func(c *sim.Consumer) bool { return c.Group != group })
}
