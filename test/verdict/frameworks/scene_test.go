package frameworks

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestAllClear(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	p := programs{exporter: endtoend.Build(t), tools: kafkatest.Tools(t), flinkClassPath: buildFlinkJob(t)}
	kafka := kafkatest.Start(t, kafkatest.Options{})
	harness.Scenarios{
		"skipped records are deleted":     func(t *testing.T) { skippedRecordsAreDeleted(newScene(t, kafka, p, "console")) },
		"Flink ignores the tools":         func(t *testing.T) { flinkIgnoresTools(newScene(t, kafka, p, "latest")) },
		"Flink commits its old offsets":   func(t *testing.T) { flinkCommitsOldOffsets(newScene(t, kafka, p, "quiet")) },
		"Flink is restored with earliest": func(t *testing.T) { flinkIsRestoredWithEarliest(newScene(t, kafka, p, "earliest")) },
	}.Run(t)
}

const (
	partitions = 2
	retention  = 6 * time.Hour
	// segmentGap lies between the timestamps of two backdated segments, and between the first one and the retention.
	segmentGap = 10 * time.Minute
	// patience allows for several JVMs that start at once on a small machine.
	patience = 3 * time.Minute
)

type programs struct{ exporter, tools, flinkClassPath string }

// scene has one group, its topic, and an exporter that watches only those. All partitions get the same records.
type scene struct {
	t            *testing.T
	kafka        *kafkatest.Cluster
	programs     programs
	group, topic string
	dir          string

	exporter *endtoend.Program
	address  string // The exporter listens here.

	age        time.Duration // New records are backdated by this much.
	timestamps []time.Time   // The index is the offset.

	checkpoints []string // These are the paths that Flink has reported, oldest first.
}

func newScene(t *testing.T, kafka *kafkatest.Cluster, p programs, group string) *scene {
	s := &scene{
		t: t, kafka: kafka.For(t), programs: p, group: group, topic: group + "-orders", dir: t.TempDir(),
		address: fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)), age: retention - segmentGap,
	}
	s.kafka.Must(s.kafka.CreateTopic(t.Context(), kafkatest.Topic{Name: s.topic, Partitions: partitions, Configs: map[string]string{
		"retention.ms": fmt.Sprint(retention.Milliseconds()), "segment.ms": fmt.Sprint(segmentGap.Milliseconds() / 2),
	}}))
	s.exporter = endtoend.RunAt(t, p.exporter, s.address, kafka.Addresses(), nil, endtoend.FullDetail,
		"--poll.interval=1s", "--alerts.overrides=testdata/overrides.yaml", "--group.include=^"+group, "--topic.include=^"+group)
	t.Cleanup(func() {
		if t.Failed() {
			log := s.consumerLog()
			t.Logf("check: %s\nlosses: %s\nthe consumer's log:\n%s", s.get("/api/v1/check"), s.get("/api/v1/losses"), log[max(0, len(log)-4000):])
		}
	})
	return s
}

// await also checks the invariants of the exporter's metrics while it waits.
func (s *scene) await(what string, done func() bool) {
	s.t.Helper()
	s.exporter.Await(s.t, what, patience, func(endtoend.Page) bool { return done() })
}

// awaitFreshPoll waits for a poll that begins after the call.
func (s *scene) awaitFreshPoll() { s.exporter.AwaitPolls(s.t, 2) }

func (s *scene) logEnd() int64 { return int64(len(s.timestamps)) }

// write appends n records, a millisecond apart, to each partition.
func (s *scene) write(n int) {
	first := time.Now().Add(-s.age).Truncate(time.Millisecond)
	batch := make([]time.Time, n)
	for i := range batch {
		batch[i] = first.Add(time.Duration(i) * time.Millisecond)
	}
	for p := range int32(partitions) {
		_, err := s.kafka.Produce(s.t.Context(), s.topic, p, 50, batch...)
		s.kafka.Must(err)
	}
	s.timestamps = append(s.timestamps, batch...)
}

// writeBacklog appends backdated segments of the given sizes, and returns their offsets. Later records are not backdated.
func (s *scene) writeBacklog(sizes ...int) (segments []span) {
	for _, n := range sizes {
		s.age -= segmentGap
		from := s.logEnd()
		s.write(n)
		segments = append(segments, span{from, s.logEnd()})
	}
	s.age = 0
	s.awaitFreshPoll()
	return segments
}

// expire lowers the retention so far that the broker deletes a segment, and waits until the exporter has seen that.
func (s *scene) expire(segment span) {
	lowered := time.Since(s.timestamps[segment.To-1]) - time.Second
	s.kafka.Must(s.kafka.AlterTopic(s.t.Context(), s.topic, map[string]string{"retention.ms": fmt.Sprint(lowered.Milliseconds())}))
	s.awaitOnAllPartitions(segment.To, func(p int) string { return endtoend.OfPartition("partition_log_start_offset", s.topic, p) })
}

// awaitCommit waits until the exporter has seen the group at an offset.
func (s *scene) awaitCommit(offset int64) {
	s.t.Helper()
	s.awaitOnAllPartitions(offset, func(p int) string { return endtoend.Of("group_committed_offset", s.group, s.topic, p) })
}

func (s *scene) awaitOnAllPartitions(value int64, series func(partition int) string) {
	s.t.Helper()
	for p := range partitions {
		s.exporter.Await(s.t, fmt.Sprintf("%s to be %d", series(p), value), patience,
			func(page endtoend.Page) bool { return page[series(p)] == float64(value) })
	}
}

// paste runs a command in a shell, with --execute.
func (s *scene) paste(command string, variables ...string) {
	s.t.Helper()
	harness.Shell{Dir: s.dir, Tools: s.programs.tools, Exporter: s.programs.exporter, Bootstrap: s.kafka.Addresses()[0]}.Paste(s.t, command, variables...)
}

// pasteReset runs the recover command of an alert.
func (s *scene) pasteReset(alert answers.Alert) {
	s.t.Helper()
	s.paste(harness.RecoverCommand(s.t, alert.Command))
}

func (s *scene) path(name string) string { return filepath.Join(s.dir, name) }
