package incident

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	loginOption     = "--command-config admin.properties"
	plainLogin      = "org.apache.kafka.common.security.plain.PlainLoginModule required"
	adminProperties = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n" +
		"sasl.jaas.config=" + plainLogin + ` username="admin" password="admin-secret";` + "\n"
)

// An operator obeys only what the pager got, on a cluster that requires SASL. Some of the pages are out of date by then.
func TestIncidentsWithLogin(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	p := programs{exporter: endtoend.Build(t), tools: kafkatest.Tools(t)}
	listener := freeAddress(t)
	kafka := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{
		"listeners+":                                "SASL://" + listener,
		"advertised.listeners+":                     "SASL://" + listener,
		"listener.security.protocol.map+":           "SASL:SASL_PLAINTEXT",
		"sasl.enabled.mechanisms":                   "PLAIN",
		"listener.name.sasl.plain.sasl.jaas.config": plainLogin + ` user_admin="admin-secret";`,
		"offsets.retention.minutes":                 fmt.Sprint(offsetsRetention.Minutes()),
		"offsets.retention.check.interval.ms":       "1000",
	}})
	withLogin := func(prefix string, scenario func(*incident)) func(*testing.T) {
		return func(t *testing.T) {
			in := newIncident(t, kafka, p, prefix)
			file := filepath.Join(in.workDir, "admin.properties")
			harness.Must(t, os.WriteFile(file, []byte(adminProperties), 0o600))
			in.bootstrap, in.loginFlags = listener, []string{"--command-config=" + file}
			scenario(in)
		}
	}
	harness.Scenarios{
		"one offset is below the log start": withLogin("below", oneOffsetIsBelowLogStart),
		"a group resets itself":             withLogin("running", groupResetsItself),
		"offsets expire under a page":       withLogin("expired", offsetsExpireUnderPage),
	}.Run(t)
}

// wantResumesAt starts a consumer with auto.offset.reset=latest, and checks its first records.
func (l topic) wantResumesAt(group string, want offsets) {
	l.in.t.Helper()
	if got := l.in.consume(group, latest(), l).awaitRecords(l); !maps.Equal(got, want) {
		l.in.t.Errorf("%s reads from %v, want %v", group, got, want)
	}
}

// A stopped group gets a raise. Then the start of its backlog is deleted on one of two partitions.
func oneOffsetIsBelowLogStart(in *incident) {
	t, group := in.t, in.prefix
	l := in.createTopic("orders", 2)
	l.write(10, old())
	m := in.readAndStop(group, l)
	l.writeBacklog(500, time.Now().Add(offsetsRetention-time.Minute))

	m.await(pager, "a page that offers a raise", saying("with a longer retention")).wantSaying(t, loginOption)
	in.run(raiseOnStatusPage(t, m.exporter, group, l.name))
	harness.Await(t, "the exporter sees the raised retention", func() bool {
		return len(m.query(fmt.Sprint("kafka_retention_topic_retention_seconds > ", retention.Seconds()))) > 0
	})

	in.kafka.Must(in.kafka.DeleteRecords(t.Context(), l.name, 0, 110))
	page := m.await(pager, "a page for the loss", saying("has deleted 100 offsets"))
	page.wantSaying(t, group+" has lost records of "+l.name)
	page.wantSaying(t, harness.DoNotStart)
	m.wantLoginOnlyForPeople(group)
	in.obeyUntilStart(page)
	l.wantResumesAt(group, offsets{0: 110, 1: 10})
	m.wantOneIncident()
}

// wantLoginOnlyForPeople checks that the commands log in on the group's page, and do not in JSON.
func (m *monitor) wantLoginOnlyForPeople(group string) {
	m.t.Helper()
	if page, _ := m.exporter.Get("/group?name=" + group); !strings.Contains(string(page), loginOption) {
		m.t.Errorf("no %q on the group's page:\n%s", loginOption, page)
	}
	body, _ := m.exporter.Get("/api/v1/forecasts")
	var answer struct{ Verdicts []struct{ Command string } }
	harness.Must(m.t, json.Unmarshal(body, &answer))
	if len(answer.Verdicts) != 1 || !strings.Contains(answer.Verdicts[0].Command, harness.Recover) || strings.Contains(string(body), "--command-config") {
		m.t.Errorf("want one verdict, whose command is recover without a login, in:\n%s", body)
	}
}

// A group with a member is below the log start. It moves there by itself and reads on, and only then the page is obeyed.
func groupResetsItself(in *incident) {
	t, group := in.t, in.prefix
	l := in.createTopic("orders", 1)
	l.write(10, time.Now().Add(-time.Minute))
	m := in.readAndStop(group, l)
	leave := l.join(group, earliest(), -1)
	l.write(500, time.Now())
	harness.Await(t, "the exporter sees the backlog, and so the member", func() bool { return len(m.query("kafka_retention_group_lag_records >= 500")) > 0 })
	in.kafka.Must(in.kafka.DeleteRecords(t.Context(), l.name, 0, 110))
	page := m.await(pager, "a page for the loss", saying("has deleted 100 offsets"))
	page.wantSaying(t, harness.DoNotStart)

	leave()
	c := in.consume(group, earliest(), l)
	if got := c.awaitRecords(l); got[0] != 110 {
		t.Fatalf("the group has reset itself to %v, want the log start", got)
	}
	l.awaitRead(group)
	c.stop()
	firstUnread := l.ends()
	l.write(100, time.Now())

	// The group has read its backlog between two polls, which can look like a skip. recover may then offer a rewind, but makes none.
	output, exit := in.shell().Run(t, harness.Executing(harness.RecoverCommand(t, page.Text)))
	saysStart := exit == 0 && harness.SaysStart(output)
	offersRewind := exit == 1 && strings.Contains(output, "again with --rewind") && harness.SaysStart(output)
	if !saysStart && !offersRewind {
		t.Errorf("recover has exit code %d, and does not say to start the consumers:\n%s", exit, output)
	}
	l.wantResumesAt(group, firstUnread)
	m.wantOneIncident()
}

// stopUntilExpiryPages stops a group at offset 10 of two partitions, and returns the page that precedes the expiry.
func (in *incident) stopUntilExpiryPages(group string) (topic, *monitor, notification) {
	l := in.createTopic("orders", 2)
	l.write(10, time.Now().Add(-time.Minute))
	m := in.readAndStop(group, l)
	l.write(300, time.Now())
	page := m.await(pager, "a page before the expiry", anything)
	page.wantSaying(in.t, group+" has stopped, and will lose its offsets on "+l.name, "Start its consumers before the deadline")
	return l, m, page
}

// Nobody acts on the first page, whose advice to start the group would skip its backlog after the expiry.
func offsetsExpireUnderPage(in *incident) {
	const groupInterval = tenMinutes * 90 / 600
	t, group := in.t, in.prefix
	l, m, _ := in.stopUntilExpiryPages(group)
	m.await(pager, "a page after the expiry", saying("offsets have expired"))
	harness.Await(t, "the first alert has ended", func() bool {
		return len(m.query(`ALERTS{alertname="KafkaRetentionLossPredicted", severity="critical", reason=""}`)) == 0
	})
	time.Sleep(2 * groupInterval) // Alertmanager would have sent that end by now.

	pages := m.sent(pager)
	if len(pages) != 2 || slices.ContainsFunc(pages, func(n notification) bool { return len(n.Alerts.Resolved()) > 0 }) {
		t.Errorf("the pager got %d notifications, want one before the expiry and one after it, and no resolved alert", len(pages))
	}
	last := pages[len(pages)-1]
	if len(last.Alerts) != 1 || last.Alerts[0].Labels["reason"] != "offsets_expired" {
		t.Errorf("the last page has the alerts %v, want only that with the reason offsets_expired", last.Alerts)
	}
	last.wantSaying(t, group+" has lost its offsets on "+l.name)
	last.wantSaying(t, harness.DoNotStart)
	in.obeyUntilStart(last)
	l.wantResumesAt(group, offsets{0: 10, 1: 10})
	m.wantOneIncident()
}
