package mirror

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"gopkg.in/yaml.v3"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/outputs/stack"
)

const (
	// Records of orders are backdated so that they have timeLeft of their retention. That covers the detection of
	// a stall and the two minutes for which the rules wait.
	retention = time.Hour
	timeLeft  = 3 * time.Minute
	perSecond = 10

	patience = timeLeft + 2*time.Minute

	manualName = "mirror-eu"
	// shortName is the same source with a max-age that ends before the loss, as the default does on a real topic.
	shortName = "short-max-age"
)

func TestKilledMirrorPagesBeforeItsLossAndHealthyOneNever(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	binary := endtoend.Build(t)
	eu, us := kafkatest.Start(t, kafkatest.Options{}), kafkatest.Start(t, kafkatest.Options{})
	mirror := newMirrorMaker(t, eu, us)
	ctx := eu.Context(15 * time.Minute)
	eu.Must(eu.CreateTopic(ctx, kafkatest.Topic{Name: "orders", Configs: map[string]string{"retention.ms": fmt.Sprint(retention.Milliseconds()), "segment.ms": "10000"}}))
	eu.Must(eu.CreateTopic(ctx, kafkatest.Topic{Name: "payments", Configs: map[string]string{"retention.ms": "60000"}}))
	mirror.start()
	stopOrders := produceOrders(t, eu)
	truth := eu.Truth(250*time.Millisecond, kafkatest.Key{Topic: "orders"})

	address := fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t))
	exporter := endtoend.RunAt(t, binary, address, eu.Addresses(), nil, endtoend.FullDetail, "--poll.interval=5s", "--config.file="+configOfManual(t, us))
	rules, err := alerts.Render(alerts.Default())
	must(t, err)
	prometheus := stack.StartEvery(t, 2*time.Second, address, rules, stack.DiscardAlerts(t))
	of := func(metric, topic string) string { return endtoend.Of(metric, manualName, topic, 0) }
	exporter.Await(t, "the mirror's first offsets", patience, func(p endtoend.Page) bool { return p.Has(of("group_committed_offset", "orders")) })

	// The mirror is healthy until retention has deleted the markers that it never commits.
	end := producePayments(t, eu)
	page := exporter.Await(t, "the deletion of payments", patience, func(p endtoend.Page) bool {
		return p[endtoend.OfPartition("partition_log_start_offset", "payments", 0)] == end
	})
	if behind := end - page[of("group_committed_offset", "payments")]; behind != 2 {
		t.Fatalf("the mirror is %g offsets behind on payments, want the 2 markers", behind)
	}
	exporter.AwaitPolls(t, 2)
	for _, a := range query(t, prometheus, `ALERTS{severity="critical", consumergroup!=""}[1h]`) {
		t.Fatalf("healthy mirror: %v", a.Labels)
	}

	mirror.Kill()
	killed := time.Now()
	exporter.Await(t, "a loss record", patience, func(endtoend.Page) bool { return len(losses(t, exporter)) > 0 })
	for len(query(t, prometheus, `ALERTS{alertname="KafkaRetentionRecordsLost", alertstate="firing"}`)) < 2 {
		must(t, ctx.Err())
		exporter.AwaitPolls(t, 1)
	}
	exporter.AwaitPolls(t, 4) // further deletions extend the record
	eu.Must(eu.AlterTopic(ctx, "orders", map[string]string{"retention.ms": "-1"}))
	written := stopOrders()

	mirror.start()
	missed := missedOrders(ctx, t, us, written)
	exporter.Await(t, "the mirror at the end of orders", patience, func(p endtoend.Page) bool {
		return p[of("group_committed_offset", "orders")] == float64(written)
	})
	exporter.AwaitPolls(t, 2)

	all := losses(t, exporter)
	if len(all) != 2 {
		t.Fatalf("loss records %+v, want one for each name of the source", all)
	}
	for _, l := range all {
		// What the mirror copied after its last flush cannot be known.
		unflushed := missed.From - l.Deleted.From
		if l.Topic != "orders" || l.Deleted.To != missed.To || unflushed < 0 || unflushed > 2*perSecond*int64(flushEvery/time.Second) {
			t.Errorf("recorded %+v, but the mirror missed %+v", l, missed)
		}
		if l.Skipped.Records > 0 && !l.Skipped.Uncertain {
			t.Errorf("%s: %d records count as skipped, but the mirror copied them", l.Consumergroup, l.Skipped.Records)
		}
		deletion, _ := truth.Passed(kafkatest.Key{Topic: "orders"}, l.Deleted.From)
		pages := query(t, prometheus, `ALERTS{alertname="KafkaRetentionLossPredicted", severity="critical", alertstate="firing", consumergroup="`+l.Consumergroup+`"}[1h]`)
		if len(pages) != 1 || !pages[0].Points[0].At.Before(deletion.After) {
			t.Fatalf("%s: pages %+v, want one before the deletion at %v", l.Consumergroup, pages, deletion.After)
		}
		paged := pages[0].Points[0].At
		t.Logf("%s: paged %v after the kill and %v before the loss; recorded [%d, %d), %d records; missed [%d, %d), %d records", l.Consumergroup,
			paged.Sub(killed).Round(time.Second), deletion.After.Sub(paged).Round(time.Second),
			l.Deleted.From, l.Deleted.To, l.Deleted.Records, missed.From, missed.To, missed.To-missed.From)
	}
	for _, a := range query(t, prometheus, `ALERTS{topic="payments", consumergroup!="", alertstate="firing"}[1h]`) {
		t.Errorf("idle topic: %v", a.Labels)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// configOfManual writes a config file with the manual's entry for MirrorMaker 2, and returns its path.
func configOfManual(t *testing.T, us *kafkatest.Cluster) string {
	manual, err := os.ReadFile("../../../../docs/reference/external-offsets.md")
	must(t, err)
	_, example, _ := strings.Cut(string(manual), "```yaml\n")
	example, _, _ = strings.Cut(example, "```")
	var documented, config struct{ Positions []map[string]string }
	must(t, yaml.Unmarshal([]byte(example), &documented))
	for _, entry := range documented.Positions {
		if entry["name"] == manualName {
			entry["brokers"] = us.Addresses()[0]
			short := maps.Clone(entry)
			short["name"], short["max-age"] = shortName, "30s"
			config.Positions = append(config.Positions, entry, short)
		}
	}
	if len(config.Positions) == 0 {
		t.Fatalf("the manual has no source %s", manualName)
	}
	text, err := yaml.Marshal(config)
	must(t, err)
	path := filepath.Join(t.TempDir(), "config.yml")
	must(t, os.WriteFile(path, text, 0o600))
	return path
}

// produceOrders writes records whose value is their offset. stop returns their number.
func produceOrders(t *testing.T, eu *kafkatest.Cluster) (stop func() int64) {
	client, tick := eu.Client(), time.NewTicker(time.Second/perSecond)
	quit, count := make(chan struct{}), make(chan int64)
	go func() {
		for next := int64(0); ; next++ {
			select {
			case <-quit:
				count <- next
				return
			case <-tick.C:
			}
			r := &kgo.Record{Topic: "orders", Value: fmt.Append(nil, next), Timestamp: time.Now().Add(timeLeft - retention)}
			if err := client.ProduceSync(context.Background(), r).FirstErr(); err != nil || r.Offset != next {
				t.Errorf("order %d has offset %d, error %v", next, r.Offset, err)
			}
		}
	}()
	stop = sync.OnceValue(func() int64 { close(quit); return <-count })
	t.Cleanup(func() { stop() })
	return stop
}

// producePayments commits two overlapping transactions, so that the log ends with two markers. It returns the log end.
func producePayments(t *testing.T, eu *kafkatest.Cluster) (end float64) {
	producers := []*kgo.Client{eu.Client(kgo.TransactionalID("a")), eu.Client(kgo.TransactionalID("b"))}
	for _, p := range producers {
		must(t, p.BeginTransaction())
		must(t, p.ProduceSync(t.Context(), &kgo.Record{Topic: "payments", Value: []byte("paid")}).FirstErr())
	}
	for _, p := range producers {
		must(t, p.EndTransaction(t.Context(), kgo.TryCommit))
	}
	return float64(2 * len(producers))
}

// offsets is the range [From, To).
type offsets struct{ From, To, Records int64 }

// missedOrders reads the copy of orders up to the last of n, and returns its only gap.
func missedOrders(ctx context.Context, t *testing.T, us *kafkatest.Cluster, n int64) offsets {
	client := us.Client(kgo.ConsumeTopics("eu.orders"))
	var gaps []offsets
	for next := int64(0); next < n; {
		fetches := client.PollFetches(ctx)
		must(t, fetches.Err())
		for _, r := range fetches.Records() {
			original, err := strconv.ParseInt(string(r.Value), 10, 64)
			must(t, err)
			if original > next {
				gaps = append(gaps, offsets{next, original, original - next})
			}
			next = max(next, original+1)
		}
	}
	if len(gaps) != 1 {
		t.Fatalf("the copy has the gaps %+v, want one", gaps)
	}
	return gaps[0]
}

type loss struct {
	Consumergroup, Topic string
	Deleted              offsets
	Skipped              struct {
		Records   int64
		Uncertain bool
	}
}

func losses(t *testing.T, exporter *endtoend.Program) []loss {
	body, _ := exporter.Get("/api/v1/losses")
	var response struct{ Losses []loss }
	must(t, json.Unmarshal(body, &response))
	return response.Losses
}

func query(t *testing.T, p *stack.Prometheus, expr string) []stack.Series {
	series, err := p.Instant(t.Context(), expr, time.Now())
	must(t, err)
	return series
}
