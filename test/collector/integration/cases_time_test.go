package integration

import (
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const sampleInterval = 100 * time.Millisecond

// TestRetentionByTimestamp covers backdated and future timestamps.
func TestRetentionByTimestamp(t *testing.T) {
	c := shared(t)
	t.Run("a lone backfilled record is deleted at the first check", func(t *testing.T) { parallel(t, c, backfillAlone) })
	t.Run("a younger record in its segment keeps it", func(t *testing.T) { parallel(t, c, keptByYounger) })
	t.Run("the marker of its transaction keeps it in the same segment", func(t *testing.T) {
		parallel(t, c, func(t *testing.T, c *kafkatest.Cluster) { withTxnMarker(t, c, c.Name("marked"), 30*day) })
	})
	t.Run("a marker further ahead than segment.ms is in the next one", func(t *testing.T) {
		parallel(t, c, func(t *testing.T, c *kafkatest.Cluster) { withTxnMarker(t, c, c.Name("rolled"), 7*day) })
	})
	t.Run("timestamps are accepted up to an hour ahead", func(t *testing.T) { parallel(t, c, farFuture) })
	t.Run("a future timestamp blocks the deletion of later segments", func(t *testing.T) { parallel(t, c, blocker) })
	t.Run("an idle active segment expires", func(t *testing.T) { parallel(t, c, idleSegment) })
}

// parallel runs a subtest in parallel on the same cluster.
func parallel(t *testing.T, c *kafkatest.Cluster, test func(*testing.T, *kafkatest.Cluster)) {
	t.Parallel()
	test(t, c.For(t))
}

func backfillAlone(_ *testing.T, c *kafkatest.Cluster) {
	ctx, topic := c.Context(waitTimeout), c.Name("backfill")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": "604800000"}}))
	truth := sampled(ctx, c, topic)
	_, err := c.Produce(ctx, topic, 0, 10, time.Now().Add(-8*day))
	c.Must(err)
	movedTo(ctx, c, truth, topic, 1)
}

// keptByYounger appends a record that is 20 s from its expiry, and then one that is long past it.
func keptByYounger(t *testing.T, c *kafkatest.Cluster) {
	ctx, topic := c.Context(waitTimeout), c.Name("mixed")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": "604800000"}}))
	truth := sampled(ctx, c, topic)
	due := time.Now().Truncate(time.Millisecond).Add(20 * time.Second)
	for offset, timestamp := range []time.Time{due.Add(-7 * day), due.Add(-8 * day)} {
		at, err := c.Produce(ctx, topic, 0, 10, timestamp)
		c.Must(err)
		if at != int64(offset) {
			t.Fatalf("appended at %d, want %d", at, offset)
		}
	}
	notBefore(t, movedTo(ctx, c, truth, topic, 2), 0, due)
}

// withTxnMarker commits a transaction with an eight-day-old record. It enables retention
// afterwards, or the record would be deleted mid-transaction. The marker gets the broker's time and
// can roll the segment like any batch.
func withTxnMarker(t *testing.T, c *kafkatest.Cluster, topic string, segment time.Duration) {
	ctx := c.Context(waitTimeout)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{
		"retention.ms": "-1", "segment.ms": strconv.FormatInt(segment.Milliseconds(), 10),
	}}))
	truth := sampled(ctx, c, topic)
	cl := c.Client(kgo.TransactionalID(topic), kgo.DefaultProduceTopic(topic))
	c.Must(cl.BeginTransaction())
	c.Must(cl.ProduceSync(ctx, &kgo.Record{Value: []byte("old"), Timestamp: time.Now().Add(-8 * day)}).FirstErr())
	ending := time.Now().Truncate(time.Millisecond)
	c.Must(cl.EndTransaction(ctx, kgo.TryCommit))
	awaitEnd(ctx, c, topic, 2)
	const retention = 20 * time.Second
	c.Must(c.AlterTopic(ctx, topic, map[string]string{"retention.ms": "20000"}))
	from := int64(0)
	if segment < 8*day {
		from = 1
	}
	notBefore(t, movedTo(ctx, c, truth, topic, 2), from, ending.Add(retention))
}

// The broker validates after the test reads the clock, so exactly one hour ahead is within its
// limit.
func farFuture(t *testing.T, c *kafkatest.Cluster) {
	ctx, topic := c.Context(waitTimeout), c.Name("future")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic}))
	if _, err := c.Produce(ctx, topic, 0, 10, time.Now().Truncate(time.Millisecond).Add(time.Hour)); err != nil {
		t.Errorf("an hour ahead: %v", err)
	}
	if _, err := c.Produce(ctx, topic, 0, 10, time.Now().Add(time.Hour+5*time.Minute)); !errors.Is(err, kerr.InvalidTimestamp) {
		t.Errorf("an hour and five minutes ahead: %v, want INVALID_TIMESTAMP", err)
	}
}

// blocker writes a future timestamp to the first segment and expired ones to the next two.
func blocker(t *testing.T, c *kafkatest.Cluster) {
	ctx, topic := c.Context(waitTimeout), c.Name("blocked")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": "2000", "internal.segment.bytes": "1000"}}))
	truth := sampled(ctx, c, topic)
	now := time.Now().Truncate(time.Millisecond)
	future := now.Add(15 * time.Second)
	for _, timestamp := range []time.Time{future, now.Add(-8 * day), now.Add(-8 * day)} {
		_, err := c.Produce(ctx, topic, 0, 800, timestamp)
		c.Must(err)
	}
	notBefore(t, movedTo(ctx, c, truth, topic, 3), 0, future.Add(2*time.Second))
}

// idleSegment expires the active segment long before segment.ms.
func idleSegment(t *testing.T, c *kafkatest.Cluster) {
	ctx, topic := c.Context(waitTimeout), c.Name("silence")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": "5000", "segment.ms": "604800000"}}))
	truth := sampled(ctx, c, topic)
	now := time.Now().Truncate(time.Millisecond)
	_, err := c.Produce(ctx, topic, 0, 10, now)
	c.Must(err)
	notBefore(t, movedTo(ctx, c, truth, topic, 1), 0, now.Add(5*time.Second))
}

// notBefore requires a single advance from the given log start, observed after due.
func notBefore(t *testing.T, move kafkatest.Change, from int64, due time.Time) {
	t.Helper()
	if move.From != from {
		t.Errorf("the start moved from %d, want one move from %d", move.From, from)
	}
	if !move.Before.After(due) {
		t.Errorf("gone by %v, due only after %v", move.Before, due)
	}
}
