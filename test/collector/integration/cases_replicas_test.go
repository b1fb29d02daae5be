package integration

import (
	"context"
	"errors"
	"maps"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// Broker 1 retains a week, brokers 2 and 3 an hour. Long timeouts keep a paused broker in the ISR,
// so that pausing it holds back the high watermark.
func TestThreeBrokers(t *testing.T) {
	tier.Full(t)
	hour := map[string]string{"log.retention.ms": "3600000"}
	c := kafkatest.Start(t, kafkatest.Options{Brokers: 3,
		Properties: map[string]string{
			"broker.session.timeout.ms": "120000", "replica.lag.time.max.ms": "120000",
			"replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
		},
		PerBroker: map[int]map[string]string{1: {"broker.rack": "one"}, 2: with(hour, "broker.rack", "two"), 3: with(hour, "broker.rack", "three")},
	})
	ctx := c.Context(waitTimeout)
	cl, id := followerAhead(ctx, t, c)
	t.Run("a follower refuses what only the leader has, and the leader serves it", func(t *testing.T) { nearbyReader(t, c.For(t), cl, id) })
	t.Run("a record at or above the high watermark is not found", func(t *testing.T) { aboveHighWatermark(t, c.For(t)) })
	t.Run("failover to a follower that is ahead moves the start", func(t *testing.T) { failover(t, c.For(t), cl, id) })
}

func with(m map[string]string, key, value string) map[string]string {
	out := map[string]string{key: value}
	maps.Copy(out, m)
	return out
}

// aboveHighWatermark pauses a follower, so that what the leader appends stays above the high
// watermark, first under the same leader and then under a new one.
func aboveHighWatermark(t *testing.T, c *kafkatest.Cluster) {
	ctx := c.Context(waitTimeout)
	const topic = "watermark"
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Replicas: 3, Configs: map[string]string{"retention.ms": "-1"}}))
	c.Must(c.MoveLeader(ctx, topic, 0, 1))
	write(ctx, c, topic, true, 10, 100)
	var order kadm.AlterPartitionAssignmentsReq // makes 2 the preferred leader; 1 still leads
	order.Assign(topic, 0, []int32{2, 1, 3})
	_, err := c.Admin().AlterPartitionAssignments(ctx, order)
	c.Must(err)
	cl := c.Client(kgo.RequiredAcks(kgo.LeaderAck()), kgo.DisableIdempotentWrite(), kgo.DefaultProduceTopic(topic))
	c.Must(cl.Ping(ctx))
	c.Must(c.Broker(3).Pause())
	defer c.Broker(3).Resume()
	c.Must(cl.ProduceSync(ctx, &kgo.Record{Value: []byte("x"), Timestamp: time.UnixMilli(500)}).FirstErr())
	for at, want := range map[int64]listedOffset{50: {0, 100}, 500: none, latest: {1, -1}} {
		if got, err := listOffset(ctx, cl, 1, consumer, topic, at); err != nil || got != want {
			t.Errorf("ListOffsets(%d) = %+v, %v; want %+v", at, got, err, want)
		}
	}
	electPreferred(ctx, t, cl, topic)
	for _, at := range []int64{500, latest} {
		if got, err := listOffset(ctx, cl, 2, consumer, topic, at); !errors.Is(err, kerr.OffsetNotAvailable) {
			t.Errorf("ListOffsets(%d) on a new leader = %+v, %v; want OFFSET_NOT_AVAILABLE", at, got, err)
		}
	}
	c.Must(c.Broker(3).Resume())
	for ctx.Err() == nil {
		if got, err := listOffset(ctx, cl, 2, consumer, topic, 500); err == nil && got == (listedOffset{1, 500}) {
			return
		}
		time.Sleep(sampleInterval)
	}
	t.Error("the record was not found after the follower had caught up")
}

// electPreferred makes broker 2 the leader. It addresses broker 1 directly to avoid the paused
// broker.
func electPreferred(ctx context.Context, t *testing.T, cl *kgo.Client, topic string) {
	t.Helper()
	req := kmsg.NewPtrElectLeadersRequest()
	req.TimeoutMillis = 5000
	req.Topics = []kmsg.ElectLeadersRequestTopic{{Topic: topic, Partitions: []int32{0}}}
	for ctx.Err() == nil {
		once, cancel := context.WithTimeout(ctx, 6*time.Second)
		_, _ = cl.Broker(1).Request(once, req) // may fail without a controller; the result is checked below
		_, err := listOffset(once, cl, 2, consumer, topic, latest)
		cancel()
		if err == nil || errors.Is(err, kerr.OffsetNotAvailable) {
			return
		}
		time.Sleep(sampleInterval)
	}
	t.Fatal("broker 2 does not lead")
}

// followerAhead writes a log whose first ten records expire on the followers but not on the leader.
// A group commits offset 5.
func followerAhead(ctx context.Context, t *testing.T, c *kafkatest.Cluster) (*kgo.Client, topicRef) {
	const topic = "ahead"
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Replicas: 3, Configs: map[string]string{"internal.segment.bytes": "1000"}}))
	c.Must(c.MoveLeader(ctx, topic, 0, 1))
	var old, young []time.Time
	for range 10 {
		old, young = append(old, time.Now().Add(-2*time.Hour)), append(young, time.Now())
	}
	for _, timestamps := range [][]time.Time{old, young} {
		_, err := c.Produce(ctx, topic, 0, 50, timestamps...)
		c.Must(err)
	}
	c.Must(c.Commit(ctx, "slow", topic, 0, 5))
	cl := c.Client()
	for _, follower := range []int32{2, 3} {
		awaitStart(ctx, t, cl, follower, debugging, topic, 10)
	}
	awaitStart(ctx, t, cl, 1, consumer, topic, 0)
	return cl, topicID(ctx, c, topic)
}

// failover puts the committed offset out of range without any further deletion.
func failover(t *testing.T, c *kafkatest.Cluster, cl *kgo.Client, id topicRef) {
	ctx := c.Context(waitTimeout)
	c.Broker(1).Stop()
	leader, err := c.AwaitLeader(ctx, id.name, 0, func(leader int32) bool { return leader != 1 })
	c.Must(err)
	awaitStart(ctx, t, cl, leader, consumer, id.name, 10)
	if err := fetch(ctx, cl, leader, id, 5); !errors.Is(err, kerr.OffsetOutOfRange) {
		t.Errorf("fetch at the committed offset: %v, want OFFSET_OUT_OF_RANGE", err)
	}
}

// awaitStart waits until a broker reports the log start want.
func awaitStart(ctx context.Context, t *testing.T, cl *kgo.Client, broker, replica int32, topic string, want int64) {
	t.Helper()
	var got listedOffset
	var err error
	for ctx.Err() == nil {
		if got, err = listOffset(ctx, cl, broker, replica, topic, earliest); err == nil && got.offset == want {
			return
		}
		time.Sleep(sampleInterval)
	}
	t.Fatalf("broker %d reports log start %d, %v; want %d", broker, got.offset, err, want)
}

// nearbyReader fetches from a follower's rack. The leader redirects it to the follower, except for
// offsets that it knows to be below the follower's log start.
func nearbyReader(t *testing.T, c *kafkatest.Cluster, cl *kgo.Client, id topicRef) {
	ctx := c.Context(waitTimeout)
	if err := fetch(ctx, cl, 2, id, 5); !errors.Is(err, kerr.OffsetOutOfRange) {
		t.Errorf("fetch from the follower: %v, want OFFSET_OUT_OF_RANGE", err)
	}
	if err := fetch(ctx, cl, 1, id, 5); err != nil {
		t.Errorf("fetch from the leader: %v", err)
	}
	for offset, want := range map[int64]int32{5: -1, 12: 2} {
		got := int32(0)
		for ctx.Err() == nil && got != want {
			var err error
			got, err = fetchFrom(ctx, cl, 1, id, offset, "two")
			c.Must(err)
		}
		if got != want {
			t.Errorf("preferred replica at offset %d is %d, want %d", offset, got, want)
		}
	}
}
