package topicfile

import (
	"encoding/json/v2"
	"errors"
	"fmt"
	"strings"

	"kafka-retention-exporter/advice"
)

// topicType says where a provider's resource keeps a topic, and what an update does with a config that it omits.
type topicType struct {
	name, configs, cluster string // paths of attributes
	dot                    string // what the names of configs have for a dot
	omitted                string // the new value of a config that only the old state has
	resetsAll              bool   // An update also removes the overrides that the resource never had.
}

var topicTypes = map[string]topicType{
	"kafka_topic":           {name: "name", configs: "config", dot: ".", omitted: advice.Default, resetsAll: true},
	"confluent_kafka_topic": {name: "topic_name", configs: "config", cluster: "kafka_cluster.id", dot: ".", omitted: advice.Default},
	"aiven_kafka_topic":     {name: "topic_name", configs: "config", cluster: "service_name", dot: "_", omitted: advice.PerhapsDefault},
	"aws_msk_topic":         {name: "name", configs: "configs", cluster: "cluster_arn", dot: ".", omitted: advice.PerhapsDefault},
}

// topicState is a resource before or after a change.
type topicState struct {
	topic, cluster string
	configs        map[string]string
}

func (t topicType) stateOf(attributes any) (topicState, error) {
	s := topicState{configs: map[string]string{}}
	s.topic, _ = at(attributes, t.name).(string)
	if cluster, _ := at(attributes, t.cluster).(string); cluster != "" {
		s.cluster = fmt.Sprint(at(attributes, "project"), "/", cluster) // The name of an Aiven service is unique only in its project.
	}
	value := at(attributes, t.configs)
	configs, isValid := value.(map[string]any)
	if text, isText := value.(string); isText {
		isValid = text == "" || json.Unmarshal([]byte(text), &configs, exactNumbers) == nil
	}
	if !isValid && value != nil {
		return s, errors.New(t.configs + " does not hold a map of topic configs")
	}
	for key, value := range configs {
		if isUnset := value == nil || value == "" && t.dot == "_"; !isUnset {
			s.configs[strings.ReplaceAll(key, t.dot, ".")] = fmt.Sprint(value)
		}
	}
	return s, nil
}

// unknownIn returns an attribute or an evaluated config that after_unknown lists, or "".
func (t topicType) unknownIn(afterUnknown any) string {
	for _, attribute := range []string{t.name, t.configs} {
		if at(afterUnknown, attribute) == true {
			return attribute
		}
	}
	configs, _ := at(afterUnknown, t.configs).(map[string]any)
	for _, name := range advice.ChangeNames() {
		if configs[strings.ReplaceAll(name, ".", t.dot)] == true {
			return name
		}
	}
	return ""
}

// configsOf returns the evaluated configs that an update sets or removes, and the others that it changes.
func (t topicType) configsOf(before, after topicState) map[string]string {
	configs := map[string]string{}
	for _, name := range advice.ChangeNames() {
		if _, wasSet := before.configs[name]; wasSet || t.resetsAll {
			configs[name] = t.omitted
		}
	}
	for name, value := range after.configs {
		if isEvaluated(name) || value != before.configs[name] {
			configs[name] = value
		}
	}
	return configs
}

// at returns the attribute at a path with dots, or nil. A block is a list of one object, and stands for that object.
func at(value any, path string) any {
	for key := range strings.SplitSeq(path, ".") {
		object, _ := value.(map[string]any)
		value = object[key]
		if block, isList := value.([]any); isList && len(block) == 0 {
			value = nil
		} else if isList && len(block) == 1 {
			value = block[0]
		}
	}
	return value
}
