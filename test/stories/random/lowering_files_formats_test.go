package random

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/test/stories/player"
)

// This file writes a pull request in each format, and says what the tool of that format does with it. It shares nothing with
// the product's readers.

// format is a way to keep topics in a repository.
type format struct {
	name          string
	deletesTopics bool
	// ofRemoved is what the tool does to an override that only the old definition has, and ofForeign to one that neither has.
	ofRemoved, ofForeign removal
	// write returns the file of the pull request, and that for --before-file if the gate has one.
	write func(s *script, topics []definedTopic) (after, before string)
}

// removal says whether a tool removes an override that the new definition lacks.
type removal int

const (
	keeps removal = iota
	removes
	mayRemove
)

// definedTopic is a definition, with the overrides that its topic has now.
type definedTopic struct {
	*definition
	inCluster configs
}

var formats = []format{
	{"the short file", false, removes, keeps, writeShortFile},
	{"Strimzi", false, removes, removes, writeStrimziWithoutBefore},
	{"Strimzi with --before-file", true, removes, removes, writeStrimzi},
	{"kafka_topic", true, removes, removes, mongey.writePlan},
	{"confluent_kafka_topic", true, removes, keeps, confluent.writePlan},
	{"aiven_kafka_topic", true, mayRemove, keeps, aiven.writePlan},
	{"aws_msk_topic", true, mayRemove, keeps, msk.writePlan},
}

// writeShortFile removes a config by the value default. It may omit one that the topic has already.
func writeShortFile(s *script, topics []definedTopic) (after, before string) {
	for _, t := range topics {
		changes := configs{}
		for key := range t.before {
			changes[key] = player.Inherited
		}
		maps.Copy(changes, t.after)
		delete(changes, unrelatedConfig)
		if s.oneIn(2) && t.topic != "orders" || s.oneIn(4) {
			untouched := func(key, value string) bool { return t.inCluster[key] == value && key != retentionMs }
			maps.DeleteFunc(changes, untouched)
		}
		if len(changes) > 0 && t.fate != isUnmanaged {
			after += t.topic + ":\n" + yamlLines(s, changes, "  ")
		}
	}
	if after == "" { // An empty file is a mistake.
		after = "returns:\n  retention.ms: 1d\n"
	}
	return after, ""
}

func yamlLines(s *script, c configs, indent string) (lines string) {
	for _, key := range slices.Sorted(maps.Keys(c)) {
		lines += fmt.Sprintf(s.oneOf("%s%s: %s\n", "%s%s: %q\n"), indent, key, c[key])
	}
	return lines
}

func writeStrimziWithoutBefore(s *script, topics []definedTopic) (after, before string) {
	after, _ = writeStrimzi(s, topics)
	return after, ""
}

const kafkaUser = "---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaUser\nmetadata:\n  name: orders\n"

// writeStrimzi replaces a topic by giving its resource another name.
func writeStrimzi(s *script, topics []definedTopic) (after, before string) {
	for _, t := range topics {
		name := s.oneOf(t.topic, t.topic, t.topic+"-topic")
		if t.fate != isCreated {
			before += kafkaTopic(s, t, name, t.before)
		}
		if t.fate == isReplaced {
			name += "-v2"
		}
		if t.fate != isDeleted {
			after += kafkaTopic(s, t, name, t.after)
		}
	}
	if s.oneIn(3) {
		after, before = after+kafkaUser, kafkaUser+before
	}
	return after, before
}

func kafkaTopic(s *script, t definedTopic, name string, config configs) string {
	text := "---\napiVersion: kafka.strimzi.io/" + s.oneOf("v1beta2", "v1") + "\nkind: KafkaTopic\n"
	text += "metadata:\n  name: " + name + "\n  namespace: kafka\n  labels:\n    strimzi.io/cluster: main\n"
	if t.fate == isUnmanaged {
		text += "  annotations:\n    strimzi.io/managed: \"false\"\n"
	}
	text += "spec:\n  replicas: 2\n"
	if name != t.topic {
		text += "  topicName: " + t.topic + "\n"
	}
	if len(config) > 0 {
		text += "  config:\n" + yamlLines(s, config, "    ")
	}
	return text
}

type object = map[string]any

// provider describes the topic resource of one Terraform provider.
type provider struct {
	resourceType string
	// seesAllOverrides is set if a refresh also puts the overrides that were set by hand into the state.
	seesAllOverrides bool
	attributes       func(s *script, topic string, c configs) object
}

var mongey = provider{"kafka_topic", true, func(_ *script, topic string, c configs) object {
	if len(c) == 0 {
		c = nil
	}
	return object{"name": topic, "replication_factor": 2, "config": c}
}}

var confluent = provider{"confluent_kafka_topic", false, func(_ *script, topic string, c configs) object {
	return object{"topic_name": topic, "kafka_cluster": []object{{"id": "lkc-1"}}, "config": c}
}}

var aiven = provider{"aiven_kafka_topic", false, func(s *script, topic string, c configs) object {
	config := object{}
	for _, key := range []string{retentionMs, retentionBytes, segmentMs, segmentBytes, cleanupPolicy, deleteRetentionMs, unrelatedConfig} {
		var value any = c[key]
		if value == "" && s.oneIn(2) {
			value = nil
		}
		config[strings.ReplaceAll(key, ".", "_")] = value
	}
	blocks := []object{config}
	if len(c) == 0 {
		blocks = []object{}
	}
	return object{"topic_name": topic, "project": "shop", "service_name": "main", "config": blocks}
}}

var msk = provider{"aws_msk_topic", false, func(_ *script, topic string, c configs) object {
	attributes := object{"name": topic, "cluster_arn": "arn:aws:kafka:eu-west-1:111122223333:cluster/main/1", "configs": nil}
	if len(c) > 0 {
		attributes["configs"] = jsonText(c)
	}
	return attributes
}}

func jsonText(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err) // The values are only maps, lists, strings and numbers.
	}
	return string(text)
}

// writePlan writes what show -json prints, with one resource on each line.
func (p provider) writePlan(s *script, topics []definedTopic) (after, before string) {
	var changes []string
	for _, t := range topics {
		changes = append(changes, resourceChange(p.resourceType, t.topic, p.changeOf(s, t)))
	}
	if s.oneIn(3) {
		update := object{"actions": []string{"update"}, "before": object{"input": "a"}, "after": object{"input": "b"}, "after_unknown": object{"output": true}}
		changes = append(changes, resourceChange("terraform_data", "marker", update))
	}
	const head = `{"format_version":"1.2","terraform_version":"1.11.0","planned_values":{"root_module":{}},"errored":false,"resource_changes":[`
	return head + "\n" + strings.Join(changes, ",\n") + "\n]}\n", ""
}

func resourceChange(resourceType, name string, change object) string {
	return jsonText(object{"address": resourceType + "." + name, "mode": "managed", "type": resourceType, "name": name, "change": change})
}

func (p provider) changeOf(s *script, t definedTopic) object {
	refreshed := maps.Clone(t.before)
	for key, value := range t.inCluster {
		if _, isInState := refreshed[key]; isInState || p.seesAllOverrides {
			refreshed[key] = value
		}
	}
	change := object{"before": p.attributes(s, t.topic, refreshed), "after": p.attributes(s, t.topic, t.after), "after_unknown": object{}}
	actions := "update"
	switch {
	case t.fate == isCreated:
		actions, change["before"], change["after_unknown"] = "create", nil, object{"id": true}
	case t.fate == isDeleted:
		actions, change["after"] = "delete", nil
	case t.fate == isReplaced:
		actions, change["after_unknown"] = "delete create", object{"id": true}
	case t.fate == isUnmanaged:
		actions, change["after"] = "forget", nil
	case maps.Equal(refreshed, t.after):
		actions, change["after"] = "no-op", change["before"]
	}
	change["actions"] = strings.Fields(actions)
	return change
}
