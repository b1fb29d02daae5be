package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"
)

const (
	recordsPerWrite = 2 // a lag of one record could be a transaction marker, which is a special case

	// A log starts with six days of sparse records, against the default retention of seven. Recent
	// records follow at the live rate: an hour of them in the full scenario.
	oldRecords    = 432
	oldSpacing    = 20 * time.Minute
	recentRecords = 720
	historyBatch  = 24 // records

	topicsPerRequest = 50
)

func topicName(i int) string { return fmt.Sprintf("topic-%d", i) }
func groupName(i int) string { return fmt.Sprintf("group-%d", i) }

// history returns the timestamps of the records that precede live writes at the given interval.
func history(now time.Time, writeInterval time.Duration) (timestamps []time.Time) {
	for i := range recentRecords + oldRecords {
		timestamps = append(timestamps, now)
		if i < recentRecords {
			now = now.Add(-writeInterval / recordsPerWrite)
		} else {
			now = now.Add(-oldSpacing)
		}
	}
	slices.Reverse(timestamps)
	return timestamps
}

// calmLag keeps nine groups in ten one write behind. The others lag by 1/12 to 11/12 of the recent
// records.
func calmLag(group int) int64 {
	if group%10 != 0 {
		return recordsPerWrite
	}
	return int64(1+group/10%11) * recentRecords / 12
}

// load acts as all producers and consumers. Every partition gets the same records.
type load struct {
	size   size
	client *kgo.Client
	admin  *kadm.Client
	topics []kadm.TopicDetail
	leader *kgo.Broker
	end    int64                 // high watermark
	lag    func(group int) int64 // in records
}

func newLoad(address string, s size) (*load, error) {
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.MetadataMinAge(100*time.Millisecond),
		kgo.RequestTimeoutOverhead(time.Minute), kgo.DisableClientMetrics())
	if err != nil {
		return nil, err
	}
	admin := kadm.NewClient(client)
	admin.SetTimeoutMillis(60_000)
	return &load{size: s, client: client, admin: admin, lag: calmLag}, nil
}

func (l *load) close() { l.client.Close() }

// createTopics creates topics and waits until their logs exist. With nil, they have the default configs.
func (l *load) createTopics(ctx context.Context, configs map[string]*string) error {
	names := make([]string, l.size.Topics)
	for i := range names {
		names[i] = topicName(i)
	}
	for some := range slices.Chunk(names, topicsPerRequest) {
		created, err := l.admin.CreateTopics(ctx, int32(l.size.PartitionsPerTopic), 1, configs, some...)
		if err := errors.Join(err, created.Error()); err != nil {
			return fmt.Errorf("create topics: %w", err)
		}
		err = await(ctx, "new topics", 100*time.Millisecond, func() (bool, error) {
			ends, err := l.admin.ListEndOffsets(ctx, some...)
			return err == nil && ends.Error() == nil && len(ends) == len(some), nil
		})
		if err != nil {
			return err
		}
	}
	topics, err := l.admin.ListTopics(ctx, names...)
	if err := errors.Join(err, topics.Error()); err != nil {
		return fmt.Errorf("list topics: %w", err)
	}
	l.topics = topics.Sorted()
	l.leader = l.client.Broker(int(l.topics[0].Partitions[0].Leader))
	return nil
}

// advance appends a record per timestamp to every partition, then commits for every group.
func (l *load) advance(ctx context.Context, timestamps []time.Time) error {
	for some := range slices.Chunk(timestamps, historyBatch) {
		if err := l.produce(ctx, recordBatch(some)); err != nil {
			return fmt.Errorf("produce: %w", err)
		}
		l.end += int64(len(some))
	}
	if err := l.commit(ctx); err != nil {
		return fmt.Errorf("commit: %w", err)
	}
	return nil
}

// write advances by one live write.
func (l *load) write(ctx context.Context, at time.Time) error {
	return l.advance(ctx, slices.Repeat([]time.Time{at}, recordsPerWrite))
}

// slowDown makes one group in ten read half of what is written from now on. The others keep up.
func (l *load) slowDown() {
	from := l.end
	l.lag = func(group int) int64 {
		if group%10 != 0 {
			return recordsPerWrite
		}
		return recordsPerWrite + (l.end-from)/2
	}
}

// startIncident moves every group back to records that are 5 to 5.5 days old. They keep reading at
// the produce rate.
func (l *load) startIncident() {
	const halfDay = int(12 * time.Hour / oldSpacing)
	end := l.end
	l.lag = func(group int) int64 { return end - int64(halfDay+group%halfDay) }
}

// produce sends raw requests, so that one encoded batch serves all partitions.
func (l *load) produce(ctx context.Context, batch []byte) error {
	partitions := make([]kmsg.ProduceRequestTopicPartition, l.size.PartitionsPerTopic)
	for i := range partitions {
		partitions[i].Partition, partitions[i].Records = int32(i), batch
	}
	for some := range slices.Chunk(l.topics, topicsPerRequest) {
		request := kmsg.NewPtrProduceRequest()
		request.Acks = -1
		for _, t := range some {
			request.Topics = append(request.Topics, kmsg.ProduceRequestTopic{Topic: t.Topic, TopicID: t.ID, Partitions: partitions})
		}
		response, err := request.RequestWith(ctx, l.leader)
		if err != nil {
			return err
		}
		for _, t := range response.Topics {
			for _, p := range t.Partitions {
				if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// recordBatch encodes an uncompressed batch with ascending timestamps.
func recordBatch(timestamps []time.Time) []byte {
	n := int32(len(timestamps))
	batch := kmsg.RecordBatch{
		PartitionLeaderEpoch: -1, Magic: 2, ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1,
		NumRecords: n, LastOffsetDelta: n - 1, FirstTimestamp: timestamps[0].UnixMilli(), MaxTimestamp: timestamps[n-1].UnixMilli(),
	}
	for i, at := range timestamps {
		record := kmsg.Record{OffsetDelta: int32(i), TimestampDelta64: at.UnixMilli() - batch.FirstTimestamp, Value: make([]byte, 20)}
		record.Length = int32(len(record.AppendTo(nil)) - 1) // without the length itself
		batch.Records = record.AppendTo(batch.Records)
	}
	// The length and the CRC each cover the bytes that follow them.
	const lengthAt, crcAt = 8, 17
	raw := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[lengthAt:], uint32(len(raw[lengthAt+4:])))
	binary.BigEndian.PutUint32(raw[crcAt:], crc32.Checksum(raw[crcAt+4:], crc32.MakeTable(crc32.Castagnoli)))
	return raw
}

func (l *load) commit(ctx context.Context) error {
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(8)
	for g := range l.size.Groups {
		offsets := kadm.Offsets{}
		for i := range l.size.TopicsPerGroup {
			topic := topicName((g*l.size.TopicsPerGroup + i) % l.size.Topics)
			for p := range int32(l.size.PartitionsPerTopic) {
				offsets.AddOffset(topic, p, l.end-l.lag(g), -1)
			}
		}
		workers.Go(func() error { return l.admin.CommitAllOffsets(ctx, groupName(g), offsets) })
	}
	return workers.Wait()
}

// commitIdle commits one offset for each group, on the first topic. The groups differ only by a UUID, and
// their offsets are spread over the whole log. The only broker is every group's coordinator, which saves a FindCoordinator per group.
func (l *load) commitIdle(ctx context.Context, groups int) error {
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(32)
	for g := range groups {
		partition := kmsg.NewOffsetCommitRequestTopicPartition()
		partition.Partition, partition.Offset = int32(g%l.size.PartitionsPerTopic), 1+int64(g)*(l.end-recordsPerWrite)/int64(groups)
		request := kmsg.NewPtrOffsetCommitRequest()
		request.Group = fmt.Sprintf("reader-%08x-0000-4000-8000-000000000000", g)
		request.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: l.topics[0].Topic, TopicID: l.topics[0].ID, Partitions: []kmsg.OffsetCommitRequestTopicPartition{partition}}}
		workers.Go(func() error {
			response, err := request.RequestWith(ctx, l.leader)
			if err != nil {
				return err
			}
			return kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
		})
	}
	return workers.Wait()
}
