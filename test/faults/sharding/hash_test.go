package sharding

import (
	"context"
	"testing"

	"kafka-retention-exporter/collector/shardgroup"
	"kafka-retention-exporter/model"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// checkGroupHash compares model.OffsetsPartition with the partition that grows on a commit.
func checkGroupHash(t *testing.T, c *kafkatest.Cluster) {
	ctx := c.Context(waitTimeout)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "hashed"}))
	for _, group := range []string{"orders", "billing", "polygenelubricants", "Zahlungsströme", "\U0001F600-reader", "a"} {
		before := offsetsEnds(ctx, c)
		c.Must(c.Commit(ctx, group, "hashed", 0, 0))
		want := model.OffsetsPartition(group, int32(len(before)))
		for partition, end := range offsetsEnds(ctx, c) {
			if grew := end > before[partition]; grew != (partition == want) {
				t.Errorf("%q: partition %d grew: %v; want only partition %d to grow", group, partition, grew, want)
			}
		}
	}
}

func offsetsEnds(ctx context.Context, c *kafkatest.Cluster) map[int32]int64 {
	listed, err := c.Admin().ListEndOffsets(ctx, shardgroup.Topic)
	c.Must(err)
	ends := map[int32]int64{}
	for partition, o := range listed[shardgroup.Topic] {
		ends[partition] = o.Offset
	}
	return ends
}
