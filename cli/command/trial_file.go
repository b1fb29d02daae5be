package command

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/query"
)

const wantTrials = `want topics with their configs, such as "orders: {retention.ms: 7d}", or Strimzi KafkaTopic resources`

// ReadTrialFile reads YAML or JSON documents that map topics to configs, or are Strimzi KafkaTopic
// resources. It returns the trials sorted by topic, and a note on each thing that it skipped, even
// if that leaves no trial.
func ReadTrialFile(path string) (trials []Trial, notes []string, err error) {
	data, err := input.ReadFile(path, input.MaxSettings)
	if err != nil {
		return nil, nil, fmt.Errorf("read proposed configs: %w", err)
	}
	f := trialFile{lines: map[string]int{}}
	documents, err := input.YAML(data)
	if err == nil {
		err = f.addDocuments(documents)
	}
	if err == nil && len(f.trials) == 0 {
		err = errors.New("the file lists no topic with a config to evaluate; " + wantTrials)
	}
	if err != nil {
		return nil, f.notes, fmt.Errorf("read proposed configs from %s: %w", path, err)
	}
	slices.SortFunc(f.trials, func(a, b Trial) int { return cmp.Compare(a.Topic, b.Topic) })
	return f.trials, f.notes, nil
}

// trialFile collects the content of a file's documents.
type trialFile struct {
	trials []Trial
	notes  []string
	lines  map[string]int // where each topic is defined
}

func (f *trialFile) addDocuments(documents []*yaml.Node) error {
	for _, document := range documents {
		if err := f.addDocument(document); err != nil {
			return err
		}
	}
	return nil
}

func (f *trialFile) addDocument(root *yaml.Node) error {
	if root.Kind != yaml.MappingNode {
		return fmt.Errorf("line %d: %s", root.Line, wantTrials)
	}
	fields, err := input.Fields(root)
	if err != nil {
		return err
	}
	r := resource{root: root}
	switch kind := r.text("kind"); kind {
	case "": // also for a topic named "kind", which holds a mapping
		for _, topic := range fields {
			if topic.Value.Kind != yaml.MappingNode || len(topic.Value.Content) == 0 {
				return topic.Wrap(errors.New(wantTrials))
			}
			if err := f.addTopic(topic); err != nil {
				return err
			}
		}
	case "List", "KafkaTopicList":
		return f.addDocuments(input.Items(r.node("items")))
	case "KafkaTopic":
		topic := input.Field{Key: cmp.Or(r.text("spec", "topicName"), r.text("metadata", "name")), Line: root.Line, Value: r.node("spec", "config")}
		if r.err != nil {
			return r.err
		}
		return f.addTopic(topic)
	default:
		f.notes = append(f.notes, fmt.Sprintf("line %d: skipped a resource of kind %s", root.Line, input.Name(kind)))
	}
	return nil
}

func (f *trialFile) addTopic(topic input.Field) error {
	if topic.Key == "" {
		return fmt.Errorf("line %d: the topic has no name; a KafkaTopic needs metadata.name or spec.topicName", topic.Line)
	}
	if first, repeated := f.lines[topic.Key]; repeated {
		return topic.Wrap(fmt.Errorf("already defined on line %d; want each topic once", first))
	}
	f.lines[topic.Key] = topic.Line
	configs, err := input.Fields(topic.Value)
	if err != nil {
		return err
	}
	slices.SortFunc(configs, func(a, b input.Field) int { return cmp.Compare(a.Key, b.Key) })
	trial, name := Trial{Topic: topic.Key}, input.Name(topic.Key)
	var skipped []string
	for _, config := range configs {
		if isOtherTopicConfig(config.Key) {
			skipped = append(skipped, input.Name(config.Key))
			continue
		}
		change, err := changeOf(config)
		if err != nil {
			return fmt.Errorf("line %d: topic %s: %w", config.Line, name, err)
		}
		trial.Changes = append(trial.Changes, change)
	}
	if len(skipped) > 0 {
		f.notes = append(f.notes, fmt.Sprintf("topic %s: skipped %s, which whatif does not evaluate", name, strings.Join(skipped, ", ")))
	}
	if len(trial.Changes) == 0 {
		f.notes = append(f.notes, fmt.Sprintf("topic %s: skipped, since it has no config to evaluate", name))
		return nil
	}
	f.trials = append(f.trials, trial)
	return nil
}

func changeOf(config input.Field) (advice.Change, error) {
	if config.Key == "cleanup.policy" && input.IsNull(config.Value) { // usually an oversight, which would turn retention off
		return advice.Change{}, errors.New("cleanup.policy: the value is empty; want delete, compact, [compact,delete], or [] for no cleanup")
	}
	var items []string
	for _, item := range input.Items(config.Value) {
		text, err := input.Scalar(item)
		if err != nil {
			return advice.Change{}, fmt.Errorf(`%s: %w, as in "retention.ms: 7d"`, input.Name(config.Key), err)
		}
		items = append(items, text)
	}
	value := strings.Join(items, ",")
	if config.Value.Kind == yaml.SequenceNode {
		value = "[" + value + "]"
	}
	return query.NewChange(config.Key, value)
}

// resource looks up the fields of a Kubernetes resource and keeps the first error.
type resource struct {
	root *yaml.Node
	err  error
}

// node returns the value at a path of keys, or null.
func (r *resource) node(path ...string) *yaml.Node {
	n := r.root
	for _, key := range path {
		fields, err := input.Fields(n)
		r.err = cmp.Or(r.err, err)
		i := slices.IndexFunc(fields, func(f input.Field) bool { return f.Key == key })
		if i < 0 {
			return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}
		}
		n = fields[i].Value
	}
	return n
}

// text returns the scalar at a path of keys, or "".
func (r *resource) text(path ...string) string {
	if n := r.node(path...); !input.IsNull(n) {
		return n.Value
	}
	return ""
}

// otherConfigPrefixes covers the topic configs of Kafka (TopicConfig) and its vendors that whatif does
// not evaluate. Any other name is an error, since it may be a misspelled retention limit. So is
// remote.log.delete.on.disable, which deletes records.
var otherConfigPrefixes = []string{
	"compression.", "delete.retention.ms", "flush.", "follower.", "index.", "leader.", "local.retention.", "max.", "message.", "min.",
	"preallocate", "remote.copy.", "remote.log.copy.", "remote.storage.", "segment.index.bytes", "segment.jitter.ms", "unclean.",
	"confluent.", "redpanda.", "retention.local.", "warpstream.", "write.caching",
	"partitions", "replicas", "replication", // not configs, but often listed with them
}

func isOtherTopicConfig(name string) bool {
	return slices.ContainsFunc(otherConfigPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}
