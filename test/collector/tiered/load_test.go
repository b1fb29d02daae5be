package tiered_test

import (
	"log/slog"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"kafka-retention-exporter/embedded"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// loadPoll is shorter than the default, which is harder on the broker.
const loadPoll = 5 * time.Second

// TestSlowRemoteStorage runs the exporter on 250 tiered partitions with 100 ms per remote read.
func TestSlowRemoteStorage(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	for _, version := range []string{"3.9.2", kafkatest.DefaultVersion} {
		t.Run(version, func(t *testing.T) {
			c := startSlow(t, version)
			withoutLag(t, c)
			allLagging(t, c)
		})
	}
}

// withoutLag has a group that is always one record behind a live producer.
func withoutLag(t *testing.T, c *slowCluster) {
	c.commitAll("healthy", historyRecords)
	since, e := len(c.Broker(1).Log()), startExporter(t, c)
	defer e.Close()
	for end := int64(historyRecords); e.polls() < 6; end++ {
		c.produceAll("wide", widePartitions, time.Now())
		c.commitAll("healthy", end)
		time.Sleep(2 * time.Second)
	}
	reads, forecasts := c.remoteReads(since), len(e.losses("healthy", "wide"))
	t.Logf("without lag: %d remote reads, %d forecasts", reads, forecasts)
	if reads >= 300 || forecasts != widePartitions {
		t.Error("want fewer than 300 remote reads and a forecast for every partition")
	}
	c.checkNoErrors(t, since)
	_, err := c.Admin().DeleteGroup(c.ctx, "healthy")
	c.Must(err)
}

// allLagging has a group that stopped in the second segment, and a consumer that reads remote storage meanwhile.
func allLagging(t *testing.T, c *slowCluster) {
	const committed = segmentRecords * 3 / 2
	c.commitAll("stopped", committed)
	c.Must(c.Commit(c.ctx, "stopped", "plain", 0, committed))
	c.fetchRemote(t)
	since, began, e := len(c.Broker(1).Log()), time.Now(), startExporter(t, c)
	defer e.Close()
	for !e.Ready() {
		c.Must(c.ctx.Err())
		time.Sleep(10 * time.Millisecond)
	}
	if len(e.losses("stopped", "plain")) != 1 {
		t.Error("the untiered topic has no forecast after the first poll")
	}
	t.Logf("untiered forecast after %v", time.Since(began).Round(10*time.Millisecond))
	fetches := 0
	for ; len(e.losses("stopped", "wide")) < widePartitions; fetches++ {
		c.Must(c.ctx.Err())
		c.fetchRemote(t)
		time.Sleep(300 * time.Millisecond)
	}
	due, worst := c.timestamp(2*segmentRecords-1).Add(wideRetention), 0.0
	for _, loss := range e.losses("stopped", "wide") {
		worst = max(worst, math.Abs(loss-float64(due.Unix()))/time.Until(due).Seconds())
	}
	t.Logf("all lagging: %d forecasts after %v, at most %.1f %% off; %d remote reads; %d consumer fetches",
		widePartitions, time.Since(began).Round(time.Second), 100*worst, c.remoteReads(since), fetches)
	if worst > 0.1 {
		t.Error("want the first forecasts within 10 % of the time left")
	}
	c.checkNoErrors(t, since)
}

type runningExporter struct {
	*embedded.Runtime
	t        *testing.T
	registry *prometheus.Registry
}

func startExporter(t *testing.T, c *slowCluster) runningExporter {
	config := embedded.Default()
	config.Cluster.Brokers, config.PollInterval = c.Addresses(), loadPoll
	config.Cluster.BrokerDeadline = 5 * time.Second // as at the default poll interval
	runtime, err := embedded.Start(config, slog.New(slog.NewTextHandler(t.Output(), nil)))
	c.Must(err)
	e := runningExporter{runtime, t, prometheus.NewRegistry()}
	e.registry.MustRegister(runtime.Collectors()...)
	return e
}

// values returns the gauge values or histogram counts of the series with a group and a topic.
func (e runningExporter) values(name, group, topic string) (out []float64) {
	families, err := e.registry.Gather()
	if err != nil {
		e.t.Fatal(err)
	}
	for _, family := range families {
		if strings.TrimPrefix(family.GetName(), "kafka_retention_") != name {
			continue
		}
		for _, m := range family.GetMetric() {
			labels := map[string]string{}
			for _, l := range m.GetLabel() {
				labels[l.GetName()] = l.GetValue()
			}
			if labels["consumergroup"] == group && labels["topic"] == topic {
				out = append(out, m.GetGauge().GetValue()+float64(m.GetHistogram().GetSampleCount()))
			}
		}
	}
	return out
}

func (e runningExporter) polls() float64 { return e.values("poll_duration_seconds", "", "")[0] }

func (e runningExporter) losses(group, topic string) []float64 {
	return e.values("group_stopped_loss_timestamp_seconds", group, topic)
}
