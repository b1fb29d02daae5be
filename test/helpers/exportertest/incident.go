package exportertest

import (
	"fmt"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// Incident returns 1,000 topics with both limits and the given number of partitions. Each has its own
// group, which has lost and skipped records on every partition and is about to lose more.
func Incident(now model.Instant, partitions int32) (*model.Snapshot, *reporttest.Draft) {
	one, s := HealthyCluster(now), HealthyCluster(now)
	topic, group, partition := one.Topics["orders"], one.Groups["billing"], one.Partitions.Get(model.PartitionKey{Topic: "orders"})
	commit, pair := group.Offsets.Get(partition.Key), SimpleReport(one, now).Pairs[0]
	pair.Losses.Lost, pair.Losses.Skipped, pair.Losses.Last = 5, 7, model.Known(now-1234)
	pair.Backlog.NextTimestamp, pair.Backlog.Used, pair.Backlog.FailoverExposed = model.Known(now-82_800_123), model.Known(23.0/24), model.Known[model.Offset](0)
	clear(s.Topics)
	s.Partitions = model.Partitions{}
	clear(s.Groups)
	report := &reporttest.Draft{At: now, Partitions: map[model.PartitionKey]logs.Outlook{}, Groups: map[string]forecast.GroupOutlook{}}
	for i := range 1000 {
		topic.Name, topic.Partitions = fmt.Sprintf("topic-%03d", i), partitions
		group.Name, group.Offsets = fmt.Sprintf("group-%03d", i), &model.Offsets{}
		s.Topics[topic.Name], s.Groups[group.Name] = topic, group
		report.Groups[group.Name] = forecast.GroupOutlook{OffsetsExpire: model.Known(model.Forever)}
		for n := range partitions {
			key := model.PartitionKey{Topic: topic.Name, Partition: n}
			partition.Key, pair.Key = key, model.PairKey{Group: group.Name, PartitionKey: key}
			s.Partitions.Put(key, partition)
			group.Offsets.Put(key, commit)
			report.Partitions[key] = logs.Outlook{NextDeletion: pair.AtItsRate.At, Lifetime: model.Known[model.Millis](86_400_000)}
			report.Pairs = append(report.Pairs, pair)
		}
	}
	return s, report
}
