package topicfile

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/query"
)

var topicName = regexp.MustCompile(`^[\w.-]+$`)

// otherConfigPrefixes covers the topic configs of Kafka (TopicConfig) and its vendors that whatif does
// not evaluate. Any other name is an error, since it may be a misspelled retention limit.
var otherConfigPrefixes = []string{
	"compression.", "flush.", "follower.", "index.", "leader.", "local.retention.", "max.", "message.", "min.",
	"preallocate", "remote.copy.", "remote.log.copy.", "remote.storage.", "segment.index.bytes", "segment.jitter.ms", "unclean.",
	"confluent.", "diskless.", "inkless.", "redpanda.", "retention.local.", "warpstream.", "write.caching",
	"partitions", "replicas", "replication", // not configs, but often listed with them
}

func isEvaluated(name string) bool { return slices.Contains(advice.ChangeNames(), name) }

func isOtherConfig(name, value string) bool {
	if name == "remote.log.delete.on.disable" { // If it is on, it deletes records.
		return value == "false"
	}
	return !isEvaluated(name) && slices.ContainsFunc(otherConfigPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// propose adds p with the changes for configs. place is its line or its address. A deletion holds even if another resource names the topic.
func (r *reader) propose(p whatif.Proposal, configs map[string]string, place string) error {
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		if isOtherConfig(name, configs[name]) {
			r.otherConfigs = append(r.otherConfigs, name)
			continue
		}
		change, err := query.NewChange(name, configs[name])
		if err != nil {
			return fmt.Errorf("topic %s: %w", input.Name(p.Topic), err)
		}
		p.Changes = append(p.Changes, change)
	}
	switch earlier, isDefined := r.proposals[p.Topic]; {
	case r.isBefore:
		return errors.New("want only Strimzi KafkaTopic resources")
	case !topicName.MatchString(p.Topic):
		return fmt.Errorf("%s is not the name of a topic; want letters, digits, dots, dashes and underscores", input.Quote(p.Topic))
	case earlier.Deletes:
		return nil
	case isDefined && !p.Deletes:
		return fmt.Errorf("topic %s is already defined %s; want each topic once", p.Topic, r.places[p.Topic])
	}
	r.proposals[p.Topic], r.places[p.Topic] = p, place+" of "+r.path
	r.hasContent = true
	return nil
}
