package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/recovery"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Recovery implements [recovery.Kafka] and [rollback.Kafka]. Each call batches all its topics.
// A Recovery must be used from one goroutine.
type Recovery struct{ *Client }

var _ recovery.Kafka = Recovery{}

// NewRecovery returns a Recovery that connects at its first request. The caller must close it.
func NewRecovery(connector *kafkaconn.Connector) Recovery {
	// kgo can pick a broker that is down three times in a row, as it knows it by its ID and as a bootstrap address.
	return Recovery{&Client{connector: connector, options: []kgo.Opt{kgo.RequestRetries(5)}}}
}

// ClusterID returns the ID of the cluster, or "" if the brokers report none.
func (r Recovery) ClusterID(ctx context.Context) (string, error) {
	m, err := r.metadata(ctx, []string{}) // The empty list asks for no topic.
	if failed, ok := errors.AsType[requestError](err); ok && failed.isAboutLogin() {
		return "", fmt.Errorf("%w. Give the login with --command-config, and test it with doctor", err)
	}
	return m.clusterID, err
}

// Limits asks each broker with a replica of the topics for their retention limits.
func (r Recovery) Limits(ctx context.Context, topics []string) map[string]recovery.TopicLimits {
	m, metadataErr := r.metadata(ctx, topics)
	replies := askReplicas[*kmsg.DescribeConfigsResponse](ctx, r.Client, m, topicConfigsRequest)
	out := map[string]recovery.TopicLimits{}
	for _, topic := range topics {
		if err := cmp.Or(metadataErr, m.checkTopic(topic)); err != nil {
			out[topic] = recovery.TopicLimits{Err: err}
			continue
		}
		out[topic] = combineLimits(topic, m.topics[topic].Partitions, replies)
	}
	return out
}

// combineLimits returns the lowest limits of a topic's leaders and the highest of all its replicas.
func combineLimits(topic string, partitions []kmsg.MetadataResponseTopicPartition, replies map[int32]*reply[*kmsg.DescribeConfigsResponse]) recovery.TopicLimits {
	out := recovery.TopicLimits{OnLeaders: topicconfig.Limits{Age: topicconfig.Unlimited, Size: topicconfig.Unlimited}}
	out.Partitions = int32(len(partitions))
	leads := map[int32]bool{} // It has an entry for each broker with a replica.
	for _, p := range partitions {
		for _, broker := range p.Replicas {
			leads[broker] = leads[broker] || broker == p.Leader
		}
		if p.Leader < 0 {
			out.Unanswered = fmt.Errorf("partition %d has no leader", p.Partition)
		}
	}
	leaderAnswered := false
	for _, broker := range slices.Sorted(maps.Keys(leads)) {
		limits, _, err := presentLimits(replies[broker], topic)
		if err != nil {
			if leads[broker] {
				out.Unanswered = err
			}
			continue
		}
		for _, key := range topicconfig.Keys() {
			limits = limits.With(key, key.Normalize(limits.Get(key)))
		}
		out.Highest = out.Highest.Longest(limits)
		if leads[broker] {
			out.OnLeaders = out.OnLeaders.Shortest(limits)
			leaderAnswered = true
		}
	}
	if !leaderAnswered {
		return recovery.TopicLimits{Err: cmp.Or(out.Unanswered, errIncomplete)}
	}
	return out
}

// Logs asks the leaders for the log start offsets and the high watermarks.
func (r Recovery) Logs(ctx context.Context, partitions []model.PartitionKey) map[model.PartitionKey]execute.Log {
	ends := r.listOffsets(ctx, partitions, latestTimestamp)
	starts := r.listOffsets(ctx, partitions, earliestTimestamp) // They come last, because retention may move them.
	out := map[model.PartitionKey]execute.Log{}
	for _, key := range partitions {
		start, end := starts[key], ends[key]
		out[key] = execute.Log{Start: start.offset, End: max(start.offset, end.offset), Err: cmp.Or(start.err, end.err)}
	}
	return out
}

// listedOffset is one partition's result of a ListOffsets request.
type listedOffset struct {
	offset model.Offset
	err    error
}

// listOffsets sends one ListOffsets request to each leader. The result has an entry for each partition.
func (r Recovery) listOffsets(ctx context.Context, partitions []model.PartitionKey, timestamp int64) map[model.PartitionKey]listedOffset {
	out := map[model.PartitionKey]listedOffset{}
	shards, err := firstResult(ctx, r.Client, askAgainAfter, func(ctx context.Context) ([]kgo.ResponseShard, error) {
		return r.client.RequestSharded(ctx, listOffsetsRequest(partitions, timestamp)), nil
	})
	for _, key := range partitions {
		out[key] = listedOffset{err: cmp.Or(explain(err, acl.DescribeTopics, key.Topic), errIncomplete)}
	}
	set := func(topic string, partition int32, offset int64, err error) {
		if errors.Is(err, kerr.UnknownTopicOrPartition) {
			err = protect.ErrNoTopic
		} else {
			err = explain(err, acl.DescribeTopics, topic)
		}
		out[model.PartitionKey{Topic: topic, Partition: partition}] = listedOffset{model.Offset(offset), err}
	}
	for _, shard := range shards {
		if shard.Err != nil {
			for _, t := range shard.Req.(*kmsg.ListOffsetsRequest).Topics {
				for _, p := range t.Partitions {
					set(t.Topic, p.Partition, 0, shard.Err)
				}
			}
			continue
		}
		for _, t := range shard.Resp.(*kmsg.ListOffsetsResponse).Topics {
			for _, p := range t.Partitions {
				set(t.Topic, p.Partition, p.Offset, kerr.ErrorForCode(p.ErrorCode))
			}
		}
	}
	return out
}

func listOffsetsRequest(partitions []model.PartitionKey, timestamp int64) *kmsg.ListOffsetsRequest {
	request := kmsg.NewPtrListOffsetsRequest()
	for topic, numbers := range byTopic(partitions) {
		t := kmsg.ListOffsetsRequestTopic{Topic: topic}
		for _, number := range numbers {
			p := kmsg.NewListOffsetsRequestTopicPartition()
			p.Partition, p.Timestamp = number, timestamp
			t.Partitions = append(t.Partitions, p)
		}
		request.Topics = append(request.Topics, t)
	}
	return request
}

// byTopic returns the numbers of the partitions for each topic.
func byTopic(partitions []model.PartitionKey) map[string][]int32 {
	out := map[string][]int32{}
	for _, key := range partitions {
		out[key.Topic] = append(out[key.Topic], key.Partition)
	}
	return out
}
