package manygroups

import (
	"context"
	"fmt"
	"log/slog"
	"net/http/httptest"
	"testing"
	"time"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/test/helpers/wait"
)

const (
	partitions = 10
	hour       = model.Millis(3_600_000)
	// Each log has a record for every second of the 23 hours before the exporter started.
	logStart, logEnd = 1000, 1000 + 23*3600
)

// cluster is an exporter.Source. The offset of every second group is below the log start.
type cluster struct {
	groups  int
	started model.Instant
}

func groupName(i int) string { return fmt.Sprintf("console-reader-%05d", i) }

func (c cluster) recordAt(offset model.Offset) model.OffsetAndTimestamp {
	return model.OffsetAndTimestamp{Offset: offset, Timestamp: c.started.Add(model.Millis(offset-logEnd) * 1000), Found: true}
}

func (c cluster) Poll(_ context.Context, clock func() model.Instant) *model.Snapshot {
	now, read := clock(), model.ReadAt(struct{}{}, clock())
	settings := model.Settings{
		Policy: model.PolicyDelete, RetentionMs: 24 * hour, RetentionBytes: -1, SegmentMs: hour, SegmentBytes: 1 << 30, TimestampType: model.CreateTime,
	}
	broker := model.BrokerSettings{CheckInterval: 300_000, OffsetsRetention: 7 * 24 * hour, OffsetsCheck: 600_000}
	s := &model.Snapshot{
		Started: now, At: now, Reached: true, ClusterID: "many-groups", GroupsSeen: c.groups,
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true, LastAnswer: read, Settings: model.ReadAt(broker, now)}},
		Topics: map[string]model.Topic{"orders": {
			Name: "orders", Partitions: partitions, Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(settings, now)},
		}},
		Partitions: model.Partitions{}, Groups: map[string]model.Group{},
	}
	for p := range int32(partitions) {
		key := model.PartitionKey{Topic: "orders", Partition: p}
		s.Partitions.Put(key, model.Partition{
			Key: key, Leader: 1, LeaderKnown: true, Replicas: []model.BrokerID{1}, ISR: []model.BrokerID{1},
			LogStart: model.ReadAt[model.Offset](logStart, now), End: model.ReadAt[model.Offset](logEnd, now),
			Size: model.ReadAt(model.SizeRead{Bytes: 100 * (logEnd - logStart), Still: true}, now), Oldest: model.ReadAt(c.recordAt(logStart), now),
		})
	}
	for i := range c.groups {
		commit := model.Commit{Offset: model.Offset(logStart - 500 + i%2*1000)}
		s.Groups[groupName(i)] = model.Group{
			Name: groupName(i), Kind: model.KindClassic, State: "Empty", ProtocolType: "consumer", OffsetsRead: read,
			Offsets: model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{{Topic: "orders"}: model.ReadAt(commit, now)}),
		}
	}
	return s
}

func (c cluster) RecordTimes(_ context.Context, now func() model.Instant, lookups []model.TimestampLookup) (results []model.LookupResult, _ []model.Problem) {
	for _, q := range lookups {
		result := model.LookupResult{TimestampLookup: q, Asked: now()}
		if offset := max(logStart, logEnd-model.Offset(c.started.Sub(q.At)/1000)); q.At < c.started && offset < logEnd {
			result.OffsetAndTimestamp = c.recordAt(offset)
		}
		results = append(results, result)
	}
	return results, nil
}

func (c cluster) AwaitRecordTimes(ctx context.Context, now func() model.Instant, q []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
	return c.RecordTimes(ctx, now, q)
}

func (cluster) SampleOffsets(context.Context, func() model.Instant, []model.PairKey) []model.OffsetSample {
	return nil
}

func (cluster) RestoreGroups([]string) {}

func (cluster) Attend(model.ReadSchedule) {}

func (cluster) Requests() map[string]int64 { return nil }

// startExporter returns the URL of an exporter that has polled once.
func startExporter(t *testing.T, groups int) string {
	source := cluster{groups, model.InstantOf(time.Now())}
	forecasts := predictor.New(predictor.Config{})
	runtime, err := exporter.New(exporter.Config{PollInterval: time.Hour}, source, func() engine.Predictor { return forecasts }, nil, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	handler, err := runtime.Handler("/metrics")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.Run(t.Context())
	}()
	t.Cleanup(func() { <-done })
	wait.Until(t, 5*time.Minute, "the first poll", runtime.Ready)
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}
