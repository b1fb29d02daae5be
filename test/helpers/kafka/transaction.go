package kafka

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// transactionTimeout is longer than any test keeps a transaction open.
const transactionTimeout = 10 * time.Minute

// Transaction is an open transaction that holds an offset of a group.
type Transaction struct {
	cluster      *Cluster
	client       *kgo.Client
	end          *kmsg.EndTxnRequest
	group, topic string
	partition    int32
}

// CommitInTransaction commits an offset for a group without members, and leaves the transaction open.
func (c *Cluster) CommitInTransaction(group, topic string, partition int32, offset int64) *Transaction {
	c.t.Helper()
	ctx, id := c.Context(time.Minute), fmt.Sprintf("%s-%s-%d", group, topic, partition)
	client := c.Client(kgo.TransactionalID(id), kgo.TransactionTimeout(transactionTimeout))
	producer, epoch, err := client.ProducerID(ctx)
	c.Must(err)
	add := &kmsg.AddOffsetsToTxnRequest{TransactionalID: id, ProducerID: producer, ProducerEpoch: epoch, Group: group}
	added, err := add.RequestWith(ctx, client)
	c.Must(err)
	c.Must(kerr.ErrorForCode(added.ErrorCode))

	described, err := c.topic(ctx, topic)
	c.Must(err)
	commit := &kmsg.TxnOffsetCommitRequest{TransactionalID: id, ProducerID: producer, ProducerEpoch: epoch, Group: group, Generation: -1}
	commit.Topics = []kmsg.TxnOffsetCommitRequestTopic{{
		Topic: topic, TopicID: described.TopicID,
		Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Partition: partition, Offset: offset, LeaderEpoch: -1}},
	}}
	committed, err := commit.RequestWith(ctx, client)
	c.Must(err)
	c.Must(kerr.ErrorForCode(committed.Topics[0].Partitions[0].ErrorCode))
	return &Transaction{c, client, &kmsg.EndTxnRequest{TransactionalID: id, ProducerID: producer, ProducerEpoch: epoch}, group, topic, partition}
}

// End commits or aborts the transaction, and waits until the group's coordinator knows that.
func (t *Transaction) End(how kgo.TransactionEndTry) {
	c := t.cluster
	c.t.Helper()
	ctx := c.Context(time.Minute)
	t.end.Commit = bool(how)
	ended, err := t.end.RequestWith(ctx, t.client)
	c.Must(err)
	c.Must(kerr.ErrorForCode(ended.ErrorCode))
	c.Must(await(ctx, "the offset to be stable", func(ctx context.Context) (bool, error) {
		request := &kmsg.OffsetFetchRequest{Group: t.group, RequireStable: true}
		request.Topics = []kmsg.OffsetFetchRequestTopic{{Topic: t.topic, Partitions: []int32{t.partition}}}
		fetched, err := request.RequestWith(ctx, t.client)
		return err == nil && len(fetched.Topics) == 1 && fetched.Topics[0].Partitions[0].ErrorCode == 0, err
	}))
}
