package admin

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/internal/shell"
)

// transactionTimeout is the timeout of each transaction on the state topic. It limits how long the open transaction of
// a crashed instance can hide later records from Load.
const transactionTimeout = 10 * time.Second

// producer is the state of the transactional producer that writes the state topic. It lasts for one producer epoch:
// Acquire creates it, and the first failed Commit discards it, because its sequence number is then uncertain.
//
// The Client sends raw requests with this state. kgo's own producer obtains a new epoch after some errors, and so a
// fenced instance could fence the instance that has taken over from it.
type producer struct {
	id    int64
	epoch int16
	// sequence is the sequence number of the next record.
	sequence int32
	// coordinator is the broker ID of the transaction coordinator, or unknownCoordinator.
	coordinator int32
}

const unknownCoordinator = -1

var errNotAcquired = errors.New("the state topic must be acquired before it is written")

// Acquire makes this instance the only writer of the state topic, by obtaining a new producer epoch that fences all
// other instances. It then reads the whole topic, and returns the last committed value of each key. Acquire implements
// [protect.Store].
func (c *Client) Acquire(ctx context.Context) (map[string][]byte, error) {
	c.producer = nil
	if err := c.locateStateTopic(ctx); err != nil {
		return nil, err
	}
	if err := c.checkCompacted(ctx, c.state.partition.Leader); err != nil {
		return nil, err
	}
	topicID := c.state.id
	p := &producer{coordinator: unknownCoordinator}
	// If no transaction coordinator is available, the check below finds out whether the cluster has too few brokers
	// ever to have one. Any other error is ignored here, because initProducer looks for the coordinator again.
	err := c.findCoordinator(ctx, p)
	if errors.Is(err, kerr.CoordinatorNotAvailable) {
		if err := c.checkTransactionLog(ctx, c.state.partition.Leader); err != nil {
			return nil, err
		}
	}
	if err := c.initProducer(ctx, p); err != nil {
		return nil, explain(err, acl.ReadState, c.stateTopic)
	}
	// The coordinator grants an epoch only after it has written the markers of the previous transaction. So everything
	// that other instances have committed is below this end offset.
	end, err := c.listOffset(ctx, latestTimestamp)
	if err != nil {
		return nil, explain(err, acl.ReadState, c.stateTopic)
	}
	// Discard the in-memory copy of the state topic, which may have missed a tombstone or a truncation, so that the
	// whole topic is read again.
	c.state.values = nil
	if err := c.readStateTopic(ctx, end); err != nil {
		return nil, err
	}
	// Become the writer only if the state topic was not deleted and created again during this call.
	if c.state.id == topicID {
		c.producer = p
	}
	return c.state.cloneValues(), nil
}

// initProducer obtains a producer ID and a new epoch for the transactional ID, and stores both in p. The new epoch
// fences every earlier producer with that transactional ID.
func (c *Client) initProducer(ctx context.Context, p *producer) error {
	request := kmsg.NewPtrInitProducerIDRequest()
	request.TransactionalID = &c.stateTopic
	request.TransactionTimeoutMillis = int32(transactionTimeout.Milliseconds())
	return askCoordinator(ctx, c, p, request, func(r *kmsg.InitProducerIDResponse) error {
		p.id, p.epoch = r.ProducerID, r.ProducerEpoch
		return kerr.ErrorForCode(r.ErrorCode)
	})
}

// checkCompacted returns an error unless the broker confirms that the state topic's cleanup.policy is exactly
// "compact". Under any other policy, Kafka could delete the records in which protect saves each topic's original
// retention.
func (c *Client) checkCompacted(ctx context.Context, broker int32) error {
	const key = "cleanup.policy"
	request := &kmsg.DescribeConfigsRequest{Resources: []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: c.stateTopic, ConfigNames: []string{key}},
	}}
	response, err := send[*kmsg.DescribeConfigsResponse](ctx, c, broker, request)
	if err != nil {
		return requestFailed(err)
	}
	topicConfigs, err := configsOf(response, c.stateTopic, acl.StateConfigs)
	if err != nil {
		return err
	}
	policy := topicConfigs[key].Value
	if policy == nil {
		return errIncomplete
	}
	if *policy != "compact" {
		return &StateTopicError{
			Problem:   fmt.Sprintf("topic %s has %s=%s", c.stateTopic, key, *policy),
			Advice:    "if only protect uses it, make it compacted",
			Tool:      "kafka-configs.sh",
			Arguments: fmt.Sprintf(`--alter --entity-type topics --entity-name %s --add-config %s=compact`, c.stateTopic, key),
			login:     shell.Login(c.connector.IsSecured()),
		}
	}
	return nil
}

// Commit writes values to the state topic in one transaction. A nil value deletes its key. After an error it is unknown
// whether the transaction was committed, and Acquire must precede the next Commit. Commit implements [protect.Store].
func (c *Client) Commit(ctx context.Context, values map[string][]byte) error {
	if c.producer == nil {
		return errNotAcquired
	}
	if len(values) == 0 {
		return nil
	}
	if err := c.writeTransaction(ctx, c.producer, values); err != nil {
		c.producer = nil
		return explain(err, acl.WriteState, c.stateTopic)
	}
	return nil
}

// writeTransaction adds the state topic to a transaction, produces the values and commits. It stops at the first error
// and sends no abort: the coordinator aborts an open transaction at its timeout or at the next Acquire.
func (c *Client) writeTransaction(ctx context.Context, p *producer, values map[string][]byte) error {
	if err := askCoordinator(ctx, c, p, c.addPartitionRequest(p), addPartitionError); err != nil {
		return err
	}
	for _, batch := range inBatches(values) {
		if err := c.produce(ctx, p, batch); err != nil {
			return err
		}
	}
	request := &kmsg.EndTxnRequest{TransactionalID: c.stateTopic, ProducerID: p.id, ProducerEpoch: p.epoch, Commit: true}
	return askCoordinator(ctx, c, p, request, func(r *kmsg.EndTxnResponse) error { return kerr.ErrorForCode(r.ErrorCode) })
}

// batchBytes limits the size of the keys and values in one record batch. It is half of the default max.message.bytes.
const batchBytes = 1 << 19

// inBatches splits values into batches whose keys and values total at most batchBytes. A larger entry gets a batch of
// its own.
func inBatches(values map[string][]byte) (batches []map[string][]byte) {
	room := 0 // room is the number of bytes left in the last batch.
	for key, value := range values {
		size := len(key) + len(value)
		if len(batches) == 0 || size > room {
			batches = append(batches, map[string][]byte{})
			room = batchBytes
		}
		batches[len(batches)-1][key] = value
		room -= size
	}
	return batches
}

// addPartitionRequest returns the request that adds the state topic's only partition to p's transaction.
func (c *Client) addPartitionRequest(p *producer) kmsg.Request {
	return &kmsg.AddPartitionsToTxnRequest{
		TransactionalID: c.stateTopic, ProducerID: p.id, ProducerEpoch: p.epoch,
		Topics: []kmsg.AddPartitionsToTxnRequestTopic{{Topic: c.stateTopic, Partitions: []int32{0}}},
	}
}

// addPartitionError returns the error of the single partition in an AddPartitionsToTxn response, or nil on success.
func addPartitionError(r *kmsg.AddPartitionsToTxnResponse) error {
	if len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
		return errIncomplete
	}
	return kerr.ErrorForCode(r.Topics[0].Partitions[0].ErrorCode)
}

// askCoordinator sends a request to p's transaction coordinator. errorOf extracts the error from the response. The
// request is repeated, for as long as ctx allows, while the coordinator is moving, is loading its state, or is still
// writing the markers of the previous transaction.
func askCoordinator[R kmsg.Response](ctx context.Context, c *Client, p *producer, request kmsg.Request, errorOf func(R) error) error {
	attempt := func() error {
		if err := c.findCoordinator(ctx, p); err != nil {
			return err
		}
		response, err := send[R](ctx, c, p.coordinator, request)
		if err != nil {
			return err
		}
		return errorOf(response)
	}
	for {
		err := attempt()
		moved := errors.Is(err, kerr.NotCoordinator) || errors.Is(err, kerr.CoordinatorNotAvailable)
		busy := errors.Is(err, kerr.ConcurrentTransactions) || errors.Is(err, kerr.CoordinatorLoadInProgress)
		if !moved && !busy {
			return err
		}
		if moved {
			p.coordinator = unknownCoordinator
		}
		if !pauseBeforeRetry(ctx) {
			return err
		}
	}
}

// findCoordinator sets p.coordinator, unless it is already known. It asks the state topic's leader, because a write
// needs that broker to be responsive anyway.
func (c *Client) findCoordinator(ctx context.Context, p *producer) error {
	if p.coordinator >= 0 {
		return nil
	}
	const transactionCoordinator = 1 // Type 0 would ask for a group coordinator.
	request := &kmsg.FindCoordinatorRequest{CoordinatorKey: c.stateTopic, CoordinatorType: transactionCoordinator}
	response, err := send[*kmsg.FindCoordinatorResponse](ctx, c, c.state.partition.Leader, request)
	if err != nil {
		return err
	}
	if response.ErrorCode == 0 {
		p.coordinator = response.NodeID
	}
	return kerr.ErrorForCode(response.ErrorCode)
}

// produce writes values to the state topic as one record batch in p's open transaction, with acks=all. It advances p's
// sequence number even if the request fails.
func (c *Client) produce(ctx context.Context, p *producer, values map[string][]byte) error {
	request := &kmsg.ProduceRequest{
		TransactionID: &c.stateTopic, Acks: -1, TimeoutMillis: int32(transactionTimeout.Milliseconds()),
		Topics: []kmsg.ProduceRequestTopic{{
			Topic:      c.stateTopic,
			Partitions: []kmsg.ProduceRequestTopicPartition{{Records: p.encodeBatch(values)}},
		}},
	}
	p.sequence += int32(len(values))
	response, err := send[*kmsg.ProduceResponse](ctx, c, c.state.partition.Leader, request)
	if err != nil {
		return err
	}
	if len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return errIncomplete
	}
	return kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
}

// encodeBatch encodes values, sorted by key, as a transactional record batch in Kafka's message format v2.
func (p *producer) encodeBatch(values map[string][]byte) []byte {
	const (
		transactional = 1 << 4 // This bit of the batch's attributes marks it as transactional.
		// These are the start and end byte positions of the length field and the CRC field in the encoded batch. Each
		// field is computed over all bytes that follow it.
		lengthAt, lengthEnd = 8, 12
		crcAt, crcEnd       = 17, 21
	)
	now := time.Now().UnixMilli()
	count := int32(len(values))
	batch := kmsg.RecordBatch{
		PartitionLeaderEpoch: -1, Magic: 2, Attributes: transactional, LastOffsetDelta: count - 1,
		FirstTimestamp: now, MaxTimestamp: now,
		ProducerID: p.id, ProducerEpoch: p.epoch, FirstSequence: p.sequence, NumRecords: count,
	}
	for i, key := range slices.Sorted(maps.Keys(values)) {
		record := kmsg.Record{OffsetDelta: int32(i), Key: []byte(key), Value: values[key]}
		// Encode the record once to measure it, and subtract the size of its length field, which is still 0.
		record.Length = int32(len(record.AppendTo(nil)) - kbin.VarintLen(0))
		batch.Records = record.AppendTo(batch.Records)
	}
	data := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(data[lengthAt:], uint32(len(data)-lengthEnd))
	binary.BigEndian.PutUint32(data[crcAt:], crc32.Checksum(data[crcEnd:], crc32.MakeTable(crc32.Castagnoli)))
	return data
}
