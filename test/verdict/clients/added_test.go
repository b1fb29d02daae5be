package clients

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// TestAddedPartitionWithTheJavaConsumer writes a backlog to a new partition before the running consumer finds that.
func TestAddedPartitionWithTheJavaConsumer(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	s := newSuite(t, kafkatest.Start(t, kafkatest.Options{}), autoCommit)
	runs := map[string]func(*twoPartitions){}
	for _, client := range []harness.Client{harness.JavaClassic, harness.JavaKIP848} {
		for _, reset := range harness.ResetPolicies {
			runs[string(client)+"-"+string(reset)] = func(sc *twoPartitions) { findsAddedPartition(sc, client, reset) }
		}
	}
	s.twoPartitionScenes(t, runs).Run(t)
}

func findsAddedPartition(sc *twoPartitions, client harness.Client, reset harness.ResetPolicy) {
	sc.use(client, reset)
	sc.consumer.MetadataAge = 30 * time.Second
	sc.writeNumbered(busy, 10)
	sc.readAll()
	var flags []string
	if reset == harness.Earliest {
		flags = append(flags, sc.override("auto_offset_reset: earliest"))
	}
	sc.watch(flags...)

	partition := added
	sc.addPartitionWithBacklog(partition)
	if reset == harness.Earliest {
		if len(sc.gaps()) > 0 {
			sc.t.Fatalf("invalid scenario: the consumer missed %+v", sc.gaps())
		}
		sc.exporter.AwaitPolls(sc.t, 2*settlePolls)
		if slices.ContainsFunc(sc.history(), func(v verdict) bool { return slices.ContainsFunc(v.Alerts, isSkip) }) {
			sc.t.Error("the consumer missed nothing, but an alert has reported a skip")
		}
		return
	}
	// With KIP-848, a heartbeat may assign the partition in the moment between its creation and its first record.
	for len(sc.gaps()) == 0 && partition < added+3 {
		partition++
		sc.addPartitionWithBacklog(partition)
	}
	if len(sc.gaps()) == 0 {
		sc.t.Fatal("invalid scenario: the consumer has skipped nothing")
	}
	sc.awaitRewind(partition, 0)
	sc.requireListed(partition, span{0, largeBacklog})
	sc.awaitVerdict("says that partitions were added", func(v verdict) bool {
		return slices.ContainsFunc(v.Alerts, func(a answers.Alert) bool { return strings.Contains(a.Why+a.What, "Partitions were added") })
	})
	if slices.ContainsFunc(sc.history(), func(v verdict) bool { return v.Severity == "critical" }) {
		sc.t.Error("the group has paged")
	}
}

// addPartitionWithBacklog returns once the consumer has committed the end of the new partition, and its gaps show what it missed.
func (sc *twoPartitions) addPartitionWithBacklog(partition int32) {
	topic := sc.consumer.Topic
	created, err := sc.Kafka.Admin().CreatePartitions(sc.t.Context(), 1, topic)
	harness.Must(sc.t, errors.Join(err, created.Error()))
	harness.Must(sc.t, sc.Kafka.AwaitLeaders(sc.t.Context(), topic, partition+1))
	sc.producer.PurgeTopicsFromProducing(topic) // It then asks for the partitions anew.
	sc.writeNumbered(partition, largeBacklog)
	harness.Await(sc.t, "the consumer commits on the new partition", func() bool { return sc.committed(partition) == largeBacklog })
	before := sc.committed(busy)
	sc.writeNumbered(busy, 1)
	harness.Await(sc.t, "the consumer reads one more record", func() bool { return sc.committed(busy) > before })
}

// writeNumbered continues one sequence of numbers across all partitions.
func (sc *twoPartitions) writeNumbered(partition int32, count int) {
	records := make([]*kgo.Record, count)
	for i := range records {
		records[i] = harness.Record(sc.end, time.Now())
		records[i].Partition = partition
		sc.end++
	}
	harness.Must(sc.t, sc.producer.ProduceSync(sc.t.Context(), records...).FirstErr())
}
