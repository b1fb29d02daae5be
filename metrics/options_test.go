package metrics_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// scrapeShape returns /metrics and the log after one poll with the given shape.
func scrapeShape(t *testing.T, shape exporter.Shape, cluster func(model.Instant) *model.Snapshot, report func(*model.Snapshot, model.Instant) *reporttest.Draft) (page, log string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, cluster)
		r.Predictor.ReportFunc = report
		r.Build(exporter.Config{PollInterval: 30 * time.Second, Cluster: collector.Default(), Metrics: shape}, time.Now)
		r.Start()
		synctest.Wait()
		page, log = r.Get("/metrics").Body.String(), r.Log.String()
	})
	return page, log
}

// The topic has three partitions: one at risk, one safe and one without a commit.
func TestByTopic(t *testing.T) {
	report := func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
		r := exportertest.SimpleReport(s, now)
		soon := r.Pairs[0]
		soon.State, soon.Backlog.Used, soon.Losses.Lost = model.Known(forecast.Stalled), model.Known(0.75), 3
		soon.Losses.Last = model.Known(now - 70_000)
		soon.AtItsRate.At, soon.AtItsRate.Earliest, soon.AtItsRate.Latest = model.Known(now+60_000), model.Known(now+50_000), model.Known(now+70_000)
		soon.IfStopped.At, soon.IfStopped.Floor = model.Known(now+60_000), model.Known(now+50_000)
		soon.Backlog.Offsets, soon.Backlog.NextTimestamp, soon.Backlog.FailoverExposed = model.Known(model.Offset(40)), model.Known(now-5000), model.Known(model.Offset(2))
		safe := soon
		safe.Key.Partition, safe.State, safe.Backlog.Used, safe.Losses.Lost = 1, model.Known(forecast.Progressing), model.Known(0.25), 4
		safe.Losses.Last = model.Known(now - 60_000)
		never := model.Known(model.Forever)
		safe.AtItsRate.At, safe.AtItsRate.Earliest, safe.AtItsRate.Latest, safe.IfStopped.At, safe.IfStopped.Floor = never, never, never, model.Known(now+90_000), model.Known(now+40_000)
		safe.AtItsRate.Closest = model.Known(model.Millis(80_000))
		safe.Backlog.Offsets, safe.Backlog.NextTimestamp, safe.Backlog.FailoverExposed = model.Known(model.Offset(2)), model.Known(now-1000), model.Maybe[model.Offset]{}
		unknown := forecast.Pair{
			Key: safe.Key, Status: forecast.StatusNeverCommitted, Quality: forecast.Quality{Reason: model.Known(forecast.NoCommit)},
		}
		unknown.Key.Partition, unknown.Position.Kind, unknown.Backlog.Offsets = 2, forecast.Expired, model.Known(model.Offset(9))
		r.Pairs = []forecast.Pair{soon, safe, unknown}
		r.Partitions = map[model.PartitionKey]logs.Outlook{
			{Topic: "orders"}:               {NextDeletion: model.Known(now + 9000), NextBytes: model.Known(model.Bytes(10)), Lifetime: model.Known(model.Millis(6000))},
			{Topic: "orders", Partition: 1}: {NextDeletion: model.Known(now + 8000), NextBytes: model.Known(model.Bytes(20)), Lifetime: model.Known(model.Millis(7000))},
		}
		return r
	}
	cluster := func(now model.Instant) *model.Snapshot {
		s := exportertest.HealthyCluster(now)
		second := s.Partitions.Get(model.PartitionKey{Topic: "orders"})
		second.Key.Partition = 1
		s.Partitions.Put(second.Key, second)
		return s
	}
	page, _ := scrapeShape(t, exporter.Shape{Granularity: exporter.ByTopic}, cluster, report)
	pair := `{consumergroup="billing",topic="orders"} `
	at := func(ms int64) string { return fmt.Sprint(946684800 + float64(ms)/1000) }
	exportertest.Has(t, page,
		"kafka_retention_group_loss_timestamp_seconds"+pair+at(60_000),
		"kafka_retention_group_loss_earliest_timestamp_seconds"+pair+at(50_000),
		"kafka_retention_group_loss_latest_timestamp_seconds"+pair+at(70_000),
		"kafka_retention_group_stopped_loss_timestamp_seconds"+pair+at(60_000),
		"kafka_retention_group_stopped_loss_floor_timestamp_seconds"+pair+at(40_000),
		"kafka_retention_group_next_record_timestamp_seconds"+pair+at(-5000),
		"kafka_retention_group_time_to_loss_seconds"+pair+"60",
		"kafka_retention_group_closest_approach_seconds"+pair+"80",
		"kafka_retention_group_retention_used_ratio"+pair+"0.75",
		"kafka_retention_group_lag_records"+pair+"42",
		"kafka_retention_group_failover_exposed_records"+pair+"2",
		"kafka_retention_group_lost_records_total"+pair+"7",
		"kafka_retention_group_expired_unread_records"+pair+"9",
		"kafka_retention_group_last_lost_timestamp_seconds"+pair+at(-60_000),
		`kafka_retention_group_state{consumergroup="billing",state="stalled",topic="orders"} 1`,
		`kafka_retention_forecasts_unknown{reason="no_commit"} 1`,
		`kafka_retention_partition_next_deletion_timestamp_seconds{topic="orders"} `+at(8000),
		`kafka_retention_partition_next_deletion_bytes{topic="orders"} 30`,
		`kafka_retention_partition_effective_retention_seconds{topic="orders"} 7`,
	)
	exportertest.HasNot(t, page, "kafka_retention_group_committed_offset{", "kafka_retention_partition_log_start_offset{",
		"kafka_retention_partition_end_offset{", "kafka_retention_partition_failover_log_start_offset{")
	if strings.Contains(page, "partition=") {
		t.Error("the page has a partition label")
	}
	if strings.Count(page, "kafka_retention_partition_size_bytes{") != 1 {
		t.Error("want one size for the topic")
	}
}

func TestStandardDetailOmitsFullOnlyFamilies(t *testing.T) {
	full, _ := scrapeShape(t, exporter.Shape{}, exportertest.VariedCluster, exportertest.VariedReport)
	page, _ := scrapeShape(t, exporter.Shape{Detail: metrics.Standard}, exportertest.VariedCluster, exportertest.VariedReport)
	for _, f := range metrics.Families() {
		in, served := strings.Contains(full, "# TYPE "+f.Name+" "), strings.Contains(page, "# TYPE "+f.Name+" ")
		if want := in && metrics.Standard.Serves(f.Name); served != want {
			t.Errorf("%s: served %t, want %t", f.Name, served, want)
		}
	}
}

func TestMaxPairsKeepsPairsAtRisk(t *testing.T) {
	report := func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
		r := exportertest.SimpleReport(s, now)
		one := r.Pairs[0]
		r.Pairs = nil
		for i, loss := range []model.Maybe[model.Instant]{
			model.Known(model.Forever), {}, model.Known(now + 90_000), model.Known(now + 80_000), model.Known(model.Forever),
		} {
			one.Key.Group = string(rune('a' + i))
			one.AtItsRate.At, one.AtItsRate.Earliest, one.AtItsRate.Latest, one.IfStopped.At, one.IfStopped.Floor = loss, loss, loss, loss, loss
			one.Quality.Reason = model.Maybe[forecast.Reason]{}
			if !loss.IsKnown() {
				one.Quality.Reason = model.Known(forecast.NotEnoughHistory)
			}
			r.Pairs = append(r.Pairs, one)
		}
		return r
	}
	page, log := scrapeShape(t, exporter.Shape{MaxPairs: 2}, exportertest.HealthyCluster, report)
	var kept []string
	for line := range strings.Lines(page) {
		if name, ok := strings.CutPrefix(line, `kafka_retention_group_lag_records{consumergroup="`); ok {
			kept = append(kept, name[:1])
		}
	}
	if !slices.Equal(kept, []string{"c", "d"}) {
		t.Errorf("kept %v", kept)
	}
	exportertest.Has(t, page, `kafka_retention_forecasts_unknown{reason="limit"} 3`, `kafka_retention_forecasts_unknown{reason="not_enough_history"} 0`)
	if want := `level=WARN msg="Some pairs have no series: --metrics.max-pairs exceeded" cause=pair_limit count=3`; strings.Count(log, want) != 1 {
		t.Errorf("log %q", log)
	}
}

func TestMaxPairsLeavesOnlyThePrioritiesOfPages(t *testing.T) {
	report := func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
		r := exportertest.SimpleReport(s, now)
		one := r.Pairs[0]
		r.Pairs = nil
		for i, loss := range []model.Instant{now + 80_000, now + 90_000, now + 10*hour, model.Forever} {
			one.Key.Group = string(rune('a' + i))
			one.AtItsRate.At, one.AtItsRate.Earliest, one.AtItsRate.Latest = model.Known(loss), model.Known(loss), model.Known(loss)
			r.Pairs = append(r.Pairs, one)
		}
		return r
	}
	const series = "\nkafka_retention_group_priority{"
	for _, detail := range []metrics.Detail{metrics.Full, metrics.Standard, metrics.Summary} {
		for limit, want := range map[int]int{0: 4, 1: 2} {
			page, _ := scrapeShape(t, exporter.Shape{Detail: detail, MaxPairs: limit}, exportertest.HealthyCluster, report)
			if strings.Count(page, series) != want || !strings.Contains(page, series+`consumergroup="b"`) {
				t.Errorf("detail %v, limit %d: want %d series, and that of the second page, in %s", detail, limit, want, page)
			}
		}
	}
}

// The first of the two partitions is stale.
func TestUnsubscribedAppliesToWholeTopic(t *testing.T) {
	report := func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
		report := exportertest.SimpleReport(s, now)
		report.Pairs[0].Standing.Unsubscribed = true
		second := report.Pairs[0]
		second.Key.Partition = 1
		report.Pairs[0].Quality.InputsAt = model.Known(now - 90_001)
		report.Pairs = append(report.Pairs, second)
		return report
	}
	page, _ := scrapeShape(t, exporter.Shape{Granularity: exporter.ByTopic}, exportertest.HealthyCluster, report)
	exportertest.Has(t, page, `kafka_retention_group_unsubscribed{consumergroup="billing",topic="orders"} 1`)
}
