package fakebroker

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kafkalog"
)

var errNoPartition = errors.New("no such partition")

// replica is the model that mirrors one kfake partition.
type replica struct {
	id      [16]byte // of the topic
	leader  int32
	log     *kafkalog.Log
	changes []Change
}

// syncAll updates all models from kfake and drops those of deleted topics.
func (c *Cluster) syncAll(ctx context.Context) error {
	topics, err := c.admin.ListTopicsWithInternal(ctx)
	if err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	for key := range c.logs {
		if _, ok := topics[key.Topic]; !ok {
			delete(c.logs, key)
		}
	}
	for topic := range topics {
		if err := c.syncTopic(ctx, topic); err != nil {
			return err
		}
	}
	return nil
}

// syncTopic updates one topic's models, if the topic exists.
func (c *Cluster) syncTopic(ctx context.Context, topic string) error {
	info := c.fake.TopicInfo(topic)
	if info == nil {
		return nil
	}
	settings, err := settingsOf(c.resolve(info.Configs))
	if err != nil {
		return fmt.Errorf("read settings of %s: %w", topic, err)
	}
	for _, at := range c.fake.PartitionInfos(topic) {
		key := model.PartitionKey{Topic: topic, Partition: at.Partition}
		r := c.logs[key]
		if r == nil || r.id != info.TopicID {
			r = &replica{id: info.TopicID, log: kafkalog.NewLog(settings, model.InstantOf(time.Now()))}
			c.logs[key] = r
		}
		r.leader = at.Leader
		r.log.Configure(settings)
		if err := c.syncPartition(ctx, key, r, at); err != nil {
			return fmt.Errorf("sync %s/%d: %w", topic, at.Partition, err)
		}
	}
	return nil
}

// syncPartition appends new batches and adopts a log start advanced by DeleteRecords.
func (c *Cluster) syncPartition(ctx context.Context, key model.PartitionKey, r *replica, at *kfake.PartitionInfo) error {
	start, end := model.Offset(at.LogStartOffset), model.Offset(at.HighWatermark)
	for r.log.End() < end {
		before := r.log.End()
		batches, err := c.fetch(ctx, key, r.id, at.Leader, max(before, start))
		if err != nil {
			return err
		}
		for _, b := range batches {
			if err := r.log.Append(model.InstantOf(time.Now()), b); err != nil {
				return err
			}
		}
		if r.log.End() == before {
			break // emptied or moved meanwhile; the next sync handles it
		}
	}
	r.log.SetHighWatermark(r.log.End())
	if from := r.log.Start(); start > from && start <= r.log.HighWatermark() {
		if err := r.log.RaiseStart(start); err != nil {
			return err
		}
		r.changes = append(r.changes, Change{From: from, To: start, At: model.InstantOf(time.Now())})
	}
	return nil
}

func (c *Cluster) fetch(ctx context.Context, key model.PartitionKey, id [16]byte, leader int32, from model.Offset) ([]kafkalog.Batch, error) {
	const maxBytes = 16 << 20
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.FetchOffset, p.PartitionMaxBytes = key.Partition, int64(from), maxBytes
	topic := kmsg.NewFetchRequestTopic()
	topic.Topic, topic.TopicID, topic.Partitions = key.Topic, id, append(topic.Partitions, p)
	request := kmsg.NewPtrFetchRequest()
	request.MaxBytes, request.Topics = maxBytes, append(request.Topics, topic)
	request.SessionEpoch = -1 // no fetch session, so responses are complete
	resp, err := c.client.Broker(int(leader)).RetriableRequest(ctx, request)
	if err != nil {
		return nil, fmt.Errorf("fetch: %w", err)
	}
	response := resp.(*kmsg.FetchResponse)
	if err := kerr.ErrorForCode(response.ErrorCode); err != nil {
		return nil, fmt.Errorf("fetch: %w", err)
	}
	var batches []kafkalog.Batch
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				return nil, fmt.Errorf("fetch: %w", err)
			}
			batches = append(batches, decode(p.RecordBatches)...)
		}
	}
	return batches, nil
}
