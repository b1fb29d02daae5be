package integration

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const day = 24 * time.Hour

// listedOffset is a ListOffsets result.
type listedOffset struct{ offset, timestamp int64 }

// listOffset sends one ListOffsets request for partition 0. It does not retry, because tests check
// the error.
func listOffset(ctx context.Context, cl *kgo.Client, broker int32, replica int32, topic string, at int64) (listedOffset, error) {
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = replica
	one := kmsg.NewListOffsetsRequestTopicPartition()
	one.Timestamp = at
	req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{one}}}
	resp, err := cl.Broker(int(broker)).Request(ctx, req)
	if err != nil {
		return listedOffset{}, err
	}
	p := resp.(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0]
	return listedOffset{p.Offset, p.Timestamp}, kerr.ErrorForCode(p.ErrorCode)
}

// Special timestamps and replica IDs of ListOffsets.
const (
	latest       = -1
	earliest     = -2
	maxTimestamp = -3

	consumer  = -1
	debugging = -2 // lets a follower respond from its own log
)

// fetch sends a consumer Fetch for partition 0 to one broker and returns its error.
func fetch(ctx context.Context, cl *kgo.Client, broker int32, id topicRef, offset int64) error {
	_, err := fetchFrom(ctx, cl, broker, id, offset, "")
	return err
}

// fetchFrom is fetch with client.rack. It returns the preferred read replica, or -1 if the broker
// serves the records itself.
func fetchFrom(ctx context.Context, cl *kgo.Client, broker int32, id topicRef, offset int64, rack string) (preferred int32, err error) {
	req := kmsg.NewPtrFetchRequest()
	req.ReplicaID, req.Rack = consumer, rack
	req.MaxBytes, req.MaxWaitMillis = 1<<20, 100
	req.SessionEpoch = -1 // no session
	topic := kmsg.NewFetchRequestTopic()
	topic.Topic, topic.TopicID = id.name, id.id
	one := kmsg.NewFetchRequestTopicPartition()
	one.FetchOffset, one.PartitionMaxBytes, one.CurrentLeaderEpoch = offset, 1<<20, -1
	topic.Partitions = append(topic.Partitions, one)
	req.Topics = append(req.Topics, topic)
	resp, err := cl.Broker(int(broker)).Request(ctx, req)
	if err != nil {
		return -1, err
	}
	fetched := resp.(*kmsg.FetchResponse)
	if len(fetched.Topics) != 1 || len(fetched.Topics[0].Partitions) != 1 {
		return -1, fmt.Errorf("fetch %s: no partition in the response, error %d", id.name, fetched.ErrorCode)
	}
	p := fetched.Topics[0].Partitions[0]
	return p.PreferredReadReplica, kerr.ErrorForCode(p.ErrorCode)
}

// topicRef has both name and ID, because newer request versions use only the ID.
type topicRef struct {
	name string
	id   [16]byte
}

func topicID(ctx context.Context, c *kafkatest.Cluster, topic string) topicRef {
	topics, err := c.Admin().ListTopics(ctx, topic)
	c.Must(err)
	return topicRef{topic, topics[topic].ID}
}

// fill appends single-record batches with the current time.
func fill(ctx context.Context, c *kafkatest.Cluster, topic string, records int) {
	for range records {
		_, err := c.Produce(ctx, topic, 0, 10, time.Now())
		c.Must(err)
	}
}

// awaitEnd waits for a high watermark. A transaction's marker is written after its commit returns.
func awaitEnd(ctx context.Context, c *kafkatest.Cluster, topic string, offset int64) {
	for cl := c.Client(); ; time.Sleep(sampleInterval) {
		end, err := listOffset(ctx, cl, 1, consumer, topic, latest)
		c.Must(err)
		if end.offset >= offset {
			return
		}
	}
}

// sampled starts sampling the log start of the topics and waits for the first sample of each.
func sampled(ctx context.Context, c *kafkatest.Cluster, topics ...string) *kafkatest.Truth {
	var keys []kafkatest.Key
	for _, topic := range topics {
		keys = append(keys, kafkatest.Key{Topic: topic})
	}
	truth := c.Truth(sampleInterval, keys...)
	c.Must(truth.AwaitSamples(ctx))
	return truth
}

// movedTo waits until the log start equals offset and returns that change.
func movedTo(ctx context.Context, c *kafkatest.Cluster, truth *kafkatest.Truth, topic string, offset int64) kafkatest.Change {
	change, err := truth.AwaitChange(ctx, kafkatest.Key{Topic: topic}, func(m kafkatest.Change) bool { return m.To == offset })
	c.Must(err)
	return change
}
