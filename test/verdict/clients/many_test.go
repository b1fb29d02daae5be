package clients

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	wideTopic      = "wide"
	widePartitions = 100
	wideGroups     = 21
)

func TestRestartAfterManyLosses(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	const oldRecords = 50
	kafka := kafkatest.Start(t, kafkatest.Options{})
	ctx := kafka.Context(harness.WaitTimeout)
	kafka.Must(kafka.CreateTopic(ctx, kafkatest.Topic{Name: wideTopic, Partitions: widePartitions, Configs: map[string]string{"segment.ms": "60000"}}))
	writeEverywhere(kafka, oldRecords, time.Now().Add(-2*time.Hour))
	writeEverywhere(kafka, 1, time.Now()) // This record starts a new segment.
	committed := map[string]int64{}
	for offset := range int64(wideGroups) {
		group := fmt.Sprint("stopped-at-", offset)
		committed[group] = offset
		commitEverywhere(kafka, group, offset)
	}

	binary := endtoend.Build(t)
	stateFlag := "--state.file=" + filepath.Join(t.TempDir(), "state")
	exporter := endtoend.Run(t, binary, kafka.Addresses(), nil, stateFlag)
	exporter.AwaitPolls(t, settlePolls)
	kafka.Must(kafka.AlterTopic(ctx, wideTopic, map[string]string{"retention.ms": fmt.Sprint(time.Hour.Milliseconds())}))
	var unread int64
	for _, offset := range committed {
		unread += widePartitions * (oldRecords - offset)
	}
	exporter.Await(t, "all losses to be counted", harness.WaitTimeout, func(p endtoend.Page) bool { return p.Lost() >= float64(unread) })
	listed := map[string][]loss{"before the restart": listLosses(t, exporter)}

	// The groups move on while the exporter is down, so only its state file still knows what they have lost.
	exporter.Stop()
	missed := map[pair]span{}
	for group, offset := range committed {
		maps.Copy(missed, resume(kafka, group, offset))
	}
	exporter = endtoend.Run(t, binary, kafka.Addresses(), nil, stateFlag)
	exporter.AwaitPolls(t, settlePolls)
	listed["after the restart"] = listLosses(t, exporter)

	for when, losses := range listed {
		ranges := map[pair]span{}
		var records int64
		for _, l := range losses {
			ranges[l.pair] = l.Backfill.span
			records += l.Backfill.Records
		}
		t.Logf("%s, %d of %d pairs are listed, with %d of %d records", when, len(ranges), len(missed), records, unread)
		if !maps.Equal(ranges, missed) || records != unread {
			t.Errorf("%s, the listed ranges are not those that the consumers missed", when)
		}
	}
}

func writeEverywhere(kafka *kafkatest.Cluster, records int, timestamp time.Time) {
	ctx := kafka.Context(harness.WaitTimeout)
	for p := range int32(widePartitions) {
		_, err := kafka.Produce(ctx, wideTopic, p, 10, slices.Repeat([]time.Time{timestamp}, records)...)
		kafka.Must(err)
	}
}

func commitEverywhere(kafka *kafkatest.Cluster, group string, offset int64) {
	var offsets kadm.Offsets
	for p := range int32(widePartitions) {
		offsets.AddOffset(wideTopic, p, offset, -1)
	}
	kafka.Must(kafka.Admin().CommitAllOffsets(kafka.Context(harness.WaitTimeout), group, offsets))
}

// resume runs a consumer with earliest until it has committed a record of each partition, and returns what it has missed.
func resume(kafka *kafkatest.Cluster, group string, committed int64) map[pair]span {
	ctx := kafka.Context(harness.WaitTimeout)
	consumer := kafka.Client(kgo.ConsumerGroup(group), kgo.ConsumeTopics(wideTopic), kgo.FetchMaxWait(100*time.Millisecond))
	defer consumer.LeaveGroup()
	missed := map[pair]span{}
	for len(missed) < widePartitions {
		fetches := consumer.PollFetches(ctx)
		kafka.Must(fetches.Err())
		for _, record := range fetches.Records() {
			key := pair{group, record.Partition}
			if _, seen := missed[key]; !seen {
				missed[key] = span{committed, record.Offset}
			}
		}
	}
	kafka.Must(consumer.CommitUncommittedOffsets(ctx))
	return missed
}
