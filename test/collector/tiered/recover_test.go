package tiered_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

// The brokers give only the local size of a tiered log. A raise costs no disk space if a local limit bounds that.
func TestRecoverRaisesATieredTopicWhoseLocalPartIsBounded(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	c, binary, ctx := startTiered(t), endtoend.Build(t), t.Context()
	tieredTopic(ctx, c, "orders", map[string]string{"retention.ms": "600000", "retention.bytes": "100000000", "local.retention.bytes": "1000000"})
	address := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	endtoend.RunAt(t, binary, address, c.Addresses(), nil, "--poll.interval=2s")
	shell := harness.Shell{Dir: t.TempDir(), Exporter: binary, Bootstrap: c.Addresses()[0]}
	command := harness.Recover + `billing --kafka.brokers="$BOOTSTRAP" --from=` + address

	c.Must(c.Commit(ctx, "billing", "orders", 0, 0))
	old := time.Now().Add(-6 * time.Minute)
	_, err := c.Produce(ctx, "orders", 0, 50, old, old, old, time.Now())
	c.Must(err)
	wait.NoError(t, 2*time.Minute, func() error {
		time.Sleep(time.Second)
		if output, _ := shell.Run(t, command); !strings.Contains(output, "retention.ms") {
			return fmt.Errorf("the dry run has no raise:\n%s", output)
		}
		return nil
	})
	if output, _ := shell.Run(t, harness.Executing(command)); !strings.Contains(output, "Raised the retention of 1 topic") {
		t.Errorf("the topic was not raised:\n%s", output)
	}
}
