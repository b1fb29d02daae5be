package tiered_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// tiers holds a tiered log's special offsets. They are read in field order, so later fields are
// fresher.
type tiers struct {
	local, uploaded, next, start int64 // ListOffsets timestamps -4, -5, -6, -2
}

func readTiers(ctx context.Context, cl *kgo.Client, topic string) (tiers, error) {
	var t tiers
	for _, query := range []struct {
		special int64
		offset  *int64
	}{{-4, &t.local}, {-5, &t.uploaded}, {-6, &t.next}, {-2, &t.start}} {
		var err error
		if *query.offset, err = listOffset(ctx, cl, topic, query.special); err != nil {
			return tiers{}, fmt.Errorf("list offset of %s at %d: %w", topic, query.special, err)
		}
	}
	return t, nil
}

// listOffset sends one raw ListOffsets for partition 0.
func listOffset(ctx context.Context, cl *kgo.Client, topic string, timestamp int64) (int64, error) {
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = -1
	one := kmsg.NewListOffsetsRequestTopicPartition()
	one.Timestamp = timestamp
	req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{one}}}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return 0, err
	}
	p := resp.Topics[0].Partitions[0]
	return p.Offset, kerr.ErrorForCode(p.ErrorCode)
}

// idleActive writes one record. One retention check rolls its segment for upload and a later one
// deletes it locally; the log start stays.
func idleActive(t *testing.T, c *kafkatest.Cluster) {
	ctx := c.Context(40 * time.Second)
	tieredTopic(ctx, c, "idle", map[string]string{"retention.ms": "600000", "local.retention.ms": "1"})
	_, err := c.Produce(ctx, "idle", 0, 100, time.Now())
	c.Must(err)
	cl := c.Client()
	for every := newTicker(ctx, 200*time.Millisecond); every.next(); {
		offsets, err := readTiers(ctx, cl, "idle")
		c.Must(err)
		if offsets.local == 1 {
			if offsets.uploaded != 0 || offsets.start != 0 {
				t.Errorf("offsets %+v, want uploaded 0 and start 0", offsets)
			}
			return
		}
	}
	t.Error("the segment was never deleted locally")
}
