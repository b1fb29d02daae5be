package topicfile

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/input"
)

const strimziGroup = "kafka.strimzi.io"

// manifest is a KafkaTopic, or a list of resources.
type manifest struct {
	APIVersion string `yaml:"apiVersion"`
	Metadata   struct {
		Name, Namespace     string
		Labels, Annotations map[string]string
	}
	Spec struct {
		TopicName string `yaml:"topicName"`
		Config    yaml.Node
	}
	Items []yaml.Node
}

// resource has the parts of a KafkaTopic that decide what Strimzi does to a topic.
type resource struct {
	id                      string // the namespace and the name
	topic, cluster, configs string
	isManaged, isPaused     bool
}

func (r *reader) readResource(kind string, root *yaml.Node) error {
	if kind != "KafkaTopic" && kind != "KafkaTopicList" && kind != "List" {
		if isMisspelled := input.Name(kind) != kind || input.Closest(kind, []string{"KafkaTopic"}) != ""; isMisspelled {
			return fmt.Errorf("line %d: unknown kind %s; did you mean KafkaTopic?", root.Line, input.Name(kind))
		}
		r.otherKinds = append(r.otherKinds, kind)
		return nil
	}
	var m manifest
	if err := root.Decode(&m); err != nil {
		cause := human.Escape(strings.Join(strings.Fields(err.Error()), " "))
		return fmt.Errorf("line %d: this is not a valid %s, or a template that was not rendered: %s", root.Line, kind, cause)
	}
	if kind == "KafkaTopic" {
		return r.readKafkaTopic(m, root.Line)
	}
	for _, item := range m.Items {
		if err := r.readDocument(&item); err != nil {
			return err
		}
	}
	return nil
}

// readKafkaTopic reads one resource. Strimzi deletes every override that it omits.
func (r *reader) readKafkaTopic(m manifest, line int) error {
	if group, _, _ := strings.Cut(m.APIVersion, "/"); group != "" && group != strimziGroup {
		return fmt.Errorf("line %d: this KafkaTopic is of the API group %s; whatif reads only those of %s", line, input.Name(group), strimziGroup)
	}
	topic := cmp.Or(m.Spec.TopicName, m.Metadata.Name)
	if topic == "" {
		return fmt.Errorf("line %d: the topic has no name; a KafkaTopic needs metadata.name or spec.topicName", line)
	}
	var configs any
	_ = m.Spec.Config.Decode(&configs) // readTopic reports invalid configs.
	found := resource{
		id: path.Join(m.Metadata.Namespace, cmp.Or(m.Metadata.Name, topic)), topic: topic,
		cluster: m.Metadata.Labels["strimzi.io/cluster"], configs: fmt.Sprint(configs),
		isManaged: m.Metadata.Annotations["strimzi.io/managed"] != "false",
		isPaused:  m.Metadata.Annotations["strimzi.io/pause-reconciliation"] == "true",
	}
	r.resources, r.hasContent = append(r.resources, found), true
	if !found.isManaged {
		r.unmanaged = append(r.unmanaged, topic)
	}
	if !found.isManaged || r.isBefore { // The change may mend an invalid config, or a topic that was defined twice.
		return nil
	}
	defaults := map[string]string{}
	for _, name := range advice.ChangeNames() {
		defaults[name] = advice.Default
	}
	return r.readTopic(input.Field{Key: topic, Line: line, Value: &m.Spec.Config}, defaults)
}

// compareWith adds what the resources from before the change show.
func (r *reader) compareWith(before []resource) {
	hasID, hasResource := map[string]bool{}, map[resource]bool{}
	for _, now := range r.resources {
		hasID[now.id], hasResource[now] = true, true
	}
	for _, old := range before {
		p := r.proposals[old.topic]
		switch {
		case old.isManaged && !hasID[old.id]:
			r.proposals[old.topic] = whatif.Proposal{Topic: old.topic, Deletes: true}
			r.gone = append(r.gone, old.id)
		case old.isManaged && hasResource[old] && !p.Deletes:
			p.SameAsBefore = true
			r.proposals[old.topic] = p
		}
	}
}
