package kafka

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Produce appends one uncompressed record with a value of size bytes per timestamp, and returns the
// first offset. Up to a megabyte goes in one batch. Segments roll only between batches, so several
// segments need several calls. Timestamps are truncated to milliseconds, and replaced under
// LogAppendTime. Each record gets one of 16 keys, so that compacted topics accept it.
func (o *Ops) Produce(ctx context.Context, topic string, partition int32, size int, timestamps ...time.Time) (first int64, err error) {
	records := make([]*kgo.Record, len(timestamps))
	for i, s := range timestamps {
		records[i] = &kgo.Record{Topic: topic, Partition: partition, Key: key(s), Value: make([]byte, size), Timestamp: s}
	}
	results := o.client.ProduceSync(ctx, records...)
	if err := results.FirstErr(); err != nil {
		return 0, fmt.Errorf("produce to %s/%d: %w", topic, partition, err)
	}
	first = results[0].Record.Offset
	for _, r := range results {
		first = min(first, r.Record.Offset)
	}
	return first, nil
}

func key(timestamp time.Time) []byte {
	return []byte{'a' + byte(uint64(timestamp.UnixMilli())/10%16)}
}

// Commit commits an offset without joining the group. It retries while the coordinator starts,
// moves or loads.
func (o *Ops) Commit(ctx context.Context, group, topic string, partition int32, offset int64) error {
	offsets := kadm.Offsets{}
	offsets.Add(kadm.Offset{Topic: topic, Partition: partition, At: offset, LeaderEpoch: -1})
	return await(ctx, fmt.Sprintf("group %s to commit %d on %s/%d", group, offset, topic, partition), func(ctx context.Context) (bool, error) {
		err := o.admin.CommitAllOffsets(ctx, group, offsets)
		if known := new(kerr.Error); errors.As(err, &known) && !startingUp(known) {
			err = &permanentError{err}
		}
		return err == nil, err
	})
}

// startingUp reports whether a commit error is transient. A coordinator that has just started may
// not know the topic yet.
func startingUp(err *kerr.Error) bool {
	switch err {
	case kerr.CoordinatorNotAvailable, kerr.NotCoordinator, kerr.CoordinatorLoadInProgress, kerr.RequestTimedOut, kerr.UnknownTopicOrPartition:
		return true
	}
	return false
}
