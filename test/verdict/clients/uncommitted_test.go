package clients

import (
	"fmt"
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

// The records of both partitions are numbered together, so the consumer's gaps say nothing here. What it has missed follows
// from its commits.
const busy, quiet, added int32 = 0, 1, 2

// TestPartitionsWithoutACommit uses librdkafka and KafkaJS, which commit only on partitions from which they have read.
func TestPartitionsWithoutACommit(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	s := newSuite(t, kafkatest.Start(t, kafkatest.Options{}), autoCommit)
	s.StartKafkaJS()
	s.twoPartitionScenes(t, map[string]func(*twoPartitions){
		"skipped": skipsQuietPartition, "deleted": losesOnBothPartitions, "read": readsQuietPartition,
		"migrated": isResetAfterMigration, "never-commits": neverCommits,
		"older-stopped": stopsBesideOlderRecords, "older-running": runsBesideOlderRecords, "older-and-new": resetCoversBothPartitions,
		"worker-reads": workerReadsAtWake, "worker-skips": workerSkipsAtWake,
	}).Run(t)
}

// twoPartitionScenes creates the topic of each scene.
func (s *suite) twoPartitionScenes(t *testing.T, runs map[string]func(*twoPartitions)) harness.Scenarios {
	scenes := harness.Scenarios{}
	for name, run := range runs {
		sc := newTwoPartitions(t, s, name)
		scenes[name] = func(t *testing.T) {
			sc.t = t
			t.Cleanup(sc.logVerdicts)
			run(sc)
		}
	}
	return scenes
}

// twoPartitions is a scene whose topic has a busy and a quiet partition. The scene may add a third one.
type twoPartitions struct {
	*scene
	ends [3]int64
}

func newTwoPartitions(t *testing.T, s *suite, name string) *twoPartitions {
	harness.Must(t, s.Kafka.CreateTopic(s.Kafka.Context(harness.WaitTimeout), kafkatest.Topic{
		Name: name, Partitions: 2, Configs: map[string]string{"segment.ms": fmt.Sprint((45 * time.Minute).Milliseconds())},
	}))
	// KafkaJS cannot read Snappy, which is the default.
	producer := s.Kafka.Client(kgo.DefaultProduceTopic(name), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.GzipCompression()))
	return &twoPartitions{scene: &scene{suite: s, consumer: s.Reader(name, harness.Librdkafka, "latest"), producer: producer}}
}

func (sc *twoPartitions) writeTo(partition int32, count int64, timestamp time.Time) {
	var records []*kgo.Record
	for range count {
		record := harness.Record(0, timestamp)
		record.Partition = partition
		records = append(records, record)
	}
	harness.Must(sc.t, sc.producer.ProduceSync(sc.t.Context(), records...).FirstErr())
	sc.ends[partition] += count
}

// committed returns the group's offset on a partition, or -1.
func (sc *twoPartitions) committed(partition int32) int64 {
	offsets, err := sc.Kafka.Admin().FetchOffsets(sc.t.Context(), sc.consumer.Group)
	harness.Must(sc.t, err)
	if offset, has := offsets.Lookup(sc.consumer.Topic, partition); has {
		return offset.At
	}
	return -1
}

// writeUntilRead writes a record in each poll until the consumer has committed the end of a partition.
func (sc *twoPartitions) writeUntilRead(partition int32) {
	harness.Await(sc.t, "the consumer commits the log end", func() bool {
		sc.writeTo(partition, 1, time.Now())
		sc.exporter.AwaitPolls(sc.t, 2)
		return sc.committed(partition) == sc.ends[partition]
	})
}

// runWhileWatched lets the exporter see the consumer read the busy partition.
func (sc *twoPartitions) runWhileWatched(flags ...string) {
	sc.writeTo(busy, 10, time.Now().Add(-time.Hour))
	sc.CommitFirst(sc.t, sc.consumer)
	sc.host().Start(sc.consumer)
	harness.Await(sc.t, "the consumer commits the log end", func() bool { return sc.committed(busy) == sc.ends[busy] })
	sc.watch(flags...)
	if offset := sc.committed(quiet); offset >= 0 {
		sc.t.Fatalf("invalid scenario: the consumer has committed %d on the quiet partition", offset)
	}
}

func (sc *twoPartitions) stopWhileWatched() {
	sc.runWhileWatched()
	sc.Stop(sc.t, sc.consumer)
	sc.exporter.AwaitPolls(sc.t, 2)
}

// commitAndStop lets the exporter see the consumer commit on the busy partition, and then stop.
func (sc *twoPartitions) commitAndStop(flags ...string) {
	sc.runWhileWatched(flags...)
	sc.writeUntilRead(busy)
	sc.exporter.AwaitPolls(sc.t, 2)
	sc.Stop(sc.t, sc.consumer)
	sc.exporter.AwaitPolls(sc.t, 2)
}

// override writes the group's settings to the scene's overrides file, and returns the flag for that file.
func (sc *twoPartitions) override(settings string) (flag string) {
	name := sc.consumer.Topic + ".yml"
	sc.Save(name, fmt.Appendf(nil, "overrides: [{group: %q, %s}]", sc.consumer.Group, settings))
	return "--alerts.overrides=" + sc.Path(name)
}

// restartAndSkip starts the consumer, and requires that it leaves the backlog of the quiet partition unread.
func (sc *twoPartitions) restartAndSkip() {
	sc.exporter.AwaitPolls(sc.t, settlePolls)
	sc.host().Start(sc.consumer)
	sc.writeUntilRead(busy)
	sc.exporter.AwaitPolls(sc.t, 2)
	if offset := sc.committed(quiet); offset >= 0 {
		sc.t.Fatalf("invalid scenario: the consumer has read the quiet partition up to %d", offset)
	}
	sc.writeUntilRead(quiet)
}

func (sc *twoPartitions) requireListed(partition int32, missed span) {
	sc.t.Helper()
	losses := listLosses(sc.t, sc.exporter.Program)
	for offset := missed.From; offset < missed.To; offset++ {
		hasOffset := func(l loss) bool {
			return l.Partition == partition && (l.Backfill.contains(offset) || l.Backfill.Readable.contains(offset))
		}
		if !slices.ContainsFunc(losses, hasOffset) {
			sc.t.Fatalf("the consumer missed %v of partition %d, but offset %d is in none of %+v", missed, partition, offset, losses)
		}
	}
}

// awaitRewind waits for an alert about a skip whose command rewinds a partition to an offset.
func (sc *twoPartitions) awaitRewind(partition int32, offset int64) {
	sc.t.Helper()
	offersRewind := func(a answers.Alert) bool { return isSkip(a) && strings.Contains(a.Command, "--rewind") }
	sc.awaitVerdict(fmt.Sprintf("reports a skip, with a rewind of partition %d to %d", partition, offset), func(v verdict) bool {
		return slices.ContainsFunc(v.Alerts, offersRewind) && sc.plans(partition, offset)
	})
}

// requireNothingMissed lets the exporter settle, and requires that it lists no loss and has never reported a skip.
func (sc *twoPartitions) requireNothingMissed() {
	sc.t.Helper()
	sc.exporter.AwaitPolls(sc.t, 2*settlePolls)
	if losses := listLosses(sc.t, sc.exporter.Program); len(losses) > 0 {
		sc.t.Errorf("the consumer missed nothing, but the losses are %+v", losses)
	}
	for _, v := range sc.history() {
		if slices.ContainsFunc(v.Alerts, isSkip) {
			sc.t.Fatalf("the consumer missed nothing, but the verdict was %v", v)
		}
	}
}

// requireNoSkip also requires that the group has never paged.
func (sc *twoPartitions) requireNoSkip() {
	sc.t.Helper()
	sc.requireNothingMissed()
	for _, v := range sc.history() {
		if v.Severity == "critical" {
			sc.t.Fatalf("the consumer missed nothing, but the verdict was %v", v)
		}
	}
}

func isUnsureFor(reason string) func(verdict) bool {
	return func(v verdict) bool {
		return slices.ContainsFunc(v.unsure, func(u answers.Unsure) bool { return u.Reason == reason })
	}
}

func skipsQuietPartition(sc *twoPartitions) {
	sc.stopWhileWatched()
	sc.writeTo(quiet, largeBacklog, time.Now())
	sc.restartAndSkip()
	sc.awaitRewind(quiet, 0)
	sc.requireListed(quiet, span{0, largeBacklog})
}

func losesOnBothPartitions(sc *twoPartitions) {
	sc.stopWhileWatched()
	firstUnread := sc.ends
	var firstKept [2]int64
	for _, partition := range []int32{busy, quiet} {
		sc.writeTo(partition, smallBacklog, time.Now().Add(-time.Hour))
		firstKept[partition] = sc.ends[partition]
		sc.writeTo(partition, largeBacklog, time.Now()) // These records start a new segment.
	}
	backlogEnds := sc.ends
	sc.exporter.AwaitPolls(sc.t, settlePolls)
	harness.Must(sc.t, sc.Kafka.AlterTopic(sc.t.Context(), "deleted", map[string]string{"retention.ms": fmt.Sprint((50 * time.Minute).Milliseconds())}))
	harness.Await(sc.t, "retention deletes the old records of both partitions", func() bool {
		starts, err := sc.Kafka.Admin().ListStartOffsets(sc.t.Context(), "deleted")
		harness.Must(sc.t, err)
		return starts["deleted"][busy].Offset == firstKept[busy] && starts["deleted"][quiet].Offset == firstKept[quiet]
	})
	sc.restartAndSkip()
	for _, partition := range []int32{busy, quiet} {
		sc.awaitRewind(partition, firstKept[partition])
		sc.requireListed(partition, span{firstUnread[partition], backlogEnds[partition]})
	}
}

func readsQuietPartition(sc *twoPartitions) {
	sc.runWhileWatched()
	sc.writeTo(quiet, largeBacklog, time.Now())
	harness.Await(sc.t, "the consumer commits the log end", func() bool { return sc.committed(quiet) == largeBacklog })
	sc.requireNoSkip()
	for _, v := range sc.history() {
		if v.Severity == "warning" && v.Risk != "unknown" {
			sc.t.Fatalf("the consumer kept up, but the verdict was %v", v)
		}
	}
}

func isResetAfterMigration(sc *twoPartitions) {
	readUpTo := time.Now().Add(-30 * time.Minute)
	for _, partition := range []int32{busy, quiet} {
		sc.writeTo(partition, largeBacklog, readUpTo.Add(-time.Minute))
		sc.writeTo(partition, largeBacklog, time.Now())
		harness.Must(sc.t, sc.Kafka.Commit(sc.t.Context(), sc.consumer.Group, "migrated", partition, 5_000_000))
	}
	sc.watch()
	sc.awaitVerdict("says that the offset is beyond the log end", isUnsureFor("beyond_end"))
	sc.paste(kafkatest.DefaultVersion, fmt.Sprintf(`kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group %s --topic migrated `+
		"--reset-offsets --to-datetime %s --execute", sc.consumer.Group, readUpTo.UTC().Format("2006-01-02T15:04:05.000Z")))
	if offset := sc.committed(busy); offset != largeBacklog {
		sc.t.Fatalf("invalid scenario: the tool has committed %d", offset)
	}
	sc.exporter.AwaitPolls(sc.t, 2)
	sc.host().Start(sc.consumer)
	sc.writeUntilRead(busy)
	sc.requireNoSkip()
}

func neverCommits(sc *twoPartitions) {
	const retention = time.Minute
	harness.Must(sc.t, sc.Kafka.AlterTopic(sc.t.Context(), "never-commits", map[string]string{"retention.ms": fmt.Sprint(retention.Milliseconds())}))
	sc.consumer.CommitEvery = time.Hour
	sc.host().Start(sc.consumer)
	sc.watch(sc.override("required: true"))
	harness.Await(sc.t, "the verdict says that the group has never committed", func() bool {
		sc.writeTo(busy, 10, time.Now())
		sc.exporter.AwaitPolls(sc.t, 1)
		return slices.ContainsFunc(sc.history(), isUnsureFor("no_commit"))
	})
	if metrics := string(get(sc.t, sc.exporter.Program, "/metrics")); !strings.Contains(metrics, "Its members have never committed an offset") {
		sc.t.Errorf("no alert says that the group has never committed:\n%s", metrics)
	}
	sc.requireNoSkip()
}
