package tiered_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/connection/kafkaconn"
	"kafka-retention-exporter/protect/admin"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
	"kafka-retention-exporter/verdict/topicconfig"
)

// Kafka rejects a retention.ms below local.retention.ms, which the operator has raised too.
func TestRollbackSaysToLowerTheLocalRetentionFirst(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	const patience = 2 * time.Minute
	c, binary, ctx := startTiered(t), endtoend.Build(t), t.Context()
	tieredTopic(ctx, c, "orders", map[string]string{"retention.ms": "240000", "local.retention.ms": "60000"})
	address := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	exporter := endtoend.RunAt(t, binary, address, c.Addresses(), nil, "--poll.interval=2s")
	shell := harness.Shell{Dir: t.TempDir(), Exporter: binary, Bootstrap: c.Addresses()[0]}
	rollback := `kafka-retention-exporter rollback billing --kafka.brokers="$BOOTSTRAP" --from=` + address
	awaitDryRun := func(text string) {
		t.Helper()
		wait.NoError(t, patience, func() error {
			time.Sleep(time.Second)
			if output, _ := shell.Run(t, rollback); !strings.Contains(output, text) {
				return fmt.Errorf("the dry run lacks %q:\n%s", text, output)
			}
			return nil
		})
	}

	c.Must(c.Commit(ctx, "billing", "orders", 0, 0))
	_, err := c.Produce(ctx, "orders", 0, 50, time.Now().Add(-150*time.Second), time.Now().Add(-150*time.Second), time.Now(), time.Now())
	c.Must(err)
	wait.Until(t, patience, "the group alerts", func() bool {
		metrics, _ := exporter.Get("/metrics")
		return strings.Contains(string(metrics), "kafka_retention_verdict_alert{")
	})
	c.Must(c.AlterTopic(ctx, "orders", map[string]string{"retention.ms": "86400000", "local.retention.ms": "3600000"}))
	awaitDryRun("stays raised")
	c.Must(c.Commit(ctx, "billing", "orders", 0, 4))

	awaitDryRun("local.retention.ms")
	output, exit := shell.Run(t, rollback+" --execute")
	t.Log(output)
	if exit != 1 || !strings.Contains(output, "local.retention.ms") || strings.Contains(output, "INVALID_CONFIG") {
		t.Errorf("--execute exits with %d", exit)
	}
	wantLocalLimits(t, c, map[topicconfig.Key]int64{topicconfig.RetentionMs: 3_600_000})

	c.Must(c.AlterTopic(ctx, "orders", map[string]string{"local.retention.ms": "60000"}))
	awaitDryRun("is safe on 1 of 1")
	if output, exit = shell.Run(t, rollback+" --execute"); exit != 0 || !strings.Contains(output, "Restored 1 of 1") {
		t.Errorf("with the old local.retention.ms, --execute exits with %d:\n%s", exit, output)
	}
}

// wantLocalLimits checks what the last look at Kafka goes by, if the local limit is raised after the exporter's poll.
func wantLocalLimits(t *testing.T, c *kafkatest.Cluster, want map[topicconfig.Key]int64) {
	t.Helper()
	connector, err := kafkaconn.New(kafkaconn.Config{Brokers: c.Addresses(), BrokerDeadline: time.Minute, MaxResponseBytes: kafkaconn.DefaultMaxResponseBytes})
	must(t, err)
	kafka := admin.NewRecovery(connector)
	defer kafka.Close()
	if got := kafka.Settings(t.Context(), []string{"orders"})["orders"]; got.Err != nil || !maps.Equal(got.Local, want) {
		t.Errorf("the local limits are %v, %v, want %v", got.Local, got.Err, want)
	}
}
