package sidecar

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// checkActiveSegment stops a group whose unread records stay in the active segment, which would roll only after a week.
// The deadline must be a retention after the newest record, both while the producer goes on and after it has ended.
func checkActiveSegment(t *testing.T, c *kafkatest.Cluster, binary string) {
	const (
		topic, group = "payments", "billing"
		retention    = time.Minute
		week         = 7 * 24 * time.Hour
	)
	ctx := c.Context(5 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{
		"retention.ms": fmt.Sprint(retention.Milliseconds()), "segment.ms": fmt.Sprint(week.Milliseconds()),
	}}))
	key := kafkatest.Key{Topic: topic}
	truth := c.Truth(100*time.Millisecond, key)
	consumer := c.Client(kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit())
	read := func() {
		c.Must(consumer.PollFetches(ctx).Err())
		c.Must(consumer.CommitUncommittedOffsets(ctx))
	}
	_, err := c.Produce(ctx, topic, 0, record, time.Now())
	c.Must(err)
	read() // The group must be older than the exporter, because one that was seen to run only briefly does not page.
	p := endtoend.Run(t, binary, c.Addresses(), nil, "--log.dirs="+c.Broker(1).LogDir(), "--topic.include=^"+topic+"$")
	p.Await(t, "the first poll", endtoend.Patience, func(page endtoend.Page) bool { return page["up"] == 1 })

	var newest time.Time
	produce := func() int64 {
		newest = time.Now()
		offset, err := c.Produce(ctx, topic, 0, record, newest)
		c.Must(err)
		p.AwaitPolls(t, 2) // The first may have begun before the record.
		return offset
	}
	for range 3 {
		produce()
		read()
	}
	c.Must(consumer.LeaveGroupContext(ctx))
	firstUnread := produce()

	due := func() model.Instant { return model.InstantOf(newest.Add(retention)) }
	requireDeadline := func(v answers.Verdict) {
		t.Helper()
		if at, known := v.Deadline.Get(); !known || at < due() || at > due().Add(model.MillisOf(check+poll)) {
			t.Fatalf("want the deadline a retention after the record of %v, got %+v", newest.UTC(), v)
		}
	}
	// The oldest unread record passes retention.ms in this time.
	for until := newest.Add(retention + retention/6); newest.Before(until); {
		produce()
		v, _ := onlyVerdict(ctx, t, p)
		requireDeadline(v)
		if v.Severity == "critical" {
			t.Fatalf("the producer goes on, but the group pages: %+v", v)
		}
	}

	var paged model.Instant
	for v, at := onlyVerdict(ctx, t, p); v.RecordsLost == ""; v, at = onlyVerdict(ctx, t, p) {
		if at < due() {
			requireDeadline(v)
		}
		switch {
		case v.Severity == "critical" && paged == 0:
			paged = at
		case v.Severity != "critical" && paged != 0:
			t.Fatalf("the page has ended before the loss: %+v", v)
		}
		p.AwaitPolls(t, 1)
	}
	_, err = truth.AwaitChange(ctx, key, func(kafkatest.Change) bool { return true })
	c.Must(err)
	after, before, deleted := passed(truth.Samples(key), firstUnread)
	if !deleted || before < due() {
		t.Fatalf("want a deletion after %v, got %+v", due(), truth.Changes(key))
	}
	if paged == 0 || paged >= min(after, due()) {
		t.Fatalf("want a page before the deadline %v and the deletion at %v, got the first at %v", due(), after, paged)
	}
	t.Logf("the page came %d ms before the deadline, and the deletion up to %d ms after it", due().Sub(paged), before.Sub(due()))
}

// onlyVerdict returns the verdict on the only group that the exporter sees, and the time of its poll.
func onlyVerdict(ctx context.Context, t *testing.T, p *endtoend.Program) (answers.Verdict, model.Instant) {
	t.Helper()
	if ctx.Err() != nil {
		t.Fatal("timed out waiting for the loss")
	}
	body, _ := p.Get("/api/v1/check")
	var answer answers.Check
	if err := json.Unmarshal(body, &answer); err != nil || len(answer.Verdicts) != 1 {
		t.Fatalf("want one verdict with a loss within a day, got %v: %s", err, body)
	}
	return answer.Verdicts[0], answer.At.Or(0)
}
