package incident

import (
	"fmt"
	"maps"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/outputs/stack"
)

// offsetsRetention is that of the second broker. An expiry pages within 30 s.
const offsetsRetention = 3 * time.Minute

func TestIncidents(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	t.Parallel()
	p := programs{exporter: endtoend.Build(t), tools: kafkatest.Tools(t)}
	expiring := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{
		"offsets.retention.minutes": fmt.Sprint(offsetsRetention.Minutes()), "offsets.retention.check.interval.ms": "1000",
	}})
	kafka := kafkatest.Start(t, kafkatest.Options{})
	harness.Scenarios{
		"a service stops":         func(t *testing.T) { serviceStops(newIncident(t, kafka, p, "service")) },
		"forty groups lag":        func(t *testing.T) { fortyGroupsLag(newIncident(t, kafka, p, "forty")) },
		"a group is reset":        func(t *testing.T) { groupIsReset(newIncident(t, kafka, p, "reset")) },
		"a transaction is open":   func(t *testing.T) { transactionIsOpen(newIncident(t, kafka, p, "blocked")) },
		"offsets expire":          func(t *testing.T) { offsetsExpire(newIncident(t, expiring, p, "expiry")) },
		"a raise follows a loss":  func(t *testing.T) { raiseFollowsLoss(newIncident(t, expiring, p, "raised")) },
		"whatif after an expiry":  func(t *testing.T) { expiredReaderCounts(newIncident(t, expiring, p, "dormant"), p) },
		"whatif for a slow group": func(t *testing.T) { slowReaderCounts(newIncident(t, kafka, p, "sluggish"), p) },
		"a partition is added":    func(t *testing.T) { partitionIsAdded(newIncident(t, kafka, p, "added")) },
		"an offset is foreign":    func(t *testing.T) { offsetIsBeyondTheEnd(newIncident(t, kafka, p, "foreign")) },
		"a marker is deleted":     func(t *testing.T) { wakesAfterItsMarker(newIncident(t, kafka, p, "marker")) },
		"a topic is left":         func(t *testing.T) { topicIsLeft(newIncident(t, expiring, p, "left")) },
	}.Run(t)
}

// old is the timestamp of records that must precede a backlog, and that retention keeps until they are read.
func old() time.Time { return time.Now().Add(3*time.Minute - retention) }

// readAndStop starts a monitor that sees a group read its topics, and stops the group.
func (in *incident) readAndStop(group string, topics ...topic) *monitor {
	c := in.consume(group, earliest(), topics...)
	for _, l := range topics {
		l.awaitRead(group)
	}
	m := in.monitor()
	c.stop()
	return m
}

// Two of the four topics reach the page threshold at once, and two a little later.
func serviceStops(in *incident) {
	t, group := in.t, "service"
	var topics []topic
	for _, name := range []string{"orders", "payments", "refunds", "shipments"} {
		l := in.createTopic(name, 2)
		l.write(10, old())
		topics = append(topics, l)
	}
	m := in.readAndStop(group, topics...)
	for i, seconds := range []time.Duration{280, 290, 310, 315} {
		topics[i].writeBacklog(500, time.Now().Add(seconds*time.Second))
	}

	page := m.await(pager, "a page about several topics", saying("This concerns"))
	page.wantSaying(t, group+" has stopped, and will lose records of ", " topics, on the first in 4m", "The earliest deadline is on service-orders",
		"Deadline: ", "has no members", "/group?name="+group)
	m.awaitSeries(`kafka_retention_verdict_alert{severity="critical", message=~"(?s).*This concerns 4 topics.*"}`)
	if commands := page.commands(); len(commands) != 1 {
		t.Fatalf("the page has the commands %q, want only recover", commands)
	}
	in.obeyUntilStart(page)
	raised := time.Now()
	m.await(pager, "the page is resolved", resolved)
	harness.SleepUntil(raised.Add(settled))

	if active := m.query(`ALERTS{alert!="Raised"} or kafka_retention_verdict_alert{alert!="Raised"}`); len(active) > 0 {
		t.Errorf("after the commands there are still %v", active)
	}
	if notices := m.query(`ALERTS{alert="Raised", severity="info", reason="unsafe"}`); len(notices) != len(topics) {
		t.Errorf("the notices of a raise are %v, want one for each topic", notices)
	}
	if pages := m.sent(pager); !resolved(pages[len(pages)-1]) {
		t.Error("the last page is not resolved")
	}
	if messages := m.sent(chat); len(messages) > 0 {
		t.Errorf("%d chat messages beside the page", len(messages))
	}
	m.wantOneIncident()
}

func fortyGroupsLag(in *incident) {
	const groups = 40
	l := in.createTopic("events", 1)
	l.write(10, old())
	var consumers []*consumer
	for i := range groups {
		consumers = append(consumers, in.consume(fmt.Sprintf("forty-%02d", i), earliest(), l))
	}
	for i := range groups {
		l.awaitRead(fmt.Sprintf("forty-%02d", i))
	}
	m := in.monitor()
	for _, c := range consumers {
		c.stop()
	}
	l.writeBacklog(500, time.Now().Add(12*time.Minute))

	message := m.await(chat, "a chat message", anything)
	alerts := m.await(chat+asWebhook, "the alerts of that message", anything).Alerts.Firing()
	warned := map[string]bool{}
	for _, a := range alerts {
		if a.Labels["severity"] == "warning" {
			warned[a.Labels["consumergroup"]] = true
		}
	}
	if len(warned) != groups {
		in.t.Errorf("the message warns of %d groups, want %d", len(warned), groups)
	}
	message.wantSaying(in.t, "forty-00 has stopped", fmt.Sprintf("%d consumer groups have alerts", groups), fmt.Sprintf("Groups not shown: %d.", groups-20))
	harness.SleepUntil(message.At.Add(settled))
	if messages, pages := len(m.sent(chat)), len(m.sent(pager)); messages != 1 || pages != 0 {
		in.t.Errorf("%d chat messages and %d pages, want one message", messages, pages)
	}
}

// The start of a stopped group's backlog is deleted. The group then starts at the log end.
func groupIsReset(in *incident) {
	t, group := in.t, "reset"
	l := in.createTopic("orders", 2)
	l.write(10, old())
	m := in.readAndStop(group, l)
	l.write(100, old())
	readable, readableUntil := l.ends(), time.Now().Add(20*time.Minute)
	l.writeBacklog(2000, readableUntil)
	for p, offset := range readable {
		in.kafka.Must(in.kafka.DeleteRecords(t.Context(), l.name, p, offset))
	}
	m.await(pager, "a page about the loss", saying("has deleted 200 offsets"))
	harness.Await(t, "the exporter has dated the backlog", func() bool {
		return len(m.query(fmt.Sprint("kafka_retention_verdict_deadline_timestamp_seconds < ", readableUntil.Unix()+10))) > 0
	})

	c := in.consume(group, latest(), l)
	page := wantSkipped(t, m, readable, c.awaitRecords(l), readableUntil)
	page.wantSaying(t, "has deleted 200 offsets", "--rewind")
	if strings.Contains(page.Text, "has no members") {
		t.Errorf("the page also describes the group as it was before the reset:\n%s", page.Text)
	}

	c.stop()
	in.obeyUntilStart(page)
	l.wantResumesAt(group, readable)
	l.awaitRead(group)
	m.wantOneIncident()
}

// wantSkipped checks that a page gives the records between two sets of offsets, and their deadline. The exporter cannot
// tell which records the group read between its reset and its first commit.
func wantSkipped(t *testing.T, m *monitor, from, to offsets, readableUntil time.Time) notification {
	t.Helper()
	var skipped int64
	for p := range from {
		skipped += to[p] - from[p]
	}
	// The group may commit one partition before the other, and a page in between counts only that one.
	var reported int64
	page := m.await(pager, fmt.Sprintf("a page about %d skipped records", skipped), func(n notification) bool {
		if !saying("jumped past")(n) {
			return false
		}
		var err error
		reported, err = strconv.ParseInt(strings.ReplaceAll(n.find(t, `past about ([\d,]+) records`), ",", ""), 10, 64)
		harness.Must(t, err)
		return reported >= skipped*97/100 // The page rounds the count to two digits.
	})
	if reported > skipped*103/100 {
		t.Errorf("the page reports %d skipped records, and the consumer missed %d", reported, skipped)
	}
	if late := page.deadline(t).Sub(readableUntil); late < -time.Minute-5*time.Second || late > 5*time.Second {
		t.Errorf("the page's deadline is %v after the deletion", late)
	}
	return page
}

func transactionIsOpen(in *incident) {
	t, group := in.t, "blocked"
	l, written := in.createTopic("orders", 1), time.Now().Add(290*time.Second-retention)
	l.write(10, written)
	in.consume(group, earliest(), l)
	l.awaitRead(group)
	m := in.monitor()
	for range 6 { // shows how often it commits
		l.write(10, written)
		time.Sleep(time.Second)
	}

	producer := in.kafka.Client(kgo.TransactionalID(group), kgo.TransactionTimeout(10*time.Minute))
	harness.Must(t, producer.BeginTransaction())
	harness.Must(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: l.name, Timestamp: written}).FirstErr())
	l.writeBacklog(500, written.Add(retention))
	m.await(pager, "the first page", anything).wantSaying(t, group+" is blocked", "An open transaction holds it")

	harness.Must(t, producer.EndTransaction(t.Context(), kgo.TryAbort))
	m.await(pager, "the page is resolved", resolved)
	m.wantOneIncident()
}

func offsetsExpire(in *incident) {
	t, group := in.t, "expiry"
	l := in.createTopic("orders", 3)
	l.write(10, time.Now().Add(-time.Minute))
	m := in.readAndStop(group, l)
	stoppedAt, readableUntil := l.committed(group), time.Now().Add(retention)
	l.writeBacklog(2000, readableUntil)

	page := m.await(pager, "a page about the expiry", anything)
	if !maps.Equal(l.committed(group), stoppedAt) {
		t.Error("the page came after the expiry")
	}
	page.wantSaying(t, "will lose its offsets on "+l.name, "It has no members", "Kafka will forget its offsets, whatever the retention")
	harness.Await(t, "the exporter reports the expiry", func() bool {
		return len(m.query(`kafka_retention_verdict_severity{risk="offsets_expired"} == 3`)) > 0
	})

	c := in.consume(group, latest(), l)
	page = wantSkipped(t, m, stoppedAt, c.awaitRecords(l), readableUntil)
	page.wantSaying(t, "After its offsets expired")
	l.awaitRead(group)
	c.stop()
	if recorded := m.query(`sum(kafka_retention_group_skipped_records_total) >= 6000`); len(recorded) == 0 {
		t.Error("the skipped records are not counted")
	}

	if output, exit := in.shell().Run(t, harness.RecoverCommand(t, page.Text)); exit != 1 {
		t.Errorf("the dry run has exit code %d:\n%s", exit, output)
	}
	if got := l.committed(group); !maps.Equal(got, l.ends()) {
		t.Errorf("the dry run moved the group to %v", got)
	}
	in.obeyUntilStart(page)
	l.wantResumesAt(group, stoppedAt)
	m.wantOneIncident()
}

// A stopped group is below the log start. After the first step of its plan, the raise, its offsets expire before the next
// deletion. The page must still say not to start it before recover has run.
func raiseFollowsLoss(in *incident) {
	t, group := in.t, "raised"
	l := in.createTopic("orders", 2)
	l.write(10, old())
	m := in.readAndStop(group, l)
	l.write(100, old())
	readable := l.ends()
	l.writeBacklog(2000, time.Now().Add(offsetsRetention-time.Minute))
	for p, offset := range readable {
		in.kafka.Must(in.kafka.DeleteRecords(t.Context(), l.name, p, offset))
	}
	m.await(pager, "a page for the loss", saying("has deleted 200 offsets")).wantSaying(t, harness.DoNotStart, harness.Recover)

	// The raise joins the plan once a lookup has dated the new log start, which may be a poll after the page was sent.
	harness.Await(t, "the plan has a raise", func() bool { return len(harness.Plan(t, m.exporter, group).Raises) > 0 })
	in.run(raiseOnStatusPage(t, m.exporter, group, l.name))

	next := m.awaitLossMessage("the page is about the expiry", `message=~"(?s).*will forget its offsets.*", message!~"(?s).*longer retention.*"`)
	next.wantSaying(t, harness.DoNotStart, harness.Recover)
	in.obeyUntilStart(next)
	l.wantResumesAt(group, readable)
	m.wantOneIncident()
}

// awaitLossMessage returns the present message of the page for a loss, once it satisfies some label matchers.
func (m *monitor) awaitLossMessage(what, matchers string) notification {
	var alerts []stack.Series
	harness.Await(m.t, what, func() bool {
		alerts = m.query(`kafka_retention_verdict_alert{alert="RecordsLost", ` + matchers + `}`)
		return len(alerts) > 0
	})
	return notification{Text: alerts[0].Labels["message"]}
}

// The offsets on a topic that a group has left expire although the group has members.
func topicIsLeft(in *incident) {
	t, group := in.t, "left behind"
	kept, left := in.createTopic("kept", 1), in.createTopic("orders", 2)
	m := in.monitor("--metrics.detail=full") // It has the committed offsets.
	both := in.consume(group, earliest(), kept, left)
	for _, l := range []topic{kept, left} {
		l.write(10, time.Now())
		l.awaitRead(group)
	}
	harness.Await(t, "the exporter has seen the commits", func() bool { return len(m.query(`count(kafka_retention_group_committed_offset == 10) == 3`)) > 0 })
	both.stop()
	in.consume(group, earliest(), kept)
	left.write(100, time.Now())

	m.awaitSeries(`kafka_retention_verdict_alert{message=~"(?s).*will forget its offsets.*"}`)
}
