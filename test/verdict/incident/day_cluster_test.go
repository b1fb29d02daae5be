package incident

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const day = 24 * time.Hour

// kafkaDefaults undoes the short intervals of the test brokers.
func kafkaDefaults() kafkatest.Options {
	return kafkatest.Options{Properties: map[string]string{
		"log.retention.check.interval.ms": "300000", "log.initial.task.delay.ms": "30000", "log.cleaner.backoff.ms": "15000",
		"log.segment.delete.delay.ms": "60000", "group.initial.rebalance.delay.ms": "3000",
	}}
}

// steadyTopic has one partition, with a record at each interval from its first timestamp on.
type steadyTopic struct {
	topic
	first time.Time
	every time.Duration
	next  int64
}

// createSteady creates such a topic. Its past records come in batches of one span, and segment.ms is just below that.
// A retention of 0 leaves all configs at their defaults.
func (in *incident) createSteady(name string, retention, span, every time.Duration, first time.Time) *steadyTopic {
	configs := map[string]string{}
	if retention > 0 {
		configs["retention.ms"], configs["segment.ms"] = fmt.Sprint(retention.Milliseconds()), fmt.Sprint((span - every).Milliseconds())
	}
	in.kafka.Must(in.kafka.CreateTopic(in.t.Context(), kafkatest.Topic{Name: name, Configs: configs}))
	l := &steadyTopic{topic: topic{in, name, 1}, first: first, every: every}
	for l.next < l.offsetAt(time.Now()) {
		in.kafka.Must(l.writeDue(in.t.Context(), int64(span/every)))
	}
	harness.Every(in.t, every, func(ctx context.Context) error { return l.writeDue(ctx, int64(span/every)) })
	return l
}

func (l *steadyTopic) offsetAt(at time.Time) int64 { return int64(at.Sub(l.first) / l.every) }

// writeDue writes at most limit of the records whose time has come.
func (l *steadyTopic) writeDue(ctx context.Context, limit int64) error {
	var timestamps []time.Time
	for end := min(l.next+limit, l.offsetAt(time.Now())); l.next < end; l.next++ {
		timestamps = append(timestamps, l.first.Add(time.Duration(l.next)*l.every))
	}
	if len(timestamps) == 0 {
		return nil
	}
	_, err := l.in.kafka.Produce(ctx, l.name, 0, 50, timestamps...)
	return err
}

// commitBehind sets a group's offset to the record of that age.
func (l *steadyTopic) commitBehind(group string, age time.Duration) {
	l.in.kafka.Must(l.in.kafka.Commit(l.in.t.Context(), group, l.name, 0, max(0, l.offsetAt(time.Now().Add(-age)))))
}

// join adds a member with the client's default timings, and returns once it has the partition. It pauses after each
// record, and reads none if pause is negative. leave returns when it has left the group.
func (l topic) join(group string, reset kgo.Offset, pause time.Duration) (leave func()) {
	assigned := make(chan struct{})
	signal := sync.OnceFunc(func() { close(assigned) })
	client, err := kgo.NewClient(kgo.SeedBrokers(l.in.kafka.Addresses()...), kgo.ConsumerGroup(group), kgo.ConsumeTopics(l.name),
		kgo.ConsumeResetOffset(reset), kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { signal() }))
	if err != nil {
		l.in.t.Error(err)
		return func() {}
	}
	ctx, cancel := context.WithCancel(l.in.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for pause == 0 && ctx.Err() == nil {
			client.PollFetches(ctx)
		}
		for pause > 0 && ctx.Err() == nil {
			client.PollRecords(ctx, 1)
			time.Sleep(pause)
		}
	})
	leave = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		client.Close()
	})
	l.in.t.Cleanup(leave)
	select {
	case <-assigned:
	case <-time.After(time.Minute):
		l.in.t.Errorf("%s got no partition", group)
	}
	return leave
}
