package compacted

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// These limits cap the read rate at about 20 MiB/s per broker.
const (
	maxBytes          = 1 << 20 // per response; a broker exceeds it only for a single batch
	maxPartitionBytes = 256 << 10
	fetchPause        = 50 * time.Millisecond
)

// fetchAll fetches from all leaders until every partition is done. It returns the first error.
func (t *Topic) fetchAll(ctx context.Context, sink Sink) (first error) {
	progress := false
	for round := 0; ; round++ {
		if err := t.resetOutOfRange(ctx); err != nil {
			first = cmp.Or(first, err)
		}
		work := t.pendingByLeader()
		if len(work) == 0 {
			return first
		}
		if round > 0 {
			select {
			case <-time.After(fetchPause):
			case <-ctx.Done():
				return first
			}
		}
		for _, a := range t.fetchRound(ctx, work) {
			moved, err := t.apply(a, sink)
			progress = progress || moved
			if errors.Is(err, context.DeadlineExceeded) && progress {
				err = nil // the next Read continues
			}
			first = cmp.Or(first, err)
		}
	}
}

// pendingByLeader groups the unfinished partitions by leader.
func (t *Topic) pendingByLeader() map[int32][]int32 {
	work := map[int32][]int32{}
	for partition, p := range t.cursors {
		if !p.done {
			work[p.leader] = append(work[p.leader], partition)
		}
	}
	return work
}

// fetchResult is the result of one Fetch.
type fetchResult struct {
	partitions []int32
	response   *kmsg.FetchResponse
	err        error
}

// fetchRound sends one request to each leader and waits for all of them.
func (t *Topic) fetchRound(ctx context.Context, work map[int32][]int32) []fetchResult {
	var wg sync.WaitGroup
	results := make([]fetchResult, 0, len(work))
	for leader, partitions := range work {
		results = append(results, fetchResult{partitions: partitions})
		a, request := &results[len(results)-1], t.fetchRequest(partitions)
		wg.Go(func() {
			response, err := t.client.Broker(int(leader)).RetriableRequest(ctx, request)
			a.response, _ = response.(*kmsg.FetchResponse)
			a.err = err
		})
	}
	wg.Wait()
	return results
}

// fetchRequest builds a sessionless read_committed Fetch that returns immediately.
//
// Raw request: kadm has no Fetch, and kgo's consumer would keep fetching between polls.
func (t *Topic) fetchRequest(partitions []int32) *kmsg.FetchRequest {
	request := kmsg.NewPtrFetchRequest()
	request.ReplicaID, request.SessionEpoch = -1, -1
	request.MaxBytes, request.IsolationLevel = maxBytes, 1
	topic := kmsg.NewFetchRequestTopic()
	topic.Topic, topic.TopicID = t.name, t.id
	for _, partition := range partitions { // in random map order, so that maxBytes starves none
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition, p.FetchOffset, p.PartitionMaxBytes = partition, t.cursors[partition].next, maxPartitionBytes
		topic.Partitions = append(topic.Partitions, p)
	}
	request.Topics = append(request.Topics, topic)
	return request
}

// apply processes one response. Failed partitions are not retried in this Read.
func (t *Topic) apply(a fetchResult, sink Sink) (moved bool, first error) {
	if a.err == nil && a.response != nil {
		a.err = kerr.ErrorForCode(a.response.ErrorCode)
	}
	if a.err != nil {
		for _, partition := range a.partitions {
			t.cursors[partition].done = true
		}
		t.metadataAt = time.Time{}
		return false, fmt.Errorf("read %s: %w", t.name, a.err)
	}
	returned := map[int32]bool{}
	for i := range a.response.Topics {
		for k := range a.response.Topics[i].Partitions {
			part := &a.response.Topics[i].Partitions[k]
			if p := t.cursors[part.Partition]; p != nil {
				returned[part.Partition] = true
				before := p.next
				err := t.consume(p, part, sink)
				moved = moved || p.next != before
				first = cmp.Or(first, err)
			}
		}
	}
	for _, partition := range a.partitions {
		if !returned[partition] {
			t.cursors[partition].done = true
			first = cmp.Or(first, fmt.Errorf("read %s: the response omits partition %d", t.name, partition))
		}
	}
	return moved, first
}

// consume passes a partition's records to the sink and advances its cursor.
func (t *Topic) consume(p *cursor, part *kmsg.FetchResponseTopicPartition, sink Sink) error {
	if part.ErrorCode == kerr.OffsetOutOfRange.Code {
		sink.Forget(part.Partition)
		*p = cursor{leader: p.leader, outOfRange: true}
		return nil
	}
	read, next := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{
		Offset: p.next, IsolationLevel: kgo.ReadCommitted(), Topic: t.name, Partition: part.Partition,
	}, part, kgo.DefaultDecompressor(), nil)
	for _, r := range read.Records {
		sink.Take(Record{Partition: part.Partition, Key: r.Key, Value: r.Value, Timestamp: model.InstantOf(r.Timestamp)})
	}
	p.next = max(p.next, next)
	switch {
	case read.Err != nil:
		p.done = true
		if part.ErrorCode != 0 {
			t.metadataAt = time.Time{}
		}
		return fmt.Errorf("read %s partition %d: %w", t.name, part.Partition, read.Err)
	case p.next >= read.LastStableOffset:
		p.done, p.current = true, true
		p.atEnd = true
	}
	return nil
}

// resetOutOfRange moves cursors that are out of range, after deletion or truncation, to the log start
// offset.
func (t *Topic) resetOutOfRange(ctx context.Context) error {
	var partitions []int32
	for partition, c := range t.cursors {
		if c.outOfRange && !c.done {
			partitions = append(partitions, partition)
		}
	}
	if len(partitions) == 0 {
		return nil
	}
	starts, listErr := kadm.NewClient(t.client).ListStartOffsets(ctx, t.name) // partial if a leader fails
	var first error
	for _, partition := range partitions {
		c := t.cursors[partition]
		if start, ok := starts.Lookup(t.name, partition); ok && start.Err == nil && start.Offset >= 0 {
			c.next, c.outOfRange = start.Offset, false
		} else {
			c.done = true
			first = cmp.Or(first, start.Err, listErr, starts.Error())
		}
	}
	if first != nil {
		return fmt.Errorf("find the start of %s: %w", t.name, first)
	}
	return nil
}
