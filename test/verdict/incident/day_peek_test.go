package incident

import (
	"fmt"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// visitor is the group of a person who looks at a few records. Its name is none that Kafka's tools generate.
const visitor = "my-test"

// These times count from the start of the broker.
const (
	// The oldest segment is due long after the peeks, and the retention check at 15.5 minutes deletes it.
	oldestSegmentDue = 13 * time.Minute
	peekSceneEnds    = 34 * time.Minute // The longest of the other scenes still runs then.
)

// someonePeeks lets Kafka's console consumer read a few of a topic's oldest records, in two new groups. Retention then
// deletes the records that follow. Only billing pages, which the overrides of the first day mark as required.
func someonePeeks(t *testing.T, p programs) {
	const (
		kept       = 6 * time.Hour // This gives a page threshold of an hour.
		segment    = 30 * time.Minute
		lostText   = "Kafka has deleted"
		noPageText = "does not page"
	)
	time.Sleep(4 * time.Minute) // The other scenes must fill their brokers in time.
	d := &firstDay{t: t, incident: newIncident(t, kafkatest.Start(t, kafkaDefaults()), p, "")}
	started := time.Now()
	due := started.Add(oldestSegmentDue)
	orders := d.createSteady("orders", kept, segment, time.Second, due.Add(-kept-segment))
	orders.join("healthy", latest(), 0)
	d.monitor = d.followFirstDay(firstDayFlags(t))
	defer d.wantTrueResolutions(endings{})
	// A group that the first poll finds is no visitor.
	d.exporter.Await(t, "two polls", 2*time.Minute, func(page endtoend.Page) bool { return page["polls_total"] >= 2 })

	orders.peek(visitor)
	orders.peek(billing)
	peeked := time.Now()
	if orders.logStart() > 0 {
		t.Fatal("records were deleted before the peeks had ended, and a group with a member pages for that")
	}
	d.expect(paymentsPager, peeked, 6*time.Minute, billing, "will lose records of orders", "It has no members")

	harness.SleepUntil(due)
	unread := max(orders.committed(visitor)[0], orders.committed(billing)[0])
	harness.Await(t, "retention deletes unread records", func() bool { return orders.logStart() > unread })
	lost := time.Now()
	d.expect(paymentsPager, lost, 4*time.Minute, billing, lostText)
	d.expect(chat, peeked, 15*time.Minute, visitor, noPageText)
	d.expect(chat, lost, 13*time.Minute, visitor, lostText, noPageText)

	harness.SleepUntil(started.Add(peekSceneEnds))
	for _, n := range d.sent(pager) {
		t.Errorf("the pager got:\n%s\n%s", n.Title, n.Text)
	}
	// The rules may hold a page back, so the verdicts are checked too.
	for group, want := range map[string]bool{visitor: false, billing: true} {
		critical := d.query(fmt.Sprintf(`count_over_time(kafka_retention_verdict_alert{consumergroup=%q, severity="critical"}[1h])`, group))
		if got := len(critical) > 0; got != want {
			t.Errorf("%s had a critical verdict: %t, want %t: %v", group, got, want, critical)
		}
	}
}

// peek reads the first ten records with Kafka's console consumer, which commits its offset and leaves the group.
func (l topic) peek(group string) {
	l.in.run(fmt.Sprintf(`kafka-console-consumer.sh --bootstrap-server "$BOOTSTRAP" --topic %s --group %s --from-beginning --max-messages 10`,
		l.name, group))
	if len(l.committed(group)) == 0 {
		l.in.t.Fatalf("the console consumer has committed no offset for %s", group)
	}
}

// logStart returns the log start offset of partition 0.
func (l topic) logStart() int64 {
	starts, err := l.in.kafka.Admin().ListStartOffsets(l.in.t.Context(), l.name)
	l.in.kafka.Must(err)
	return starts[l.name][0].Offset
}
