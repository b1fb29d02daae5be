package cli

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

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

func TestRecoverMovesTwentyThousandOffsets(t *testing.T) {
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
	must(t, err)
	defer client.Close()
	admin := kadm.NewClient(client)
	must(t, client.ProduceSync(ctx, records...).FirstErr())
	must(t, admin.CommitAllOffsets(ctx, group, committed))
	deleted, err := admin.DeleteRecords(ctx, logStarts)
	must(t, errors.Join(err, deleted.Error()))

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

	address, brokers := freeAddress(t), "--kafka.brokers="+fake.ListenAddrs()[0]
	startServing(t, nil, address, brokers, "--state.file=none")
	exporter, err := command.Ask(address)
	must(t, err)
	wait.NoError(t, time.Minute, func() error {
		time.Sleep(time.Second) // Such a plan is costly.
		plan, err := exporter.Recovery(ctx, group)
		if err == nil && (len(plan.Offsets) != topicCount*partitions || len(plan.Partial) > 0) {
			return fmt.Errorf("the plan has %d offsets, and the gaps %.500s", len(plan.Offsets), fmt.Sprint(plan.Partial))
		}
		return err
	})

	plan := awaitBody(t, "http://"+address+"/api/v1/recovery?group="+group, func(string) bool { return true })
	exit, out, errOut := runCLI(t, "recover", group, "--from="+address, brokers, "--execute")
	if exit != 0 {
		t.Errorf("exit %d: %.1000s\n%.1000s", exit, lastLine(out), errOut)
	}
	fetched, err := admin.FetchOffsets(ctx, group)
	must(t, err)
	moved := fetched.Offsets()
	moved.KeepFunc(func(o kadm.Offset) bool { return o.At == logStart })
	if got := len(moved.Sorted()); got != topicCount*partitions {
		t.Errorf("%d offsets are at their log start after %d requests", got, requests.Load())
	}
	t.Logf("%d requests for a plan of %d bytes", requests.Load(), len(plan))
}
