package recover

import (
	"errors"
	"fmt"
	"maps"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// segmentSpan is segment.ms. A batch whose timestamp is later by more than that begins a segment.
const segmentSpan = 5 * time.Second

type topic struct {
	name       string
	partitions int32
	retention  time.Duration
}

// describeTopics gives the group some topics, which have three different retentions.
func (s *scene) describeTopics(count int, partitions int32) {
	for i := range count {
		s.topics = append(s.topics, topic{fmt.Sprintf("%s-%03d", s.id, i), partitions, time.Duration(2+i%3) * 15 * time.Minute})
	}
}

// describeLastingTopics gives the group some topics on which new records need no raise.
func (s *scene) describeLastingTopics(count int, partitions int32) {
	s.describeTopics(count, partitions)
	for i := range s.topics {
		s.topics[i].retention = 7 * 24 * time.Hour
	}
}

// create creates topics with the same number of partitions, and a replica on each broker. They keep their records until limit is called.
func (s *scene) create(topics ...topic) {
	configs := map[string]*string{"retention.ms": new("-1"), "segment.ms": new(millis(segmentSpan)), "segment.index.bytes": new("4096")}
	created, err := s.kafka.Admin().CreateTopics(s.t.Context(), topics[0].partitions, int16(len(s.kafka.Addresses())), configs, names(topics)...)
	s.kafka.Must(errors.Join(err, created.Error()))
	s.await("the topics have logs", func() bool {
		ends, err := s.kafka.Admin().ListEndOffsets(s.t.Context(), names(topics)...)
		return err == nil && ends.Error() == nil && len(ends) == len(topics)
	})
}

// limit gives each topic its retention.
func (s *scene) limit(topics ...topic) {
	byRetention := map[time.Duration][]string{}
	for _, l := range topics {
		byRetention[l.retention] = append(byRetention[l.retention], l.name)
	}
	for retention, names := range byRetention {
		altered, err := s.kafka.Admin().AlterTopicConfigs(s.t.Context(), []kadm.AlterConfig{{Name: "retention.ms", Value: new(millis(retention))}}, names...)
		s.kafka.Must(err)
		for _, a := range altered {
			s.kafka.Must(a.Err)
		}
	}
}

func millis(d time.Duration) string { return fmt.Sprint(d.Milliseconds()) }

func names(topics []topic) (all []string) {
	for _, l := range topics {
		all = append(all, l.name)
	}
	return all
}

// write appends one batch to each partition of some topics. timestamp gets the index of a topic.
func (s *scene) write(topics []topic, records int, timestamp func(i int) time.Time) {
	var all []*kgo.Record
	for i, l := range topics {
		at := timestamp(i)
		for p := range l.partitions {
			for range records {
				all = append(all, &kgo.Record{Topic: l.name, Partition: p, Value: make([]byte, 50), Timestamp: at})
			}
		}
	}
	producer, err := kgo.NewClient(kgo.SeedBrokers(s.kafka.Addresses()...), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerLinger(100*time.Millisecond), kgo.MaxBufferedRecords(len(all)))
	s.kafka.Must(err)
	defer producer.Close()
	s.kafka.Must(producer.ProduceSync(s.t.Context(), all...).FirstErr())
}

// writeNew appends records that are not backdated to each of the group's partitions.
func (s *scene) writeNew(records int) {
	s.write(s.topics, records, func(int) time.Time { return time.Now() })
}

func (s *scene) logStarts(topics ...topic) harness.Offsets {
	return s.listed(s.kafka.Admin().ListStartOffsets(s.t.Context(), names(topics)...))
}

func (s *scene) logEnds() harness.Offsets {
	return s.listed(s.kafka.Admin().ListEndOffsets(s.t.Context(), names(s.topics)...))
}

func (s *scene) listed(list kadm.ListedOffsets, err error) harness.Offsets {
	s.kafka.Must(errors.Join(err, list.Error()))
	offsets := harness.Offsets{}
	list.Each(func(o kadm.ListedOffset) { offsets[harness.Partition{Topic: o.Topic, Number: o.Partition}] = o.Offset })
	return offsets
}

// retentions returns retention.ms of each of the group's topics.
func (s *scene) retentions() map[string]time.Duration {
	described, err := s.kafka.Admin().DescribeTopicConfigs(s.t.Context(), names(s.topics)...)
	s.kafka.Must(err)
	all := map[string]time.Duration{}
	for _, resource := range described {
		s.kafka.Must(resource.Err)
		for _, config := range resource.Configs {
			if config.Key == "retention.ms" {
				value, err := strconv.ParseInt(config.MaybeValue(), 10, 64)
				s.kafka.Must(err)
				all[resource.Name] = time.Duration(value) * time.Millisecond
			}
		}
	}
	return all
}

// wantRaised requires that the retention of all topics is above the original, or that of none.
func (s *scene) wantRaised(want bool) {
	s.t.Helper()
	present := s.retentions()
	for _, l := range s.topics {
		if isRaised := present[l.name] > l.retention; isRaised != want {
			s.t.Errorf("%s keeps %v after %v, want a raise: %t", l.name, present[l.name], l.retention, want)
		}
	}
}

// commits has all that Kafka stores for each offset of a group.
type commits map[harness.Partition]kadm.Offset

func (s *scene) commits() commits { return commitsOn(s.kafka, s.group) }

func commitsOn(kafka *kafkatest.Cluster, group string) commits {
	fetched, err := kafka.Admin().FetchOffsets(kafka.Context(patience), group)
	if !errors.Is(err, kerr.GroupIDNotFound) {
		kafka.Must(errors.Join(err, fetched.Error()))
	}
	all := commits{}
	fetched.Each(func(o kadm.OffsetResponse) { all[harness.Partition{Topic: o.Topic, Number: o.Partition}] = o.Offset })
	return all
}

func (c commits) offsets() harness.Offsets {
	offsets := harness.Offsets{}
	for p, commit := range c {
		offsets[p] = commit.At
	}
	return offsets
}

// move changes a commit as recover does.
func (c commits) move(p harness.Partition, to int64) {
	moved := c[p]
	moved.At, moved.LeaderEpoch, moved.Metadata = to, -1, ""
	c[p] = moved
}

func (s *scene) wantCommits(want commits) {
	s.t.Helper()
	if got := s.commits(); !maps.Equal(got, want) {
		s.t.Errorf("the commits are %v, want %v", got, want)
	}
}
