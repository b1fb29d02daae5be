package admin

import (
	"cmp"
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

	"kafka-retention-exporter/internal/connection/acl"
)

// transactionTimeout is how long the open transaction of a dead writer can hide later records from Load.
const transactionTimeout = 10 * time.Second

// producer is one epoch of the transactional ID. It sends raw requests, because kgo's producer takes a new epoch
// after some errors, and so can fence the instance that has fenced it.
type producer struct {
	id          int64
	epoch       int16
	sequence    int32
	coordinator int32 // -1 if unknown
}

var errNotAcquired = errors.New("the state topic must be acquired before it is written")

// Acquire implements protect.Store.
func (c *Client) Acquire(ctx context.Context) (map[string][]byte, error) {
	c.producer = nil
	if err := c.locate(ctx); err != nil {
		return nil, err
	}
	if err := c.checkCompacted(ctx, c.state.partition.Leader); err != nil {
		return nil, err
	}
	p, id := &producer{coordinator: -1}, c.state.id
	if errors.Is(c.findCoordinator(ctx, p), kerr.CoordinatorNotAvailable) {
		if err := c.checkTransactionLog(ctx, c.state.partition.Leader); err != nil {
			return nil, err
		}
	}
	// The coordinator grants an epoch only after it has written the markers of the last transaction.
	request := kmsg.NewPtrInitProducerIDRequest()
	request.TransactionalID, request.TransactionTimeoutMillis = &c.stateTopic, int32(transactionTimeout.Milliseconds())
	err := coordinate(ctx, c, p, request, func(r *kmsg.InitProducerIDResponse) error {
		p.id, p.epoch = r.ProducerID, r.ProducerEpoch
		return kerr.ErrorForCode(r.ErrorCode)
	})
	var end int64
	if err == nil {
		end, err = c.listOffset(ctx, latest)
	}
	if err != nil {
		return nil, explain(err, acl.ReadState, c.stateTopic)
	}
	c.state.values = nil // an old copy may have missed a tombstone or a truncation
	if err = c.read(ctx, end); err == nil && c.state.id == id {
		c.producer = p
	}
	return c.values(err)
}

func (c *Client) checkCompacted(ctx context.Context, broker int32) error {
	const key = "cleanup.policy"
	response, err := send[*kmsg.DescribeConfigsResponse](ctx, c, broker, &kmsg.DescribeConfigsRequest{
		Resources: []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: c.stateTopic, ConfigNames: []string{key}}},
	})
	if err != nil {
		return failure(err)
	}
	switch configs, err := configsOf(response, c.stateTopic, acl.StateConfigs); {
	case err != nil || configs[key].Value == nil:
		return cmp.Or(err, errIncomplete)
	case *configs[key].Value != "compact":
		return &StateTopicError{fmt.Sprintf("topic %s has %s=%s", c.stateTopic, key, *configs[key].Value), "if only protect uses it, make it compacted",
			"kafka-configs.sh", fmt.Sprintf(`--alter --entity-type topics --entity-name %s --add-config %s=compact`, c.stateTopic, key)}
	}
	return nil
}

// Commit implements protect.Store.
func (c *Client) Commit(ctx context.Context, values map[string][]byte) error {
	p := c.producer
	if p == nil {
		return errNotAcquired
	}
	if len(values) == 0 {
		return nil
	}
	err := coordinate(ctx, c, p, c.addPartition(p), addPartitionError)
	for _, batch := range inBatches(values) {
		if err == nil {
			err = c.produce(ctx, p, batch)
		}
	}
	if err == nil {
		request := &kmsg.EndTxnRequest{TransactionalID: c.stateTopic, ProducerID: p.id, ProducerEpoch: p.epoch, Commit: true}
		err = coordinate(ctx, c, p, request, func(r *kmsg.EndTxnResponse) error { return kerr.ErrorForCode(r.ErrorCode) })
	}
	if err != nil {
		c.producer = nil
	}
	return explain(err, acl.WriteState, c.stateTopic)
}

// batchBytes is half of the default max.message.bytes.
const batchBytes = 1 << 19

// inBatches splits values into parts of at most batchBytes, or of one value.
func inBatches(values map[string][]byte) (batches []map[string][]byte) {
	room := 0
	for key, value := range values {
		if room -= len(key) + len(value); room < 0 || len(batches) == 0 {
			batches, room = append(batches, map[string][]byte{}), batchBytes-len(key)-len(value)
		}
		batches[len(batches)-1][key] = value
	}
	return batches
}

func (c *Client) addPartition(p *producer) kmsg.Request {
	return &kmsg.AddPartitionsToTxnRequest{
		TransactionalID: c.stateTopic, ProducerID: p.id, ProducerEpoch: p.epoch,
		Topics: []kmsg.AddPartitionsToTxnRequestTopic{{Topic: c.stateTopic, Partitions: []int32{0}}},
	}
}

func addPartitionError(r *kmsg.AddPartitionsToTxnResponse) error {
	if len(r.Topics) != 1 || len(r.Topics[0].Partitions) != 1 {
		return errIncomplete
	}
	return kerr.ErrorForCode(r.Topics[0].Partitions[0].ErrorCode)
}

// coordinate sends a request to the transaction coordinator, and again while that moves, loads or writes markers.
func coordinate[R kmsg.Response](ctx context.Context, c *Client, p *producer, request kmsg.Request, errorOf func(R) error) error {
	for {
		err := c.findCoordinator(ctx, p)
		if err == nil {
			var response R
			if response, err = send[R](ctx, c, p.coordinator, request); err == nil {
				err = errorOf(response)
			}
		}
		switch {
		case errors.Is(err, kerr.NotCoordinator), errors.Is(err, kerr.CoordinatorNotAvailable):
			p.coordinator = -1
		case !errors.Is(err, kerr.ConcurrentTransactions) && !errors.Is(err, kerr.CoordinatorLoadInProgress):
			return err
		}
		if !pause(ctx) {
			return err
		}
	}
}

// findCoordinator asks the state topic's leader, which has to respond anyway.
func (c *Client) findCoordinator(ctx context.Context, p *producer) error {
	if p.coordinator >= 0 {
		return nil
	}
	const transaction = 1
	response, err := send[*kmsg.FindCoordinatorResponse](ctx, c, c.state.partition.Leader, &kmsg.FindCoordinatorRequest{CoordinatorKey: c.stateTopic, CoordinatorType: transaction})
	if err != nil {
		return err
	}
	if response.ErrorCode == 0 {
		p.coordinator = response.NodeID
	}
	return kerr.ErrorForCode(response.ErrorCode)
}

func (c *Client) produce(ctx context.Context, p *producer, values map[string][]byte) error {
	request := &kmsg.ProduceRequest{
		TransactionID: &c.stateTopic, Acks: -1, TimeoutMillis: int32(transactionTimeout.Milliseconds()),
		Topics: []kmsg.ProduceRequestTopic{{Topic: c.stateTopic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: p.batch(values)}}}},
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

// batch encodes a transactional record batch of magic 2.
func (p *producer) batch(values map[string][]byte) []byte {
	const (
		transactional = 1 << 4
		// Positions in the batch. Its length and CRC each cover what follows them.
		lengthAt, lengthEnd, crcAt, crcEnd = 8, 12, 17, 21
	)
	now, n := time.Now().UnixMilli(), int32(len(values))
	batch := kmsg.RecordBatch{
		PartitionLeaderEpoch: -1, Magic: 2, Attributes: transactional, LastOffsetDelta: n - 1, FirstTimestamp: now, MaxTimestamp: now,
		ProducerID: p.id, ProducerEpoch: p.epoch, FirstSequence: p.sequence, NumRecords: n,
	}
	for i, key := range slices.Sorted(maps.Keys(values)) {
		record := kmsg.Record{OffsetDelta: int32(i), Key: []byte(key), Value: values[key]}
		record.Length = int32(len(record.AppendTo(nil)) - kbin.VarintLen(0))
		batch.Records = record.AppendTo(batch.Records)
	}
	data := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(data[lengthAt:], uint32(len(data)-lengthEnd))
	binary.BigEndian.PutUint32(data[crcAt:], crc32.Checksum(data[crcEnd:], crc32.MakeTable(crc32.Castagnoli)))
	return data
}
