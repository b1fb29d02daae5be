package judges

import (
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/sim"
)

// This file says which consumers need their records. It goes by the commands of the story, and never asks the product.

// needs is what a story has said about its consumers.
type needs struct {
	cluster                 *sim.Cluster
	RetiredByStory, Deleted map[*sim.Consumer]bool
	// entries are those of the overrides that set required, in their order.
	entries []requiredEntry
	// Policy is that of the running protect, or nil.
	Policy *policy.Policy
}

type requiredEntry struct {
	group, topic names
	required     bool
}

func newNeeds(c *sim.Cluster) *needs {
	return &needs{cluster: c, RetiredByStory: map[*sim.Consumer]bool{}, Deleted: map[*sim.Consumer]bool{}}
}

func (n *needs) IsNeeded(c *sim.Consumer) bool { return !n.RetiredByStory[c] && !n.isReleased(c) }

// isReleased reports whether the exporter can know that a consumer needs nothing, from the overrides or from Kafka.
func (n *needs) isReleased(c *sim.Consumer) bool {
	if required, isSet := n.operatorSays(c); isSet {
		return !required
	}
	isDeleted := n.Deleted[c] && c.Offsets == nil && !c.Running
	isFinishedTool := toolName.MatchString(c.Group) && !n.cluster.HasMembers(c.Group)
	return isDeleted || isFinishedTool
}

// toolName matches the group IDs that Kafka's tools and ksqlDB's transient queries generate.
var toolName = regexp.MustCompile(`^((console|perf)-(consumer-\d+|share-consumer)|test-group-\d{13}|_confluent-ksql-.*transient_.*)$`)

// generatedID matches the group IDs of the stories that have a UUID, a hash, a Unix time or the suffix of a pod.
var generatedID = regexp.MustCompile(`[0-9a-f]{8}|-[0-9a-z]{8,10}-[0-9a-z]{5}$`)

// IsDeclaredRequired reports whether the operator has said that a consumer must read.
func (n *needs) IsDeclaredRequired(c *sim.Consumer) bool {
	required, _ := n.operatorSays(c)
	return required
}

// operatorSays returns the value of required in the first entry that matches a consumer. A group that the policy of protect
// names is required, unless an entry exempts it by name.
func (n *needs) operatorSays(c *sim.Consumer) (required, isSet bool) {
	isProtected := n.Policy != nil && n.Policy.NamesLiterally(c.Group, c.Topic.Name)
	for _, e := range n.entries {
		yieldsToPolicy := isProtected && !slices.Contains(e.group.patterns, c.Group)
		if e.group.MatchString(c.Group) && e.topic.MatchString(c.Topic.Name) && !yieldsToPolicy {
			return e.required, true
		}
	}
	return isProtected, isProtected
}

// ReadOverrides takes in the text of an overrides file that the exporter has accepted.
func (n *needs) ReadOverrides(text string) error {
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
			n.entries = append(n.entries, requiredEntry{namesIn(e.Group), namesIn(e.Topic), *e.Required})
		}
	}
	return nil
}

// names matches the whole of a name against some patterns.
type names struct {
	*regexp.Regexp
	patterns []string
}

// namesIn compiles a pattern or a list of patterns. A missing one matches every name.
func namesIn(node yaml.Node) names {
	patterns := []string{node.Value}
	for _, item := range node.Content {
		patterns = append(patterns, item.Value)
	}
	patterns = slices.DeleteFunc(patterns, func(pattern string) bool { return pattern == "" })
	if len(patterns) == 0 {
		patterns = []string{".*"}
	}
	return names{regexp.MustCompile("^(?:" + strings.Join(patterns, "|") + ")$"), patterns}
}
