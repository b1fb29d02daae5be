package whatif

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// rejections returns the reasons why this cluster's brokers would reject changes that older
// releases accept.
func (q Question) rejections() (out []string) {
	segment := advice.ApplyChanges(model.Settings{}, q.Changes).SegmentBytes // 0 if unchanged
	for _, release := range q.Release {
		if least := release.MinTopicSegmentBytes(); release.Known() && segment != 0 && segment < least {
			out = append(out, fmt.Sprintf("Kafka %v rejects segment.bytes=%d: the minimum is %d", release, segment, least))
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// localRejections returns the reasons why brokers reject the changes on a tiered topic (LogConfig.validate).
func (q Question) localRejections(s model.Settings) (out []string) {
	if !s.Tiered {
		return nil
	}
	changed := advice.ApplyChanges(s, q.Changes)
	if changed.Policy.Compacts() {
		out = append(out, "brokers reject compaction on a tiered topic")
	}
	return append(out, topicconfig.LocalConflicts(s, topicconfig.LimitsOf(changed))...)
}
