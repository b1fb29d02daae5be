package lagexporter

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
	"kafka-retention-exporter/test/outputs/stack"
)

// These are the delays that the reference states.
const (
	offsetsDelay  = 30 * time.Second
	metadataDelay = time.Minute
	membersDelay  = 5 * time.Minute
	// retentionCheck is also the delay of a log start offset. It is just long enough for the exporter to defer that read.
	retentionCheck = 90 * time.Second
)

// pollTime allows for the poll that reads a change.
const pollTime = 10 * time.Second

const partitions = 3

// These select the alerts of the lag exporter's rules, and those of our rules that the scene bears on.
const (
	oldAlerts = `alertname!~"KafkaRetention.+"`
	newAlerts = `alertname=~"KafkaRetention(MaxLagExceeded|ExporterDown|ExporterTooOld)"`
)

// scene is three brokers, the exporter and a Prometheus.
type scene struct {
	*kafkatest.Cluster
	t          *testing.T
	kafka      tools
	exporter   *endtoend.Program
	prometheus *stack.Prometheus
	running    samples // running has the number of each group's consumers that the test runs.
}

func TestInPlaceOfALagExporter(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	c := kafkatest.Start(t, kafkatest.Options{Brokers: 3, Properties: map[string]string{
		"log.retention.check.interval.ms": fmt.Sprint(retentionCheck.Milliseconds()),
	}})
	s := &scene{Cluster: c, t: t, kafka: tools{t, kafkatest.Tools(t), c.Broker(1).Address()}}
	ctx := c.Context(20 * time.Minute)
	s.fill(ctx)
	s.join("billing")
	leaving := s.join("billing")
	s.join("search", kgo.ServerSideBalancer(), kgo.Balancers(kgo.RangeBalancer()))
	s.running = samples{members("billing"): 2, members("search"): 1, members("archive"): 0}
	s.membersAtRest()
	s.start()
	s.wantEverything(time.Now().Add(offsetsDelay), 1, 2, 3)
	s.awaitAlerts(oldAlerts, "NoNewRecords")
	s.wantSeriesOfStrimzi()

	t.Log("a member leaves, a leader moves and a backlog arrives")
	leaving.Close()
	s.running[members("billing")]--
	memberLeft := time.Now()
	c.Must(c.MoveLeader(ctx, "orders", 0, 2))
	s.want(time.Now().Add(metadataDelay), s.kafka.metadata())
	s.produce(ctx, "orders", 0, 2000, time.Now())
	s.want(time.Now().Add(offsetsDelay), s.kafka.offsets("current_offset", "latest"), s.kafka.lags(partitions))

	t.Log("a broker stops, and retention deletes records that archive has not read")
	c.Must(c.AlterTopic(ctx, "orders", map[string]string{"retention.ms": "3600000"}))
	c.Broker(3).Stop()
	s.want(time.Now().Add(metadataDelay), s.kafka.metadata(), s.brokers(1, 2))
	s.awaitKafka("retention has deleted the old records", func() bool {
		return s.kafka.offsets("oldest_offset", "earliest")[partitionSeries("oldest_offset", "orders", "1")] > 0
	})
	s.want(time.Now().Add(retentionCheck), s.kafka.offsets("oldest_offset", "earliest"), s.kafka.lags(partitions))
	s.want(memberLeft.Add(membersDelay), s.membersAtRest())
	s.wantEverything(time.Now().Add(retentionCheck), 1, 2)
	s.awaitAlerts(oldAlerts, "LagIsLarge", "NoNewRecords", "UnderReplicated")
	s.awaitAlerts(newAlerts, "KafkaRetentionMaxLagExceeded")

	t.Log("everything recovers")
	c.Must(c.Broker(3).Start(ctx))
	c.Must(c.AwaitInSync(ctx))
	c.Must(c.Commit(ctx, "archive", "orders", 0, 2020))
	c.Must(c.Commit(ctx, "archive", "orders", 1, 20))
	s.want(time.Now().Add(metadataDelay), s.kafka.metadata(), s.brokers(1, 2, 3))
	s.produce(ctx, "clicks", 0, 1, time.Now())
	s.wantEverything(time.Now().Add(offsetsDelay), 1, 2, 3)
	s.awaitAlerts(oldAlerts)
	s.awaitAlerts(newAlerts)
}

func members(group string) string {
	return fmt.Sprintf(`kafka_consumergroup_members{consumergroup=%q}`, group)
}

// fill gives each partition of orders ten old records and ten new ones. archive has no offset on the last partition.
func (s *scene) fill(ctx context.Context) {
	s.Must(s.CreateTopic(ctx, kafkatest.Topic{Name: "clicks", Replicas: 3}))
	s.Must(s.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Partitions: partitions, Replicas: 3, Configs: map[string]string{"segment.ms": "3600000"}}))
	s.Must(s.MoveLeader(ctx, "orders", 0, 1))
	for partition := range int32(partitions) {
		s.produce(ctx, "orders", partition, 10, time.Now().Add(-2*time.Hour))
		s.produce(ctx, "orders", partition, 10, time.Now())
		s.Must(s.Commit(ctx, "billing", "orders", partition, 20))
		s.Must(s.Commit(ctx, "search", "orders", partition, 15))
	}
	s.Must(s.Commit(ctx, "archive", "orders", 0, 20))
	s.Must(s.Commit(ctx, "archive", "orders", 1, 4))
}

func (s *scene) produce(ctx context.Context, topic string, partition int32, records int, timestamp time.Time) {
	_, err := s.Produce(ctx, topic, partition, 10, slices.Repeat([]time.Time{timestamp}, records)...)
	s.Must(err)
}

// join adds a member that never commits.
func (s *scene) join(group string, opts ...kgo.Opt) *kgo.Client {
	return s.Client(append(opts, kgo.ConsumerGroup(group), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())...)
}

// start starts the exporter, and a Prometheus with both its scrape jobs.
func (s *scene) start() {
	dir, listen := s.t.TempDir(), fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(s.t))
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		s.Must(os.WriteFile(path, []byte(text), 0o600))
		return path
	}
	overrides := write("overrides.yml", "[{group: archive, max_lag: 1m}]")
	s.exporter = endtoend.RunAt(s.t, endtoend.Build(s.t), listen, s.Addresses(), nil, "--alerts.overrides="+overrides)
	rules, err := alerts.Render(alerts.Default())
	s.Must(err)
	old, err := filepath.Abs("testdata/lag.rules.yml")
	s.Must(err)
	s.prometheus = stack.StartWith(s.t, fmt.Sprintf(`
global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [%q, %q]
scrape_configs:
  - {job_name: kafka-retention, static_configs: [{targets: [%[3]q]}]}
%s
`, write("rules.yml", string(rules)), old, listen, s.jobOfTheGuide(listen)))
}

// awaitAlerts waits until exactly these of the selected alerts fire. The names must be sorted.
func (s *scene) awaitAlerts(selector string, want ...string) {
	s.t.Helper()
	const longestHold = 4 * time.Minute
	for deadline := time.Now().Add(longestHold); ; time.Sleep(time.Second) {
		firing, err := s.prometheus.Instant(s.t.Context(), `group by (alertname) (ALERTS{alertstate="firing", `+selector+`})`, time.Now())
		s.Must(err)
		var got []string
		for _, series := range firing {
			got = append(got, series.Labels["alertname"])
		}
		slices.Sort(got)
		if slices.Equal(got, want) {
			s.t.Logf("of %s, these fire: %q", selector, got)
			return
		}
		if time.Now().After(deadline) {
			s.t.Fatalf("%q fire, want %q", got, want)
		}
	}
}

func (s *scene) awaitKafka(what string, happened func() bool) {
	s.t.Helper()
	wait.Until(s.t, 2*retentionCheck, what, happened)
}

// membersAtRest returns the members that Kafka's tool shows once every running consumer has joined. When a coordinator
// stops, a consumer can miss its session timeout and be out of its group for a while.
func (s *scene) membersAtRest() samples {
	s.t.Helper()
	var shown samples
	s.awaitKafka("every consumer has joined", func() bool {
		shown = s.kafka.members()
		return maps.Equal(shown, s.running)
	})
	return shown
}

func (s *scene) brokers(ids ...int32) samples {
	out := samples{"kafka_brokers": float64(len(ids))}
	for _, id := range ids {
		out[fmt.Sprintf(`kafka_broker_info{address=%q,id="%d"}`, s.Broker(id).Address(), id)] = 1
	}
	return out
}

func (s *scene) scrape() samples {
	out := samples{}
	page, _ := s.exporter.Get(exporter.KafkaExporterPath)
	for line := range strings.Lines(string(page)) {
		if series, value, found := strings.Cut(strings.TrimSpace(line), " "); found && series != "#" {
			out[series] = s.kafka.number(value)
		}
	}
	return out
}

// want requires that a scrape has all the samples by a deadline, and returns them together.
func (s *scene) want(deadline time.Time, parts ...samples) samples {
	s.t.Helper()
	want := samples{}
	for _, part := range parts {
		if len(part) == 0 {
			s.t.Fatal("a tool has printed nothing")
		}
		maps.Copy(want, part)
	}
	for ; ; time.Sleep(time.Second) {
		isLate, got, missing := time.Now().After(deadline.Add(pollTime)), s.scrape(), maps.Clone(want)
		maps.DeleteFunc(missing, func(series string, value float64) bool {
			served, present := got[series]
			return present && served == value
		})
		if len(missing) == 0 {
			s.t.Logf("%d series agree, %.0f s before the stated delay is over", len(want), time.Until(deadline).Seconds())
			return want
		}
		if isLate {
			s.t.Fatalf("the exporter lacks %v\nit has %v", missing, got)
		}
	}
}

// wantEverything also requires that a scrape has no other series.
func (s *scene) wantEverything(deadline time.Time, brokers ...int32) {
	s.t.Helper()
	k := s.kafka
	want := s.want(deadline, s.brokers(brokers...), k.metadata(), k.lags(partitions), s.membersAtRest(), k.states(),
		k.offsets("oldest_offset", "earliest"), k.offsets("current_offset", "latest"))
	if got := s.scrape(); !maps.Equal(got, want) {
		s.t.Errorf("the exporter has %v\nwant %v", got, want)
	}
}
