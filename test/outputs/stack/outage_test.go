package stack_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/fakebroker"
)

// The outage happens on the cluster "edge" at the same time as the incident. Each topic gets one record a minute.
//
//   - The groups archiver and retired stand at the start of events, and retention deletes its first segment. The
//     overrides file says that retired need not read.
//   - The groups worker and importer read jobs and then stop. The offsets of worker will expire long before its
//     records. DeleteRecords passes importer twice, the first time while no exporter runs.
//   - The exporters of the jobs "stateful" and "stateless" stop, and come back as new pods. Only the first has a state file.
//   - The exporter of the cluster "unreachable" never reaches a broker.
//   - Two other programs are scraped, one of them in the job "stateful".
const (
	outageHistory    = 6*time.Hour + 50*time.Minute
	segmentRecords   = 74
	offsetsRetention = time.Hour

	groupsStop       = 5 * time.Minute
	podsStop         = 35 * time.Minute
	firstTruncation  = 38 * time.Minute
	podsReturn       = 42 * time.Minute
	secondTruncation = 47 * time.Minute
	outageLength     = 58 * time.Minute

	firstTruncated, secondTruncated = 20, 10 // records that importer loses
	importerLag                     = 100
)

// outage is what Prometheus would have scraped.
type outage struct {
	samples bytes.Buffer
	began   time.Time
	deleted fakebroker.Change // the deletion of the first segment of events
}

func recordOutage(t *testing.T) *outage {
	var out outage
	synctest.Test(t, func(t *testing.T) {
		cluster, err := fakebroker.Start(t.Context(), fakebroker.Options{
			CheckTiming: 77 * time.Second, Network: &kfake.VirtualNetwork{},
			Configs: map[string]string{"offsets.retention.minutes": fmt.Sprint(offsetsRetention.Minutes())},
		})
		noError(t, err)
		defer func() { noError(t, cluster.Close()) }()
		noError(t, cluster.CreateTopic(t.Context(), "jobs", 1, nil))
		noError(t, cluster.CreateTopic(t.Context(), "events", 1, map[string]string{
			"retention.ms": millis(6 * time.Hour), "segment.ms": millis(segmentRecords*time.Minute - time.Second),
		}))
		out.began = time.Now()
		for ago := outageHistory; ago > 0; ago -= time.Minute {
			produceOnEdge(t, cluster, out.began.Add(-ago))
		}
		for _, group := range []string{"archiver", "retired"} {
			noError(t, cluster.Commit(t.Context(), group, "events", 0, 0))
		}
		out.play(t, cluster)
		out.deleted, _ = cluster.Passed(model.PartitionKey{Topic: "events"}, 0)
	})
	if out.deleted.To != segmentRecords {
		t.Fatalf("the first deletion is %+v", out.deleted)
	}
	return &out
}

func produceOnEdge(t *testing.T, cluster *fakebroker.Cluster, at time.Time) {
	for _, topic := range []string{"events", "jobs"} {
		_, err := cluster.Produce(t.Context(), topic, 0, fakebroker.Record{Timestamp: model.InstantOf(at)})
		noError(t, err)
	}
}

// moveClients does what producers, consumers and operators do at that time.
func moveClients(t *testing.T, cluster *fakebroker.Cluster, elapsed time.Duration) {
	produceOnEdge(t, cluster, time.Now())
	read := model.Offset((outageHistory+min(elapsed, groupsStop))/time.Minute) + 1
	switch {
	case elapsed <= groupsStop:
		noError(t, cluster.Commit(t.Context(), "worker", "jobs", 0, read))
		noError(t, cluster.Commit(t.Context(), "importer", "jobs", 0, read-importerLag))
	case elapsed == firstTruncation:
		noError(t, cluster.DeleteRecords(t.Context(), "jobs", 0, read-importerLag+firstTruncated))
	case elapsed == secondTruncation:
		noError(t, cluster.DeleteRecords(t.Context(), "jobs", 0, read-importerLag+firstTruncated+secondTruncated))
	}
}

// pods are exporters that start and stop together.
type pods struct {
	handlers map[target]http.Handler
	stop     func()
}

func startPods(t *testing.T, cluster, name string, configs map[string]exporter.Config) pods {
	var running sync.WaitGroup
	ctx, cancel := context.WithCancel(t.Context())
	started := pods{map[target]http.Handler{}, func() {
		cancel()
		running.Wait()
	}}
	for job, config := range configs {
		started.handlers[target{job, job + "-" + name, cluster}] = serve(ctx, t, &running, config)
	}
	time.Sleep(time.Second) // Clients and scrapes come between the polls.
	return started
}

func (p pods) scrape(t *testing.T, samples *bytes.Buffer) {
	for to, handler := range p.handlers {
		to.scrape(t, samples, handler)
	}
}

func (p pods) failToScrape(samples *bytes.Buffer) {
	for to := range p.handlers {
		to.record(samples, "up 0\n")
	}
}

func edgeConfigs(t *testing.T, cluster *fakebroker.Cluster) map[string]exporter.Config {
	overrides := overridesFile(t, "{group: retired, required: false}")
	stateful, stateless := configOf(cluster, metrics.Full), configOf(cluster, metrics.Full)
	stateful.Alerts.OverridesFile, stateless.Alerts.OverridesFile = overrides, overrides
	stateful.StateFile = filepath.Join(t.TempDir(), "state")
	return map[string]exporter.Config{"stateful": stateful, "stateless": stateless}
}

func (out *outage) play(t *testing.T, cluster *fakebroker.Cluster) {
	refused := configOf(cluster, metrics.Summary)
	refused.Cluster.Dial = func(context.Context, string, string) (net.Conn, error) { return nil, errors.New("connection refused") }
	unreachable := startPods(t, "unreachable", "a", map[string]exporter.Config{"unreachable": refused})
	defer unreachable.stop()
	configs := edgeConfigs(t, cluster)
	edge := startPods(t, "edge", "a", configs)
	defer func() { edge.stop() }()

	for elapsed := time.Duration(0); elapsed <= outageLength; elapsed += incidentScrape {
		if elapsed%time.Minute == 0 {
			moveClients(t, cluster, elapsed)
		}
		switch elapsed {
		case podsStop:
			edge.stop()
		case podsReturn:
			edge = startPods(t, "edge", "b", configs)
		}
		if podsStop <= elapsed && elapsed < podsReturn {
			edge.failToScrape(&out.samples)
		} else {
			edge.scrape(t, &out.samples)
		}
		unreachable.scrape(t, &out.samples)
		out.recordOthers()
		time.Sleep(incidentScrape)
	}
}

// recordOthers adds samples that no exporter of this scene serves: those of other programs, and an extension by protect.
// TestEveryPanelShowsData has a real extension.
func (out *outage) recordOthers() {
	target{"stateful", "sidecar", "edge"}.record(&out.samples, "up 1\ngo_goroutines 9\nprocess_resident_memory_bytes 9\nprocess_cpu_seconds_total 9\n")
	target{"node", "node", ""}.record(&out.samples, "up 0\n")
	target{"protect", "protect", "main"}.record(&out.samples, fmt.Sprintf(`kafka_retention_protect_extension_end_timestamp_seconds{topic="orders"} %d
kafka_retention_protect_extension_extra_bytes{topic="orders"} 3145728
kafka_retention_protect_original_retention_seconds{topic="orders"} 7200
`, out.began.Add(48*time.Hour).Unix()))
}
