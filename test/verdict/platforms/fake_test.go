package platforms

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/query/answers"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/wait"
)

// fakeCluster has a replicated topic with a day of retention and a record per hour. Without members, the
// group "stopped" is 22 hours behind and "healthy" has read everything.
func fakeCluster(t *testing.T, platform imitation) (config exporter.Config, nextUnread time.Time) {
	t.Helper()
	cluster := kfaketest.Start(t, kfake.NumBrokers(2), kfaketest.CheckInterval(5*time.Minute))
	ops, err := kafkatest.NewOps(cluster.ListenAddrs())
	must(t, err)
	defer ops.Close()
	must(t, ops.CreateTopic(t.Context(), kafkatest.Topic{Name: "orders", Replicas: 2, Configs: map[string]string{"retention.ms": "86400000", "segment.ms": "60000"}}))
	nextUnread = time.Now().Add(-22 * time.Hour)
	for hours := -1; hours < 22; hours++ {
		_, err := ops.Produce(t.Context(), "orders", 0, 100, nextUnread.Add(time.Duration(hours)*time.Hour))
		must(t, err)
	}
	must(t, ops.Commit(t.Context(), "stopped", "orders", 0, 1))
	must(t, ops.Commit(t.Context(), "healthy", "orders", 0, 23))

	config = exporter.Default()
	config.PollInterval, config.Cluster.BrokerDeadline = time.Second, 10*time.Second
	config.Cluster.Brokers = imitate(t, platform, cluster.ListenAddrs())
	if platform.hidesEmptyGroups {
		config.Cluster.Groups = []string{"stopped", "healthy"}
	}
	return config, nextUnread
}

// exporter is an in-process exporter.
type runningExporter struct {
	*app.App
	t       *testing.T
	handler http.Handler
}

// start returns after the first poll. The caller closes the result.
func start(t *testing.T, config exporter.Config) runningExporter {
	t.Helper()
	a, err := app.New(config, slog.New(slog.DiscardHandler))
	must(t, err)
	handler, err := a.Handler("/metrics")
	must(t, err)
	a.Start(t.Context())
	e := runningExporter{a, t, handler}
	e.await("/metrics", "\nkafka_retention_up 1")
	return e
}

func (e runningExporter) get(path string) string {
	w := httptest.NewRecorder()
	e.handler.ServeHTTP(w, httptest.NewRequestWithContext(e.t.Context(), http.MethodGet, path, nil))
	return w.Body.String()
}

func (e runningExporter) await(path, text string) {
	e.t.Helper()
	if !wait.Holds(time.Minute, func() bool { return strings.Contains(e.get(path), text) }) {
		e.t.Fatalf("no %s in %s:\n%s", text, path, e.get(path))
	}
}

func query[T any](e runningExporter, path string) (result T) {
	e.t.Helper()
	must(e.t, json.Unmarshal([]byte(e.get("/api/v1/"+path)), &result))
	return result
}

func TestWhatAPlatformLacksIsNoProblem(t *testing.T) {
	for name, platform := range imitations {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config, _ := fakeCluster(t, platform)
			config.Cluster.ConfigsEvery, config.Cluster.SizesEvery = time.Nanosecond, time.Nanosecond
			core, err := app.NewCore(config)
			must(t, err)
			defer core.Close()
			var first map[string]int64
			var s *model.Snapshot
			for range 3 {
				s = core.Collector.Poll(t.Context(), func() model.Instant { return model.InstantOf(time.Now()) })
				if len(s.Problems) > 0 || s.Platform.String() != platform.product || len(s.Groups) != 2 || !s.Brokers[0].Up {
					t.Fatalf("platform %v, %d groups, problems %+v", s.Platform, len(s.Groups), s.Problems)
				}
				if first == nil {
					first = core.Collector.Requests()
				}
			}
			last := core.Collector.Requests()
			if last["FindCoordinator"] != first["FindCoordinator"] || (last["DescribeLogDirs"] == first["DescribeLogDirs"]) != s.Platform.Lacks.Has(model.LogSizes) {
				t.Errorf("requests after one poll %v, after three %v", first, last)
			}
			core.Predictor.Observe(s, predictor.Rules{})
			if got := core.Predictor.Report(s.At).Pair(0).Log.Basis.Names(); !slices.Equal(got, platform.basis) {
				t.Errorf("basis %v, want %v", got, platform.basis)
			}
		})
	}
}

func TestQueriesUnderNominalRetention(t *testing.T) {
	for _, name := range []string{"redpanda", "msk-serverless", "event-hubs"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config, nextUnread := fakeCluster(t, imitations[name])
			e := start(t, config)
			defer e.Close()
			e.await("/metrics", `group_next_record_timestamp_seconds{consumergroup="stopped"`)

			check := query[answers.Check](e, "check")
			if len(check.Risks) != 1 || len(check.Unsure)+len(check.Problems) > 0 || len(check.Findings) != 1 { // broker_unverified
				t.Fatalf("check: %+v", check)
			}
			if r := check.Risks[0]; r.Floor.IsKnown() || r.Deadline.Or(0).Sub(model.InstantOf(nextUnread.Add(24*time.Hour))).Duration().Abs() > time.Second {
				t.Errorf("risk %+v, want a day after %v and no floor", r, nextUnread)
			}
			whatIf := query[answers.WhatIf](e, "whatif?topic=orders&set=retention.ms=37800000").Topics[0] // 10.5 h
			if len(whatIf.Losing) != 1 || whatIf.Losing[0].From != 1 || whatIf.Losing[0].To != 13 || !slices.Equal(whatIf.Safe, []string{"healthy"}) {
				t.Errorf("whatif: %+v, want the offsets [1, 13) lost", whatIf)
			}
			if plan := query[answers.Plan](e, "plan"); plan.Exit != answers.ExitUnsure || !strings.Contains(plan.Unsure[0], imitations[name].product) {
				t.Errorf("plan: %+v", plan)
			}
			page := e.get("/pair?group=stopped&topic=orders&partition=0")
			if !strings.Contains(page, "The forecast is nominal") || strings.Contains(page, "Log segments") || strings.Contains(page, "runs a retention check") {
				t.Errorf("the pair's page:\n%s", page)
			}
		})
	}
}

func TestUnlistedGroupsSurviveARestart(t *testing.T) {
	t.Parallel()
	config, _ := fakeCluster(t, imitations["event-hubs"])
	config.StateFile = filepath.Join(t.TempDir(), "state")
	start(t, config).Close()
	config.Cluster.Groups = nil
	e := start(t, config)
	defer e.Close()
	e.await("/api/v1/check", `"at_risk`)
}

func TestCheckIsUnsureIfGroupsMayBeMissing(t *testing.T) {
	t.Parallel()
	config, _ := fakeCluster(t, imitations["event-hubs"])
	for caveat, named := range map[string][]string{"--group.name": nil, "group typo": {"healthy", "typo"}} {
		config.Cluster.Groups = named
		e := start(t, config)
		if check := query[answers.Check](e, "check"); check.Exit != answers.ExitUnsure || !strings.Contains(strings.Join(check.Problems, "\n"), caveat) {
			t.Errorf("with the groups %v: %+v", named, check)
		}
		e.Close()
	}
}
