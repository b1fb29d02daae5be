package topicfile

import (
	"errors"
	"fmt"
	"strings"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/internal/input"
)

// readDocument reads a Kubernetes resource, which has a kind, or else the short file, which maps topics to configs.
// A config that the short file omits keeps its value.
func (r *reader) readDocument(root *yaml.Node) error {
	if root.Kind != yaml.MappingNode {
		return fmt.Errorf("line %d: %s", root.Line, wantFormats)
	}
	fields, err := input.Fields(root)
	if err != nil {
		return err
	}
	for _, field := range fields {
		if field.Key == "kind" && field.Value.Value != "" { // A topic with that name holds a mapping, which has no text.
			return r.readResource(field.Value.Value, root)
		}
	}
	for _, topic := range fields {
		if topic.Value.Kind != yaml.MappingNode || len(topic.Value.Content) == 0 {
			return topic.Wrap(errors.New(wantFormats))
		}
		if err := r.readTopic(topic, map[string]string{}); err != nil {
			return err
		}
	}
	return nil
}

// readTopic adds a topic's mapping to configs, and proposes the result.
func (r *reader) readTopic(topic input.Field, configs map[string]string) error {
	fields, err := input.Fields(topic.Value)
	if err != nil {
		return err
	}
	for _, config := range fields {
		if configs[config.Key], err = valueOf(config); err != nil && !isOtherConfig(config.Key, "") {
			return fmt.Errorf("line %d: topic %s: %s: %w", config.Line, input.Name(topic.Key), input.Name(config.Key), err)
		}
	}
	if err := r.propose(whatif.Proposal{Topic: topic.Key}, configs, fmt.Sprintf("on line %d", topic.Line)); err != nil {
		return fmt.Errorf("line %d: %w", topic.Line, err)
	}
	return nil
}

func valueOf(config input.Field) (string, error) {
	if config.Key == "cleanup.policy" && input.IsNull(config.Value) { // usually an oversight, which would turn retention off
		return "", errors.New("the value is empty; want delete, compact, [compact,delete], or [] for no cleanup")
	}
	var items []string
	for _, item := range input.Items(config.Value) {
		text, err := input.Scalar(item)
		if err != nil {
			return "", fmt.Errorf(`%w, as in "retention.ms: 7d"`, err)
		}
		items = append(items, text)
	}
	if config.Value.Kind == yaml.SequenceNode {
		return "[" + strings.Join(items, ",") + "]", nil
	}
	return strings.Join(items, ","), nil
}
