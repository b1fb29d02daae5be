package metrics

import (
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// addEffectiveRetention adds the only partition metric of the summary. It is the longest among the partitions with a loss
// ahead, if there are any, because that of an idle partition says nothing about a busy one.
func addEffectiveRetention(out sampleSet, v *view.View, configs map[string]topicConfig) {
	sized := map[string]bool{}
	for topic, config := range configs {
		if config.sizeLimited() {
			sized[topic] = true
		}
	}
	if v.Report == nil || len(sized) == 0 {
		return
	}
	atRisk := partitionsAtRisk(v.Report, sized)
	byTopic := map[string][]model.PartitionKey{}
	for key := range atRisk {
		byTopic[key.Topic] = append(byTopic[key.Topic], key)
	}
	var all []model.PartitionKey
	for topic := range sortedByKey(sized) {
		keys := byTopic[topic]
		if keys == nil {
			all = all[:0]
			for n := range v.Snapshot.Topics[topic].Partitions {
				all = append(all, model.PartitionKey{Topic: topic, Partition: n})
			}
			keys = all
		}
		addPartition(out, view.Partition{EffectiveRetention: topicStorage(v, keys).EffectiveRetention}, out.labels("topic", view.LabelValue(topic)))
	}
}

// partitionsAtRisk returns the partitions of some topics on which retention will delete unread records.
func partitionsAtRisk(report *forecast.Report, topics map[string]bool) map[model.PartitionKey]bool {
	atRisk := map[model.PartitionKey]bool{}
	for reader := range report.Readers() {
		if !topics[reader.Key.Topic] || report.Calm(reader.From, reader.To) != nil {
			continue
		}
		for i := reader.From; i < reader.To; i++ {
			key := report.Key(i).PartitionKey
			if atRisk[key] {
				continue
			}
			if f := report.Pair(i); lossAhead(f.AtItsRate.At, f.State) || f.Unconsumed.AtRisk() {
				atRisk[key] = true
			}
		}
	}
	return atRisk
}
