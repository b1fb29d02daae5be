package scale

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

// The program shows what its default flags serve after one poll. Some series need more polls, which run in virtual time.
func TestDefaultFlagsGiveAtMost18000SeriesFor1000Topics(t *testing.T) {
	tier.Full(t)
	const mostSeries = 18_000
	c := cluster{layout: defaultConfigs, workload: calm, topics: 1000, readers: 1}
	realClock := func(io.Reader) (int64, error) { return time.Now().Unix(), nil }
	broker := serveWithClock(t, realClock, func(kmsg.Request, int64) cluster { return c })
	program := endtoend.RunAt(t, endtoend.Build(t), fmt.Sprint("127.0.0.1:", kafkatest.FreePort(t)), []string{broker}, nil)
	var page string
	wait.Until(t, 2*time.Minute, "the groups have series", func() bool {
		body, _ := program.Get("/metrics")
		page = string(body)
		return strings.Contains(page, "\nkafka_retention_group_time_to_loss_seconds{")
	})
	first, timesToLoss := countSeries(page, "_time_to_loss_seconds{")
	if timesToLoss != c.topics || strings.Contains(page, "partition=") {
		t.Errorf("%d series of the time to loss, want one for each topic, and no series by partition", timesToLoss)
	}
	later := measure(t, c, 20, metrics.Summary).Series
	t.Logf("%d series after one poll, and %d after ten minutes", first, later)
	if max(first, later) > mostSeries {
		t.Errorf("want at most %d series", mostSeries)
	}
}
