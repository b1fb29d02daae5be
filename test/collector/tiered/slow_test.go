package tiered_test

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// Every partition starts with four segments of two hours.
const (
	widePartitions = 250
	wideRetention  = 20 * time.Hour
	recordGap      = 6 * time.Minute
	segmentRecords = 20
	historyRecords = 4 * segmentRecords
)

// slowCluster is a broker with testdata/SlowStorage.java, the tiered topics "wide" and "consumed", and the untiered "plain".
type slowCluster struct {
	*kafkatest.Cluster
	ctx    context.Context
	client *kgo.Client
	began  time.Time
}

func startSlow(t *testing.T, version string) *slowCluster {
	classes := t.TempDir()
	javac := exec.CommandContext(t.Context(), "javac", "-proc:none", "-cp", kafkatest.ClassPath(t), "-d", classes, filepath.Join("testdata", "SlowStorage.java"))
	if out, err := javac.CombinedOutput(); err != nil {
		t.Fatalf("javac: %v\n%s", err, out)
	}
	properties := tieredProperties("SlowStorage")
	properties["remote.log.storage.manager.class.path"] = classes + "/"
	properties["remote.log.manager.task.interval.ms"] = "5000"
	properties["remote.fetch.max.wait.ms"] = "5000" // a first fetch takes four reads; the default of 500 ms would measure the machine
	c := &slowCluster{Cluster: kafkatest.Start(t, kafkatest.Options{Version: version, Properties: properties}), began: time.Now()}
	c.ctx, c.client = c.Context(15*time.Minute), c.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ManualFlushing())
	c.createWithHistory("plain", 1, false)
	c.createWithHistory("consumed", 1, true)
	c.createWithHistory("wide", widePartitions, true)
	for local := true; local; time.Sleep(time.Second) {
		starts, err := c.Admin().ListLocalLogStartOffsets(c.ctx, "wide", "consumed")
		c.Must(err)
		local = false
		starts.Each(func(o kadm.ListedOffset) { local = local || o.Offset < historyRecords-segmentRecords })
	}
	return c
}

func (c *slowCluster) timestamp(offset int) time.Time {
	return c.began.Add(time.Duration(offset-historyRecords) * recordGap)
}

func (c *slowCluster) createWithHistory(topic string, partitions int32, tiered bool) {
	c.Must(c.CreateTopic(c.ctx, kafkatest.Topic{Name: topic, Partitions: partitions, Configs: map[string]string{
		"remote.storage.enable": fmt.Sprint(tiered),
		"retention.ms":          fmt.Sprint(wideRetention.Milliseconds()),
		"local.retention.ms":    fmt.Sprint(time.Hour.Milliseconds()),
		"segment.ms":            fmt.Sprint((segmentRecords*recordGap - time.Minute).Milliseconds()),
		"segment.index.bytes":   "4096",
	}}))
	for base := 0; base < historyRecords; base += segmentRecords {
		var timestamps []time.Time
		for i := range segmentRecords {
			timestamps = append(timestamps, c.timestamp(base+i))
		}
		c.produceAll(topic, partitions, timestamps...)
	}
}

// produceAll appends one batch to every partition.
func (c *slowCluster) produceAll(topic string, partitions int32, timestamps ...time.Time) {
	var result kgo.FirstErrPromise
	for p := range partitions {
		for _, at := range timestamps {
			c.client.Produce(c.ctx, &kgo.Record{Topic: topic, Partition: p, Value: []byte("value"), Timestamp: at}, result.Promise())
		}
	}
	c.Must(c.client.Flush(c.ctx))
	c.Must(result.Err())
}

func (c *slowCluster) commitAll(group string, offset int64) {
	offsets := kadm.Offsets{}
	for p := range int32(widePartitions) {
		offsets.AddOffset("wide", p, offset, -1)
	}
	c.Must(c.Admin().CommitAllOffsets(c.ctx, group, offsets))
}

// fetchRemote sends one Fetch for a remote segment, without the retries by which a client hides errors.
func (c *slowCluster) fetchRemote(t *testing.T) {
	topics, err := c.Admin().ListTopics(c.ctx, "consumed")
	c.Must(err)
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.PartitionMaxBytes = 1 << 20
	request := kmsg.NewPtrFetchRequest()
	request.MinBytes, request.MaxWaitMillis = 1, 5000
	request.Topics = []kmsg.FetchRequestTopic{{Topic: "consumed", TopicID: topics["consumed"].ID, Partitions: []kmsg.FetchRequestTopicPartition{partition}}}
	response, err := request.RequestWith(c.ctx, c.client.Broker(1))
	c.Must(err)
	c.Must(kerr.ErrorForCode(response.ErrorCode))
	if got := response.Topics[0].Partitions[0]; got.ErrorCode != 0 || len(got.RecordBatches) == 0 {
		t.Errorf("a consumer's fetch returned %d bytes: %v", len(got.RecordBatches), kerr.ErrorForCode(got.ErrorCode))
	}
}

// remoteReads counts the reads of "wide" in the broker's log from byte since on.
func (c *slowCluster) remoteReads(since int) int {
	return strings.Count(c.Broker(1).Log()[since:], "remote read of wide")
}

func (c *slowCluster) checkNoErrors(t *testing.T, since int) {
	log := c.Broker(1).Log()[since:]
	if _, first, found := strings.Cut(log, " ERROR "); found {
		t.Errorf("%d broker errors, the first: %.500s", strings.Count(log, " ERROR "), first)
	}
}
