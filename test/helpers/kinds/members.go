package kinds

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// Stand describes a group to create: it commits offset Position on partition 0 of Topic, which
// holds offsets 0 to Records-1.
type Stand struct {
	Group, Topic string
	Position     int64
	Records      int
}

// Classic joins a classic group, commits, and stays a member until the test ends.
func Classic(ctx context.Context, c *kafkatest.Cluster, s Stand) { s.member(ctx, c) }

// Consumer is Classic for a KIP-848 group.
func Consumer(ctx context.Context, c *kafkatest.Cluster, s Stand) {
	s.member(ctx, c, kgo.ServerSideBalancer(), kgo.Balancers(kgo.RangeBalancer()))
}

func (s Stand) member(ctx context.Context, c *kafkatest.Cluster, opts ...kgo.Opt) {
	cl := c.Client(append(opts, kgo.ConsumerGroup(s.Group), kgo.ConsumeTopics(s.Topic), kgo.DisableAutoCommit(), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))...)
	for got := 0; got == 0; c.Must(ctx.Err()) {
		got = cl.PollFetches(ctx).NumRecords()
	}
	member, generation := cl.GroupMetadata()
	s.commit(ctx, c, member, generation)
}

// Simple commits without being a member.
func Simple(ctx context.Context, c *kafkatest.Cluster, s Stand) {
	c.Must(c.Commit(ctx, s.Group, s.Topic, 0, s.Position))
}

// commit commits as a member.
func (s Stand) commit(ctx context.Context, c *kafkatest.Cluster, member string, generation int32) {
	topics, err := c.Admin().ListTopics(ctx, s.Topic)
	c.Must(err)
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group, req.MemberID, req.Generation = s.Group, member, generation
	one := kmsg.NewOffsetCommitRequestTopicPartition()
	one.Offset = s.Position
	req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: s.Topic, TopicID: topics[s.Topic].ID, Partitions: []kmsg.OffsetCommitRequestTopicPartition{one}}}
	resp, err := req.RequestWith(ctx, c.Client())
	c.Must(err)
	c.Must(kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode))
}

// Share accepts the records below Position and releases the rest. It does so twice, because the
// reported start offset lags by one round of acknowledgements.
func Share(ctx context.Context, c *kafkatest.Cluster, s Stand) {
	cl := s.shareConsumer(ctx, c)
	acknowledge(ctx, c, cl, s.Records, s.Position)
	acknowledge(ctx, c, cl, 1, s.Position)
}

// ShareWhole accepts everything and leaves.
func ShareWhole(ctx context.Context, c *kafkatest.Cluster, s Stand) {
	cl := s.shareConsumer(ctx, c)
	acknowledge(ctx, c, cl, s.Records, int64(s.Records))
	cl.Close()
}

func (s Stand) shareConsumer(ctx context.Context, c *kafkatest.Cluster) *kgo.Client {
	earliest := "earliest"
	req := kmsg.NewPtrIncrementalAlterConfigsRequest()
	req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: s.Group,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "share.auto.offset.reset", Value: &earliest}},
	}}
	resp, err := req.RequestWith(ctx, c.Client())
	c.Must(err)
	c.Must(kerr.ErrorForCode(resp.Resources[0].ErrorCode))
	s.awaitConfig(ctx, c, "share.auto.offset.reset", earliest)
	return c.Client(kgo.ShareGroup(s.Group), kgo.ConsumeTopics(s.Topic))
}

// awaitConfig waits until the broker has a group config. The controller responds before that.
func (s Stand) awaitConfig(ctx context.Context, c *kafkatest.Cluster, name, value string) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.Resources = []kmsg.DescribeConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: s.Group, ConfigNames: []string{name},
	}}
	for cl := c.Client(); ; time.Sleep(50 * time.Millisecond) {
		resp, err := req.RequestWith(ctx, cl)
		c.Must(err)
		if got := resp.Resources[0].Configs; len(got) == 1 && got[0].Value != nil && *got[0].Value == value {
			return
		}
	}
}

// acknowledge polls at least count records, accepts those below an offset and releases the rest.
func acknowledge(ctx context.Context, c *kafkatest.Cluster, cl *kgo.Client, count int, below int64) {
	for got := 0; got < count; c.Must(ctx.Err()) {
		fetches := cl.PollFetches(ctx)
		fetches.EachRecord(func(r *kgo.Record) {
			if r.Offset < below {
				r.Ack(kgo.AckAccept)
			} else {
				r.Ack(kgo.AckRelease)
			}
		})
		got += fetches.NumRecords()
	}
	c.Must(cl.FlushAcks(ctx))
}
