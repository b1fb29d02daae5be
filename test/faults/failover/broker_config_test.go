package failover

import (
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/test/helpers/watch"
)

// Broker 2 has a one-minute retention and the others a week. It deletes earlier, both as leader and
// as follower.
func TestBrokerWithShorterRetention(t *testing.T) {
	kafkatest.Require(t)
	c := kafkatest.Start(t, kafkatest.Options{Brokers: 3, PerBroker: map[int]map[string]string{2: {"log.retention.minutes": "1"}}})
	t.Run("forecasts use the leader's config", func(t *testing.T) { leadersDiffer(t, c.For(t)) })
	t.Run("failover to a follower with a higher log start", func(t *testing.T) { failover(t, c.For(t)) })
}

const week = model.Millis(7 * 24 * 3_600_000)

// leadersDiffer has one partition led by broker 1 and one by broker 2.
func leadersDiffer(t *testing.T, c *kafkatest.Cluster) {
	ctx := c.Context(2 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "plain", Partitions: 2, Replicas: 3}))
	for partition, leader := range map[int32]int32{0: 1, 1: 2} {
		c.Must(c.MoveLeader(ctx, "plain", partition, leader))
		_, err := c.Produce(ctx, "plain", partition, 10, time.Now(), time.Now())
		c.Must(err)
		c.Must(c.Commit(ctx, "reader", "plain", partition, 0))
	}
	awaitLine(t, endtoend.Start(t, c.Addresses()), `kafka_retention_topic_retention_seconds{topic="plain"} 60`)
	w := watch.New(t, c.Addresses(), time.Second)
	polled := w.Poll(ctx)
	checkRetention(t, polled, 0, week)
	checkRetention(t, polled, 1, 60_000)
	// With log.retention.minutes, Kafka reports the right value but DEFAULT_CONFIG as its source.
	set, _ := polled.Snapshot.Topics["plain"].Settings[2].Get()
	if set.RetentionMs != 60_000 || set.RetentionMsSource != model.SourceDefault {
		t.Errorf("broker 2 reports %d ms, source %d, want 60000 and source %d", set.RetentionMs, set.RetentionMsSource, model.SourceDefault)
	}
	c.Must(c.AlterTopic(ctx, "plain", map[string]string{"retention.ms": "3600000"}))
	time.Sleep(2 * time.Second) // propagates through the metadata log
	polled = w.Poll(ctx)
	checkRetention(t, polled, 0, 3_600_000)
	checkRetention(t, polled, 1, 3_600_000)
}

// checkRetention checks the retention.ms that a forecast used.
func checkRetention(t *testing.T, s watch.Sight, partition int32, want model.Millis) {
	t.Helper()
	f := forecastOf(t, s, "reader", model.PartitionKey{Topic: "plain", Partition: partition})
	if got, ok := f.Log.RetentionMs.Get(); !ok || got != want {
		t.Errorf("partition %d: retention is %d ms (known %v), want %d", partition, got, ok, want)
	}
}

// failover stops the leader while an in-sync follower has a higher log start. The new log start and
// the number of lost records must match the prediction.
func failover(t *testing.T, c *kafkatest.Cluster) {
	ctx := c.Context(2 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "ahead", Replicas: 3, Configs: map[string]string{"internal.segment.bytes": "200"}}))
	c.Must(c.MoveLeader(ctx, "ahead", 0, 2)) // so that broker 2 comes next in the order of replicas
	c.Must(c.MoveLeader(ctx, "ahead", 0, 1))
	now := time.Now()
	for i := range 40 { // one by one, so that the follower rolls where the leader does
		timestamp := now.Add(-10 * time.Minute).Add(time.Duration(i) * time.Second)
		if i >= 30 {
			timestamp = now.Add(30 * time.Minute)
		}
		_, err := c.Produce(ctx, "ahead", 0, 50, timestamp)
		c.Must(err)
	}
	c.Must(c.Commit(ctx, "slow", "ahead", 0, 12))

	w := watch.New(t, c.Addresses(), time.Second)
	key := model.PartitionKey{Topic: "ahead"}
	var predicted, exposed model.Offset
	// The follower deletes only up to its own high watermark, so it may need two retention checks.
	for settled := time.Now().Add(30 * time.Second); predicted != 30 && time.Now().Before(settled); {
		polled := w.Poll(ctx)
		predicted, _ = reporttest.Outlook(polled.Report, key).FailoverLogStart.Get()
		exposed, _ = forecastOf(t, polled, "slow", key).Backlog.FailoverExposed.Get()
		time.Sleep(time.Second)
	}
	if predicted != 30 || exposed != 18 {
		t.Fatalf("failover log start is %d and exposes %d records, want 30 and 18", predicted, exposed)
	}

	c.Broker(1).Stop()
	_, err := c.AwaitLeader(ctx, "ahead", 0, func(leader int32) bool { return leader == 2 })
	c.Must(err)
	starts, err := c.Admin().ListStartOffsets(ctx, "ahead")
	c.Must(err)
	if o, _ := starts.Lookup("ahead", 0); o.Offset != int64(predicted) {
		t.Errorf("log start after the failover is %d, predicted %d", o.Offset, predicted)
	}
	for ctx.Err() == nil {
		f := forecastOf(t, w.Poll(ctx), "slow", key)
		if state, _ := f.State.Get(); state == forecast.Lost {
			if f.Losses.Lost != int64(exposed) {
				t.Errorf("%d records lost, predicted %d", f.Losses.Lost, exposed)
			}
			return
		}
		time.Sleep(time.Second)
	}
	t.Error("the loss was never noticed")
}

func forecastOf(t *testing.T, s watch.Sight, group string, key model.PartitionKey) forecast.Pair {
	t.Helper()
	for _, f := range reporttest.Pairs(s.Report) {
		if f.Key.Group == group && f.Key.PartitionKey == key {
			return f
		}
	}
	t.Fatalf("no forecast for %s on %v; problems: %+v", group, key, s.Snapshot.Problems)
	return forecast.Pair{}
}

// awaitLine scrapes until /metrics contains line.
func awaitLine(t *testing.T, p *endtoend.Program, line string) {
	t.Helper()
	deadline := time.Now().Add(30 * time.Second)
	for time.Now().Before(deadline) {
		if body, ok := p.Get("/metrics"); ok && strings.Contains(string(body), "\n"+line+"\n") {
			return
		}
		time.Sleep(time.Second)
	}
	t.Errorf("/metrics never contained %s", line)
}
