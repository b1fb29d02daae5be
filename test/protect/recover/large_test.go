package recover

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

// The broker is a fake, because a real one needs several open files for each partition.
func TestTwentyThousandOffsetsMove(t *testing.T) {
	tier.Full(t)
	const (
		topicCount, partitions = 20, 1000
		longestTopicName       = 249
		logStart               = 2
		maxBatch               = 1 << 20
	)
	ctx, group := t.Context(), strings.Repeat("g", 200)
	var topics []string
	var records []*kgo.Record
	var committed, logStarts kadm.Offsets
	for i := range topicCount {
		topic := fmt.Sprintf("%0*d", longestTopicName, i)
		topics = append(topics, topic)
		for p := range int32(partitions) {
			for range logStart + 1 {
				records = append(records, &kgo.Record{Topic: topic, Partition: p})
			}
			committed.AddOffset(topic, p, 0, -1)
			logStarts.AddOffset(topic, p, logStart, -1)
		}
	}
	fake := kfaketest.Start(t, kfake.NumBrokers(1), kfake.SeedTopics(partitions, topics...))
	client, err := kgo.NewClient(kgo.SeedBrokers(fake.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableIdempotentWrite())
	harness.Must(t, err)
	defer client.Close()
	admin := kadm.NewClient(client)
	harness.Must(t, client.ProduceSync(ctx, records...).FirstErr())
	harness.Must(t, admin.CommitAllOffsets(ctx, group, committed))
	deleted, err := admin.DeleteRecords(ctx, logStarts)
	harness.Must(t, errors.Join(err, deleted.Error()))

	var requests atomic.Int32
	fake.ControlKey(kmsg.OffsetCommit.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		requests.Add(1)
		names := 0
		for _, topic := range request.(*kmsg.OffsetCommitRequest).Topics {
			names += len(topic.Partitions) * len(group+topic.Topic)
		}
		if names > maxBatch/2 {
			t.Errorf("the names in the records of one request have %d bytes", names)
		}
		return nil, nil, false
	})

	binary, address := endtoend.Build(t), freeAddress(t)
	exporter := endtoend.RunAt(t, binary, address, fake.ListenAddrs(), nil, "--poll.interval="+pollInterval.String())
	wait.Until(t, patience, "the plan has all offsets", func() bool {
		time.Sleep(time.Second) // Such a plan is costly.
		return len(harness.Targets(t, exporter, group)) == topicCount*partitions
	})
	plan, _ := exporter.Get(harness.PlanPath(group))

	shell := harness.Shell{Dir: t.TempDir(), Exporter: binary, Bootstrap: fake.ListenAddrs()[0]}
	output, exit := shell.Run(t, harness.Recover+group+` --execute --kafka.brokers="$BOOTSTRAP" --from=`+address)
	if exit != done || !harness.SaysStart(output) {
		t.Errorf("exit code %d:\n%s", exit, abridged(output))
	}
	fetched, err := admin.FetchOffsets(ctx, group)
	harness.Must(t, err)
	moved := fetched.Offsets()
	moved.KeepFunc(func(o kadm.Offset) bool { return o.At == logStart })
	if got := len(moved.Sorted()); got != topicCount*partitions {
		t.Errorf("%d offsets are at their log start after %d requests", got, requests.Load())
	}
	t.Logf("%d requests for a plan of %d bytes", requests.Load(), len(plan))
}
