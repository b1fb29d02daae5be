package soak

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/tier"
)

// An exporter's heap after seven days may exceed another's after two only by slack.
// KRE_FULL=1 polls every 30 seconds instead of every 20 minutes.
func TestHeapStaysFlatForAWeek(t *testing.T) {
	tier.Full(t)
	interval := 20 * time.Minute
	if os.Getenv("KRE_FULL") == "1" {
		interval = 30 * time.Second
	}
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		early := w.retainedAfter(shortRun, interval)
		late := w.retainedAfter(7*24, interval)
		t.Logf("%d kB after two days, %d kB after a week", early/1000, late/1000)
		if limit := early + slack; late > limit {
			t.Errorf("after a week the exporter holds %d kB, want no more than %d", late/1000, limit/1000)
		}
	})
}

// retainedAfter runs an exporter for the given hours and returns the heap bytes freed by stopping
// it.
func (w *world) retainedAfter(hours int, interval time.Duration) int64 {
	e := watch(w.t, w.cluster, interval)
	for hour := range hours {
		// Loss records are kept for 30 days, so both runs must see the same number of losses.
		w.visitorsLose = hour >= hours-shortRun
		w.advanceHour()
		e.scrape()
		time.Sleep(time.Hour)
		synctest.Wait()
	}
	with := heap()
	polls := e.stop()
	e = nil
	synctest.Wait()
	without := heap()
	if want := hours * int(time.Hour/interval); polls < want {
		w.t.Errorf("%d polls, want %d", polls, want)
	}
	return with - without
}

func heap() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// world is a cluster that replaces some topics and groups every hour.
type world struct {
	t       *testing.T
	cluster *fakebroker.Cluster
	admin   *kadm.Client
	hour    int
	end     map[string]model.Offset // end offset by topic

	visitorsLose bool // short-lived groups commit below the log start
}

const (
	permanentTopics = 1
	transientTopics = 2 // created every hour, with two groups each
	partitions      = 1
	lifetime        = 4 // hours

	shortRun = 2 * 24 // hours

	nameLength = 200
	// slack is smaller than the names created in the five extra days, so leaking those fails the
	// test. It covers the audit's ring of recent results, which is still filling after two days.
	slack = 5 * 24 * transientTopics * nameLength * 2 / 3
)

func newWorld(t *testing.T) *world {
	cluster, err := fakebroker.Start(t.Context(), fakebroker.Options{
		Network: &kfake.VirtualNetwork{}, CheckInterval: time.Hour,
		Configs: map[string]string{"log.cleaner.backoff.ms": "3600000"}, // nothing is compacted, and the checks cost CPU
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Close(); err != nil {
			t.Error(err)
		}
	})
	client, err := kgo.NewClient(cluster.ClientOptions()...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	w := &world{t: t, cluster: cluster, admin: kadm.NewClient(client), end: map[string]model.Offset{}}
	for i := range permanentTopics {
		w.create(longName("lasting-", i))
	}
	return w
}

// longName pads a name so that leaking it shows in the heap.
func longName(parts ...any) string {
	name := fmt.Sprint(parts...)
	return name + "-" + strings.Repeat("x", nameLength-1-len(name))
}

func (w *world) create(topic string) {
	w.must(w.cluster.CreateTopic(w.t.Context(), topic, partitions, map[string]string{"retention.ms": "7200000", "segment.ms": "1800000"}))
	w.end[topic] = 0
}

// advanceHour creates new topics, deletes old ones and writes to all.
func (w *world) advanceHour() {
	hour := w.hour
	w.hour++
	for i := range transientTopics {
		w.create(longName("passing-", hour, "-", i))
		if old := hour - lifetime; old >= 0 {
			w.remove(longName("passing-", old, "-", i))
		}
	}
	for topic := range w.end {
		w.grow(topic)
	}
	w.visit(hour)
}

// grow writes to a topic and commits for two groups: one caught up, one an hour behind.
func (w *world) grow(topic string) {
	ctx := w.t.Context()
	const batch = 5
	for p := range int32(partitions) {
		var records []fakebroker.Record
		for range batch {
			records = append(records, fakebroker.Record{Timestamp: model.InstantOf(time.Now()), Value: make([]byte, 100)})
		}
		_, err := w.cluster.Produce(ctx, topic, p, records...)
		w.must(err)
		w.must(w.cluster.Commit(ctx, topic+".ahead", topic, p, w.end[topic]+batch))
		w.must(w.cluster.Commit(ctx, topic+".behind", topic, p, w.end[topic]))
	}
	w.end[topic] += batch
}

// visit runs a new short-lived group on a permanent topic every six hours.
func (w *world) visit(hour int) {
	visitor, age := hour/6, hour%6
	group, topic := longName("visitor-", visitor), longName("lasting-", visitor%permanentTopics)
	if age >= lifetime {
		w.deleteGroup(group)
		return
	}
	offset := w.end[topic]
	if w.visitorsLose {
		offset = 0
	}
	w.must(w.cluster.Commit(w.t.Context(), group, topic, 0, offset))
}

func (w *world) remove(topic string) {
	delete(w.end, topic)
	w.must(w.cluster.DeleteTopic(w.t.Context(), topic))
	w.deleteGroup(topic + ".ahead")
	w.deleteGroup(topic + ".behind")
}

// deleteGroup deletes a group, if there is one.
func (w *world) deleteGroup(group string) {
	_, err := w.admin.DeleteGroups(w.t.Context(), group)
	w.must(err)
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// watcher is an in-process exporter.
type watcher struct {
	t       *testing.T
	handler http.Handler
	source  *counting
	app     *app.App
}

type counting struct {
	*collector.Collector
	polls int
}

// Poll counts polls. Read the count only after the loop has stopped.
func (c *counting) Poll(ctx context.Context, now func() model.Instant) *model.Snapshot {
	c.polls++
	return c.Collector.Poll(ctx, now)
}

func watch(t *testing.T, cluster *fakebroker.Cluster, interval time.Duration) *watcher {
	config := collector.Default()
	config.Brokers, config.Dial = cluster.Addresses(), cluster.Dial
	source := &counting{}
	logger := slog.New(slog.DiscardHandler)
	a, err := app.NewWithHooks(exporter.Config{Cluster: config, PollInterval: interval}, logger, app.Hooks{
		WrapSource: func(c *collector.Collector) exporter.Source { source.Collector = c; return source },
	})
	if err != nil {
		t.Fatal(err)
	}
	handler, err := a.Handler("/metrics")
	if err != nil {
		t.Fatal(err)
	}
	a.Start(t.Context())
	return &watcher{t: t, handler: handler, source: source, app: a}
}

// scrape requests every cached page.
func (e *watcher) scrape() {
	for _, path := range []string{"/metrics", "/", "/api/v1/forecasts"} {
		w := httptest.NewRecorder()
		e.handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		if _, err := io.Copy(io.Discard, w.Body); err != nil || w.Code != http.StatusOK {
			e.t.Fatalf("%s: status %d, %v", path, w.Code, err)
		}
	}
}

func (e *watcher) stop() (polls int) {
	e.app.Close()
	return e.source.polls
}
