package integration

import (
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// TestStoppedGroupLosesRecordsAsForecast compares the exporter's metrics with a real deletion. The
// first segment holds ten records, of which the group has read three.
func TestStoppedGroupLosesRecordsAsForecast(t *testing.T) {
	c := shared(t)
	ctx, name := c.Context(waitTimeout), c.Name("orders")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: name, Configs: map[string]string{"retention.ms": "3600000", "segment.ms": "600000"}}))
	c.Must(c.Commit(ctx, name, name, 0, 0))
	truth, exporter := sampled(ctx, c, name), startExporter(t, c, endtoend.FullDetail)
	series := func(metric string) string { return endtoend.Of(metric, name, name, 0) }
	lag, lost := series("group_lag_records"), series("group_lost_records_total")
	floor, stopped := series(endtoend.FloorMetric), series(endtoend.StoppedMetric)
	exporter.Await(t, "the first poll", waitTimeout, func(p endtoend.Page) bool { return p.Has(lag) })

	expires := time.Now().Add(30 * time.Second)
	for range 10 {
		_, err := c.Produce(ctx, name, 0, 100, expires.Add(-time.Hour))
		c.Must(err)
	}
	fill(ctx, c, name, 1)
	c.Must(c.Commit(ctx, name, name, 0, 3))
	var last endtoend.Page // before the loss
	var latestFloor float64
	after := exporter.Await(t, "the loss", waitTimeout, func(p endtoend.Page) bool {
		if p[lag] == 8 && p[lost] == 0 && p.Has(floor, stopped) && time.Now().Before(expires) {
			last, latestFloor = p, max(latestFloor, p[floor])
		}
		return p[lost] > 0
	})

	seconds := func(at time.Time) float64 { return float64(at.UnixMilli()) / 1000 }
	if late := latestFloor - seconds(movedTo(ctx, c, truth, name, 10).Before); late > 0 {
		t.Errorf("the floor was %.3f s after the deletion", late)
	}
	// Timestamps are looked up to a thousandth of the retention; add one retention check and one poll.
	const tolerance = 3.6 + 1 + 1
	if off := last[stopped] - seconds(expires); off < -tolerance || off > tolerance {
		t.Errorf("the forecast was %.3f s after the expiry:\n%s", off, last)
	}
	if after[lost] != 7 {
		t.Errorf("%g records lost, want 7", after[lost])
	}
}
