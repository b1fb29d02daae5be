package failover

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// TestUnreadRecordsAreReportedAfterTheBrokerRemovesOffsets has two groups with 900 unread records. The topic of one
// is deleted and re-created; the offsets of the other expire while the exporter is down.
func TestUnreadRecordsAreReportedAfterTheBrokerRemovesOffsets(t *testing.T) {
	kafkatest.Require(t)
	tier.Full(t)
	binary, stateFile := endtoend.Build(t), "--state.file="+filepath.Join(t.TempDir(), "state")
	c := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{
		"offsets.retention.minutes": "1", "offsets.retention.check.interval.ms": "1000",
	}})
	ctx := c.Context(5 * time.Minute)
	for _, name := range []string{"recreated", "expired"} {
		c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: name}))
		_, err := c.Produce(ctx, name, 0, 10, slices.Repeat([]time.Time{time.Now()}, 1000)...)
		c.Must(err)
		c.Must(c.Commit(ctx, name, name, 0, 100))
	}
	program := endtoend.Run(t, binary, c.Addresses(), nil, endtoend.FullDetail, stateFile)
	await := func(metric, name string, want float64) {
		t.Helper()
		series := endtoend.Of(metric, name, name, 0)
		program.Await(t, series, 2*time.Minute, func(p endtoend.Page) bool { return p[series] == want })
	}
	await("group_lag_records", "recreated", 900)
	await("group_lag_records", "expired", 900)

	c.Must(c.DeleteTopic(ctx, "recreated"))
	await("group_lag_records", "recreated", 0) // absent
	program.AwaitPolls(t, 3)
	c.Must(c.Commit(ctx, "expired", "expired", 0, 100))
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "recreated"}))
	c.Must(c.Commit(ctx, "other", "recreated", 0, 0)) // causes a metadata read before the next scheduled one
	await("group_lost_records_total", "recreated", 900)

	program.AwaitPolls(t, 3)
	program.Kill()
	for listed := true; listed; time.Sleep(time.Second) {
		groups, err := c.Admin().ListGroups(ctx)
		c.Must(err)
		_, listed = groups["expired"]
	}
	program = endtoend.Run(t, binary, c.Addresses(), nil, endtoend.FullDetail, stateFile)
	await("group_expired_unread_records", "expired", 900)
	await("group_lost_records_total", "recreated", 900)
}
