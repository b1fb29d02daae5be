// Package watch runs the collector and predictor one poll at a time, without HTTP, for tests that
// compare forecasts with a real broker.
package watch

import (
	"cmp"
	"context"
	"testing"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/reporttest"
)

// Watch polls one cluster. It is not safe for concurrent use.
type Watch struct {
	source *collector.Collector
	engine *engine.Engine
	ahead  model.Millis
}

// Sight is one poll's snapshot and report.
type Sight struct {
	Snapshot *model.Snapshot
	Report   *forecast.Report
}

// New returns a Watch that expects a poll every interval and refreshes all data each time,
// including any local logDirs. It is closed when the test ends.
func New(t testing.TB, brokers []string, interval time.Duration, logDirs ...string) *Watch {
	t.Helper()
	return NewAs(t, brokers, interval, func(c *collector.Config) { c.LogDirs = logDirs })
}

// NewAs is New with a function that adjusts the collector's config.
func NewAs(t testing.TB, brokers []string, interval time.Duration, change func(*collector.Config)) *Watch {
	t.Helper()
	config := collector.Default()
	config.Brokers = brokers
	change(&config)
	for _, every := range []*time.Duration{&config.MetadataEvery, &config.ConfigsEvery, &config.SizesEvery, &config.ReplicasEvery, &config.DescribeEvery} {
		*every = time.Millisecond
	}
	core, err := app.NewCore(exporter.Config{Cluster: config, PollInterval: interval})
	if err != nil {
		t.Fatalf("watch the cluster: %v", err)
	}
	t.Cleanup(core.Close)
	w := &Watch{source: core.Collector}
	w.engine = engine.New(engine.Config{Predictor: core.Predictor, Lookup: w.source.RecordTimes, Now: w.now, Interval: model.MillisOf(interval)})
	return w
}

// Now returns the wall clock, which local brokers share.
func Now() model.Instant { return model.InstantOf(time.Now()) }

// PutClock sets the exporter's clock ahead of the brokers'.
func (w *Watch) PutClock(ahead time.Duration) { w.ahead = model.MillisOf(ahead) }

func (w *Watch) now() model.Instant { return Now().Add(w.ahead) }

// rounds bounds the timestamp lookup rounds per poll. Bisecting a year takes about 40.
const rounds = 60

// Poll reads the cluster, runs the timestamp lookups and returns the report.
func (w *Watch) Poll(ctx context.Context) Sight {
	s := w.source.Poll(ctx, w.now)
	result := w.engine.Step(ctx, engine.Input{Snapshot: s, Searches: []engine.Search{w.engine.ForecastSearch(rounds)}})
	return Sight{Snapshot: s, Report: cmp.Or(result.Report, &forecast.Report{At: w.now()})}
}

// Pair returns a group's forecast on partition 0 of a topic; ok is false if there is none.
func (s Sight) Pair(group, topic string) (f forecast.Pair, ok bool) {
	for _, f := range reporttest.Pairs(s.Report) {
		if f.Key.Group == group && f.Key.Topic == topic && f.Key.Partition == 0 {
			return f, true
		}
	}
	return forecast.Pair{}, false
}

// Partition returns the snapshot of partition 0 of a topic.
func (s Sight) Partition(topic string) model.Partition {
	return s.Snapshot.Partitions.Get(model.PartitionKey{Topic: topic})
}
