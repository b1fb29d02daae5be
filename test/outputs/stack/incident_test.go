package stack_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
)

const (
	incidentHistory = 6 * time.Hour // Producers have written for this long when the exporters start.
	incidentLength  = 50 * time.Minute
	incidentScrape  = 30 * time.Second
	ordersRetention = 6 * time.Hour
	// Each partition gets one record a minute, in a batch of this size.
	valueBytes, batchBytes = 1000, 1070
)

// incidentTopics has the number of partitions and the configs of each topic.
var incidentTopics = map[string]struct {
	partitions int32
	configs    map[string]string
}{
	"orders":  {2, map[string]string{"retention.ms": millis(ordersRetention), "segment.ms": millis(5 * time.Minute), "retention.bytes": "1000000000"}},
	"clicks":  {1, map[string]string{"retention.ms": millis(72 * time.Hour), "retention.bytes": bytesOf(23 * time.Hour)}},
	"metrics": {1, map[string]string{"retention.ms": "-1", "retention.bytes": bytesOf(48 * time.Hour)}},
	"mails":   {1, map[string]string{"retention.ms": millis(168 * time.Hour), "retention.bytes": bytesOf(1000 * time.Hour)}},
	"ledger":  {1, map[string]string{"retention.ms": "-1"}},
}

func millis(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

// bytesOf returns how much a partition gets in that time.
func bytesOf(d time.Duration) string { return strconv.Itoa(int(d.Minutes()) * batchBytes) }

// incidentReader is a group on one partition. It keeps its lag, and stops for good after readsFor.
type incidentReader struct {
	group, topic  string
	partition     int32
	lag, readsFor time.Duration
}

var incidentReaders = []incidentReader{
	{"billing", "orders", 0, 0, incidentLength},
	{"billing", "orders", 1, 0, incidentLength},
	// This group will lose records about an hour after the end.
	{"analytics", "orders", 0, 4*time.Hour + 15*time.Minute, 5 * time.Minute},
	{"analytics", "orders", 1, 4 * time.Hour, 5 * time.Minute},
	// This group falls below the log start of one partition.
	{"exports", "orders", 0, 5*time.Hour + 40*time.Minute, 5 * time.Minute},
	{"exports", "orders", 1, 3 * time.Hour, 5 * time.Minute},
	// This group is behind and reads.
	{"search", "clicks", 0, 2 * time.Hour, incidentLength},
	// DeleteRecords passes this group. Retention takes nothing more from it for days.
	{"reports", "mails", 0, 5 * time.Hour, 5 * time.Minute},
	// These groups stop far from any loss.
	{"mailer", "mails", 0, 0, 5 * time.Minute},
	{"auditor", "ledger", 0, 0, 5 * time.Minute},
}

// incident is what Prometheus would have scraped from two exporters, whose jobs are named after their --metrics.detail.
type incident struct {
	samples    bytes.Buffer
	began, now time.Time
	// analyticsLoses is the time after now at which the broker first deleted unread records of that group.
	analyticsLoses time.Time
	// deletions are those on the first partition of orders, before and after now.
	deletions []fakebroker.Change
	// groupPages has the HTML of each group's page at now, by job.
	groupPages map[string]map[string]string
}

// recordIncident plays the incident in virtual time, at the default timings.
func recordIncident(t *testing.T) *incident {
	var in incident
	synctest.Test(t, func(t *testing.T) {
		cluster, err := fakebroker.Start(t.Context(), fakebroker.Options{CheckTiming: 77 * time.Second, Network: &kfake.VirtualNetwork{}})
		noError(t, err)
		defer func() { noError(t, cluster.Close()) }()
		for name, topic := range incidentTopics {
			noError(t, cluster.CreateTopic(t.Context(), name, topic.partitions, topic.configs))
		}
		in.began = time.Now()
		for ago := incidentHistory; ago > 0; ago -= time.Minute {
			produceEverywhere(t, cluster, in.began.Add(-ago))
		}
		in.play(t, cluster)

		time.Sleep(3 * time.Hour)
		in.deletions = cluster.Changes(model.PartitionKey{Topic: "orders"})
		in.analyticsLoses = in.nextLoss(t, cluster, "analytics")
	})
	in.samples.WriteString("# EOF\n")
	return &in
}

// nextLoss returns the first deletion after now that took records from a stopped group, on its first partition.
func (in *incident) nextLoss(t *testing.T, cluster *fakebroker.Cluster, group string) time.Time {
	r := incidentReaders[slices.IndexFunc(incidentReaders, func(r incidentReader) bool { return r.group == group })]
	for _, change := range cluster.Changes(model.PartitionKey{Topic: r.topic, Partition: r.partition}) {
		if change.At > model.InstantOf(in.now) && change.To > r.offset(r.readsFor) {
			return time.UnixMilli(int64(change.At))
		}
	}
	t.Fatalf("%s loses nothing", group)
	return time.Time{}
}

func configOf(cluster *fakebroker.Cluster, detail metrics.Detail) exporter.Config {
	config := exporter.Default()
	config.Cluster.Brokers, config.Cluster.Dial = cluster.Addresses(), cluster.Dial
	config.Metrics.Detail = detail
	return config
}

// serve runs an exporter as the program does until ctx ends, and returns its handler.
func serve(ctx context.Context, t *testing.T, running *sync.WaitGroup, config exporter.Config) http.Handler {
	a, err := app.New(config, slog.New(slog.DiscardHandler))
	noError(t, err)
	handler := make(chan http.Handler, 1)
	running.Go(func() {
		defer a.Close()
		err := a.Serve(ctx, "/metrics", func(server *http.Server) error {
			handler <- server.Handler
			<-ctx.Done()
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	})
	return <-handler
}

func (in *incident) play(t *testing.T, cluster *fakebroker.Cluster) {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	handlers := map[string]http.Handler{}
	for job, detail := range map[string]metrics.Detail{"summary": metrics.Summary, "full": metrics.Full} {
		config := configOf(cluster, detail)
		config.Alerts.OverridesFile = overridesFile(t, "{group: analytics, owner: data}")
		handlers[job] = serve(ctx, t, &running, config)
	}
	time.Sleep(time.Second) // Clients and scrapes come between the polls.
	for elapsed := time.Duration(0); elapsed <= incidentLength; elapsed += incidentScrape {
		if elapsed%time.Minute == 0 {
			produceEverywhere(t, cluster, time.Now())
			commitAll(t, cluster, elapsed)
		}
		if elapsed == incidentLength/2 {
			noError(t, cluster.DeleteRecords(ctx, "mails", 0, 120))
		}
		in.now = time.Now()
		for job, handler := range handlers {
			target{job, job, "main"}.scrape(t, &in.samples, handler)
		}
		if elapsed == incidentLength {
			in.groupPages = map[string]map[string]string{"summary": groupPages(handlers["summary"]), "full": groupPages(handlers["full"])}
		}
		time.Sleep(incidentScrape)
	}
}

func groupPages(handler http.Handler) map[string]string {
	pages := map[string]string{}
	for _, r := range incidentReaders {
		page := httptest.NewRecorder()
		handler.ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/group?name="+r.group, nil))
		pages[r.group] = page.Body.String()
	}
	return pages
}

func overridesFile(t *testing.T, entry string) string {
	path := filepath.Join(t.TempDir(), "overrides.yml")
	noError(t, os.WriteFile(path, []byte("overrides: ["+entry+"]"), 0o644))
	return path
}

// offset returns what the reader commits at that time after the start.
func (r incidentReader) offset(elapsed time.Duration) model.Offset {
	return model.Offset((incidentHistory+elapsed-r.lag)/time.Minute) + 1
}

func commitAll(t *testing.T, cluster *fakebroker.Cluster, elapsed time.Duration) {
	for _, r := range incidentReaders {
		if elapsed <= r.readsFor {
			noError(t, cluster.Commit(t.Context(), r.group, r.topic, r.partition, r.offset(elapsed)))
		}
	}
}

func produceEverywhere(t *testing.T, cluster *fakebroker.Cluster, at time.Time) {
	value := make([]byte, valueBytes)
	_, err := rand.NewChaCha8([32]byte{}).Read(value) // Compression must not shrink it.
	noError(t, err)
	for name, topic := range incidentTopics {
		for partition := range topic.partitions {
			_, err := cluster.Produce(t.Context(), name, partition, fakebroker.Record{Timestamp: model.InstantOf(at), Value: value})
			noError(t, err)
		}
	}
}

// target has the labels that Prometheus adds to the samples of a program.
type target struct{ job, instance, cluster string }

// scrape records an exporter's samples and the series up, as Prometheus does.
func (to target) scrape(t *testing.T, samples *bytes.Buffer, handler http.Handler) {
	page := httptest.NewRecorder()
	handler.ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	if page.Code != http.StatusOK {
		t.Fatalf("status %d: %s", page.Code, page.Body)
	}
	to.record(samples, page.Body.String()+"up 1\n")
}

// record adds the samples of a page in Prometheus' text format, at the present time.
func (to target) record(samples *bytes.Buffer, page string) {
	targetLabels := fmt.Sprintf(`job=%q,instance=%q,kafka_cluster=%q`, to.job, to.instance, to.cluster)
	for line := range strings.Lines(page) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		split := strings.LastIndexByte(line, ' ')
		name, labels, hasLabels := strings.Cut(line[:split], "{")
		if hasLabels {
			labels = "," + strings.TrimSuffix(labels, "}")
		}
		fmt.Fprintf(samples, "%s{%s%s} %s %d\n", name, targetLabels, labels, strings.TrimSpace(line[split:]), time.Now().Unix())
	}
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
