package integration

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/answers"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/nearness"
	"kafka-retention-exporter/test/helpers/watch"
)

// joinAndCommit joins a group, reads partition 0 of a topic up to an offset and commits that offset + 1.
func joinAndCommit(ctx context.Context, c *kafkatest.Cluster, group, topic string, last int64) *kgo.Client {
	cl := c.Client(kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit(), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	for {
		for _, r := range cl.PollFetches(ctx).Records() {
			if r.Partition == 0 && r.Offset == last {
				c.Must(cl.CommitRecords(ctx, r))
				return cl
			}
		}
		c.Must(ctx.Err())
	}
}

func awaitStatus(ctx context.Context, t *testing.T, w *watch.Watch, group, topic string, want forecast.Status) {
	t.Helper()
	for {
		f, _ := w.Poll(ctx).Pair(group, topic)
		if f.Status == want {
			return
		}
		if ctx.Err() != nil {
			t.Fatalf("%s on %s is %v, want %v", group, topic, f.Status, want)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

func TestAbortedTransactionAtTheEndOfALogIsNoLoss(t *testing.T) {
	for name, tc := range map[string]struct {
		aborted int64
		files   bool
		want    nearness.Level
	}{
		"small, without log files": {5, false, nearness.Warning},
		"large, with log files":    {500, true, nearness.Safe},
	} {
		t.Run(name, func(t *testing.T) {
			c := shared(t)
			ctx := c.Context(waitTimeout)
			group, topic := c.Name("g"), c.Name("t")
			c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic}))
			transactions(ctx, c, topic, 1)
			producer := c.Client(kgo.TransactionalID(c.Name("aborts")), kgo.DefaultProduceTopic(topic))
			c.Must(producer.BeginTransaction())
			records := make([]*kgo.Record, tc.aborted)
			for i := range records {
				records[i] = kgo.StringRecord("aborted")
			}
			c.Must(producer.ProduceSync(ctx, records...).FirstErr())
			c.Must(producer.EndTransaction(ctx, kgo.TryAbort))
			end := 2 + tc.aborted + 1
			awaitEnd(ctx, c, topic, end)
			member := joinAndCommit(ctx, c, group, topic, 0)
			missesOne := c.Name("misses-one")
			c.Must(c.Commit(ctx, missesOne, topic, 0, 0))

			var dirs []string
			if tc.files {
				dirs = []string{c.Broker(1).LogDir()}
			}
			w := newWatch(t, c, dirs...)
			awaitStatus(ctx, t, w, group, topic, forecast.StatusRemainder)
			member.Close()
			c.Must(c.DeleteRecords(ctx, topic, 0, end))
			if f := settledForecast(ctx, t, w, group, topic); f.Losses.Lost != 0 || nearness.Of(f, watch.Now()) != tc.want {
				t.Errorf("%d lost, %+v, want none and %v", f.Losses.Lost, f.Assess(watch.Now()), tc.want)
			}
			if f := settledForecast(ctx, t, w, missesOne, topic); nearness.Of(f, watch.Now()) != nearness.Lost {
				t.Errorf("a group that missed the committed record: %+v", f.Assess(watch.Now()))
			}
		})
	}
}

func TestCheckPassesAHealthyGroupAndNamesTheOthers(t *testing.T) {
	c := shared(t)
	ctx := c.Context(waitTimeout)
	group, retired, read, dropped := c.Name("g"), c.Name("retired"), c.Name("read"), c.Name("dropped")
	produce := func(topic string, partition int32, age time.Duration) {
		timestamps := make([]time.Time, 100)
		for i := range timestamps {
			timestamps[i] = time.Now().Add(-age)
		}
		_, err := c.Produce(ctx, topic, partition, 10, timestamps...)
		c.Must(err)
	}
	for _, topic := range []string{read, dropped} {
		c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Partitions: 2, Configs: map[string]string{"retention.ms": "21600000"}}))
	}
	produce(read, 0, 3*time.Second)
	c.Must(c.Commit(ctx, group, dropped, 0, 0))
	joinAndCommit(ctx, c, group, read, 50)
	if got := check(t, c); got.Exit != answers.ExitSafe {
		t.Errorf("seconds behind, and no commit on empty partitions: %+v", got)
	}

	produce(dropped, 0, 5*time.Hour)
	produce(read, 1, 5*time.Hour)
	c.Must(c.Commit(ctx, retired, read, 0, 0))
	c.Must(c.DeleteRecords(ctx, read, 0, 30))
	got, severity := check(t, c), map[string]string{}
	for _, r := range got.Risks {
		for _, v := range got.Verdicts {
			if v.Group == r.Group && v.Topic == r.Topic {
				severity[r.Group+" "+r.Status] = v.Severity
			}
		}
	}
	for _, want := range []string{group + " left", group + " never_committed", retired + " abandoned"} {
		if severity[want] == "" || severity[want] == "critical" || got.Exit != answers.ExitRisk {
			t.Errorf("%s is not listed, or pages: %+v", want, got)
		}
	}
}
