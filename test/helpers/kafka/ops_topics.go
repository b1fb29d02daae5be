package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Topic describes a topic to create.
type Topic struct {
	Name       string
	Partitions int32             // default 1
	Replicas   int16             // default 1
	Configs    map[string]string // may include internal.segment.bytes since Kafka 4.1
}

// CreateTopic creates a topic and waits until all its partitions are served.
func (o *Ops) CreateTopic(ctx context.Context, t Topic) error {
	t.Partitions, t.Replicas = max(1, t.Partitions), max(1, t.Replicas)
	configs := map[string]*string{}
	for k, v := range t.Configs {
		configs[k] = new(v)
	}
	if _, err := o.admin.CreateTopic(ctx, t.Partitions, t.Replicas, configs, t.Name); err != nil {
		return fmt.Errorf("create topic %s: %w", t.Name, err)
	}
	if err := o.AwaitLeaders(ctx, t.Name, t.Partitions); err != nil {
		return err
	}
	// A broker lists itself as the leader before it has created the log.
	return await(ctx, "the logs of "+t.Name, func(ctx context.Context) (bool, error) {
		ends, err := o.admin.ListEndOffsets(ctx, t.Name)
		err = errors.Join(err, ends.Error())
		return err == nil && len(ends[t.Name]) == int(t.Partitions), err
	})
}

// DeleteTopic removes a topic and waits until it is no longer listed.
func (o *Ops) DeleteTopic(ctx context.Context, topic string) error {
	if _, err := o.admin.DeleteTopic(ctx, topic); err != nil {
		return fmt.Errorf("delete topic %s: %w", topic, err)
	}
	err := await(ctx, "topic "+topic+" to be gone", func(ctx context.Context) (bool, error) {
		_, err := o.topic(ctx, topic)
		return errors.Is(err, kerr.UnknownTopicOrPartition), err
	})
	o.client.PurgeTopicsFromProducing(topic) // a later topic of the same name has another id
	return err
}

// AlterTopic sets topic configs and removes the overrides named in unset. They take effect at the
// first retention check after they reach the broker.
func (o *Ops) AlterTopic(ctx context.Context, topic string, set map[string]string, unset ...string) error {
	var changes []kadm.AlterConfig
	for k, v := range set {
		changes = append(changes, kadm.AlterConfig{Op: kadm.SetConfig, Name: k, Value: new(v)})
	}
	for _, k := range unset {
		changes = append(changes, kadm.AlterConfig{Op: kadm.DeleteConfig, Name: k})
	}
	responses, err := o.admin.AlterTopicConfigs(ctx, changes, topic)
	if err == nil {
		_, err = responses.On(topic, func(r *kadm.AlterConfigsResponse) error { return r.Err })
	}
	if err != nil {
		return fmt.Errorf("alter topic %s: %w", topic, err)
	}
	return nil
}

// DeleteRecords advances a partition's log start offset to before.
func (o *Ops) DeleteRecords(ctx context.Context, topic string, partition int32, before int64) error {
	offsets := kadm.Offsets{}
	offsets.Add(kadm.Offset{Topic: topic, Partition: partition, At: before})
	responses, err := o.admin.DeleteRecords(ctx, offsets)
	if err == nil {
		err = responses.Error()
	}
	if err != nil {
		return fmt.Errorf("delete records of %s/%d before %d: %w", topic, partition, before, err)
	}
	return nil
}

// AwaitLeaders waits until a topic has that many partitions and each has a leader.
func (o *Ops) AwaitLeaders(ctx context.Context, topic string, partitions int32) error {
	return await(ctx, "leaders of "+topic, func(ctx context.Context) (bool, error) {
		t, err := o.topic(ctx, topic)
		if err != nil {
			return false, err
		}
		led := int32(0)
		for _, p := range t.Partitions {
			if p.ErrorCode == 0 && p.Leader >= 0 {
				led++
			}
		}
		return led >= partitions, fmt.Errorf("%d of %d partitions have leaders", led, partitions)
	})
}

// AwaitLeader waits until any live broker reports a leader that satisfies ok, and returns it.
func (o *Ops) AwaitLeader(ctx context.Context, topic string, partition int32, ok func(leader int32) bool) (leader int32, err error) {
	err = await(ctx, fmt.Sprintf("leader of %s/%d", topic, partition), func(ctx context.Context) (bool, error) {
		p, err := o.partition(ctx, topic, partition)
		if err != nil {
			return false, err
		}
		leader = p.Leader
		return leader >= 0 && ok(leader), fmt.Errorf("leader is %d", leader)
	})
	return leader, err
}

// MoveLeader makes another in-sync replica the leader, by putting it first and electing the preferred one.
func (o *Ops) MoveLeader(ctx context.Context, topic string, partition int32, to int32) error {
	var p kmsg.MetadataResponseTopicPartition
	err := await(ctx, fmt.Sprintf("replicas of %s/%d", topic, partition), func(ctx context.Context) (done bool, err error) {
		p, err = o.partition(ctx, topic, partition) // a broker may not know a new topic yet
		return err == nil, err
	})
	if err != nil {
		return fmt.Errorf("move leader of %s/%d: %w", topic, partition, err)
	}
	order := []int32{to}
	for _, r := range p.Replicas {
		if r != to {
			order = append(order, r)
		}
	}
	if len(order) != len(p.Replicas) {
		return fmt.Errorf("move leader of %s/%d: broker %d is not among replicas %v", topic, partition, to, p.Replicas)
	}
	return o.Reassign(ctx, topic, partition, order...)
}

// Reassign moves a partition to the given replicas and waits until the first of them leads it.
func (o *Ops) Reassign(ctx context.Context, topic string, partition int32, replicas ...int32) error {
	var req kadm.AlterPartitionAssignmentsReq
	req.Assign(topic, partition, replicas)
	responses, err := o.admin.AlterPartitionAssignments(ctx, req)
	if err == nil {
		err = responses.Error()
	}
	if err != nil {
		return fmt.Errorf("reassign %s/%d to %v: %w", topic, partition, replicas, err)
	}
	set := kadm.TopicsSet{}
	set.Add(topic, partition)
	return await(ctx, fmt.Sprintf("%s/%d to move to %v", topic, partition, replicas), func(ctx context.Context) (bool, error) {
		p, err := o.partition(ctx, topic, partition)
		if err == nil && p.Leader == replicas[0] && slices.Equal(p.Replicas, replicas) {
			return true, nil
		}
		_, err = o.admin.ElectLeaders(ctx, kadm.ElectPreferredReplica, set)
		return false, err
	})
}

// AwaitInSync waits until every replica of every partition is in sync, including those of internal topics.
func (o *Ops) AwaitInSync(ctx context.Context) error {
	return await(ctx, "all replicas to be in sync", func(ctx context.Context) (bool, error) {
		resp, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, o.client)
		if err != nil {
			return false, err
		}
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if len(p.ISR) < len(p.Replicas) {
					return false, fmt.Errorf("%s/%d has %v of %v", *t.Topic, p.Partition, p.ISR, p.Replicas)
				}
			}
		}
		return true, nil
	})
}

// topic fetches a topic's metadata, bypassing the client's cache.
func (o *Ops) topic(ctx context.Context, name string) (kmsg.MetadataResponseTopic, error) {
	req := kmsg.NewPtrMetadataRequest()
	t := kmsg.NewMetadataRequestTopic()
	t.Topic = new(name)
	req.Topics = append(req.Topics, t)
	resp, err := req.RequestWith(ctx, o.client)
	if err != nil {
		return kmsg.MetadataResponseTopic{}, err
	}
	if len(resp.Topics) != 1 {
		return kmsg.MetadataResponseTopic{}, fmt.Errorf("metadata has %d topics, want 1", len(resp.Topics))
	}
	return resp.Topics[0], kerr.ErrorForCode(resp.Topics[0].ErrorCode)
}

func (o *Ops) partition(ctx context.Context, topic string, partition int32) (kmsg.MetadataResponseTopicPartition, error) {
	t, err := o.topic(ctx, topic)
	if err != nil {
		return kmsg.MetadataResponseTopicPartition{}, err
	}
	for _, p := range t.Partitions {
		if p.Partition == partition {
			return p, nil
		}
	}
	return kmsg.MetadataResponseTopicPartition{}, fmt.Errorf("topic %s has no partition %d", topic, partition)
}
