package slow

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/positions"
)

// pollStaleAfter is for how long kafka_retention_up must be 0, without a newer last poll, until KafkaRetentionPollStale fires.
// The tests of the rules show that for each release.
const pollStaleAfter = 11 * time.Minute

// downtime follows since when the exporter has been down without a break.
type downtime struct {
	since    time.Duration // It is 0 while the exporter is up.
	lastPoll float64
}

func (d *downtime) note(w *world) {
	page := w.scrape()
	lastPoll, _ := page.value("last_poll_timestamp_seconds")
	switch {
	case page.isUp() || lastPoll != d.lastPoll:
		d.since = 0
	case d.since == 0:
		d.since = time.Since(w.began)
	}
	d.lastPoll = lastPoll
}

func TestFaultOnAllBrokersPagesBeforeTheLoss(t *testing.T) {
	for name, f := range faults {
		for _, isFromStart := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", from the start: ", isFromStart), func(t *testing.T) {
				t.Parallel()
				inWorld(t, 3, func(w *world) { w.wantPageDespite(f, isFromStart) })
			})
		}
	}
}

// wantPageDespite stops a group whose loss is half an hour away, when all brokers get a fault.
func (w *world) wantPageDespite(f fault, isFromStart bool) {
	const topic, begins = "half-an-hour", 5 * time.Minute
	w.addTopic(topic, 0, map[string]string{"retention.ms": "1800000", "segment.ms": "60000"})
	billing := w.addConsumer("billing", topic, 1)
	w.config.Cluster.Brokers = []string{bootstrap}
	if !isFromStart {
		w.startExporter()
	}
	w.runUntil(begins)
	billing.perStep = 0
	w.setFault(f, 0, 1, 2)
	if isFromStart {
		w.startExporter()
	}
	var down downtime
	for billing.lostAt == 0 {
		w.runUntil(time.Since(w.began) + step)
		down.note(w)
	}

	exporterPages := down.since != 0 && down.since+pollStaleAfter+leastLead <= billing.lostAt
	switch {
	case !exporterPages && !billing.pagedInTime():
		w.t.Errorf("the loss is at %v, the page from %v on, and the exporter down from %v on:\n%s", billing.lostAt, billing.pagedAt, down.since, w.log.String())
	case f.forgets && down.since != 0:
		w.t.Error("new connections work, but the exporter stays down")
	case exporterPages && !strings.Contains(w.log.String(), "cause="+f.cause):
		w.t.Errorf("the log lacks the cause %s:\n%s", f.cause, w.log.String())
	}
}

func TestRollingRestartIsShorterThanThePage(t *testing.T) {
	inWorld(t, 3, func(w *world) {
		w.addConsumer("billing", byTime, 1)
		w.startExporter()
		var down downtime
		w.onStep = func() {
			if down.note(w); down.since != 0 && time.Since(w.began)-down.since > pollStaleAfter/2 {
				t.Fatalf("the exporter has been down since %v", down.since)
			}
		}
		for broker := range 3 {
			w.runUntil(time.Since(w.began) + time.Minute)
			w.setFault(faults["refused"], broker)
			w.runUntil(time.Since(w.began) + 3*time.Minute)
			w.setFault(fault{})
		}
		if w.runUntil(time.Since(w.began) + time.Minute); !w.scrape().isUp() {
			t.Error("it stays down")
		}
	})
}

func TestFreshOffsetsFileDoesNotHideUnreadableGroups(t *testing.T) {
	for _, hasGroup := range []bool{true, false} {
		inWorld(t, 1, func(w *world) {
			if hasGroup {
				w.addConsumer("billing", byTime, 0)
				w.setFault(faults["unavailable coordinator"], 0)
			}
			w.runUntil(time.Minute)
			file := filepath.Join(t.TempDir(), "offsets.json")
			w.must(os.WriteFile(file, []byte(`{"positions": [{"topic": "`+byTime+`", "partition": 0, "offset": 5}]}`), 0o600))
			w.must(os.Chtimes(file, time.Now(), time.Now()))
			w.config.Cluster.Positions = []positions.Source{{Name: "job", File: file, MaxAge: positions.DefaultMaxAge}}
			w.startExporter()
			w.runUntil(3 * time.Minute)
			page := w.scrape()
			if !page.has("group_lag_records", `consumergroup="job"`) || page.isUp() == hasGroup {
				t.Errorf("with a consumer group: %t, up is %t:\n%s", hasGroup, page.isUp(), w.log.String())
			}
		})
	}
}

func TestShardIsUpOnlyWithAnAssignment(t *testing.T) {
	for _, joins := range []bool{true, false} {
		inWorld(t, 1, func(w *world) {
			w.must(w.cluster.CreateTopic(w.t.Context(), "__consumer_offsets", 4, nil))
			w.config.Cluster.DivisionGroup = "exporters"
			if !joins {
				w.setDelay(only(kmsg.JoinGroup, never))
			}
			w.startExporter()
			if w.runUntil(3 * time.Minute); w.scrape().isUp() != joins {
				t.Errorf("want up to be %t:\n%s", joins, w.log.String())
			}
		})
	}
}

func TestSidecarThatLeadsNothingIsUp(t *testing.T) {
	inWorld(t, 3, func(w *world) {
		w.addConsumer("billing", byTime, 1)
		dir := t.TempDir()
		w.must(os.WriteFile(filepath.Join(dir, "meta.properties"), []byte("version=1\nnode.id=2\ncluster.id=kfake\n"), 0o600))
		w.config.Cluster.LogDirs = []string{dir}
		w.startExporter()
		w.runUntil(pollStaleAfter)
		page := w.scrape()
		sidecarUp, _ := page.value("sidecar_up", `broker="2"`)
		if !page.isUp() || sidecarUp != 1 || page.has("group_lag_records") {
			t.Errorf("want the sidecar to be up, and to watch no partition:\n%s", w.log.String())
		}
	})
}
