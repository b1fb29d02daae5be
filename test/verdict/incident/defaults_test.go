package incident

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/outputs/stack"
)

// The exporter has only its brokers and a listen address, the rules are those of plain "rules", and no wait is shortened.
// The group loses one segment before the exporter is killed, and another after that.
func TestIncidentsWithDefaultsSurviveAKill(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	t.Parallel()
	const read, firstSegment, secondSegment = 10, 500, 300
	in := newIncident(t, kafkatest.Start(t, kafkatest.Options{}), programs{exporter: endtoend.Build(t)}, "default")
	l := in.createTopic("orders", 1)
	l.write(read, old())
	librdkafka := harness.StartProcessHost(t, harness.PythonCommand(t), in.kafka.Addresses(), filepath.Join(t.TempDir(), "python.log"))
	librdkafka.Start(harness.NewConsumer(billing, l.name, harness.Librdkafka, 5*time.Second).Resetting(harness.Earliest))
	l.awaitRead(billing)

	home := t.TempDir()
	m := in.monitorWithDefaults(home)
	m.awaitSeries(`kafka_retention_group_time_to_loss_seconds{partition=""} == Inf`)
	librdkafka.Stop(billing)
	in.awaitEmpty(billing)
	deletion := time.Now().Add(3*time.Minute + 30*time.Second)
	l.write(firstSegment, deletion.Add(-retention))
	l.writeBacklog(secondSegment, deletion.Add(2*time.Minute))

	page := m.await(pager, "the first page", anything)
	if start := l.logStart(); start > read {
		t.Errorf("the log start was %d when the page came", start)
	}
	t.Logf("the page came %v before the loss", deletion.Sub(page.At).Round(time.Second))
	page.wantSaying(t, billing+" has stopped, and will lose records of "+l.name, "It has no members")

	const lossPages = `ALERTS{alertname="KafkaRetentionRecordsLost", severity="critical", alertstate="firing"}`
	m.awaitSeries(lossPages)
	before := m.onlyLoss()
	if before.Deleted != (offsetRange{read, read + firstSegment}) {
		t.Fatalf("the loss before the kill is %+v, want the first segment", before)
	}
	m.exporter.Kill()
	m.exporter = in.startWithDefaults(m.address, home)

	// Only the new process can report the second segment. So this shows that it, and not the rules' hold, keeps the page open.
	m.awaitSeries(fmt.Sprintf(`kafka_retention:alert:min{alert="RecordsLost", severity="critical", message=~"(?s).* deleted %d offsets.*"}`,
		firstSegment+secondSegment))
	m.await(pager, "a page about the loss", saying("Kafka has deleted"))
	want := before
	want.Deleted.To += secondSegment
	if after := m.onlyLoss(); after != want {
		t.Errorf("the loss after the kill is %+v, want %+v", after, want)
	}
	for _, query := range []string{lossPages, fmt.Sprint("kafka_retention_group_lost_records_total == ", firstSegment+secondSegment)} {
		if len(m.query(query)) != 1 {
			t.Errorf("want one series of %s", query)
		}
	}
	if slices.ContainsFunc(m.sent(pager), resolved) {
		t.Error("the page was resolved")
	}
	m.wantOneIncident()
	_, port, _ := net.SplitHostPort(m.address)
	if _, err := os.Stat(filepath.Join(home, ".local/state/kafka-retention-exporter/state-"+port)); err != nil {
		t.Error(err)
	}
}

// monitorWithDefaults starts the exporter, and a Prometheus with the rules that it prints and the intervals of the example.
func (in *incident) monitorWithDefaults(home string) *monitor {
	rules, err := exec.CommandContext(in.t.Context(), in.programs.exporter, "rules").Output()
	harness.Must(in.t, err)
	m, alertmanager := startAlertmanager(in.t, defaultTiming)
	m.address = freeAddress(in.t)
	m.exporter = in.startWithDefaults(m.address, home)
	m.prometheus = stack.StartEvery(in.t, defaultTiming.interval, m.address, rules, alertmanager)
	return m
}

// startWithDefaults runs the exporter in a new working directory, with HOME as its only environment variable.
func (in *incident) startWithDefaults(address, home string) *endtoend.Program {
	launcher := filepath.Join(in.t.TempDir(), "exporter")
	script := fmt.Sprintf("#!/bin/sh\ncd %q && exec env -i HOME=%q %q \"$@\"\n", in.t.TempDir(), home, in.programs.exporter)
	harness.Must(in.t, os.WriteFile(launcher, []byte(script), 0o700))
	return endtoend.RunAt(in.t, launcher, address, in.kafka.Addresses(), nil)
}

// lossRecord has the fields of /api/v1/losses that an exporter without its state file could not find again.
type lossRecord struct {
	ID       int64
	Group    string `json:"consumergroup"`
	At       instant
	Deleted  offsetRange
	Backfill struct {
		FromTime instant `json:"from_time"`
	}
}

type offsetRange struct{ From, To int64 }

type instant struct{ Time string }

func (m *monitor) onlyLoss() lossRecord {
	m.t.Helper()
	body, _ := m.exporter.Get("/api/v1/losses")
	var answer struct{ Losses []lossRecord }
	if err := json.Unmarshal(body, &answer); err != nil || len(answer.Losses) != 1 {
		m.t.Fatalf("want one loss record in %s: %v", body, err)
	}
	return answer.Losses[0]
}
