package compacted

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
)

// Topic reads one topic incrementally. It is not safe for concurrent use.
type Topic struct {
	name   string
	client *kgo.Client

	id         [16]byte
	metadataAt time.Time // last metadata refresh; zero forces one
	cursors    map[int32]*cursor
}

// cursor is the read progress in one partition.
type cursor struct {
	leader     int32
	next       int64
	outOfRange bool // fetching next returned OFFSET_OUT_OF_RANGE
	current    bool // the end was reached at least once
	done       bool // finished or failed in the current Read
	atEnd      bool // the current Read reached the end
}

// Record is one record; Value is nil for a tombstone. The sink must not retain Key or Value.
type Record struct {
	Partition  int32
	Key, Value []byte
	Timestamp  model.Instant
}

// Sink receives the records.
type Sink struct {
	Wanted func(partition int32) bool // which partitions are read; nil for all
	Take   func(Record)
	// Forget discards a partition's records, because it is read again from the start or no longer
	// wanted.
	Forget func(partition int32)
}

// NewTopic returns a reader of the named topic. The caller closes the client.
func NewTopic(client *kgo.Client, name string) *Topic {
	return &Topic{name: name, client: client, cursors: map[int32]*cursor{}}
}

// Current reports whether a partition has been read to its end at least once.
func (t *Topic) Current(partition int32) bool {
	p := t.cursors[partition]
	return p != nil && p.current
}

// Complete reports whether the topic exists and the last Read, if it succeeded, reached the end of all
// partitions.
func (t *Topic) Complete() bool {
	for _, p := range t.cursors {
		if !p.atEnd {
			return false
		}
	}
	return len(t.cursors) > 0
}

// metadataEvery is the metadata refresh interval in the absence of errors.
const metadataEvery = time.Minute

// Read passes new records to the sink until it has caught up or ctx ends. A timeout after some
// progress is not an error. If a partition fails, Read continues with the others and returns the
// first error. A missing topic counts as empty.
func (t *Topic) Read(ctx context.Context, sink Sink) error {
	if time.Since(t.metadataAt) > metadataEvery {
		if err := t.refreshMetadata(ctx, sink); err != nil {
			return err
		}
	}
	return cmp.Or(t.selectPartitions(sink), t.fetchAll(ctx, sink))
}

// Reset discards all progress and makes the sink forget every partition.
func (t *Topic) Reset(sink Sink) {
	for partition := range t.cursors {
		sink.Forget(partition)
	}
	t.cursors, t.metadataAt = map[int32]*cursor{}, time.Time{}
}

// refreshMetadata updates the partition leaders. A new topic ID resets the reader.
func (t *Topic) refreshMetadata(ctx context.Context, sink Sink) error {
	response, err := t.metadata(ctx)
	if err != nil {
		return fmt.Errorf("find %s: %w", t.name, err)
	}
	if response.TopicID != t.id {
		t.Reset(sink)
		t.id = response.TopicID
	}
	for _, p := range response.Partitions {
		at := t.cursors[p.Partition]
		if at == nil {
			at = &cursor{}
			t.cursors[p.Partition] = at
		}
		at.leader = p.Leader
	}
	if len(t.cursors) > 0 { // a missing topic is looked up in every Read
		t.metadataAt = time.Now()
	}
	return nil
}

// metadata returns the topic's metadata, or the zero value if it does not exist.
//
// Raw request: kadm would return the old leaders from the cache of the caller's client, for 5 s by default.
func (t *Topic) metadata(ctx context.Context) (none kmsg.MetadataResponseTopic, err error) {
	request := kmsg.NewPtrMetadataRequest()
	topic := kmsg.NewMetadataRequestTopic()
	topic.Topic = new(t.name)
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(ctx, t.client)
	if err != nil {
		return none, err
	}
	for _, found := range response.Topics {
		if found.Topic == nil || *found.Topic != t.name {
			continue
		}
		if found.ErrorCode == kerr.UnknownTopicOrPartition.Code {
			return none, nil
		}
		return found, kerr.ErrorForCode(found.ErrorCode)
	}
	return none, fmt.Errorf("the response omits %s", t.name)
}

// selectPartitions marks the partitions to fetch and resets unwanted ones. It returns an error if a wanted
// one has no leader.
func (t *Topic) selectPartitions(sink Sink) (err error) {
	for partition, p := range t.cursors {
		wanted := sink.Wanted == nil || sink.Wanted(partition)
		p.done, p.atEnd = !wanted || p.leader < 0, false
		switch {
		case !wanted && (p.next > 0 || p.current):
			sink.Forget(partition)
			*p = cursor{leader: p.leader, done: true}
		case wanted && p.leader < 0:
			t.metadataAt = time.Time{}
			err = fmt.Errorf("read %s partition %d: %w", t.name, partition, kerr.LeaderNotAvailable)
		}
	}
	return err
}
