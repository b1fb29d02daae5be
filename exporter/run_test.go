package exporter_test

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

const lossSeries = `kafka_retention_group_loss_timestamp_seconds{consumergroup="billing"`

func TestBeforeFirstPoll(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	page := r.Scrape()
	exportertest.Has(t, page,
		"kafka_retention_up 0", "kafka_retention_polls_total 0",
		`kafka_retention_poll_failures_total{stage="ends"} 0`,
		`kafka_retention_kafka_requests_total{api="ListOffsets"} 0`,
		`kafka_retention_forecasts_unknown{reason="stale"} 0`)
	exportertest.HasNot(t, page, "kafka_retention_last_poll", "kafka_retention_groups", "kafka_retention_group_", "kafka_retention_partition_")
	if got := r.Get("/-/ready").Code; got != http.StatusServiceUnavailable {
		t.Errorf("ready returns %d before the first poll", got)
	}
	if got := r.Get("/-/healthy").Code; got != http.StatusOK {
		t.Errorf("healthy returns %d before the first poll", got)
	}
}

func TestRecoveryAfterFailedFirstPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			if time.Since(begin) < 45*time.Second {
				return exportertest.Unreachable(now)
			}
			return exportertest.HealthyCluster(now)
		})
		r.Start()
		synctest.Wait()
		exportertest.Has(t, r.Scrape(), "kafka_retention_up 0", "kafka_retention_polls_total 1",
			`kafka_retention_poll_failures_total{stage="metadata"} 1`, `kafka_retention_poll_failures_total{stage="ends"} 0`)
		if r.Predictor.Observed.Load() != 0 {
			t.Error("the predictor observed a poll that reached no broker")
		}
		if ready, healthy := r.Get("/-/ready").Code, r.Get("/-/healthy").Code; ready != 503 || healthy != 200 {
			t.Errorf("after a failed poll ready returns %d, healthy %d", ready, healthy)
		}

		time.Sleep(61 * time.Second)
		synctest.Wait()
		page := r.Scrape()
		exportertest.Has(t, page, "kafka_retention_up 1", `kafka_retention_poll_failures_total{stage="metadata"} 2`,
			`kafka_retention_groups{kind="seen"} 3`, `kafka_retention_groups{kind="watched"} 1`,
			`kafka_retention_group_time_to_loss_seconds{consumergroup="billing",partition="0",topic="orders"} 3600`)
		if got := r.Get("/-/ready").Code; got != http.StatusOK {
			t.Errorf("ready returns %d after a good poll", got)
		}
	})
}

func TestOutageKeepsForecastsUntilStale(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			if time.Since(begin) < 20*time.Second {
				return exportertest.HealthyCluster(now)
			}
			carried := exportertest.HealthyCluster(model.InstantOf(begin)) // a source carries over its last readings
			carried.At, carried.Reached = now, false
			carried.Brokers = map[model.BrokerID]model.Broker{1: {ID: 1, LastAnswer: model.ReadAt(struct{}{}, model.InstantOf(begin))}}
			return carried
		})
		r.Start()
		time.Sleep(31 * time.Second)
		synctest.Wait()
		page := r.Scrape()
		exportertest.Has(t, page, "kafka_retention_up 0", `kafka_retention_broker_up{broker="1"} 0`, `kafka_retention_forecasts_unknown{reason="stale"} 0`)
		if !strings.Contains(page, lossSeries) {
			t.Error("the forecast is gone after one missed poll")
		}

		time.Sleep(60 * time.Second) // 91 s after the last reading: three intervals and one second
		synctest.Wait()
		page = r.Scrape()
		exportertest.HasNot(t, page, lossSeries, "kafka_retention_partition_end_offset", "kafka_retention_groups", "kafka_retention_group_committed_offset",
			"kafka_retention_topic_retention_seconds", "kafka_retention_cluster_info")
		exportertest.Has(t, page, `kafka_retention_forecasts_unknown{reason="stale"} 1`, "kafka_retention_up 0", `kafka_retention_broker_up{broker="1"} 0`,
			`kafka_retention_group_lost_records_total{consumergroup="billing",partition="0",topic="orders"} 0`)
		if got := r.Get("/-/healthy").Code; got != http.StatusOK {
			t.Errorf("healthy returns %d though polls end in time", got)
		}
	})
}

func TestHungPollWithdrawsForecastsAndHealth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		release := make(chan struct{})
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			if time.Since(begin) > 20*time.Second {
				<-release // ignores its context, as a bug would
			}
			return exportertest.HealthyCluster(model.InstantOf(time.Now()))
		})
		r.Start()
		synctest.Wait()
		if page := r.Scrape(); !strings.Contains(page, lossSeries) {
			t.Fatal("no forecast after the first poll")
		}
		time.Sleep(91 * time.Second)
		synctest.Wait()
		page := r.Scrape()
		exportertest.HasNot(t, page, lossSeries, "kafka_retention_broker_up")
		exportertest.Has(t, page, "kafka_retention_up 0", `kafka_retention_forecasts_unknown{reason="stale"} 1`, "kafka_retention_polls_total 1")

		time.Sleep(90 * time.Second) // the hung poll began 151 s ago
		synctest.Wait()
		if got := r.Get("/-/healthy").Code; got != http.StatusServiceUnavailable {
			t.Errorf("healthy returns %d while the loop hangs", got)
		}
		close(release)
		synctest.Wait()
		if page := r.Scrape(); !strings.Contains(page, lossSeries) {
			t.Error("no forecast after the loop resumed")
		}
		if got := r.Get("/-/healthy").Code; got != http.StatusOK {
			t.Errorf("healthy returns %d after the loop resumed", got)
		}
	})
}

func TestPollThatOverrunsSkipsTheNextOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		var starts []time.Duration
		r := exportertest.NewRig(t, 10*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			starts = append(starts, time.Since(begin))
			if len(starts) == 2 {
				time.Sleep(25 * time.Second)
				synctest.Wait()
			}
			return exportertest.HealthyCluster(now)
		})
		ctx, cancel := context.WithTimeout(t.Context(), 55*time.Second)
		defer cancel()
		r.Runtime.Run(ctx)
		want := []time.Duration{0, 10 * time.Second, 40 * time.Second, 50 * time.Second}
		if len(starts) != len(want) {
			t.Fatalf("polls started at %v, want %v", starts, want)
		}
		for i := range want {
			if starts[i] != want[i] {
				t.Errorf("polls started at %v, want %v", starts, want)
			}
		}
	})
}

func TestSourceIsGivenADeadline(t *testing.T) {
	for _, c := range []struct{ interval, want time.Duration }{{30 * time.Second, 30 * time.Second}, {time.Second, 5 * time.Second}} {
		synctest.Test(t, func(t *testing.T) {
			r := exportertest.NewRig(t, c.interval, time.Now, exportertest.HealthyCluster)
			var got atomic.Int64
			r.Source.PollFunc = func(ctx context.Context, now func() model.Instant) *model.Snapshot {
				deadline, _ := ctx.Deadline()
				got.Store(int64(time.Until(deadline)))
				return exportertest.HealthyCluster(now())
			}
			r.Start()
			synctest.Wait()
			if got := time.Duration(got.Load()); got != c.want {
				t.Errorf("interval %s: the poll may take %s, want %s", c.interval, got, c.want)
			}
		})
	}
}

func TestLookupRoundsStayWithinBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 10*time.Second, time.Now, exportertest.HealthyCluster)
		whatIf := model.TimestampLookup{Key: model.PartitionKey{Topic: "orders"}, At: 5}
		r.Predictor.LookupsFunc = func() []model.TimestampLookup { return []model.TimestampLookup{whatIf} }
		r.Source.LookupFunc = func(q []model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
			return []model.LookupResult{{TimestampLookup: q[0]}}, nil
		}
		r.Start()
		synctest.Wait()
		if lookups, learnt := r.Predictor.Rounds.Load(), r.Predictor.Learned.Load(); lookups != 16 || learnt != 16 {
			t.Errorf("first poll: %d rounds, %d results, want 16 of each", lookups, learnt)
		}
		time.Sleep(41 * time.Second) // polls two to five
		synctest.Wait()
		before := r.Predictor.Rounds.Load()
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if got := r.Predictor.Rounds.Load() - before; got != 3 {
			t.Errorf("sixth poll: %d rounds, want 3", got)
		}
	})
}

func TestFailedLookupsStopAndAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 10*time.Second, time.Now, exportertest.HealthyCluster)
		r.Predictor.LookupsFunc = func() []model.TimestampLookup { return make([]model.TimestampLookup, 3) }
		r.Source.LookupFunc = func([]model.TimestampLookup) ([]model.LookupResult, []model.Problem) {
			return nil, []model.Problem{{Stage: model.StageTimes, Class: model.ProblemDeadline, Cause: "deadline", Count: 3}}
		}
		r.Start()
		synctest.Wait()
		if got := r.Predictor.Rounds.Load(); got != 1 {
			t.Errorf("%d rounds after failed lookups, want 1", got)
		}
		exportertest.Has(t, r.Scrape(), `kafka_retention_poll_failures_total{stage="times"} 1`, `kafka_retention_poll_failures_total{stage="metadata"} 0`)
	})
}

func TestDeletedGroupsAndTopicsLoseTheirSeries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		r := exportertest.NewRig(t, 10*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			s := exportertest.HealthyCluster(now)
			if time.Since(begin) > 5*time.Second {
				s.Topics, s.Partitions, s.Groups = nil, model.Partitions{}, nil
			}
			return s
		})
		r.Start()
		synctest.Wait()
		exportertest.Has(t, r.Scrape(), `kafka_retention_partition_end_offset{partition="0",topic="orders"} 100`)
		time.Sleep(11 * time.Second)
		synctest.Wait()
		for line := range strings.Lines(r.Scrape()) {
			if strings.Contains(line, "orders") || strings.Contains(line, "billing") {
				t.Errorf("still there: %s", line)
			}
		}
	})
}

func TestCancelledPollIsNotPublished(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		r.Source.PollFunc = func(ctx context.Context, now func() model.Instant) *model.Snapshot {
			<-ctx.Done()
			return exportertest.Unreachable(now())
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() { defer close(done); r.Runtime.Run(ctx) }()
		synctest.Wait()
		cancel()
		<-done
		exportertest.Has(t, r.Scrape(), "kafka_retention_polls_total 0")
	})
}

func TestSourceReceivesReadSchedule(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
		key := model.PartitionKey{Topic: "orders"}
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := exportertest.SimpleReport(s, now)
			report.Attention.LogStarts = map[model.PartitionKey]model.Instant{key: now.Add(1)}
			return report
		}
		var schedules []model.ReadSchedule
		r.Source.AttendFunc = func(a model.ReadSchedule) { schedules = append(schedules, a) }
		r.Start()
		time.Sleep(31 * time.Second)
		synctest.Wait()
		if len(schedules) != 2 || !schedules[1].DefersLogStart(key, model.InstantOf(time.Now().Add(-time.Second))) {
			t.Errorf("after two polls the source has the schedules %v", schedules)
		}
	})
}
