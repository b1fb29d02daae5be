package versions

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kversion"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// With each release's API versions, every pair must get complete forecasts and no poll may report a
// problem.
func TestForecastsAreCompleteOnEveryRelease(t *testing.T) {
	for _, version := range []string{"2.8", "3.3", "3.9", "4.0", "4.4"} {
		t.Run(version, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var network kfake.VirtualNetwork
				cluster := kfaketest.Start(t, kfake.Ports(1), kfake.ListenFn(network.Listen),
					kfake.MaxVersions(kversion.FromString(version)), kfaketest.CheckInterval(5*time.Minute))
				client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.Dialer(network.DialContext), kgo.DisableClientMetrics(), kgo.RecordPartitioner(kgo.ManualPartitioner()))
				if err != nil {
					t.Fatal(err)
				}
				defer client.Close()
				config := collector.Default()
				config.Brokers, config.Dial = cluster.ListenAddrs(), network.DialContext
				core, err := app.NewCore(exporter.Config{Cluster: config, PollInterval: 30 * time.Second})
				if err != nil {
					t.Fatal(err)
				}
				defer core.Close()
				watchRelease(t, client, core)
			})
		})
	}
}

// watchRelease produces, commits and polls for ten minutes.
func watchRelease(t *testing.T, client *kgo.Client, core app.Core) {
	t.Helper()
	admin, ctx := kadm.NewClient(client), t.Context()
	hour, sizeLimit := "3600000", "100000"
	for name, configs := range map[string]map[string]*string{"timed": {"retention.ms": &hour}, "sized": {"retention.ms": &hour, "retention.bytes": &sizeLimit}} {
		if _, err := admin.CreateTopic(ctx, 1, 1, configs, name); err != nil {
			t.Fatal(err)
		}
	}
	now := func() model.Instant { return model.InstantOf(time.Now()) }
	source, pred := core.Collector, core.Predictor
	var report *forecast.Report
	e := engine.New(engine.Config{Predictor: pred, Lookup: source.RecordTimes, Now: now})
	for i := range int64(20) {
		for _, name := range []string{"timed", "sized"} {
			for range 10 {
				if err := client.ProduceSync(ctx, &kgo.Record{Topic: name, Value: make([]byte, 100), Timestamp: time.Now()}).FirstErr(); err != nil {
					t.Fatal(err)
				}
			}
			commit(ctx, t, admin, name, i*5)
		}
		s := source.Poll(ctx, now)
		if len(s.Problems) > 0 {
			t.Fatalf("problems: %+v", s.Problems)
		}
		result := e.Step(ctx, engine.Input{Snapshot: s, Searches: []engine.Search{e.ForecastSearch(20)}})
		if len(result.Snapshot.Problems) > 0 {
			t.Fatalf("problems: %+v", result.Snapshot.Problems)
		}
		report = result.Report
		source.Attend(report.ReadSchedule)
		time.Sleep(30 * time.Second)
	}
	if report.Len() != 4 {
		t.Fatalf("%d pairs, want 4", report.Len())
	}
	for _, f := range reporttest.Pairs(report) {
		if !f.IfStopped.Floor.IsKnown() || !f.Stopped().IsKnown() || !f.AtItsRate.At.IsKnown() || !f.Backlog.Used.IsKnown() || !f.Lag().IsKnown() {
			t.Errorf("%v: %+v", f.Key, f)
		}
	}
}

// commit commits for two groups on a topic, so that old brokers take more than one request.
func commit(ctx context.Context, t *testing.T, admin *kadm.Client, topic string, offset int64) {
	t.Helper()
	for i := range 2 {
		offsets := kadm.Offsets{}
		offsets.Add(kadm.Offset{Topic: topic, At: offset, LeaderEpoch: -1})
		if err := admin.CommitAllOffsets(ctx, fmt.Sprintf("%s-%d", topic, i), offsets); err != nil {
			t.Fatal(err)
		}
	}
}
