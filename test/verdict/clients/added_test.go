package clients

import (
	"errors"
	"fmt"
	"os/exec"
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
	runs["by-duration-old"], runs["by-duration-recent"] = skipsOldTimestamps, readsRecentTimestamps
	s.twoPartitionScenes(t, runs).Run(t)
}

func findsAddedPartition(sc *twoPartitions, client harness.Client, reset harness.ResetPolicy) {
	sc.use(client, reset)
	sc.consumer.MetadataAge = 30 * time.Second
	sc.writeNumbered(busy, 10, time.Now())
	sc.readAll()
	var flags []string
	if reset == harness.Earliest {
		flags = append(flags, sc.override("auto_offset_reset: earliest"))
	}
	sc.watch(flags...)

	partition := added
	sc.addPartitionWithBacklog(partition)
	if reset == harness.Earliest {
		sc.requireReadWithoutAlert()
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

// skipsOldTimestamps fills an added partition as a mirror would. A consumer with by_duration begins after those records.
func skipsOldTimestamps(sc *twoPartitions) {
	sc.findByDuration(time.Now().Add(-2 * time.Hour))
	if gaps := sc.gaps(); len(gaps) != 1 || gaps[0].To-gaps[0].From != smallBacklog {
		sc.t.Fatalf("invalid scenario: the consumer missed %+v, want %d records", gaps, smallBacklog)
	}
	sc.awaitRewind(added, 0)
	sc.requireListed(added, span{0, smallBacklog})

	whatIf := exec.CommandContext(sc.t.Context(), sc.binary, "whatif", "--from="+sc.exporter.Address,
		"--topic="+sc.consumer.Topic, "--set=retention.ms=86400000")
	out, _ := whatIf.CombinedOutput()
	if words := strings.Join(strings.Fields(string(out)), " "); whatIf.ProcessState.ExitCode() != 2 || !strings.Contains(words, "read or skipped") {
		sc.t.Errorf("want whatif to exit with 2 for the skip, got %v:\n%s", whatIf.ProcessState, out)
	}
}

func readsRecentTimestamps(sc *twoPartitions) {
	sc.findByDuration(time.Now().Add(-10 * time.Minute))
	sc.requireReadWithoutAlert()
}

// findByDuration adds a partition with a backlog of that timestamp, and one new record. It returns once a consumer with
// auto.offset.reset=by_duration:PT1H has committed the end.
func (sc *twoPartitions) findByDuration(timestamp time.Time) {
	const reset = "by_duration:PT1H"
	sc.consumer = sc.Reader(sc.consumer.Topic, harness.JavaClassic, "by-duration").Resetting(reset)
	sc.consumer.MetadataAge = 30 * time.Second
	sc.writeNumbered(busy, 10, time.Now())
	sc.readAll()
	sc.watch(sc.override(fmt.Sprintf("auto_offset_reset: %q", reset)))

	sc.addPartition(added)
	sc.writeNumbered(added, smallBacklog, timestamp)
	sc.exporter.AwaitPolls(sc.t, settlePolls)
	sc.writeNumbered(added, 1, time.Now())
	harness.Await(sc.t, "the consumer commits on the new partition", func() bool { return sc.committed(added) == smallBacklog+1 })
}

func (sc *twoPartitions) requireReadWithoutAlert() {
	if len(sc.gaps()) > 0 {
		sc.t.Fatalf("invalid scenario: the consumer missed %+v", sc.gaps())
	}
	sc.exporter.AwaitPolls(sc.t, 2*settlePolls)
	if slices.ContainsFunc(sc.history(), func(v verdict) bool { return slices.ContainsFunc(v.Alerts, isSkip) }) {
		sc.t.Error("the consumer missed nothing, but an alert has reported a skip")
	}
}

func (sc *twoPartitions) addPartition(partition int32) {
	topic := sc.consumer.Topic
	created, err := sc.Kafka.Admin().CreatePartitions(sc.t.Context(), 1, topic)
	harness.Must(sc.t, errors.Join(err, created.Error()))
	harness.Must(sc.t, sc.Kafka.AwaitLeaders(sc.t.Context(), topic, partition+1))
	sc.producer.PurgeTopicsFromProducing(topic) // It then asks for the partitions anew.
}

// addPartitionWithBacklog returns once the consumer has committed the end of the new partition, and its gaps show what it missed.
func (sc *twoPartitions) addPartitionWithBacklog(partition int32) {
	sc.addPartition(partition)
	sc.writeNumbered(partition, largeBacklog, time.Now())
	harness.Await(sc.t, "the consumer commits on the new partition", func() bool { return sc.committed(partition) == largeBacklog })
	before := sc.committed(busy)
	sc.writeNumbered(busy, 1, time.Now())
	harness.Await(sc.t, "the consumer reads one more record", func() bool { return sc.committed(busy) > before })
}

// writeNumbered continues one sequence of numbers across all partitions.
func (sc *twoPartitions) writeNumbered(partition int32, count int, timestamp time.Time) {
	records := make([]*kgo.Record, count)
	for i := range records {
		records[i] = harness.Record(sc.end, timestamp)
		records[i].Partition = partition
		sc.end++
	}
	harness.Must(sc.t, sc.producer.ProduceSync(sc.t.Context(), records...).FirstErr())
}
