package harness

import (
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const (
	recordBytes  = 250
	batchRecords = 100
	batchBytes   = 26_084 // on disk, with batch and record headers

	// KeepAll is a retention that deletes nothing during a test.
	KeepAll = time.Hour
)

// Limit is the suffix of the retention.* and segment.* settings that bound a topic.
type Limit string

// The limits.
const (
	ByTime Limit = "ms"
	BySize Limit = "bytes"
)

// TopicOptions describe a topic. Its limits are spans of production, also where they are set in bytes.
type TopicOptions struct {
	Name               string
	Limit              Limit
	Retention, Segment time.Duration
	RecordEvery        time.Duration
	Backdated          time.Duration // age of offset 0
	Replicas           []int32       // broker IDs, the leader first; one replica if empty
}

func (o TopicOptions) batchEvery() time.Duration { return batchRecords * o.RecordEvery }

// setting returns the value of a retention.* or segment.* setting.
func (o TopicOptions) setting(span time.Duration) string {
	if o.Limit == BySize {
		return fmt.Sprint(int64(span/o.batchEvery()) * batchBytes)
	}
	return fmt.Sprint(span.Milliseconds())
}

// Topic has one partition that is written at a constant rate. A record's sequence number is its offset.
type Topic struct {
	TopicOptions
	End atomic.Int64

	kafka  *kafkatest.Cluster
	origin time.Time // timestamp of offset 0
}

// StartTopic creates a topic with its backdated records and writes to it until the test ends.
func (s *Suite) StartTopic(o TopicOptions) *Topic {
	ctx := s.Kafka.Context(WaitTimeout)
	Must(s.T, s.Kafka.CreateTopic(ctx, kafkatest.Topic{Name: o.Name, Replicas: int16(len(o.Replicas)), Configs: map[string]string{
		"retention." + string(o.Limit): o.setting(o.Retention),
		"segment." + string(o.Limit):   o.setting(o.Segment),
	}}))
	if len(o.Replicas) > 0 {
		Must(s.T, s.Kafka.Reassign(ctx, o.Name, 0, o.Replicas...))
	}
	l := &Topic{TopicOptions: o, kafka: s.Kafka, origin: time.Now().Add(-o.Backdated)}
	producer := s.Kafka.Client(kgo.DefaultProduceTopic(o.Name), kgo.ManualFlushing(), kgo.ProducerBatchCompression(kgo.NoCompression()))
	Must(s.T, l.produceDue(ctx, producer))
	Every(s.T, 100*time.Millisecond, func(ctx context.Context) error { return l.produceDue(ctx, producer) })
	return l
}

// produceDue writes the batches whose timestamps have passed.
func (l *Topic) produceDue(ctx context.Context, producer *kgo.Client) error {
	for first := l.End.Load(); l.Timestamp(first + batchRecords).Before(time.Now()); first = l.End.Add(batchRecords) {
		result := kgo.AbortingFirstErrPromise(producer)
		for sequence := first; sequence < first+batchRecords; sequence++ {
			producer.Produce(ctx, Record(sequence, l.Timestamp(sequence)), result.Promise())
		}
		if err := producer.Flush(ctx); err != nil {
			return err
		}
		if err := result.Err(); err != nil {
			return fmt.Errorf("produce to %s: %w", l.Name, err)
		}
	}
	return nil
}

// Record returns a record that carries a sequence number.
func Record(sequence int64, timestamp time.Time) *kgo.Record {
	value := make([]byte, recordBytes)
	binary.BigEndian.PutUint64(value, uint64(sequence))
	return &kgo.Record{Key: []byte{}, Value: value, Timestamp: timestamp} // Streams does not repartition a null key
}

// Timestamp returns the timestamp of the record at an offset.
func (l *Topic) Timestamp(offset int64) time.Time {
	return l.origin.Add(time.Duration(offset) * l.RecordEvery)
}

// SetRetention alters the topic's limit.
func (l *Topic) SetRetention(t *testing.T, retention time.Duration) {
	Must(t, l.kafka.AlterTopic(l.kafka.Context(WaitTimeout), l.Name, map[string]string{"retention." + string(l.Limit): l.setting(retention)}))
}

// SegmentEnd waits until the segment that holds an offset has rolled and returns the next base offset.
func (l *Topic) SegmentEnd(t *testing.T, offset int64) (base int64) {
	Await(t, "a segment of "+l.Name+" rolls", func() bool {
		files, err := os.ReadDir(filepath.Join(l.kafka.Broker(1).LogDir(), l.Name+"-0"))
		Must(t, err)
		for _, f := range files {
			if base, err = strconv.ParseInt(strings.TrimSuffix(f.Name(), ".log"), 10, 64); err == nil && base > offset {
				return true
			}
		}
		return false
	})
	return base
}
