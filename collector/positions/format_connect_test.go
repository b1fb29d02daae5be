package positions_test

import (
	"context"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kfaketest"
)

// connect is a fake cluster with a Connect offsets topic and its reader.
type connect struct {
	*kfake.Cluster
	t      *testing.T
	client *kgo.Client
	reader *positions.Fetcher
}

func newConnect(t *testing.T, change func(*positions.Connect)) *connect {
	t.Helper()
	cluster := kfaketest.Start(t)
	client := func() *kgo.Client {
		c, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableClientMetrics())
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	c := &connect{Cluster: cluster, t: t, client: client()}
	t.Cleanup(c.client.Close)
	if _, err := kadm.NewClient(c.client).CreateTopic(t.Context(), 2, 1, nil, "offsets"); err != nil {
		t.Fatal(err)
	}
	format := mirror("offsets", "MirrorSourceConnector")
	change(format)
	c.reader = positions.NewTopicFetcher(positions.Source{Name: "mirror", Connect: format, MaxAge: time.Minute}, client())
	t.Cleanup(c.reader.Close)
	return c
}

func asIs(*positions.Connect) {}

func (c *connect) write(partition int32, at model.Instant, key, value string) {
	c.t.Helper()
	r := &kgo.Record{Topic: "offsets", Partition: partition, Key: []byte(key), Timestamp: time.UnixMilli(int64(at))}
	if value != "" {
		r.Value = []byte(value)
	}
	if err := c.client.ProduceSync(c.t.Context(), r).FirstErr(); err != nil {
		c.t.Fatal(err)
	}
}

func mirrored(partition string) string {
	return `["MirrorSourceConnector",{"cluster":"eu","partition":` + partition + `,"topic":"orders"}]`
}

// expect reads and compares the offsets, which must be current.
func (c *connect) expect(offsets map[model.PartitionKey]model.Offset) {
	c.t.Helper()
	got, err := c.reader.Read(c.t.Context(), now)
	if err != nil || got.At != readAt || !maps.Equal(got.Offsets, offsets) {
		c.t.Errorf("got %v at %v, error %v; want %v at %v", got.Offsets, got.At, err, offsets, readAt)
	}
}

// expectError reads and expects an error that contains text.
func (c *connect) expectError(text string) {
	c.t.Helper()
	if got, err := c.reader.Read(c.t.Context(), now); err == nil || !strings.Contains(err.Error(), text) {
		c.t.Errorf("got %v, error %v; want one with %q", got, err, text)
	}
}

func orders(offsets ...model.Offset) map[model.PartitionKey]model.Offset {
	all := map[model.PartitionKey]model.Offset{}
	for partition, offset := range offsets {
		all[model.PartitionKey{Topic: "orders", Partition: int32(partition)}] = offset
	}
	return all
}

// MirrorMaker stores the last offset copied. Other keys are ignored.
func TestOffsetsOfMirrorMaker(t *testing.T) {
	c := newConnect(t, asIs)
	c.expectError("the source has no offsets: no key in offsets names the connector MirrorSourceConnector")
	c.write(0, readAt-9000, mirrored("0"), `{"offset":41}`)
	c.write(1, readAt-8000, mirrored("1"), `{"offset":-1}`) // nothing copied yet
	c.expect(map[model.PartitionKey]model.Offset{{Topic: "orders"}: 42, {Topic: "orders", Partition: 1}: 0})
	for _, key := range []string{
		`["MirrorHeartbeatConnector",{"sourceClusterAlias":"eu","targetClusterAlias":"us"}]`, `["other",{"partition":0,"topic":"orders"}]`,
		`["MirrorSourceConnector",{"file":"x"}]`, `["MirrorSourceConnector",{"partition":"0","topic":"orders"}]`, `["MirrorSourceConnector",{"partition":-1,"topic":"orders"}]`,
		`["MirrorSourceConnector"]`, `not JSON`, "",
	} {
		c.write(0, readAt-1000, key, `{"offset":7}`)
	}
	c.expect(orders(42, 0))
	c.write(1, readAt-5000, `["MirrorSourceConnector",{"topic":"orders","partition":1,"cluster":"eu"}]`, `{"offset":9007199254740993}`) // not representable as float64
	c.expect(orders(42, 9007199254740994))
	c.write(1, readAt-4000, mirrored("1"), "") // deleted
	c.expect(orders(42))
	c.write(0, readAt+120_000, mirrored("0"), `{"offset":50}`) // the worker's clock does not matter
	c.expect(orders(51))
}

func TestAnyConnectorShowsThatTheWorkerWrites(t *testing.T) {
	c := newConnect(t, asIs)
	c.write(0, readAt-900_000, mirrored("0"), `{"offset":41}`)
	c.write(1, readAt-2000, `["MirrorHeartbeatConnector",{"sourceClusterAlias":"eu","targetClusterAlias":"us"}]`, `{"offset":0}`)
	got, err := c.reader.Read(t.Context(), now)
	if err != nil || got.Written != model.Known[model.Instant](readAt-2000) {
		t.Errorf("written at %v, error %v", got.Written, err)
	}
	if got.Progressed != model.Known[model.Instant](readAt-900_000) {
		t.Errorf("progressed at %v, want the time of the connector's own record", got.Progressed)
	}
}

// Offsets from the middle of the topic are old, and could be taken for a loss.
func TestConnectOffsetsAreCurrentOnlyAtTheEndOfTheTopic(t *testing.T) {
	c := newConnect(t, asIs)
	c.write(0, readAt-9000, mirrored("0"), `{"offset":41}`)
	c.expect(orders(42))
	c.write(0, readAt-8000, mirrored("0"), `{"offset":50}`)
	c.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		request := r.(*kmsg.FetchRequest)
		topic := kmsg.FetchResponseTopic{Topic: "offsets", TopicID: request.Topics[0].TopicID}
		for _, p := range request.Topics[0].Partitions { // throttled: no records, and more to come
			topic.Partitions = append(topic.Partitions, kmsg.FetchResponseTopicPartition{Partition: p.Partition, HighWatermark: 2, LastStableOffset: 2})
		}
		response := request.ResponseKind().(*kmsg.FetchResponse)
		response.Topics = append(response.Topics, topic)
		return response, nil, true
	})
	ctx, cancel := context.WithTimeout(t.Context(), 125*time.Millisecond)
	defer cancel()
	if got, err := c.reader.Read(ctx, now); err == nil {
		t.Errorf("offsets %v count as current", got.Offsets)
	}
}

func TestInvalidConnectOffsets(t *testing.T) {
	for _, value := range []string{`{}`, `{"offset":"7"}`, `{"offset":1.5}`, `{"offset":-2}`, `{"offset":9223372036854775807}`, `[7]`, `nonsense`} {
		t.Run(value, func(t *testing.T) {
			c := newConnect(t, asIs)
			c.write(0, readAt-9000, mirrored("0"), `{"offset":41}`)
			c.write(0, readAt-8000, mirrored("1"), value)
			c.expectError("partition 1 of orders: ")
			c.write(0, readAt-7000, mirrored("1"), `{"offset":6}`)
			c.expect(orders(42, 7))
		})
	}
}

func TestOffsetsOfTwoClusters(t *testing.T) {
	for cluster, want := range map[string]model.Offset{"": -1, "eu": 42, "us": 78} {
		c := newConnect(t, func(format *positions.Connect) { format.Cluster = cluster })
		c.write(0, readAt-9000, mirrored("0"), `{"offset":41}`)
		c.write(0, readAt-9000, strings.Replace(mirrored("0"), "eu", "us", 1), `{"offset":77}`)
		if want < 0 {
			c.expectError("partition 0 of orders appears twice")
			continue
		}
		c.expect(orders(want))
	}
}

func TestCustomFieldNames(t *testing.T) {
	c := newConnect(t, func(format *positions.Connect) {
		format.Connector, format.TopicField, format.PartitionField, format.OffsetField, format.Next = "copy", "from", "part", "next", true
	})
	c.write(0, readAt-9000, `["copy",{"from":"orders","part":0}]`, `{"next":42,"offset":1}`)
	c.write(0, readAt-9000, mirrored("0"), `{"offset":7}`)
	c.expect(orders(42))
}

func TestMissingConnectTopic(t *testing.T) {
	newConnect(t, func(format *positions.Connect) { format.Topic = "none" }).expectError("none does not exist or was not read to its end yet")
}

func TestDeniedConnectTopic(t *testing.T) {
	c := newConnect(t, asIs)
	c.write(0, readAt-9000, mirrored("0"), `{"offset":41}`)
	c.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Fetch}, Topic: "offsets", Err: kerr.TopicAuthorizationFailed})
	c.expectError("TOPIC_AUTHORIZATION_FAILED")
	c.expect(orders(42))
}
