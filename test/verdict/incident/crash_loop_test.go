package incident

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// One service of a group crashes in a loop beside a healthy one. Each of its runs is shorter than the wait of a page, and each
// absence longer than the hold.
func TestIncidentsOfACrashLoop(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	t.Parallel()
	const group, crashes, absence = "looping", 3, 30 * time.Second
	in := newIncident(t, kafkatest.Start(t, kafkatest.Options{}), programs{exporter: endtoend.Build(t)}, group)
	events, sessions := in.createTopic("events", 1), in.createTopic("sessions", 1)
	events.write(10, time.Now())
	sessions.write(10, old())
	in.consume(group, earliest(), events)
	events.awaitRead(group)
	m := in.readAndStop(group, sessions)
	sessions.writeBacklog(500, time.Now().Add(290*time.Second))
	time.Sleep(absence / 3)

	for range crashes {
		in.joinAndCrash(group, sessions)
		events.write(10, time.Now())
		time.Sleep(absence)
	}

	pages := m.sent(pager)
	if len(pages) != 1 || resolved(pages[0]) {
		t.Fatalf("the pager has %d notifications, want one page that is still open", len(pages))
	}
	pages[0].wantSaying(t, "will lose records of "+sessions.name)
	if firing := m.query(`ALERTS{alertstate="firing", severity="critical"}`); len(firing) != 1 {
		t.Errorf("the firing pages are %v, want one", firing)
	}
	events.awaitRead(group)
}

// joinAndCrash runs a second member of a group for a few polls. It commits nothing.
func (in *incident) joinAndCrash(group string, l topic) {
	client := in.kafka.Client(kgo.ConsumerGroup(group), kgo.ConsumeTopics(l.name), kgo.DisableAutoCommit())
	defer client.Close()
	harness.Must(in.t, client.PollFetches(in.t.Context()).Err())
	time.Sleep(3 * time.Second)
}
