package integration

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// The topic inherits 48 h. Partition 0 causes the raise. Partition 1 then gets records that only the raise keeps.
func TestProtectSavesAStoppedGroup(t *testing.T) {
	c := shared(t)
	const records = 50
	ctx := c.Context(waitTimeout)
	orders, unprotected, billing, state := c.Name("orders"), c.Name("unprotected"), c.Name("billing"), c.Name("state")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: orders, Partitions: 2}))
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: unprotected}))
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: state, Configs: map[string]string{"cleanup.policy": "compact"}}))
	write := func(topic string, partition int32, age time.Duration) {
		_, err := c.Produce(ctx, topic, partition, 100, slices.Repeat([]time.Time{time.Now().Add(-age)}, records)...)
		c.Must(err)
	}
	write(orders, 0, 47*time.Hour)
	member := c.Client(kgo.ConsumerGroup(billing), kgo.ConsumeTopics(orders), kgo.DisableAutoCommit())
	c.Must(member.PollRecords(ctx, 1).Err())
	c.Must(member.LeaveGroupContext(ctx))
	c.Must(c.Commit(ctx, billing, orders, 0, 0))
	c.Must(c.Commit(ctx, billing, orders, 1, 0))

	policy := filepath.Join(t.TempDir(), "policy.yml")
	c.Must(os.WriteFile(policy, fmt.Appendf(nil, `{state_topic: %s, dry_run: false, min_free: 0.1%%, rules: [
  {topic: %s, group: %s, max_retention_ms: 7d, max_duration: 1d, release_after: 1s}]}`, state, orders, billing), 0o600))
	exporter := startExporter(t, c, "protect", "--policy="+policy)
	pages := func(p endtoend.Page) bool {
		return slices.ContainsFunc(p.Mentioning(`verdict_alert{alert="LossPredicted"`), func(series string) bool {
			return strings.Contains(series, `severity="critical"`) && strings.Contains(series, "protected until")
		})
	}
	exporter.Await(t, "a page about the protected group", endtoend.Patience, pages)
	if got, want := retentionOf(ctx, c, orders), fmt.Sprint((72*time.Hour).Milliseconds()-1); got.MaybeValue() != want {
		t.Fatalf("retention.ms is %s, want %s", got.MaybeValue(), want)
	}

	write(orders, 1, 49*time.Hour)
	write(unprotected, 0, 49*time.Hour)
	awaitDeletion(ctx, c, unprotected, 0)
	if page := exporter.AwaitPolls(t, 1); !pages(page) {
		t.Errorf("the raise has ended the page:\n%s", page)
	}
	client := c.Client(kgo.ConsumerGroup(billing), kgo.ConsumeTopics(orders), kgo.DisableAutoCommit(), kgo.ConsumeResetOffset(kgo.NoResetOffset()))
	for read := 0; read < 2*records; {
		fetches := client.PollFetches(ctx)
		c.Must(fetches.Err()) // a deleted record is OFFSET_OUT_OF_RANGE
		read += fetches.NumRecords()
	}
	// A poll must see the member with its old offsets. Otherwise those may have expired during a late poll, and the restore waits.
	exporter.AwaitPolls(t, 2)
	c.Must(client.CommitUncommittedOffsets(ctx))

	page := exporter.Await(t, "the restore", endtoend.Patience, func(p endtoend.Page) bool { return p[`protect_changes_total{reason="recovered"}`] == 1 })
	awaitDeletion(ctx, c, orders, 1)
	if got := retentionOf(ctx, c, orders); got.Source == kmsg.ConfigSourceDynamicTopicConfig {
		t.Errorf("the topic keeps the override %s", got.MaybeValue())
	}
	if raises := page[`protect_changes_total{reason="at_risk"}`]; raises != 1 {
		t.Errorf("%g raises, want 1", raises)
	}
}

func retentionOf(ctx context.Context, c *kafkatest.Cluster, topic string) kadm.Config {
	described, err := c.Admin().DescribeTopicConfigs(ctx, topic)
	c.Must(err)
	c.Must(described[0].Err)
	configs := described[0].Configs
	return configs[slices.IndexFunc(configs, func(one kadm.Config) bool { return one.Key == "retention.ms" })]
}

func awaitDeletion(ctx context.Context, c *kafkatest.Cluster, topic string, partition int32) {
	for ; ; time.Sleep(sampleInterval) {
		starts, err := c.Admin().ListStartOffsets(ctx, topic)
		c.Must(err)
		if starts[topic][partition].Offset > 0 {
			return
		}
	}
}
