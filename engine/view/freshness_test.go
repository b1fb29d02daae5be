package view_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/exportertest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// A log start whose read is deferred on purpose is fresh. It goes stale after the deferral ends.
func TestDeferredLogStartIsFresh(t *testing.T) {
	const minute = 60_000
	for name, c := range map[string]struct {
		age   model.Millis
		holds model.Maybe[model.Millis] // time since it was last known to be current
		shown bool
	}{
		"old, deferred":            {age: 5 * minute, holds: model.Known(model.Millis(0)), shown: true},
		"old, deferral ended":      {age: 9 * minute, holds: model.Known(model.Millis(4 * minute))},
		"old":                      {age: 5 * minute},
		"recent, deferred earlier": {age: 0, holds: model.Known(model.Millis(9 * minute)), shown: true},
	} {
		t.Run(name, func(t *testing.T) {
			page := exportertest.ScrapeOnce(t, func(now model.Instant) *model.Snapshot {
				s := exportertest.HealthyCluster(now)
				for key, p := range s.Partitions.All {
					p.LogStart = model.ReadAt(model.Offset(1), now.Add(-c.age))
					if ago, ok := c.holds.Get(); ok {
						p.LogStartHolds = model.Known(now.Add(-ago))
					}
					s.Partitions.Put(key, p)
				}
				return s
			})
			if got := strings.Contains(page, "kafka_retention_partition_log_start_offset{"); got != c.shown {
				t.Errorf("shown %t, want %t", got, c.shown)
			}
		})
	}
}

func TestOldestRecordIsDroppedOnceDeleted(t *testing.T) {
	const series = "kafka_retention_partition_oldest_record_timestamp_seconds"
	for name, c := range map[string]struct {
		start, end model.Offset
		oldest     model.OffsetAndTimestamp
		shown      bool
	}{
		"at the log start":            {10, 100, model.OffsetAndTimestamp{Offset: 10, Timestamp: 5000, Found: true}, true},
		"first record after a gap":    {10, 100, model.OffsetAndTimestamp{Offset: 12, Timestamp: 5000, Found: true}, true},
		"log start has moved past it": {11, 100, model.OffsetAndTimestamp{Offset: 10, Timestamp: 5000, Found: true}, false},
		"no record has a timestamp":   {10, 100, model.OffsetAndTimestamp{}, false},
		"log has become empty since":  {100, 100, model.OffsetAndTimestamp{Offset: 100, Timestamp: 5000, Found: true}, false},
		"timestamp 0":                 {10, 100, model.OffsetAndTimestamp{Offset: 10, Timestamp: 0, Found: true}, true},
	} {
		t.Run(name, func(t *testing.T) {
			page := exportertest.ScrapeOnce(t, func(now model.Instant) *model.Snapshot {
				s := exportertest.HealthyCluster(now)
				for key, p := range s.Partitions.All {
					p.LogStart, p.End, p.Oldest = model.ReadAt(c.start, now), model.ReadAt(c.end, now), model.ReadAt(c.oldest, now)
					s.Partitions.Put(key, p)
				}
				return s
			})
			if got := strings.Contains(page, series+"{"); got != c.shown {
				t.Errorf("shown %t, want %t", got, c.shown)
			}
		})
	}
}

// The rig's source reads sizes every ten minutes.
func TestSizeIsFreshUntilNextReadIsDue(t *testing.T) {
	const minute = 60_000
	problem := model.Problem{Stage: model.StageLogDirs, Class: model.ProblemClusterDenied, Cause: "CLUSTER_AUTHORIZATION_FAILED", Broker: 1, HasBroker: true}
	for name, c := range map[string]struct {
		age, silence model.Millis // of the size, and of its broker's last response
		problems     []model.Problem
		shown        bool
	}{
		"just read":                 {age: 0, shown: true},
		"not due, broker responds":  {age: 9 * minute, shown: true},
		"overdue":                   {age: 12 * minute},
		"not due, broker down":      {age: 9 * minute, silence: 2 * minute},
		"denied in the last poll":   {age: 9 * minute, problems: []model.Problem{problem}},
		"denied, but read recently": {age: minute, problems: []model.Problem{problem}, shown: true},
	} {
		t.Run(name, func(t *testing.T) {
			page := exportertest.ScrapeOnce(t, func(now model.Instant) *model.Snapshot {
				s := exportertest.HealthyCluster(now)
				for key, p := range s.Partitions.All {
					p.Size = model.ReadAt(model.SizeRead{Bytes: 1}, now.Add(-c.age))
					s.Partitions.Put(key, p)
				}
				s.Brokers[1] = model.Broker{ID: 1, LastAnswer: model.ReadAt(struct{}{}, now.Add(-c.silence))}
				s.Problems = c.problems
				return s
			})
			if got := strings.Contains(page, "kafka_retention_partition_size_bytes{"); got != c.shown {
				t.Errorf("shown %t, want %t", got, c.shown)
			}
		})
	}
}

// A loss stays visible during an outage, and so does the fact that the group has left the topic.
func TestUnsubscribedSurvivesOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		r := exportertest.NewRig(t, 30*time.Second, time.Now, func(now model.Instant) *model.Snapshot {
			if time.Since(begin) < 20*time.Second {
				return exportertest.HealthyCluster(now)
			}
			return exportertest.Unreachable(now)
		})
		r.Predictor.ReportFunc = func(s *model.Snapshot, now model.Instant) *reporttest.Draft {
			report := exportertest.SimpleReport(s, now)
			f, gone := &report.Pairs[0], model.Known(now-500)
			f.State, f.Standing.Unsubscribed, f.Losses.Lost, f.Losses.Last = model.Known(forecast.Lost), true, 6, gone
			f.AtItsRate.At, f.AtItsRate.Earliest, f.AtItsRate.Latest, f.IfStopped.At, f.IfStopped.Floor, f.Backlog.Used = gone, gone, gone, gone, gone, model.Known(1.0)
			return report
		}
		r.Start()
		time.Sleep(20 * time.Minute)
		synctest.Wait()
		exportertest.Has(t, r.Scrape(), "kafka_retention_up 0",
			`kafka_retention_group_state{consumergroup="billing",partition="0",state="lost",topic="orders"} 1`,
			`kafka_retention_group_unsubscribed{consumergroup="billing",partition="0",topic="orders"} 1`)
	})
}
