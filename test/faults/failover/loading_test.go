package failover

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// The new coordinator must load three million commits and rejects group requests for seconds.
// Forecasts must stay unchanged meanwhile.
func TestCoordinatorLoadInProgress(t *testing.T) {
	kafkatest.Require(t)
	c := kafkatest.Start(t, kafkatest.Options{Brokers: 2, Properties: map[string]string{"offsets.topic.num.partitions": "1"}})
	ctx := c.Context(5 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Configs: map[string]string{"retention.ms": "3600000"}}))
	timestamp := time.Now().Add(-10 * time.Minute)
	_, err := c.Produce(ctx, "orders", 0, 100, timestamp, timestamp.Add(time.Second), timestamp.Add(time.Minute))
	c.Must(err)
	c.Must(c.MoveLeader(ctx, model.OffsetsTopic, 0, 1))
	c.Must(c.Commit(ctx, "reader", "orders", 0, 1))
	c.Must(manyCommits(ctx, c, 3_000_000))
	program := endtoend.Start(t, c.Addresses(), endtoend.FullDetail)
	before := program.Await(t, "all forecasts", endtoend.Patience, func(p endtoend.Page) bool { return p.Has(floorOf("orders", 0)) })
	if n := loadingFailures(before); n != 0 {
		t.Fatalf("%g failures before anything happened", n)
	}

	// Between the old coordinator's resignation and the start of loading, no broker lists the group.
	// That is another fault with its own warning, so the exporter is paused until loading has begun.
	program.AwaitPolls(t, 1)
	moved := time.Now()
	c.Must(syscall.Kill(program.PID(), syscall.SIGSTOP))
	c.Must(errors.Join(moveCoordinator(ctx, c, 2), syscall.Kill(program.PID(), syscall.SIGCONT)))
	program.Await(t, "an error from the loading coordinator", endtoend.Patience, func(p endtoend.Page) bool {
		checkGroupRetained(t, moved, before, p)
		return loadingFailures(p) > 0 && p[`broker_up{broker="2"}`] == 1
	})
	after := program.Await(t, "the end of the loading", endtoend.Patience, func(p endtoend.Page) bool {
		checkGroupRetained(t, moved, before, p)
		return strings.Contains(program.Log(), `msg="Problem resolved" cause=COORDINATOR_LOAD_IN_PROGRESS`)
	})
	t.Logf("recovered %v after the coordinator moved; %g failures", time.Since(moved), loadingFailures(after))
	c.Must(c.Commit(ctx, "reader", "orders", 0, 2))
	recovered := program.Await(t, "the next commit", endtoend.Patience, func(p endtoend.Page) bool {
		return p[endtoend.Of("group_committed_offset", "reader", "orders", 0)] == 2
	})
	if loadingFailures(recovered) != loadingFailures(after) || recovered["up"] != 1 || recovered.Lost() != 0 {
		t.Errorf("not recovered after the coordinator loaded:\n%s", recovered)
	}
	for line := range strings.Lines(program.Log()) {
		if strings.Contains(line, "level=WARN") && !strings.Contains(line, "cause=COORDINATOR_LOAD_IN_PROGRESS") {
			t.Errorf("unexpected warning: %s", line)
		}
	}
}

// moveCoordinator returns when the new coordinator is loading.
func moveCoordinator(ctx context.Context, c *kafkatest.Cluster, to int32) error {
	if err := c.MoveLeader(ctx, model.OffsetsTopic, 0, to); err != nil {
		return err
	}
	for broker := c.Client().Broker(int(to)); ; time.Sleep(20 * time.Millisecond) {
		listed, err := kmsg.NewPtrListGroupsRequest().RequestWith(ctx, broker)
		if err != nil || listed.ErrorCode == kerr.CoordinatorLoadInProgress.Code {
			return err
		}
	}
}

// loadingFailures sums two stages, because the old coordinator may still have served ListGroups.
func loadingFailures(p endtoend.Page) float64 {
	return p[`poll_failures_total{stage="groups"}`] + p[`poll_failures_total{stage="offsets"}`]
}

// readBefore is the maximum age of the group's data when the coordinator moves: one poll plus one
// interval.
const readBefore = 2 * time.Second

// checkGroupRetained requires the group's series to be unchanged, unless loading took so long that
// they went stale.
func checkGroupRetained(t *testing.T, moved time.Time, before, p endtoend.Page) {
	t.Helper()
	if time.Since(moved) > endtoend.Keep-readBefore {
		return
	}
	for _, s := range []string{floorOf("orders", 0), endtoend.Of("group_committed_offset", "reader", "orders", 0), endtoend.Of("group_lag_records", "reader", "orders", 0)} {
		if !p.Has(s) || p[s] != before[s] {
			t.Fatalf("the coordinator loads, and %s was %f and is %f (present: %t)", s, before[s], p[s], p.Has(s))
		}
	}
}

// manyCommits produces n commits directly to the offsets topic; OffsetCommit requests would take
// minutes. Brokers allow this only for the client ID __admin_client.
func manyCommits(ctx context.Context, c *kafkatest.Cluster, n int) error {
	const each = 5000
	batch, err := commitBatch(each)
	if err != nil {
		return err
	}
	listed, err := c.Admin().ListTopicsWithInternal(ctx, model.OffsetsTopic)
	if err != nil {
		return err
	}
	client := c.Client(kgo.ClientID("__admin_client"))
	for written := 0; written < n; written += each {
		p := kmsg.NewProduceRequestTopicPartition()
		p.Records = batch
		topic := kmsg.NewProduceRequestTopic()
		topic.Topic, topic.TopicID, topic.Partitions = model.OffsetsTopic, listed[model.OffsetsTopic].ID, append(topic.Partitions, p)
		req := kmsg.NewPtrProduceRequest()
		req.Acks, req.TimeoutMillis, req.Topics = 1, 10_000, append(req.Topics, topic)
		resp, err := client.Broker(1).Request(ctx, req)
		if err != nil {
			return err
		}
		if err := kerr.ErrorForCode(resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode); err != nil {
			return err
		}
	}
	return nil
}

// commitBatch returns a gzipped batch of n identical offset commits.
func commitBatch(n int) ([]byte, error) {
	const prefix, crcAt, crcFrom, compressed = 12, 17, 21, 1 // gzip
	key, value := kmsg.NewOffsetCommitKey(), kmsg.NewOffsetCommitValue()
	key.Version, key.Group, key.Topic = 1, "reader", "orders"
	value.Version, value.Offset, value.LeaderEpoch, value.CommitTimestamp = 3, 1, -1, time.Now().UnixMilli()
	var packed bytes.Buffer
	gz := gzip.NewWriter(&packed)
	for i := range n {
		r := kmsg.NewRecord()
		r.OffsetDelta, r.Key, r.Value = int32(i), key.AppendTo(nil), value.AppendTo(nil)
		r.Length = int32(len(r.AppendTo(nil)) - 1) // the length itself, 0 so far, is one byte
		if _, err := gz.Write(r.AppendTo(nil)); err != nil {
			return nil, err
		}
	}
	if err := gz.Close(); err != nil {
		return nil, err
	}
	b := kmsg.NewRecordBatch()
	b.PartitionLeaderEpoch, b.Magic, b.Attributes = -1, 2, compressed
	b.ProducerID, b.ProducerEpoch, b.FirstSequence = -1, -1, -1
	b.FirstTimestamp, b.MaxTimestamp = value.CommitTimestamp, value.CommitTimestamp
	b.NumRecords, b.LastOffsetDelta, b.Records = int32(n), int32(n-1), packed.Bytes()
	b.Length = int32(len(b.AppendTo(nil)) - prefix)
	raw := b.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[crcAt:], crc32.Checksum(raw[crcFrom:], crc32.MakeTable(crc32.Castagnoli)))
	return raw, nil
}
