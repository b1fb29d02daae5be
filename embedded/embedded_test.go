package embedded_test

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/embedded"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/wait"
)

func TestValidate(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*embedded.Config)
		want   string // empty if valid
	}{
		{"brokers alone", func(*embedded.Config) {}, ""},
		{"no brokers", func(c *embedded.Config) { c.Cluster.Brokers = nil }, "cluster: Brokers: want at least one host:port"},
		{"no interval", func(c *embedded.Config) { c.PollInterval = 0 }, "poll interval: must be at least 100ms (got 0s)"},
		{"tolerance below 0", func(c *embedded.Config) { c.ClockTolerance = -1 }, "clock tolerance: must not be negative"},
	} {
		t.Run(c.name, func(t *testing.T) {
			config := embedded.Default()
			config.Cluster.Brokers = []string{"kafka-1:9092"}
			c.change(&config)
			err := config.Validate()
			if got := errorText(err); got != c.want {
				t.Errorf("Validate returned %q, want %q", got, c.want)
			}
			if c.want == "" {
				return
			}
			if _, err := embedded.Start(config, slog.New(slog.DiscardHandler)); errorText(err) != "check configuration: "+c.want {
				t.Errorf("Start returned %q", errorText(err))
			}
		})
	}
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func TestTwoClustersInOneRegistry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := prometheus.NewPedanticRegistry()
		for _, name := range []string{"east", "west"} {
			config := startCluster(t, "readers-"+name)
			runtime, err := embedded.Start(config, slog.New(slog.DiscardHandler))
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(runtime.Close)
			labelled := prometheus.WrapRegistererWith(prometheus.Labels{"kafka_cluster": name}, registry)
			for _, c := range append(runtime.Collectors(), runtime.KafkaExporterCollector()) {
				if err := labelled.Register(c); err != nil {
					t.Fatal(err)
				}
			}
			wait.Until(t, 30*time.Second, "a poll is published", runtime.Ready)
			if !runtime.Healthy() {
				t.Error("a runtime that has just polled is not healthy")
			}
		}
		lags := lags(t, registry)
		if len(lags) != 2 || lags["east/readers-east"] != 2 || lags["west/readers-west"] != 2 {
			t.Errorf("lags = %v, want 2 for each cluster's group", lags)
		}
		for _, name := range []string{"kafka_consumergroup_lag", "kafka_brokers"} {
			if series, err := testutil.GatherAndCount(registry, name); err != nil || series != 2 {
				t.Errorf("%s has %d series, want one for each cluster: %v", name, series, err)
			}
		}
	})
}

// startCluster starts a cluster with three records, of which group has read one, and returns a configuration
// that polls it. It needs a synctest bubble.
func startCluster(t *testing.T, group string) embedded.Config {
	t.Helper()
	ctx := t.Context()
	c, err := fakebroker.Start(ctx, fakebroker.Options{Network: &kfake.VirtualNetwork{}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	now := fakebroker.Record{Timestamp: model.InstantOf(time.Now()), Value: []byte("x")}
	if err := c.CreateTopic(ctx, "orders", 1, nil); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Produce(ctx, "orders", 0, now, now, now); err != nil {
		t.Fatal(err)
	}
	if err := c.Commit(ctx, group, "orders", 0, 1); err != nil {
		t.Fatal(err)
	}
	config := embedded.Default()
	config.Cluster.Brokers, config.Cluster.Dial, config.PollInterval = c.Addresses(), c.Dial, 100*time.Millisecond
	return config
}

// lags returns the lag by "cluster/group".
func lags(t *testing.T, registry prometheus.Gatherer) map[string]float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]float64{}
	for _, f := range families {
		if f.GetName() != "kafka_retention_group_lag_records" {
			continue
		}
		for _, m := range f.Metric {
			var name []string
			for _, l := range m.Label {
				if l.GetName() == "kafka_cluster" || l.GetName() == "consumergroup" {
					name = append([]string{l.GetValue()}, name...)
				}
			}
			out[strings.Join(name, "/")] = m.Gauge.GetValue()
		}
	}
	return out
}

func TestCloseStopsPolling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		config := startCluster(t, "readers")
		runtime, err := embedded.Start(config, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		registry := prometheus.NewPedanticRegistry()
		registry.MustRegister(runtime.Collectors()...)
		wait.Until(t, 30*time.Second, "the first poll", runtime.Ready)
		runtime.Close()
		at := polls(t, registry)
		time.Sleep(3 * config.PollInterval)
		if later := polls(t, registry); at == 0 || later != at {
			t.Errorf("%v polls at Close, %v later", at, later)
		}
	})
}

func polls(t *testing.T, registry prometheus.Gatherer) float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == "kafka_retention_polls_total" {
			return f.Metric[0].Counter.GetValue()
		}
	}
	return 0
}
