package platforms

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/outputs/stack"
)

// retention stands for a day. The rules are scaled to it, and the exporters poll every second.
const retention = 2 * time.Minute

// All platforms share one broker, one topic with a healthy and a stopped group, and a Prometheus.
func TestStoppedGroupAlertsOnEveryPlatform(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	binary := endtoend.Build(t)
	c := kafkatest.Start(t, kafkatest.Options{})
	ctx := c.Context(10 * time.Minute)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Configs: map[string]string{
		"retention.ms": strconv.FormatInt(retention.Milliseconds(), 10), "segment.ms": "2000",
	}}))
	repeat(t, func(ctx context.Context) {
		if _, err := c.Produce(ctx, "orders", 0, 100, time.Now()); err != nil && ctx.Err() == nil {
			t.Error(err)
		}
	})
	consume(t, c.Addresses(), "healthy")
	stop := consume(t, c.Addresses(), "stopped")
	key := kafkatest.Key{Topic: "orders"}
	truth := c.Truth(200*time.Millisecond, key)
	exporters, prometheus := monitor(t, binary, c.Addresses())

	began := time.Now()
	stop()
	offsets, err := c.Admin().FetchOffsets(ctx, "stopped")
	c.Must(err)
	loss, err := truth.AwaitChange(ctx, key, func(change kafkatest.Change) bool { return change.To > offsets["orders"][0].At })
	c.Must(err)

	for name, exporter := range exporters {
		t.Run(name, func(t *testing.T) {
			firing := fmt.Sprintf(`ALERTS{alertstate="firing", kafka_cluster=~"%s|"`, name)
			exporter.Await(t, "KafkaRetentionRecordsLost", endtoend.Patience, func(endtoend.Page) bool {
				found, _ := prometheus.Instant(ctx, firing+`, alertname="KafkaRetentionRecordsLost"}`, time.Now().Add(-time.Second))
				return len(found) > 0
			})
			fired, err := prometheus.Range(ctx, firing+"}", began, time.Now(), 500*time.Millisecond)
			must(t, err)
			checkAlerts(t, fired, loss.After)
			checkExporter(t, exporter, imitations[name])
		})
	}
}

// monitor starts an exporter per platform and, once they forecast both groups, a Prometheus.
func monitor(t *testing.T, binary string, brokers []string) (map[string]*endtoend.Program, *stack.Prometheus) {
	t.Helper()
	awaitStableGroups(t, brokers, 2)
	exporters, targets := map[string]*endtoend.Program{}, map[string]string{}
	for name, platform := range imitations {
		targets[name] = fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
		exporters[name] = endtoend.RunAt(t, binary, targets[name], imitate(t, platform, brokers), nil, endtoend.FullDetail, "--poll.interval=1s")
	}
	for name, exporter := range exporters {
		exporter.Await(t, "forecasts on "+name, endtoend.Patience, func(page endtoend.Page) bool {
			return page.Has(endtoend.Of(endtoend.LossMetric, "healthy", "orders", 0), endtoend.Of(endtoend.LossMetric, "stopped", "orders", 0))
		})
	}
	options := alerts.Default()
	options.Scale = retention.Hours() / 24
	rules, err := alerts.Render(options)
	must(t, err)
	return exporters, stack.StartClusters(t, targets, rules)
}

func checkAlerts(t *testing.T, fired []stack.Series, loss time.Time) {
	t.Helper()
	lead := map[string]time.Duration{}
	for _, s := range fired {
		if s.Labels["consumergroup"] != "stopped" {
			t.Errorf("false alert: %v", s.Labels)
		}
		name := strings.TrimPrefix(s.Labels["alertname"], "KafkaRetention") + " " + s.Labels["severity"]
		before := loss.Sub(s.Points[0].At).Round(time.Millisecond)
		if other, seen := lead[name]; !seen || before > other {
			lead[name] = before
		}
	}
	half, page, lost := lead["HalfUsed warning"], lead["LossPredicted critical"], lead["RecordsLost critical"]
	t.Logf("before the loss: HalfUsed %v, the page %v, RecordsLost %v", half, page, lost)
	if half <= page || page <= 0 || lost >= 0 {
		t.Errorf("want HalfUsed, a page, the loss and RecordsLost in this order; times before the loss: %v", lead)
	}
}

func checkExporter(t *testing.T, exporter *endtoend.Program, platform imitation) {
	t.Helper()
	page := exporter.Scrape()
	var bases []string
	for _, basis := range platform.basis {
		bases = append(bases, fmt.Sprintf(`topic_forecast_basis{basis=%q,topic="orders"}`, basis))
	}
	floor := page.Has(endtoend.Of(endtoend.FloorMetric, "healthy", "orders", 0))
	if got := page.Mentioning("topic_forecast_basis"); len(got) != len(bases) || !page.Has(bases...) || floor != (bases == nil) {
		t.Errorf("%v, floor %v; want the basis %v", got, floor, platform.basis)
	}
	for _, series := range append(page.Mentioning("poll_failures_total"), page.Mentioning("audit_floor_violations_total")...) {
		if page[series] != 0 {
			t.Errorf("%s is %v", series, page[series])
		}
	}
	for line := range strings.Lines(exporter.Log()) {
		if !strings.Contains(line, "level=INFO") && !strings.Contains(line, "=stopped") {
			t.Errorf("logged: %s", line)
		}
	}
}

// repeat calls step ten times a second until stop is called or the test ends.
func repeat(t *testing.T, step func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
			step(ctx)
		}
	})
	t.Cleanup(running.Wait)
	return func() { cancel(); running.Wait() }
}

// consume runs a member of a group on the topic orders.
func consume(t *testing.T, brokers []string, group string) (leave func()) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.ConsumerGroup(group), kgo.ConsumeTopics("orders"), kgo.AutoCommitInterval(200*time.Millisecond))
	must(t, err)
	stop := repeat(t, func(ctx context.Context) { client.PollFetches(ctx) })
	leave = sync.OnceFunc(func() { stop(); client.Close() })
	t.Cleanup(leave)
	return leave
}
