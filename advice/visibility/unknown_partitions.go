package visibility

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/model"
)

// UnknownPartitions returns a message for each topic on which an external offset source lists
// partitions that the cluster does not have, sorted. The consumer's real partitions may be unwatched.
func UnknownPartitions(s *model.Snapshot) (out []string) {
	if s == nil {
		return nil
	}
	for name, g := range s.Groups {
		if len(g.UnknownPartitions) == 0 {
			continue
		}
		byTopic := map[string][]string{}
		for _, key := range g.UnknownPartitions {
			byTopic[key.Topic] = append(byTopic[key.Topic], strconv.Itoa(int(key.Partition)))
		}
		for topic, partitions := range byTopic {
			hint := "check the spelling and the Describe ACL, or skip the topic with --topic.exclude"
			if t, ok := s.Topics[topic]; ok {
				hint = fmt.Sprintf("its last partition is %d", t.Partitions-1)
			}
			out = append(out, fmt.Sprintf("external offsets of %s: topic %q, partition %s, is not in the cluster: %s", name, topic, strings.Join(partitions, ", "), hint))
		}
	}
	slices.Sort(out)
	return out
}
