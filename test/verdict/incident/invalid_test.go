package incident

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// wantWarningOfSkip starts a consumer with latest, and requires a warning with a rewind of the last partition to an offset, and no page.
func (m *monitor) wantWarningOfSkip(l topic, group string, rewindTo int64) {
	l.in.consume(group, latest(), l).awaitRecords(l)
	aboutSkip := func(n notification) bool { return strings.Contains(n.whole(), harness.StillReadable) }
	m.await(chat, "a warning about the skip", aboutSkip).wantSaying(m.t, harness.Recover, "--rewind")
	last := harness.Partition{Topic: l.name, Number: l.partitions - 1}
	if targets := harness.Targets(m.t, m.exporter, group); !targets.Has(last, rewindTo) {
		m.t.Errorf("the plan has the targets %v, want %d on %v", targets, rewindTo, last)
	}
	for _, n := range m.sent(pager) {
		if strings.Contains(n.whole(), "skipped") {
			m.t.Errorf("a range in doubt has paged:\n%s", n.whole())
		}
	}
}

func partitionIsAdded(in *incident) {
	l := in.createTopic("orders", 1)
	l.write(10, time.Now())
	m := in.readAndStop(in.prefix, l)
	_, err := in.kafka.Admin().UpdatePartitions(in.t.Context(), 2, l.name)
	in.kafka.Must(err)
	l.partitions = 2
	harness.Await(in.t, "the test's producer finds the partition", func() bool {
		// A client that knows the topic would not read its metadata again for minutes.
		producer, err := kafkatest.NewOps([]string{in.bootstrap})
		harness.Must(in.t, err)
		in.t.Cleanup(producer.Close)
		in.kafka.Ops = producer // The later writes need the partition too.
		_, err = producer.Produce(in.t.Context(), l.name, 1, 50, slices.Repeat([]time.Time{time.Now()}, 500)...)
		return err == nil
	})
	harness.Await(in.t, "the exporter finds the partition", func() bool { return len(m.query("kafka_retention_group_lag_records >= 500")) > 0 })
	time.Sleep(5 * time.Second) // Polls see the records wait.
	m.wantWarningOfSkip(l, in.prefix, 0)
}

func offsetIsBeyondTheEnd(in *incident) {
	l := in.createTopic("orders", 1)
	l.write(458, time.Now())
	in.kafka.Must(in.kafka.Commit(in.t.Context(), in.prefix, l.name, 0, 5_000_000))
	m := in.monitor()
	m.await(chat, "a warning about the offset", anything).wantSaying(in.t, "will skip the log or read all of it again", "set its offsets as the runbook")
	m.wantWarningOfSkip(l, in.prefix, 0)
}

// wakesAfterItsMarker polls every 30 s, so that only one poll sees the records wait.
func wakesAfterItsMarker(in *incident) {
	t, l := in.t, in.createTopic("orders", 1)
	producer := in.kafka.Client(kgo.TransactionalID(in.prefix))
	harness.Must(t, producer.BeginTransaction())
	harness.Must(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: l.name}).FirstErr())
	harness.Must(t, producer.EndTransaction(t.Context(), kgo.TryCommit))
	reader := in.consume(in.prefix, earliest(), l)
	harness.Await(t, "the consumer commits the offset of the marker", func() bool { return l.committed(in.prefix)[0] == 1 })
	reader.stop()
	m := startMonitor(t, in.programs.exporter, []string{in.bootstrap}, timing{scale, time.Second},
		"--group.include=^"+in.prefix, "--topic.include=^"+in.prefix, "--metrics.detail=full")
	m.awaitSeries("kafka_retention_polls_total > 0")

	setRetention := func(d time.Duration) {
		in.kafka.Must(in.kafka.AlterTopic(t.Context(), l.name, map[string]string{"retention.ms": fmt.Sprint(d.Milliseconds())}))
	}
	setRetention(time.Second)
	harness.Await(t, "retention deletes the marker", func() bool { return l.logStart() == 2 })
	setRetention(retention)
	m.awaitSeries("kafka_retention_partition_log_start_offset == 2")
	l.write(30, time.Now())
	m.awaitSeries("kafka_retention_partition_end_offset == 32")
	m.wantWarningOfSkip(l, in.prefix, 2)
}
