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

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/protect"
)

const (
	// fetchBytes is the maximum size that a Fetch request asks for.
	fetchBytes = 1 << 20
	// firstFetchVersionByID is the first version of the Fetch request that names a topic by its ID. From this version
	// on, a Fetch fails if the topic has been deleted and created again.
	firstFetchVersionByID = 13
	// readCommitted is the protocol's value for the isolation level read_committed.
	readCommitted = 1
	// In a ListOffsets request, these timestamps ask for the end offset and the log start offset.
	latestTimestamp, earliestTimestamp = -1, -2
	// retryPause is the time between two attempts of a request.
	retryPause = 20 * time.Millisecond
)

// stateCopy is the Client's copy of the state topic in memory. It saves reading the whole topic in every poll.
//
// If values is not nil, it holds the last committed value of each key below nextOffset, and a read continues
// there. If values is nil, a read begins at the log start offset. That is so at first, for a new topic ID, after an
// offset out of range, and in every Acquire.
//
// The field located says that the topic's ID and leader need no new Metadata request. A failed read clears it, and so
// does every Fetch of a version that cannot detect a re-created topic.
type stateCopy struct {
	// id is the topic ID, or zero if the topic has never been found.
	id        [16]byte
	partition kmsg.MetadataResponseTopicPartition
	// located is set while the state topic's ID and leader can be used without a new Metadata request.
	located    bool
	values     map[string][]byte
	nextOffset int64
}

// Load returns the last committed value of each key in the state topic. If nothing has changed since the last call, it
// usually sends a single Fetch request, which returns at once. Load implements [protect.Store].
func (c *Client) Load(ctx context.Context) (map[string][]byte, error) {
	usedOldMetadata := c.state.located
	err := c.readStateTopic(ctx, 0)
	if err != nil && usedOldMetadata && ctx.Err() == nil {
		// The leader may have moved, or the topic may have been created anew. The second read requests new metadata.
		err = c.readStateTopic(ctx, 0)
	}
	if err != nil {
		return nil, err
	}
	return c.state.cloneValues(), nil
}

// cloneValues returns a deep copy of the state topic's values, which the caller may keep and modify.
func (s *stateCopy) cloneValues() map[string][]byte {
	out := make(map[string][]byte, len(s.values))
	for key, value := range s.values {
		out[key] = bytes.Clone(value)
	}
	return out
}

// locateStateTopic finds the state topic's ID and leader, and checks that the topic has exactly one partition. If the
// ID has changed, the topic is a new one, and the copy of the old topic and the producer that wrote to it are
// discarded.
func (c *Client) locateStateTopic(ctx context.Context) error {
	m, metadataErr := c.metadata(ctx, []string{c.stateTopic})
	err := cmp.Or(metadataErr, m.checkTopicID(c.stateTopic))
	topic := m.topics[c.stateTopic]
	switch {
	case errors.Is(err, protect.ErrNoTopic):
		return &StateTopicError{
			Problem: "topic " + c.stateTopic + " does not exist",
			Advice:  "create it",
			Tool:    "kafka-topics.sh",
			Arguments: fmt.Sprintf(`--create --topic %s --partitions 1 --replication-factor %d --config cleanup.policy=compact`,
				c.stateTopic, min(3, len(m.brokers))),
			login: shell.Login(c.connector.IsSecured()),
		}
	case errors.As(err, new(*DeniedError)):
		// The Describe ACL is missing. Report Read as missing instead, because it is needed anyway and implies
		// Describe.
		return &DeniedError{acl.ReadState, c.stateTopic}
	case err != nil:
		return err
	case len(topic.Partitions) != 1:
		return &StateTopicError{
			Problem: fmt.Sprintf("topic %s has %d partitions", c.stateTopic, len(topic.Partitions)),
			Advice:  "set state_topic to a topic with one",
		}
	case topic.Partitions[0].Leader < 0:
		return fmt.Errorf("topic %s has no leader", c.stateTopic)
	}
	if topic.TopicID != c.state.id {
		c.state = stateCopy{id: topic.TopicID}
		c.producer = nil
	}
	c.state.partition = topic.Partitions[0]
	c.state.located = true
	return nil
}

// readStateTopic brings the copy of the state topic up to the last stable offset. If an open transaction keeps that
// offset below minEnd, it waits for the transaction to end. With a minEnd of 0, it waits for no transaction.
func (c *Client) readStateTopic(ctx context.Context, minEnd int64) (err error) {
	state := &c.state
	defer func() {
		if err != nil {
			state.located = false // The next read requests new metadata.
		}
	}()
	if !state.located {
		if err := c.locateStateTopic(ctx); err != nil {
			return err
		}
	}
	if state.values == nil {
		state.nextOffset, err = c.listOffset(ctx, earliestTimestamp)
		if err != nil {
			return explain(err, acl.ReadState, c.stateTopic)
		}
		state.values = map[string][]byte{}
	}
	for {
		before := state.nextOffset
		lastStable, err := c.fetch(ctx)
		if err != nil {
			return explain(err, acl.ReadState, c.stateTopic)
		}
		if state.nextOffset >= max(lastStable, minEnd) {
			return nil
		}
		if state.nextOffset > before {
			continue // The fetch made progress, so the next one needs no pause.
		}
		if pauseBeforeRetry(ctx) {
			continue
		}
		// ctx has ended or is about to, so report why the read did not finish.
		if state.nextOffset < lastStable {
			// There are records to read, but the responses are empty, as happens when a quota throttles the client.
			return requestFailed(context.DeadlineExceeded)
		}
		return fmt.Errorf("topic %s has an open transaction of another producer; kafka-transactions.sh finds and aborts it", c.stateTopic)
	}
}

// fetch sends one Fetch request for the state topic, applies the committed records to the copy in memory, and returns
// the last stable offset. It sends a raw request, because kgo's consumer would keep fetching between polls.
func (c *Client) fetch(ctx context.Context) (lastStable int64, err error) {
	state := &c.state
	response, err := send[*kmsg.FetchResponse](ctx, c, state.partition.Leader, c.fetchRequest())
	if err != nil {
		return 0, err
	}
	if len(response.Topics) != 1 || len(response.Topics[0].Partitions) != 1 {
		return 0, cmp.Or(kerr.ErrorForCode(response.ErrorCode), errIncomplete)
	}
	// A Fetch that names the topic by its ID fails if the topic was re-created. Older versions do not, so after one of
	// them, clear located to make the next read check the ID with a Metadata request.
	state.located = response.Version >= firstFetchVersionByID
	options := kgo.ProcessFetchPartitionOpts{Offset: state.nextOffset, IsolationLevel: kgo.ReadCommitted(), Topic: c.stateTopic}
	fetched, next := kgo.ProcessFetchPartition(options, &response.Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
	for _, record := range fetched.Records {
		if record.Value == nil {
			delete(state.values, string(record.Key))
		} else {
			state.values[string(record.Key)] = bytes.Clone(record.Value)
		}
	}
	state.nextOffset = max(state.nextOffset, next)
	if errors.Is(fetched.Err, kerr.OffsetOutOfRange) {
		state.values = nil // The next read begins at the log start offset.
	}
	return fetched.LastStableOffset, fetched.Err
}

// fetchRequest returns a read_committed Fetch request for the state topic, from the first offset that the copy lacks.
func (c *Client) fetchRequest() *kmsg.FetchRequest {
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.FetchOffset = c.state.nextOffset
	partition.PartitionMaxBytes = fetchBytes
	partition.CurrentLeaderEpoch = c.state.partition.LeaderEpoch

	request := kmsg.NewPtrFetchRequest()
	request.ReplicaID = -1    // The request comes from a consumer, not from a follower.
	request.SessionEpoch = -1 // The request opens no fetch session.
	request.MaxBytes = fetchBytes
	request.IsolationLevel = readCommitted
	request.Topics = []kmsg.FetchRequestTopic{
		{Topic: c.stateTopic, TopicID: c.state.id, Partitions: []kmsg.FetchRequestTopicPartition{partition}},
	}
	return request
}

// listOffset asks the state topic's leader for the offset at latestTimestamp or earliestTimestamp. The end offset is
// reliable after a leader change: unlike Fetch, ListOffsets fails while the new leader's high watermark still lags
// behind (KIP-207).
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

// pauseBeforeRetry waits for retryPause and returns true. It returns false instead if ctx ends during the wait, or if
// the deadline of ctx is too near to leave time for another request.
func pauseBeforeRetry(ctx context.Context) bool {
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
