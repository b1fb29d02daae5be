package incident

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/wait"
)

// aShortTopicPagesInTime stops a consumer on a topic that keeps records for 20 minutes. Another one is only deployed.
func aShortTopicPagesInTime(t *testing.T, p programs) {
	const kept, segment, leastLead = 20 * time.Minute, 2 * time.Minute, 8 * time.Minute
	time.Sleep(2 * time.Minute) // The other scenes must fill their brokers in time.
	d := &firstDay{t: t, incident: newIncident(t, kafkatest.Start(t, kafkaDefaults()), p, "")}
	clicks := d.createSteady("clicks", kept, segment, time.Second, time.Now().Add(-kept))
	stop, beginDeploy := clicks.join(stopped, latest(), 0), clicks.join("deployed", latest(), 0)
	d.monitor = d.followFirstDay(firstDayFlags(t))
	defer d.wantTrueResolutions(endings{})

	time.Sleep(2 * time.Minute)
	stop()
	stoppedAt := time.Now()
	beginDeploy()
	time.Sleep(6 * time.Minute)
	clicks.join("deployed", latest(), 0)

	page := d.expect(pager, stoppedAt, kept, stopped, "lose records of clicks")
	unread := clicks.committed(stopped)[0]
	wait.Until(t, kept, "retention deletes unread records", func() bool { return clicks.logStart() > unread })
	lead := time.Since(page.At)
	t.Logf("the page came %.0f s before the loss", lead.Seconds())
	if lead < leastLead {
		t.Errorf("the page came %v before the loss, want at least %v", lead, leastLead)
	}
	if critical := d.query(`count_over_time(kafka_retention_verdict_alert{consumergroup="deployed", severity="critical"}[1h])`); len(critical) > 0 {
		t.Errorf("a deploy of six minutes had a critical verdict: %v", critical)
	}
}

// theProducerHasBegunToCompress starts the exporter on a log whose oldest segment has far fewer records than the mean size
// suggests. That segment is deleted hours before its estimate.
func theProducerHasBegunToCompress(t *testing.T, p programs) {
	const kept, dueIn, recordBytes = 6 * time.Hour, 10 * time.Minute, 10_000
	time.Sleep(10 * time.Minute) // The other scenes must fill their brokers in time.
	d := &firstDay{t: t, incident: newIncident(t, kafkatest.Start(t, kafkaDefaults()), p, "")}
	orders := topic{d.incident, "orders", 1}
	configs := map[string]string{"retention.ms": fmt.Sprint(kept.Milliseconds()), "segment.bytes": fmt.Sprint(1 << 20)}
	d.kafka.Must(d.kafka.CreateTopic(t.Context(), kafkatest.Topic{Name: orders.name, Configs: configs}))
	produce := func(codec kgo.CompressionCodec, from, until time.Time) {
		client, err := kgo.NewClient(kgo.SeedBrokers(d.kafka.Addresses()...), kgo.ProducerBatchCompression(codec))
		harness.Must(t, err)
		defer client.Close()
		for at := from; at.Before(until); at = at.Add(30 * time.Second) {
			record := &kgo.Record{Topic: orders.name, Value: make([]byte, recordBytes), Timestamp: at}
			harness.Must(t, client.ProduceSync(t.Context(), record).FirstErr())
		}
	}
	// A segment holds 104 of the uncompressed records, which take 52 minutes.
	first := time.Now().Add(dueIn - kept - 52*time.Minute)
	produce(kgo.NoCompression(), first, first.Add(time.Hour))
	produce(kgo.GzipCompression(), first.Add(time.Hour), time.Now())
	d.kafka.Must(d.kafka.Commit(t.Context(), stopped, orders.name, 0, 100))
	orders.join(stopped, latest(), -1)()
	d.monitor = d.followFirstDay(firstDayFlags(t))

	page := d.expect(pager, d.began, 5*time.Minute, stopped, "may lose records of orders", "It has no members", harness.Recover)
	if orders.logStart() > 0 {
		t.Fatal("the records were deleted before the page")
	}
	if late := d.query(`kafka_retention_group_loss_timestamp_seconds - time() > 2 * 3600`); len(late) == 0 {
		t.Error("the estimate is not hours late, so the scene shows nothing")
	}
	wait.Until(t, 2*dueIn, "retention deletes unread records", func() bool { return orders.logStart() > 100 })
	t.Logf("the page came %.0f s before the loss", time.Since(page.At).Seconds())
}
