package integration

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/watch"
)

// expiry is the test broker's offsets.retention.minutes.
const expiry = time.Minute

// TestOffsetExpiry checks when the expiry timer starts for each group type.
func TestOffsetExpiry(t *testing.T) {
	tier.Full(t)
	c := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{
		"offsets.retention.minutes":           "1",
		"offsets.retention.check.interval.ms": "1000",
	}})
	t.Run("classic group: from when it became empty", func(t *testing.T) { parallel(t, c, classicLeft) })
	t.Run("consumer group: from the commit, once it is empty", func(t *testing.T) { parallel(t, c, consumerLeft) })
	t.Run("unsubscribed topic of a classic group: from the commit", func(t *testing.T) { parallel(t, c, unsubscribed) })
	t.Run("group without members: from the commit", func(t *testing.T) { parallel(t, c, onlyCommits) })
}

// member joins a group that reads a topic, and commits 3 of its 5 records.
func member(ctx context.Context, c *kafkatest.Cluster, group string, opts ...kgo.Opt) *kgo.Client {
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: group}))
	fill(ctx, c, group, 5)
	cl := c.Client(append(opts, kgo.ConsumerGroup(group), kgo.ConsumeTopics(group), kgo.DisableAutoCommit(), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))...)
	for got := 0; got < 5; { // a broker may not know of a new topic yet
		got += cl.PollFetches(ctx).NumRecords()
		c.Must(ctx.Err())
	}
	c.Must(commitAs(ctx, cl, group, topicID(ctx, c, group), 3))
	awaitCommitted(ctx, c, group, group)
	return cl
}

// commitAs commits with the client's member ID and generation.
func commitAs(ctx context.Context, cl *kgo.Client, group string, topic topicRef, offset int64) error {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group = group
	req.MemberID, req.Generation = cl.GroupMetadata()
	one := kmsg.NewOffsetCommitRequestTopicPartition()
	one.Offset = offset
	req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: topic.name, TopicID: topic.id, Partitions: []kmsg.OffsetCommitRequestTopicPartition{one}}}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

// committed reports whether a group has an offset on a topic.
func committed(ctx context.Context, c *kafkatest.Cluster, group, topic string) bool {
	offsets, err := c.Admin().FetchOffsets(ctx, group)
	if errors.Is(err, kerr.GroupIDNotFound) {
		return false
	}
	c.Must(err)
	o, ok := offsets.Lookup(topic, 0)
	return ok && o.At >= 0
}

// awaitCommitted waits until a new commit can be fetched. The client may not know a new topic's ID yet.
func awaitCommitted(ctx context.Context, c *kafkatest.Cluster, group, topic string) {
	for !committed(ctx, c, group, topic) {
		time.Sleep(100 * time.Millisecond)
	}
}

// polledWatch returns a Watch that has polled once.
func polledWatch(ctx context.Context, t *testing.T, c *kafkatest.Cluster) *watch.Watch {
	w := newWatch(t, c)
	w.Poll(ctx)
	return w
}

// awaitOffsetExpiry returns when the offset was first seen missing, and the last predicted expiry. The offset may be
// missing at once, so the caller must have seen it before.
func awaitOffsetExpiry(ctx context.Context, t *testing.T, c *kafkatest.Cluster, w *watch.Watch, group, topic string) (seen time.Time, predicted model.Maybe[model.Instant]) {
	t.Helper()
	for ctx.Err() == nil {
		// A prediction counts only if the offset outlasts its poll. A group without offsets has none that can expire.
		expires := w.Poll(ctx).Report.Groups[group].OffsetsExpire
		if !committed(ctx, c, group, topic) {
			return time.Now(), predicted
		}
		if expires.IsKnown() {
			predicted = expires
		}
		time.Sleep(500 * time.Millisecond)
	}
	t.Fatalf("%s still has an offset on %s", group, topic)
	return time.Time{}, predicted
}

// expiredAfter checks that the offset expired neither before it was due nor before the prediction.
func expiredAfter(t *testing.T, seen time.Time, due time.Time, predicted model.Maybe[model.Instant]) {
	t.Helper()
	if seen.Before(due) {
		t.Errorf("the offset was gone at %v, before %v", seen, due)
	}
	if at, ok := predicted.Get(); ok && seen.Before(time.UnixMilli(int64(at))) {
		t.Errorf("the offset was gone at %v, before the predicted %v", seen, time.UnixMilli(int64(at)))
	}
}

// classicLeft commits long before it leaves: the commit's age does not count.
func classicLeft(t *testing.T, c *kafkatest.Cluster) {
	ctx := c.Context(waitTimeout)
	cl := member(ctx, c, "classic")
	time.Sleep(8 * time.Second)
	w := polledWatch(ctx, t, c)
	left := time.Now()
	cl.Close()
	seen, predicted := awaitOffsetExpiry(ctx, t, c, w, "classic", "classic")
	expiredAfter(t, seen, left.Add(expiry), predicted)
	if !predicted.IsKnown() {
		t.Error("no expiry predicted for an empty classic group")
	}
}

// consumerLeft stays subscribed for longer than the offset retention. Its offsets survive until it
// leaves, then expire at the coordinator's next check.
func consumerLeft(t *testing.T, c *kafkatest.Cluster) {
	ctx := c.Context(waitTimeout)
	cl := member(ctx, c, "modern", kgo.ServerSideBalancer(), kgo.Balancers(kgo.RangeBalancer()))
	commit := time.Now()
	for time.Since(commit) < expiry+5*time.Second {
		if !committed(ctx, c, "modern", "modern") {
			t.Fatalf("the offset of a subscribed topic was gone after %v", time.Since(commit))
		}
		time.Sleep(time.Second)
	}
	w := polledWatch(ctx, t, c)
	cl.Close()
	left := time.Now()
	seen, predicted := awaitOffsetExpiry(ctx, t, c, w, "modern", "modern")
	if seen.After(left.Add(expiry)) {
		t.Errorf("gone only %v after the group emptied", seen.Sub(left))
	}
	expiredAfter(t, seen, commit.Add(expiry), predicted)
}

// unsubscribed has a member that reads one topic and has committed on another as well.
func unsubscribed(t *testing.T, c *kafkatest.Cluster) {
	ctx := c.Context(waitTimeout)
	cl := member(ctx, c, "partly")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "dropped"}))
	w := polledWatch(ctx, t, c)
	commit := time.Now().Truncate(time.Millisecond)
	c.Must(commitAs(ctx, cl, "partly", topicID(ctx, c, "dropped"), 0))
	awaitCommitted(ctx, c, "partly", "dropped")
	seen, predicted := awaitOffsetExpiry(ctx, t, c, w, "partly", "dropped")
	expiredAfter(t, seen, commit.Add(expiry), predicted)
	if !predicted.IsKnown() {
		t.Error("no expiry predicted for an unsubscribed topic")
	}
	if !committed(ctx, c, "partly", "partly") {
		t.Error("the offset of the subscribed topic, which is older, is gone too")
	}
}

// onlyCommits has a reader without membership, which the coordinator does not know.
func onlyCommits(t *testing.T, c *kafkatest.Cluster) {
	ctx := c.Context(waitTimeout)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "simple"}))
	commit := time.Now().Truncate(time.Millisecond)
	c.Must(c.Commit(ctx, "simple", "simple", 0, 0))
	awaitCommitted(ctx, c, "simple", "simple")
	reader := c.Client(kgo.ConsumeTopics("simple"))
	go func() {
		for ctx.Err() == nil && !reader.PollFetches(ctx).IsClientClosed() {
			continue
		}
	}()
	seen, predicted := awaitOffsetExpiry(ctx, t, c, polledWatch(ctx, t, c), "simple", "simple")
	expiredAfter(t, seen, commit.Add(expiry), predicted)
}
