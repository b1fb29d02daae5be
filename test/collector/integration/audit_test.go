package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// A zeroed time index dates its segment to 1970, so the broker deletes it 23 h early.
func TestZeroedTimeIndexIsCountedAsAFloorViolation(t *testing.T) {
	tier.Full(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	ctx := c.Context(waitTimeout)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Configs: map[string]string{"retention.ms": "86400000", "segment.ms": "600000"}}))
	old := time.Now().Add(-time.Hour)
	_, err := c.Produce(ctx, "orders", 0, 100, old, old, old)
	c.Must(err)
	fill(ctx, c, "orders", 1)
	c.Must(c.Commit(ctx, "billing", "orders", 0, 0))
	binary, err := buildExporter()
	c.Must(err)
	exporter := endtoend.Run(t, binary, c.Addresses(), nil, endtoend.FullDetail)
	exporter.Await(t, "a floor", waitTimeout, func(p endtoend.Page) bool { return p.Has(endtoend.Of(endtoend.FloorMetric, "billing", "orders", 0)) })

	broker := c.Broker(1)
	broker.Stop()
	c.Must(os.WriteFile(filepath.Join(broker.LogDir(), "orders-0", fmt.Sprintf("%020d.timeindex", 0)), make([]byte, 12), 0o600))
	c.Must(broker.Start(ctx))
	exporter.Await(t, "the violation", waitTimeout/2, func(p endtoend.Page) bool { return p[`audit_floor_violations_total{cause="index"}`] == 1 })
}
