package admin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/internal/connection/acl"
	"kafka-retention-exporter/internal/engine/protect"
)

const (
	fetchBytes = 1 << 20
	// fetchByID is the first version of Fetch that names a topic by its ID, and so fails on a re-created one.
	fetchByID     = 13
	readCommitted = 1 // the isolation level
	// The timestamps of ListOffsets.
	latest, earliest = -1, -2
	retryPause       = 20 * time.Millisecond
)

// stateCopy is the state topic up to the offset next.
type stateCopy struct {
	id        [16]byte
	partition kmsg.MetadataResponseTopicPartition
	located   bool              // id and partition need no Metadata request
	values    map[string][]byte // nil to read from the log start
	next      int64
}

// Load implements protect.Store. If nothing has changed, it sends one Fetch, which does not wait.
func (c *Client) Load(ctx context.Context) (map[string][]byte, error) {
	wasLocated := c.state.located
	err := c.read(ctx, 0)
	if err != nil && wasLocated && ctx.Err() == nil { // the leader or the topic may be another one
		err = c.read(ctx, 0)
	}
	return c.values(err)
}

// values returns a copy unless there is an error.
func (c *Client) values(err error) (map[string][]byte, error) {
	if err != nil {
		return nil, err
	}
	out := make(map[string][]byte, len(c.state.values))
	for key, value := range c.state.values {
		out[key] = bytes.Clone(value)
	}
	return out, nil
}

// locate finds the state topic's leader. A new topic ID discards the copy and the right to write.
func (c *Client) locate(ctx context.Context) error {
	m, err := c.metadata(ctx, []string{c.stateTopic})
	topic := m.topics[c.stateTopic]
	switch err = cmp.Or(err, m.identified(c.stateTopic)); {
	case errors.Is(err, protect.ErrNoTopic):
		return &StateTopicError{"topic " + c.stateTopic + " does not exist", "create it", "kafka-topics.sh", fmt.Sprintf(
			`--create --topic %s --partitions 1 --replication-factor %d --config cleanup.policy=compact`,
			c.stateTopic, min(3, len(m.brokers)))}
	case errors.As(err, new(*DeniedError)): // Read implies Describe
		return &DeniedError{acl.ReadState, c.stateTopic}
	case err != nil:
		return err
	case len(topic.Partitions) != 1:
		return &StateTopicError{Problem: fmt.Sprintf("topic %s has %d partitions", c.stateTopic, len(topic.Partitions)), Advice: "set state_topic to a topic with one"}
	case topic.Partitions[0].Leader < 0:
		return fmt.Errorf("topic %s has no leader", c.stateTopic)
	}
	if topic.TopicID != c.state.id {
		c.state, c.producer = stateCopy{id: topic.TopicID}, nil
	}
	c.state.partition, c.state.located = topic.Partitions[0], true
	return nil
}

// read fetches up to the last stable offset, and waits until that has reached end.
func (c *Client) read(ctx context.Context, end int64) (err error) {
	s := &c.state
	defer func() { s.located = s.located && err == nil }()
	if !s.located {
		if err := c.locate(ctx); err != nil {
			return err
		}
	}
	if s.values == nil {
		if s.next, err = c.listOffset(ctx, earliest); err != nil {
			return explain(err, acl.ReadState, c.stateTopic)
		}
		s.values = map[string][]byte{}
	}
	for {
		before := s.next
		stable, err := c.fetch(ctx)
		switch {
		case err != nil:
			return explain(err, acl.ReadState, c.stateTopic)
		case s.next >= max(stable, end):
			return nil
		case s.next > before || pause(ctx):
		case s.next < stable: // a quota empties the responses
			return failure(context.DeadlineExceeded)
		default:
			return fmt.Errorf("topic %s has an open transaction of another producer; kafka-transactions.sh finds and aborts it", c.stateTopic)
		}
	}
}

// fetch applies one response, and returns the last stable offset. Raw request: kgo's consumer fetches continuously.
func (c *Client) fetch(ctx context.Context) (stable int64, err error) {
	s := &c.state
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.FetchOffset, partition.PartitionMaxBytes, partition.CurrentLeaderEpoch = s.next, fetchBytes, s.partition.LeaderEpoch
	request := kmsg.NewPtrFetchRequest()
	request.ReplicaID, request.SessionEpoch, request.MaxBytes, request.IsolationLevel = -1, -1, fetchBytes, readCommitted
	request.Topics = []kmsg.FetchRequestTopic{{Topic: c.stateTopic, TopicID: s.id, Partitions: []kmsg.FetchRequestTopicPartition{partition}}}
	response, err := send[*kmsg.FetchResponse](ctx, c, s.partition.Leader, request)
	if err != nil {
		return 0, err
	}
	if len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return 0, cmp.Or(kerr.ErrorForCode(response.ErrorCode), errIncomplete)
	}
	s.located = response.Version >= fetchByID
	options := kgo.ProcessFetchPartitionOpts{Offset: s.next, IsolationLevel: kgo.ReadCommitted(), Topic: c.stateTopic}
	read, next := kgo.ProcessFetchPartition(options, &response.Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
	for _, r := range read.Records {
		if r.Value == nil {
			delete(s.values, string(r.Key))
		} else {
			s.values[string(r.Key)] = bytes.Clone(r.Value)
		}
	}
	s.next = max(s.next, next)
	if errors.Is(read.Err, kerr.OffsetOutOfRange) {
		s.values = nil
	}
	return read.LastStableOffset, read.Err
}

// listOffset asks the leader. Unlike Fetch, it fails while a new leader's high watermark lags behind (KIP-207).
func (c *Client) listOffset(ctx context.Context, timestamp int64) (int64, error) {
	request := kmsg.NewPtrListOffsetsRequest()
	request.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: c.stateTopic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{
		{Timestamp: timestamp, CurrentLeaderEpoch: c.state.partition.LeaderEpoch},
	}}}
	response, err := send[*kmsg.ListOffsetsResponse](ctx, c, c.state.partition.Leader, request)
	if err != nil {
		return 0, err
	}
	if len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return 0, errIncomplete
	}
	p := response.Topics[0].Partitions[0]
	return p.Offset, kerr.ErrorForCode(p.ErrorCode)
}

// pause reports whether ctx leaves time for another request afterwards.
func pause(ctx context.Context) bool {
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < 5*retryPause {
		return false
	}
	select {
	case <-time.After(retryPause):
		return true
	case <-ctx.Done():
		return false
	}
}
