package findings

import (
	"fmt"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// nearEpoch finds timestamps that are 0 or in seconds, which the broker takes for January 1970. No
// finite retention.ms is a sensible fix.
func nearEpoch(t *advice.Topic, w clusterView) (Finding, bool) {
	for _, p := range t.Watched {
		oldest, _ := p.Oldest.Get()
		fault, faulty := model.TimestampFaultOf(oldest.Timestamp, w.now)
		if _, timed := p.Config.TimeLimit(); !p.ConfigKnown || !timed || !oldest.Found || !faulty || oldest.Timestamp > w.now {
			continue
		}
		undo := "--delete-config retention.ms"
		if p.Config.RetentionMsSource == model.SourceTopic {
			undo = fmt.Sprintf("--add-config retention.ms=%d", p.Config.RetentionMs)
		}
		var fixes []topicconfig.Command
		if p.Config.TimestampType != model.LogAppendTime {
			fixes = append(fixes, useAppendTime(t.Name).Commented("for new records; or correct the producer's timestamps"))
		}
		fixes = append(fixes, setLimits(t, topicconfig.Limits{Age: topicconfig.Unlimited}, topicconfig.RetentionMs).
			Commented("keeps the existing records; once they are consumed, undo it with "+undo))
		return Finding{
			Kind:        OldTimestamps,
			Evidence:    faultEvidence(p, oldest, fault),
			Consequence: "The broker dates such records to 1970. A segment that holds no others is deleted at the next retention check, read or not.",
		}.curedBy(fixes...), true
	}
	return Finding{}, false
}

// useAppendTime returns the command that makes brokers replace the producers' timestamps on a topic.
func useAppendTime(topic string) topicconfig.Command {
	return topicconfig.Set(topic, topicconfig.Entry{Name: "message.timestamp.type", Value: model.LogAppendTime.String()})
}

func faultEvidence(p *advice.Partition, r model.OffsetAndTimestamp, fault model.TimestampFault) string {
	return fmt.Sprintf("partition %d: the record at offset %d has the timestamp %d: the producer's timestamps are %s", p.Key.Partition, r.Offset, int64(r.Timestamp), fault)
}

// allNearEpoch reports whether even the newest timestamp is 0 or in seconds.
func allNearEpoch(p *advice.Partition, now model.Instant) bool {
	newest, known := p.Newest.Get()
	_, faulty := model.TimestampFaultOf(newest, now)
	return known && faulty && newest < now
}
