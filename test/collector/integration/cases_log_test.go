package integration

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/watch"
)

func TestLogStartAndSettings(t *testing.T) {
	c := shared(t)
	for policy, want := range map[string]error{"compact": kerr.PolicyViolation, "compact,delete": nil, "": nil, "delete": nil} {
		t.Run("DeleteRecords under cleanup.policy "+policy, func(t *testing.T) {
			parallel(t, c, func(t *testing.T, c *kafkatest.Cluster) { deleteUnder(t, c, policy, want) })
		})
	}
	t.Run("an offset at the log start is safe, one below it is not", func(t *testing.T) { parallel(t, c, atTheStart) })
	t.Run("an offset at the log end survives the deletion of all records", func(t *testing.T) { parallel(t, c, atTheEnd) })
	t.Run("log.retention.hours is reported as DEFAULT_CONFIG", func(t *testing.T) { parallel(t, c, retentionHoursSource) })
	t.Run("a topic may have retention.ms=0", func(t *testing.T) { parallel(t, c, zeroOnATopic) })
}

func deleteUnder(t *testing.T, c *kafkatest.Cluster, policy string, want error) {
	ctx := c.Context(waitTimeout)
	topic := c.Name(map[string]string{"compact": "compacted", "compact,delete": "both", "": "neither", "delete": "deleted"}[policy])
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"cleanup.policy": policy}}))
	fill(ctx, c, topic, 10)
	if err := c.DeleteRecords(ctx, topic, 0, 5); !errors.Is(err, want) {
		t.Errorf("error %v, want %v", err, want)
	}
	start, err := listOffset(ctx, c.Client(), 1, consumer, topic, earliest)
	c.Must(err)
	if moved := start.offset == 5; moved != (want == nil) {
		t.Errorf("log start %d", start.offset)
	}
}

// A gap of one offset may be a transaction marker, so it is reported as unknown. A gap of two is a
// loss.
func atTheStart(t *testing.T, c *kafkatest.Cluster) {
	ctx, topic := c.Context(waitTimeout), c.Name("edge")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic}))
	fill(ctx, c, topic, 20)
	c.Must(c.Commit(ctx, topic, topic, 0, 10))
	cl, id, w := c.Client(), topicID(ctx, c, topic), newWatch(t, c)
	for _, step := range []struct {
		start   int64
		fetched error
		lost    int64
		reason  forecast.Reason
	}{
		{9, nil, 0, forecast.NotEnoughHistory},
		{10, nil, 0, forecast.NotEnoughHistory},
		{11, kerr.OffsetOutOfRange, 0, forecast.SingleOffsetGap},
		{12, kerr.OffsetOutOfRange, 2, 0},
	} {
		c.Must(c.DeleteRecords(ctx, topic, 0, step.start))
		if err := fetch(ctx, cl, 1, id, 10); !errors.Is(err, step.fetched) {
			t.Errorf("log start %d: fetch at 10 returned %v, want %v", step.start, err, step.fetched)
		}
		f := pair(ctx, t, w, topic, topic)
		state, _ := f.State.Get()
		reason, _ := f.Quality.Reason.Get()
		if f.Losses.Lost != step.lost || (state == forecast.Lost) != (step.lost > 0) || reason != step.reason {
			t.Errorf("log start %d: %d offsets lost, state %v, reason %v", step.start, f.Losses.Lost, state, reason)
		}
	}
}

// pair polls once and returns a group's forecast.
func pair(ctx context.Context, t *testing.T, w *watch.Watch, group, topic string) forecast.Pair {
	t.Helper()
	f, ok := w.Poll(ctx).Pair(group, topic)
	if !ok {
		t.Fatalf("no forecast for %s on %s", group, topic)
	}
	return f
}

func atTheEnd(t *testing.T, c *kafkatest.Cluster) {
	ctx, topic := c.Context(waitTimeout), c.Name("whole")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": "-1"}}))
	truth := sampled(ctx, c, topic)
	for range 25 {
		_, err := c.Produce(ctx, topic, 0, 10, time.Now().Add(-8*day))
		c.Must(err)
	}
	c.Must(c.Commit(ctx, topic, topic, 0, 25))
	w := newWatch(t, c)
	pair(ctx, t, w, topic, topic)
	c.Must(c.AlterTopic(ctx, topic, map[string]string{"retention.ms": "1000"}))
	movedTo(ctx, c, truth, topic, 25)
	if err := fetch(ctx, c.Client(), 1, topicID(ctx, c, topic), 25); err != nil {
		t.Errorf("fetch at the log end: %v", err)
	}
	f := pair(ctx, t, w, topic, topic)
	loss, ok := f.AtItsRate.At.Get()
	if state, _ := f.State.Get(); state != forecast.CaughtUp || f.Losses.Lost != 0 || !ok || loss != model.Forever {
		t.Errorf("state %v, %d offsets lost, loss %v (%t)", state, f.Losses.Lost, loss, ok)
	}
}

// Kafka reports the right value with the wrong source: ConfigHelper looks for a synonym of
// log.retention.ms and finds only the hours.
func retentionHoursSource(t *testing.T, c *kafkatest.Cluster) {
	ctx, topic := c.Context(waitTimeout), c.Name("hours")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic}))
	configs, err := c.Admin().DescribeTopicConfigs(ctx, topic)
	c.Must(err)
	for _, one := range configs[0].Configs {
		if one.Key == "retention.ms" && (one.MaybeValue() != "172800000" || one.Source.String() != "DEFAULT_CONFIG" || len(one.Synonyms) != 0) {
			t.Errorf("retention.ms: %+v", one)
		}
	}
	set, ok := newWatch(t, c).Poll(ctx).Snapshot.Topics[topic].Settings[1].Get()
	if !ok || set.RetentionMs != 172_800_000 || set.RetentionMsSource != model.SourceDefault {
		t.Errorf("settings as read: %+v (%t)", set, ok)
	}
}

func zeroOnATopic(_ *testing.T, c *kafkatest.Cluster) {
	ctx, topic := c.Context(waitTimeout), c.Name("zero")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": "0"}}))
	truth := sampled(ctx, c, topic)
	_, err := c.Produce(ctx, topic, 0, 10, time.Now())
	c.Must(err)
	movedTo(ctx, c, truth, topic, 1)
}
