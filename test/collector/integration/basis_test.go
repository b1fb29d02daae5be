package integration

import (
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// TestRecordsWithoutTimestampsAreForecastFromTheirArrival compares the forecast with a real deletion by
// file modification time. The warning depends on noticing promptly that retention.ms was lowered.
func TestRecordsWithoutTimestampsAreForecastFromTheirArrival(t *testing.T) {
	c := shared(t)
	ctx, name := c.Context(waitTimeout), c.Name("undated")
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: name, Configs: map[string]string{"retention.ms": "3600000"}}))
	c.Must(c.Commit(ctx, name, name, 0, 0))
	truth, exporter := sampled(ctx, c, name), startExporter(t, c, endtoend.FullDetail)
	series := func(metric string) string { return endtoend.Of(metric, name, name, 0) }
	exporter.Await(t, "the first poll", waitTimeout, func(p endtoend.Page) bool { return p.Has(series("group_lag_records")) })

	none := time.UnixMilli(-1)
	_, err := c.Produce(ctx, name, 0, 100, none, none, none)
	c.Must(err)
	exporter.Await(t, "the basis", waitTimeout, func(p endtoend.Page) bool {
		return p.Has(`topic_forecast_basis{basis="arrival",topic="` + name + `"}`)
	})
	c.Must(c.AlterTopic(ctx, name, map[string]string{"retention.ms": "30000"}))
	warned := exporter.Await(t, "half the retention to be used", waitTimeout, func(p endtoend.Page) bool {
		return p[series("group_retention_used_ratio")] > 0.5
	})
	if warned[series("group_lost_records_total")] > 0 || warned.Has(series(endtoend.FloorMetric)) {
		t.Fatalf("want no loss yet, and no floor:\n%s", warned)
	}
	deleted := float64(movedTo(ctx, c, truth, name, 3).Before.UnixMilli()) / 1000
	early := deleted - warned[series(endtoend.StoppedMetric)]
	t.Logf("the forecast was %.1f s before the deletion", early)
	if early < -1 || early > 10 {
		t.Error("want it no later than one retention check after the deletion, and within a third of the retention")
	}
}
