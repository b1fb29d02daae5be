package integration

import (
	"context"
	"sync"
	"testing"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// produceEvery produces one record per interval until the test ends.
func produceEvery(t *testing.T, c *kafkatest.Cluster, topic string, interval time.Duration, size int) {
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	done.Go(func() {
		for next := time.Now(); ctx.Err() == nil; next = next.Add(interval) {
			time.Sleep(time.Until(next))
			if _, err := c.Produce(ctx, topic, 0, size, next); err != nil && ctx.Err() == nil {
				t.Errorf("produce: %v", err)
				return
			}
		}
	})
	t.Cleanup(func() { cancel(); done.Wait() })
}

// load is a set of topics with live traffic, each with a config change to test.
type load struct {
	since  time.Time
	topics map[string]loaded
}

type loaded struct {
	setting, value string
	segment        int64 // approximate offsets per segment
}

const (
	loadInterval = 50 * time.Millisecond
	loadSegment  = 4 * time.Second
)

func startLoad(t *testing.T, c *kafkatest.Cluster) load {
	perSegment := int64(loadSegment / loadInterval)
	l := load{since: time.Now(), topics: map[string]loaded{
		"load-time": {"retention.ms", "8000", perSegment},
		"load-size": {"retention.bytes", "40000", perSegment},
	}}
	for topic := range l.topics {
		c.Must(c.CreateTopic(c.Context(waitTimeout), kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": "-1", "segment.ms": "4000"}}))
		produceEvery(t, c, topic, loadInterval, 200)
	}
	return l
}

// compare runs whatif, applies the change, and compares the first log start advance with the
// prediction.
func (l load) compare(t *testing.T, c *kafkatest.Cluster) {
	time.Sleep(time.Until(l.since.Add(20 * time.Second)))
	var names []string
	for topic := range l.topics {
		names = append(names, topic)
	}
	cluster := inspect(t, c, names...)
	for topic, change := range l.topics {
		t.Run("under load/"+topic, func(t *testing.T) {
			c := c.For(t)
			truth := c.Truth(50*time.Millisecond, kafkatest.Key{Topic: topic})
			predicted := whatIf(t, c, cluster, topic, change.setting+"="+change.value)
			c.Must(c.AlterTopic(c.Context(waitTimeout), topic, map[string]string{change.setting: change.value}))
			step, err := truth.AwaitChange(c.Context(waitTimeout), kafkatest.Key{Topic: topic}, func(kafkatest.Change) bool { return true })
			c.Must(err)
			if off := predicted.Partitions[0].After - step.To; off > change.segment+2 || -off > change.segment+2 {
				t.Errorf("predicted log start %d, actual %d: more than a segment (%d) apart", predicted.Partitions[0].After, step.To, change.segment)
			}
			t.Logf("predicted log start %d, actual %d, segment length %d", predicted.Partitions[0].After, step.To, change.segment)
		})
	}
}
