package stories

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/test/helpers/sim"
)

// This file says which consumers need their records. It goes by the commands of the story, and never asks the product.

// needs is what a story has said about its consumers.
type needs struct {
	cluster          *sim.Cluster
	retired, deleted map[*sim.Consumer]bool
	// entries are those of the overrides that set required, in their order.
	entries []requiredEntry
}

type requiredEntry struct {
	group, topic *regexp.Regexp
	required     bool
}

func newNeeds(c *sim.Cluster) *needs {
	return &needs{cluster: c, retired: map[*sim.Consumer]bool{}, deleted: map[*sim.Consumer]bool{}}
}

// isNeeded reports whether a consumer needs its records now. Each does, unless the story says otherwise.
func (s *story) isNeeded(c *sim.Consumer) bool { return s.out.check.needs.isNeeded(c) }

func (n *needs) isNeeded(c *sim.Consumer) bool { return !n.retired[c] && !n.isReleased(c) }

// isReleased reports whether the exporter can know that a consumer needs nothing, from the overrides or from Kafka.
func (n *needs) isReleased(c *sim.Consumer) bool {
	if required, isSet := n.override(c); isSet {
		return !required
	}
	isDeleted := n.deleted[c] && c.Offsets == nil && !c.Running
	isFinishedTool := toolName.MatchString(c.Group) && !n.cluster.HasMembers(c.Group)
	return isDeleted || isFinishedTool
}

// toolName matches the group IDs that Kafka's tools and ksqlDB's transient queries generate.
var toolName = regexp.MustCompile(`^((console|perf)-(consumer-\d+|share-consumer)|test-group-\d{13}|_confluent-ksql-.*transient_.*)$`)

// override returns the value of required in the first entry that matches a consumer.
func (n *needs) override(c *sim.Consumer) (required, isSet bool) {
	for _, e := range n.entries {
		if e.group.MatchString(c.Group) && e.topic.MatchString(c.Topic.Name) {
			return e.required, true
		}
	}
	return false, false
}

// readOverrides takes in the text of an overrides file that the exporter has accepted.
func (n *needs) readOverrides(text string) error {
	var file struct {
		Overrides []struct {
			Group, Topic yaml.Node
			Required     *bool
		}
	}
	if isBareList := yaml.Unmarshal([]byte(text), &file.Overrides) == nil; !isBareList {
		if err := yaml.Unmarshal([]byte(text), &file); err != nil {
			return err
		}
	}
	n.entries = nil
	for _, e := range file.Overrides {
		if e.Required != nil {
			n.entries = append(n.entries, requiredEntry{wholeName(e.Group), wholeName(e.Topic), *e.Required})
		}
	}
	return nil
}

// wholeName compiles a pattern or a list of patterns. A missing one matches every name.
func wholeName(node yaml.Node) *regexp.Regexp {
	patterns := []string{node.Value}
	for _, item := range node.Content {
		patterns = append(patterns, item.Value)
	}
	patterns = slices.DeleteFunc(patterns, func(pattern string) bool { return pattern == "" })
	if len(patterns) == 0 {
		patterns = []string{".*"}
	}
	return regexp.MustCompile("^(?:" + strings.Join(patterns, "|") + ")$")
}

// retire tells the judge that a group needs no more records. It changes nothing in the cluster.
func (s *story) retire(args []string) error {
	err := fmt.Errorf("there is no consumer %q", args[0])
	for _, c := range s.Consumers {
		if args[0] == c.Group || args[0] == c.Group+"/"+c.Topic.Name {
			s.out.check.needs.retired[c], err = true, nil
		}
	}
	return err
}
