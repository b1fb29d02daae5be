package integration

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// inspect reads the cluster as the one-shot commands do.
func inspect(t *testing.T, c *kafkatest.Cluster, topics ...string) *command.Cluster {
	t.Helper()
	config := collector.Default()
	config.Brokers = c.Addresses()
	onlyOwn(c, &config)
	cluster, err := command.Look(c.Context(waitTimeout), config, time.Second, topics)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	return cluster
}

// whatIf runs whatif on one topic.
func whatIf(t *testing.T, c *kafkatest.Cluster, cluster *command.Cluster, topic string, settings ...string) answers.Outcome {
	t.Helper()
	changes, err := query.ParseChanges(settings)
	if err != nil {
		t.Fatal(err)
	}
	out, err := cluster.WhatIf(c.Context(waitTimeout), query.AskSet(topic, changes...))
	if err != nil {
		t.Fatal(err)
	}
	return out.Topics[0]
}

// check runs check with a horizon of a day.
func check(t *testing.T, c *kafkatest.Cluster) answers.Check {
	t.Helper()
	out, err := inspect(t, c).Check(c.Context(waitTimeout), 24*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// sizes returns the size in bytes of a topic's partitions on one broker.
func sizes(t *testing.T, c *kafkatest.Cluster, broker int32, topic string) map[int32]int64 {
	t.Helper()
	dirs, err := c.Admin().DescribeAllLogDirs(c.Context(waitTimeout), nil)
	if err != nil {
		t.Fatal(err)
	}
	out := map[int32]int64{}
	dirs[broker].Each(func(d kadm.DescribedLogDir) {
		for partition, p := range d.Topics[topic] {
			out[partition] = p.Size
		}
	})
	return out
}

// starts returns a topic's log start offsets.
func starts(t *testing.T, c *kafkatest.Cluster, topic string) map[int32]int64 {
	t.Helper()
	listed, err := c.Admin().ListStartOffsets(c.Context(waitTimeout), topic)
	if err != nil {
		t.Fatal(err)
	}
	out := map[int32]int64{}
	listed.Each(func(o kadm.ListedOffset) { out[o.Partition] = o.Offset })
	return out
}
