package predictor_test

import (
	"fmt"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// A stopped group has 600 unread records that are 20 hours old, on a topic with 24 hours of retention.
func ExamplePredictor() {
	const now, hour = model.Instant(1_700_000_000_000), model.Millis(3_600_000)
	orders := model.PartitionKey{Topic: "orders"}
	oldest := model.OffsetAndTimestamp{Offset: 0, Timestamp: now.Add(-20 * hour), Found: true}
	config := model.DefaultSettings()
	config.RetentionMs = 24 * hour

	// Package collector reads such snapshots from Kafka.
	p := predictor.New(predictor.Config{})
	p.Observe(&model.Snapshot{
		Started: now, At: now, Reached: true,
		Topics: map[string]model.Topic{"orders": {
			Name: "orders", Partitions: 1,
			Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(config, now)},
		}},
		Partitions: model.PartitionsOf(model.Partition{
			Key: orders, Leader: 1, LeaderKnown: true, Oldest: model.ReadAt(oldest, now),
			LogStart: model.ReadAt(model.Offset(0), now), End: model.ReadAt(model.Offset(1000), now),
		}),
		Groups: map[string]model.Group{"billing": {
			Name: "billing", Kind: model.KindClassic, State: "Empty", ProtocolType: "consumer",
			OffsetsRead: model.ReadAt(struct{}{}, now),
			Offsets:     model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{orders: model.ReadAt(model.Commit{Offset: 400}, now)}),
		}},
	}, predictor.Rules{})

	// Serve the timestamp lookups as ListOffsets would. Here all records have the same timestamp.
	for lookups := p.Lookups(10); len(lookups) > 0; lookups = p.Lookups(10) {
		for _, lookup := range lookups {
			result := model.LookupResult{TimestampLookup: lookup, Asked: now}
			if lookup.At <= oldest.Timestamp {
				result.OffsetAndTimestamp = oldest
			}
			p.Learn([]model.LookupResult{result})
		}
	}

	for _, f := range p.Report(now).All() {
		if floor, ok := f.IfStopped.Floor.Get(); ok {
			fmt.Printf("%s loses nothing for at least %d hours\n", f.Key.Group, floor.Sub(now)/hour)
		}
	}
	// Output: billing loses nothing for at least 4 hours
}
