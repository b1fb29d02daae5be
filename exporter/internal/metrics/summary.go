package metrics

import (
	"kafka-retention-exporter/exporter/internal/display"
	"kafka-retention-exporter/exporter/internal/view"
	"kafka-retention-exporter/model"
)

// addEffectiveRetention adds the only partition metric of the summary. The rules scale their
// thresholds by it, so it is the longest among the partitions with a loss ahead, if there are any:
// an idle partition would make a busy one page early.
func addEffectiveRetention(out sampleSet, v *view.View, configs map[string]topicConfig) {
	if v.Report == nil {
		return
	}
	atRisk := map[string][]model.PartitionKey{}
	for _, f := range v.Report.All() {
		if (lossAhead(f) || f.Unconsumed.Deadline.Or(model.Forever) != model.Forever) && configs[f.Key.Topic].sizeLimited() {
			atRisk[f.Key.Topic] = append(atRisk[f.Key.Topic], f.Key.PartitionKey)
		}
	}
	for topic, config := range sortedByKey(configs) {
		if !config.sizeLimited() {
			continue
		}
		keys := atRisk[topic]
		if keys == nil {
			for n := range v.Snapshot.Topics[topic].Partitions {
				keys = append(keys, model.PartitionKey{Topic: topic, Partition: n})
			}
		}
		addPartition(out, view.Partition{EffectiveRetention: topicStorage(v, keys).EffectiveRetention}, out.labels("topic", display.LabelValue(topic)))
	}
}
