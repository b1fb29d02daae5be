package fakebroker

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// CreateTopic creates a topic with the given configs.
func (c *Cluster) CreateTopic(ctx context.Context, topic string, partitions int32, configs map[string]string) error {
	if err := c.lock(ctx); err != nil {
		return err
	}
	defer c.mu.unlock()
	if err := c.fake.CreateTopic(topic, partitions, configs); err != nil {
		return fmt.Errorf("create topic %s: %w", topic, err)
	}
	return c.syncTopic(ctx, topic)
}

// SetConfig sets one config of a topic, as a client does.
func (c *Cluster) SetConfig(ctx context.Context, topic, name, value string) error {
	altered, err := c.admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: name, Value: &value}}, topic)
	if err != nil {
		return fmt.Errorf("set %s of %s: %w", name, topic, err)
	}
	return altered[0].Err
}

// DeleteTopic deletes a topic and its committed offsets.
func (c *Cluster) DeleteTopic(ctx context.Context, topic string) error {
	if err := c.lock(ctx); err != nil {
		return err
	}
	defer c.mu.unlock()
	if err := c.fake.DeleteTopic(topic); err != nil {
		return fmt.Errorf("delete topic %s: %w", topic, err)
	}
	return nil
}

// Produce appends one or more records as one batch and returns the first offset. Any timestamps are
// accepted.
func (c *Cluster) Produce(ctx context.Context, topic string, partition int32, records ...Record) (first model.Offset, err error) {
	if err := c.lock(ctx); err != nil {
		return 0, err
	}
	defer c.mu.unlock()
	if first, err = c.append(ctx, topic, partition, encode(records)); err != nil {
		return 0, fmt.Errorf("produce to %s/%d: %w", topic, partition, err)
	}
	return first, c.syncTopic(ctx, topic)
}

func (c *Cluster) append(ctx context.Context, topic string, partition int32, batch []byte) (model.Offset, error) {
	info, at := c.fake.TopicInfo(topic), c.fake.PartitionInfo(topic, partition)
	if info == nil || at == nil {
		return 0, errNoPartition
	}
	p := kmsg.NewProduceRequestTopicPartition()
	p.Partition, p.Records = partition, batch
	t := kmsg.NewProduceRequestTopic()
	t.Topic, t.TopicID, t.Partitions = topic, info.TopicID, append(t.Partitions, p)
	request := kmsg.NewPtrProduceRequest()
	request.Acks, request.Topics = -1, append(request.Topics, t)
	resp, err := c.client.Broker(int(at.Leader)).Request(ctx, request)
	if err != nil {
		return 0, err
	}
	for _, t := range resp.(*kmsg.ProduceResponse).Topics {
		for _, p := range t.Partitions {
			return model.Offset(p.BaseOffset), kerr.ErrorForCode(p.ErrorCode)
		}
	}
	return 0, errNoPartition
}

// Commit commits an offset without joining the group.
func (c *Cluster) Commit(ctx context.Context, group, topic string, partition int32, o model.Offset) error {
	offsets := kadm.Offsets{}
	offsets.Add(kadm.Offset{Topic: topic, Partition: partition, At: int64(o), LeaderEpoch: -1})
	if err := c.admin.CommitAllOffsets(ctx, group, offsets); err != nil {
		return fmt.Errorf("commit %d of %s/%d for %s: %w", o, topic, partition, group, err)
	}
	return nil
}

// DeleteRecords advances the log start immediately, even within a segment, without changing the
// log's size. An offset of -1 means the high watermark.
func (c *Cluster) DeleteRecords(ctx context.Context, topic string, partition int32, before model.Offset) error {
	if err := c.lock(ctx); err != nil {
		return err
	}
	defer c.mu.unlock()
	if err := c.syncTopic(ctx, topic); err != nil {
		return err
	}
	key := model.PartitionKey{Topic: topic, Partition: partition}
	r := c.logs[key]
	if r == nil {
		return fmt.Errorf("delete records of %s/%d: %w", topic, partition, errNoPartition)
	}
	from := r.log.Start()
	if err := r.log.DeleteRecords(before); err != nil {
		return err
	}
	if r.log.Start() == from {
		return nil
	}
	return c.advanceStart(key, r, Change{From: from, To: r.log.Start(), At: model.InstantOf(time.Now())})
}
