package incident

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

const (
	topicsOfGroup  = 150
	topicsWithLoss = 50

	maxPages        = 8
	maxWebhookBytes = 16_000
)

// A group on 150 topics stops, pages, loses records topic by topic, is recovered and catches up, and its raises are
// rolled back. The exporter is restarted between two losses. No wait is shortened.
func TestFirstDayOfAGroupOnManyTopics(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	t.Parallel()
	kafka := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{"log.retention.ms": fmt.Sprint(retention.Milliseconds())}})
	in := newIncident(t, kafka, programs{exporter: endtoend.Build(t), tools: kafkatest.Tools(t)}, "many")
	topics := in.createManyTopics()
	configsBefore := topics.configs()

	beforeStop := in.consume(billing, earliest(), topics...)
	topics.awaitRead(billing)
	home := t.TempDir()
	m := in.monitorWithDefaults(home)
	m.awaitSeries(fmt.Sprint(`count(kafka_retention_group_time_to_loss_seconds{partition=""} == Inf) == `, topicsOfGroup))
	beforeStop.stop()
	in.awaitEmpty(billing)
	stoppedAt := time.Now()

	firstDeletion := stoppedAt.Add(5 * time.Minute)
	topics.writeBacklogs(firstDeletion)
	pagedAt := m.await(pager, "the first page", anything).At
	if pagedAt.After(firstDeletion) {
		t.Errorf("the first page came %v after the first deletion", pagedAt.Sub(firstDeletion))
	}

	m.awaitSeries(`count(kafka_retention_group_lost_records_total > 0) > 10`)
	m.exporter.Stop()
	m.exporter = in.startWithDefaults(m.address, home)
	m.awaitSeries(fmt.Sprint(`count(kafka_retention_group_lost_records_total > 0) == `, topicsWithLoss))
	lastLossAt := time.Now()

	in.obeyUntilStart(m.await(pager, "a page about the loss", saying("Kafka has deleted")))
	recoveredAt := time.Now()
	if raised := differing(configsBefore, topics.configs()); len(raised) != topicsOfGroup {
		t.Fatalf("recover raised %d topics, want all", len(raised))
	}
	afterStart := in.consume(billing, latest(), topics...)
	harness.Every(t, 2*time.Minute, topics.writeToEach)
	topics.awaitRead(billing)
	missed := func() int64 { return topics.recordsWritten() - beforeStop.count() - afterStart.count() }
	lost := m.awaitMissed(missed)
	total := "deleted " + human.Int(lost) + " offsets that the group had not read"
	m.awaitSeries(`kafka_retention:alert:min{alert="RecordsLost", severity="critical", message=~"(?s).* ` + total + `\\..*"}`)

	wait.Until(t, 35*time.Minute, "the page is resolved", func() bool { return slices.ContainsFunc(m.sent(pager), resolved) })
	resolvedAt := time.Now()
	m.wantFewSmallPages(lost)

	began := time.Now()
	output := in.run(`kafka-retention-exporter rollback ` + billing + ` --from=http://` + m.address + ` --kafka.brokers="$BOOTSTRAP" --execute`)
	took := time.Since(began)
	t.Logf("rollback took %v, and printed:\n%s", took.Round(time.Second), output)
	if took > time.Minute {
		t.Errorf("rollback took %v, want under a minute", took)
	}
	if left := differing(configsBefore, topics.configs()); len(left) > 0 {
		t.Errorf("after the rollback, these topics have other configs than before: %v", left)
	}

	harness.Must(t, topics.writeToEach(t.Context()))
	m.exporter.AwaitPolls(t, 2)
	if lostInTheEnd := m.awaitMissed(missed); lostInTheEnd != lost {
		t.Errorf("the consumer missed %d records before the rollback, and %d after it", lost, lostInTheEnd)
	}
	m.wantHistory(lost,
		event{history.Stopped, topicsOfGroup, stoppedAt},
		event{history.Paged, anyTopics, pagedAt},
		event{history.FirstLoss, anyTopics, firstDeletion},
		event{history.LastLoss, anyTopics, lastLossAt},
		event{history.Raised, topicsOfGroup, recoveredAt},
		event{history.MovedPastLoss, topicsWithLoss, recoveredAt},
		event{history.ReadAgain, topicsOfGroup, recoveredAt},
		event{history.AlertsEnded, anyTopics, resolvedAt},
		event{history.Restored, topicsOfGroup, began.Add(took)},
	)
}

// manyTopics have one partition each.
type manyTopics []topic

// createManyTopics creates topics with ten records each. Every other one takes its retention from the broker.
func (in *incident) createManyTopics() (topics manyTopics) {
	for i := range topicsOfGroup {
		l := topic{in, fmt.Sprintf("orders-%03d", i), 1}
		configs := map[string]string{"segment.ms": "5000"}
		if i%2 == 0 {
			configs["retention.ms"] = fmt.Sprint(retention.Milliseconds())
		}
		in.kafka.Must(in.kafka.CreateTopic(in.t.Context(), kafkatest.Topic{Name: l.name, Configs: configs}))
		topics = append(topics, l)
	}
	written := old()
	for _, l := range topics {
		l.write(10, written.Add(time.Minute))
	}
	return topics
}

// writeBacklogs makes retention delete unread records of topicsWithLoss topics, one after another, and leaves time to save the others.
func (topics manyTopics) writeBacklogs(firstDeletion time.Time) {
	for i, l := range topics {
		deletion := firstDeletion.Add(time.Duration(i) * 4 * time.Second)
		if i >= topicsWithLoss {
			deletion = deletion.Add(8 * time.Minute)
		}
		l.writeBacklog(20+i%7, deletion)
	}
}

func (topics manyTopics) writeToEach(ctx context.Context) error {
	for _, l := range topics {
		if _, err := l.in.kafka.Produce(ctx, l.name, 0, 50, time.Now()); err != nil {
			return err
		}
	}
	return nil
}

func (topics manyTopics) awaitRead(group string) {
	for _, l := range topics {
		l.awaitRead(group)
	}
}

func (topics manyTopics) names() (names []string) {
	for _, l := range topics {
		names = append(names, l.name)
	}
	return names
}

func (topics manyTopics) recordsWritten() (sum int64) {
	in := topics[0].in
	ends, err := in.kafka.Admin().ListEndOffsets(in.t.Context(), topics.names()...)
	in.kafka.Must(err)
	for _, partitions := range ends {
		sum += partitions[0].Offset
	}
	return sum
}

// configsByTopic has the value and the source of each config, by topic and by name.
type configsByTopic map[string]map[string]string

func (topics manyTopics) configs() configsByTopic {
	in := topics[0].in
	described, err := in.kafka.Admin().DescribeTopicConfigs(in.t.Context(), topics.names()...)
	in.kafka.Must(err)
	all := configsByTopic{}
	for _, d := range described {
		in.kafka.Must(d.Err)
		all[d.Name] = map[string]string{}
		for _, c := range d.Configs {
			all[d.Name][c.Key] = c.MaybeValue() + " from " + c.Source.String()
		}
	}
	return all
}

// differing returns the topics whose configs have changed.
func differing(before, after configsByTopic) (topics []string) {
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if !maps.Equal(before[name], after[name]) {
			topics = append(topics, name)
		}
	}
	return topics
}

// awaitMissed returns how many records the consumer has missed, once the exporter counts as many.
func (m *monitor) awaitMissed(missed func() int64) (count int64) {
	harness.Await(m.t, "the exporter counts what the consumer missed", func() bool {
		count = missed()
		return len(m.query(fmt.Sprint("sum(kafka_retention_group_lost_records_total) == ", count))) > 0
	})
	return count
}

// wantFewSmallPages checks the pages of an incident that has ended.
func (m *monitor) wantFewSmallPages(lost int64) {
	pages := m.sent(pager)
	largest := 0
	for _, n := range m.received.All() {
		largest = max(largest, len(n.Body))
	}
	m.t.Logf("the consumer missed %d records, the pager got %d notifications, and the largest request had %d bytes", lost, len(pages), largest)
	if len(pages) > maxPages {
		m.t.Errorf("the pager got %d notifications, want at most %d", len(pages), maxPages)
	}
	if largest > maxWebhookBytes {
		m.t.Errorf("a request of Alertmanager had %d bytes, want at most %d", largest, maxWebhookBytes)
	}
	if slices.IndexFunc(pages, resolved) != len(pages)-1 {
		m.t.Error("the page was resolved in the middle of the incident")
	}
	m.wantOneIncident()
}
