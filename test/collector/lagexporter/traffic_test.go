package lagexporter

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const perSecond = 100

// traffic writes perSecond records to a topic, and runs its consumers.
type traffic struct {
	*kafkatest.Cluster
	t     *testing.T
	began time.Time
	topic string
}

func startTraffic(t *testing.T, c *kafkatest.Cluster, topic kafkatest.Topic) *traffic {
	c.Must(c.CreateTopic(t.Context(), topic))
	tr, written := &traffic{c, t, time.Now(), topic.Name}, 0
	harness.Every(t, time.Second/2, func(ctx context.Context) error {
		due := max(1, int(time.Since(tr.began).Seconds()*perSecond)-written)
		written += due
		_, err := c.Produce(ctx, tr.topic, 0, 10, slices.Repeat([]time.Time{time.Now()}, due)...)
		return err
	})
	return tr
}

// consume runs a member that stays as far behind as lag says for the time since the start. It returns a function for
// the age of the last record that the member has committed.
func (tr *traffic) consume(group string, lag func(running time.Duration) time.Duration) (age func() time.Duration) {
	client := tr.Client(kgo.ConsumerGroup(group), kgo.ConsumeTopics(tr.topic), kgo.DisableAutoCommit())
	var committed atomic.Pointer[kgo.Record]
	committed.Store(&kgo.Record{})
	harness.Every(tr.t, 2*time.Second, func(ctx context.Context) error {
		running, last := time.Since(tr.began), committed.Load()
		for goal := max(1, int64((running-lag(running)).Seconds()*perSecond)); last.Offset < goal; {
			fetches := client.PollRecords(ctx, int(goal-last.Offset))
			if err := fetches.Err(); err != nil {
				return err
			}
			fetches.EachRecord(func(r *kgo.Record) { last = r })
		}
		committed.Store(last)
		return client.CommitRecords(ctx, last)
	})
	return func() time.Duration { return time.Since(committed.Load().Timestamp) }
}

// idleBeforeMarker runs a member that has read the only transaction of a topic, but not its marker.
func (tr *traffic) idleBeforeMarker(group string) {
	ctx := tr.Context(time.Minute)
	tr.Must(tr.CreateTopic(ctx, kafkatest.Topic{Name: "refunds"}))
	producer := tr.Client(kgo.TransactionalID("refunds"))
	tr.Must(producer.BeginTransaction())
	tr.Must(producer.ProduceSync(ctx, &kgo.Record{Topic: "refunds"}).FirstErr())
	tr.Must(producer.EndTransaction(ctx, kgo.TryCommit))
	member := tr.Client(kgo.ConsumerGroup(group), kgo.ConsumeTopics("refunds"), kgo.DisableAutoCommit())
	tr.Must(member.CommitRecords(ctx, member.PollRecords(ctx, 1).Records()...))
}
