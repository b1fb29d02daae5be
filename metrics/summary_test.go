package metrics_test

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/invariants"
	"kafka-retention-exporter/test/helpers/reporttest"
)

const hour = 3_600_000

var summary = exporter.Shape{Detail: metrics.Summary}

var shapesByTopic = map[string]exporter.Shape{"summary": summary, "topic": {Granularity: exporter.ByTopic}}

func eachShapeByTopic(t *testing.T, test func(*testing.T, exporter.Shape)) {
	for name, shape := range shapesByTopic {
		t.Run(name, func(t *testing.T) { test(t, shape) })
	}
}

func TestSummarySeriesInAnIncident(t *testing.T) {
	var report *reporttest.Draft
	page, _ := scrapeShape(t, summary,
		func(now model.Instant) (s *model.Snapshot) { s, report = exportertest.Incident(now, 3); return s },
		func(*model.Snapshot, model.Instant) *reporttest.Draft { return report })
	verdicts := strings.Count(page, "\nkafka_retention_verdict")
	series := strings.Count(page, "\nkafka_retention_") - verdicts
	t.Logf("%d series, and %d of verdicts", series, verdicts)
	if verdicts > 6*1000+5 {
		t.Error("want at most six verdict series for each group and topic")
	}
	const mostFindings = 11*100 + 1000 // see TestSeriesOfTopicsWithEveryFinding
	if series+mostFindings > 17_000 || strings.Contains(page, "partition=") {
		t.Error("want at most 17,000 series, and none per partition")
	}
	if strings.Contains(page, "retention_short") {
		t.Error("the incident is also reported as a finding")
	}
	exportertest.Has(t, page, `kafka_retention_group_lost_records_total{consumergroup="group-999",topic="topic-999"} 15`)
}

// kindsOfPair returns forecasts in each state and status, for a retention of one day.
func kindsOfPair(now model.Instant) map[string]forecast.Pair {
	pair := func(state forecast.State, lag model.Offset, used float64, loss model.Instant) forecast.Pair {
		at, stopped := model.Known(loss), model.Known(min(loss, now+model.Instant((1-used)*24*hour)))
		return forecast.Pair{
			State: model.Known(state), Backlog: forecast.Backlog{Offsets: model.Known(lag), Used: model.Known(used)},
			AtItsRate: forecast.Loss{At: at, Earliest: at, Latest: at}, IfStopped: logs.Deletion{At: stopped, Floor: stopped},
		}
	}
	lost := func(at model.Instant) forecast.Pair {
		f := pair(forecast.Lost, 50, 1, at)
		f.Losses.Lost, f.Losses.Last = 5, model.Known(at)
		return f
	}
	unconsumed := func(f forecast.Pair, status forecast.Status) forecast.Pair {
		f.Status, f.Unconsumed.Deadline = status, model.Known(now+hour)
		return f
	}
	return map[string]forecast.Pair{
		"idle":        pair(forecast.CaughtUp, 0, 0, model.Forever),
		"healthy":     pair(forecast.CaughtUp, 5, 0.01, model.Forever),
		"recovering":  pair(forecast.Progressing, 50, 0.6, model.Forever),
		"slow":        pair(forecast.Progressing, 50, 0.1, now+100*hour),
		"paused":      pair(forecast.Stalled, 50, 0.1, now+21*hour),
		"critical":    pair(forecast.Stalled, 50, 0.95, now+hour),
		"marker":      pair(forecast.Empty, 1, 0.97, now+hour/2),
		"batch":       pair(forecast.Batch, 50, 0.8, model.Forever),
		"lost":        lost(now),
		"long-lost":   lost(now - 48*hour),
		"left":        unconsumed(lost(now), forecast.StatusLeft),
		"remainder":   unconsumed(pair(forecast.CaughtUp, 7, 0, model.Forever), forecast.StatusRemainder),
		"uncommitted": unconsumed(forecast.Pair{Quality: forecast.Quality{Reason: model.Known(forecast.NoCommit)}}, forecast.StatusNeverCommitted),
		"unknown":     {Quality: forecast.Quality{Reason: model.Known(forecast.Unreadable)}},
	}
}

// mixedReport has a group "a+b" with two partitions for every two kinds of pair.
func mixedReport(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
	report, kinds := &reporttest.Draft{At: now}, kindsOfPair(now)
	for first, a := range kinds {
		for second, b := range kinds {
			a.Key = model.PairKey{Group: first + "+" + second, Topic: "orders"}
			b.Key = a.Key
			b.Key.Partition = 1
			report.Pairs = append(report.Pairs, a, b)
		}
	}
	return report
}

// seriesOfGroup returns how a page's line of a metric begins for a group of mixedReport.
func seriesOfGroup(metric, group string) string {
	return fmt.Sprintf(`kafka_retention_group_%s{consumergroup=%q,topic="orders"} `, metric, group)
}

func TestATopicHasTheWorstValuesOfItsPartitions(t *testing.T) {
	const now = 946684800_000
	kinds := kindsOfPair(now)
	maps.DeleteFunc(kinds, func(_ string, f forecast.Pair) bool { return !f.Status.Expected() || !f.AtItsRate.At.IsKnown() })
	eachShapeByTopic(t, func(t *testing.T, shape exporter.Shape) {
		page, _ := scrapeShape(t, shape, exportertest.HealthyCluster, mixedReport)
		for first, a := range kinds {
			for second, b := range kinds {
				group, loss := first+"+"+second, math.Inf(1)
				if at := min(a.AtItsRate.At.Or(0), b.AtItsRate.At.Or(0)); at != model.Forever {
					loss = float64(at) / 1000
				}
				exportertest.Has(t, page,
					seriesOfGroup("loss_timestamp_seconds", group)+fmt.Sprint(loss),
					seriesOfGroup("retention_used_ratio", group)+fmt.Sprint(max(a.Backlog.Used.Or(0), b.Backlog.Used.Or(0))),
					seriesOfGroup("lag_records", group)+fmt.Sprint(a.Lag().Or(0)+b.Lag().Or(0)))
			}
		}
	})
}

func TestTheSummaryLeavesOutSeriesThatNoRuleReads(t *testing.T) {
	withNextRecord := func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
		report := mixedReport(s, now)
		for i := range report.Pairs {
			report.Pairs[i].Backlog.NextTimestamp = model.Known(now)
		}
		return report
	}
	standard := exporter.Shape{Detail: metrics.Standard, Granularity: exporter.ByTopic}
	atStandard, _ := scrapeShape(t, standard, exportertest.HealthyCluster, withNextRecord)
	atSummary, _ := scrapeShape(t, summary, exportertest.HealthyCluster, withNextRecord)
	for _, name := range []string{"state", "stopped_loss_timestamp_seconds", "loss_latest_timestamp_seconds", "next_record_timestamp_seconds"} {
		series := "\nkafka_retention_group_" + name + "{"
		if !strings.Contains(atStandard, series) || strings.Contains(atSummary, series) {
			t.Errorf("want %s at standard, and not at summary", name)
		}
	}
	exportertest.Has(t, atStandard, `kafka_retention_group_state{consumergroup="critical+long-lost",state="lost",topic="orders"} 1`)
}

func TestTimeToLossIsServedByTopic(t *testing.T) {
	const metric = "time_to_loss_seconds"
	eachShapeByTopic(t, func(t *testing.T, shape exporter.Shape) {
		page, _ := scrapeShape(t, shape, exportertest.HealthyCluster, mixedReport)
		exportertest.Has(t, page, seriesOfGroup(metric, "slow+critical")+"3600", seriesOfGroup(metric, "unknown+critical")+"3600",
			seriesOfGroup(metric, "healthy+lost")+"0", seriesOfGroup(metric, "idle+healthy")+"+Inf")
		exportertest.HasNot(t, page, seriesOfGroup(metric, "healthy+unknown"))
	})
}

func TestAPartitionThatAGroupHasLeftAddsOnlyItsLag(t *testing.T) {
	eachShapeByTopic(t, func(t *testing.T, shape exporter.Shape) {
		page, _ := scrapeShape(t, shape, exportertest.HealthyCluster, mixedReport)
		exportertest.Has(t, page, seriesOfGroup("loss_timestamp_seconds", "healthy+left")+"+Inf",
			seriesOfGroup("retention_used_ratio", "healthy+left")+"0.01", seriesOfGroup("lag_records", "healthy+left")+"55",
			seriesOfGroup("loss_timestamp_seconds", "left+left")+"9.466848e+08")
	})
}

func TestSingleOffsetsAreAtRiskOnlyIfNoOtherLossIsAhead(t *testing.T) {
	const metric = "single_offsets_at_risk"
	eachShapeByTopic(t, func(t *testing.T, shape exporter.Shape) {
		page, _ := scrapeShape(t, shape, exportertest.HealthyCluster, mixedReport)
		exportertest.Has(t, page, seriesOfGroup(metric, "marker+healthy")+"1", seriesOfGroup(metric, "marker+marker")+"1")
		exportertest.HasNot(t, page, seriesOfGroup(metric, "marker+slow"), seriesOfGroup(metric, "healthy+healthy"))
	})
}

const (
	lossSeries  = "kafka_retention_group_loss_timestamp_seconds"
	floorSeries = "kafka_retention_group_stopped_loss_floor_timestamp_seconds"
)

func TestAnUnknownPartitionNeitherLooksSafeNorHidesALoss(t *testing.T) {
	eachShapeByTopic(t, func(t *testing.T, shape exporter.Shape) {
		page, _ := scrapeShape(t, shape, exportertest.HealthyCluster, mixedReport)
		if err := invariants.New().Check(strings.NewReader(page)); err != nil {
			t.Error(err)
		}
		const now = 946684800_000
		for kind, f := range kindsOfPair(now) {
			for _, group := range []string{kind + "+unknown", "unknown+" + kind} {
				labels := fmt.Sprintf(`{consumergroup=%q,topic="orders"} `, group)
				exportertest.HasNot(t, page, floorSeries+labels)
				if strings.Contains(page, labels+"+Inf") {
					t.Errorf("%s has a time of +Inf", group)
				}
				if at := f.AtItsRate.At.Or(model.Forever); at != model.Forever && f.Status.Expected() {
					exportertest.Has(t, page, lossSeries+labels+fmt.Sprint(float64(at)/1000))
				}
			}
		}
		exportertest.Has(t, page, lossSeries+`{consumergroup="healthy+uncommitted",topic="orders"} +Inf`,
			floorSeries+`{consumergroup="critical+healthy",topic="orders"} 9.466884e+08`)
	})
}

// The limit keeps the pair with a loss time. The other has the earlier floor, or none.
func TestAPairBeyondTheLimitStillBoundsItsTopicsFloor(t *testing.T) {
	eachShapeByTopic(t, func(t *testing.T, shape exporter.Shape) {
		shape.MaxPairs = 2
		page, _ := scrapeShape(t, shape, exportertest.HealthyCluster, func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := mixedReport(s, now)
			report.Pairs = slices.DeleteFunc(report.Pairs, func(f forecast.Pair) bool {
				return !slices.Contains([]string{"slow+recovering", "slow+unknown", "idle+healthy"}, f.Key.Group)
			})
			return report
		})
		exportertest.Has(t, page, floorSeries+`{consumergroup="slow+recovering",topic="orders"} 9.4671936e+08`,
			lossSeries+`{consumergroup="slow+unknown",topic="orders"} 9.470448e+08`)
		exportertest.HasNot(t, page, floorSeries+`{consumergroup="slow+unknown"`, lossSeries+`{consumergroup="idle+healthy"`)
	})
}

func TestNoDeletionIsRuledOutWhileAPartitionIsUnknown(t *testing.T) {
	const next = `kafka_retention_partition_next_deletion_timestamp_seconds{topic="orders"} `
	first, second := model.PartitionKey{Topic: "orders"}, model.PartitionKey{Topic: "orders", Partition: 1}
	scrape := func(other model.Maybe[model.Instant]) string {
		page, _ := scrapeShape(t, exporter.Shape{Granularity: exporter.ByTopic}, func(now model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now)
			p := s.Partitions.Get(first)
			p.Key = second
			s.Partitions.Put(second, p)
			return s
		}, func(_ *model.Snapshot, now model.Instant) *reporttest.Draft {
			return &reporttest.Draft{At: now, Partitions: map[model.PartitionKey]logs.Outlook{
				first: {NextDeletion: model.Known(model.Forever)}, second: {NextDeletion: other},
			}}
		})
		return page
	}
	exportertest.Has(t, scrape(model.Known(model.Forever)), next+"+Inf")
	exportertest.HasNot(t, scrape(model.Maybe[model.Instant]{}), next)
}

func TestSummaryTakesEffectiveRetentionFromPartitionsAtRisk(t *testing.T) {
	var report *reporttest.Draft
	page, _ := scrapeShape(t, summary, func(now model.Instant) (s *model.Snapshot) {
		s, report = exportertest.Incident(now, 2)
		for _, i := range []int{0, 2} {
			report.Partitions[report.Pairs[i].Key.PartitionKey] = logs.Outlook{Lifetime: model.Known[model.Millis](hour)}
		}
		report.Pairs = report.Pairs[:1]
		return s
	}, func(*model.Snapshot, model.Instant) *reporttest.Draft { return report })
	exportertest.Has(t, page, `kafka_retention_partition_effective_retention_seconds{topic="topic-000"} 3600`,
		`kafka_retention_partition_effective_retention_seconds{topic="topic-001"} 86400`)
}

func TestTopicCountersNeverFall(t *testing.T) {
	steps := []struct {
		counts []int64 // by partition
		want   int
	}{{[]int64{3, 4}, 7}, {[]int64{3}, 7}, {[]int64{3, 4}, 7}, {[]int64{5, 0}, 9}, {[]int64{5, 1}, 10}}
	synctest.Test(t, func(t *testing.T) {
		r, begin := exportertest.NewRig(t, time.Minute, time.Now, exportertest.HealthyCluster), time.Now()
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report, f := &reporttest.Draft{At: now}, exportertest.SimpleReport(s, now).Pairs[0]
			for i, n := range steps[time.Since(begin)/time.Minute].counts {
				f.Key.Partition, f.Losses.Lost, f.Losses.Skipped = int32(i), n, 2*n
				report.Pairs = append(report.Pairs, f)
			}
			return report
		}
		r.Build(exporter.Config{PollInterval: time.Minute, Metrics: exporter.Shape{Detail: metrics.Summary, MaxPairs: 1}}, time.Now)
		r.Start()
		for i, step := range steps {
			time.Sleep(time.Until(begin.Add(time.Duration(i) * time.Minute)))
			synctest.Wait()
			const series = `kafka_retention_group_%s_records_total{consumergroup="billing",topic="orders"} %d`
			exportertest.Has(t, r.Get("/metrics").Body.String(), fmt.Sprintf(series, "lost", step.want), fmt.Sprintf(series, "skipped", 2*step.want))
		}
	})
}
