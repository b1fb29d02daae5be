package incident

import (
	"fmt"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// shortOffsetsRetention gives a page threshold of 5 minutes. The coordinator looks for expired offsets every 10 minutes.
const shortOffsetsRetention = 30 * time.Minute

// podMoves follows a stopped group until its offsets have expired. The exporter is replaced by one without a state file
// after the stop, and again during the page.
func podMoves(t *testing.T, p programs) {
	const podStart = 20 * time.Second
	time.Sleep(time.Minute) // The other scenes must fill their brokers in time.
	options := kafkaDefaults()
	options.Properties["offsets.retention.minutes"] = fmt.Sprint(shortOffsetsRetention.Minutes())
	d := &firstDay{t: t, incident: newIncident(t, kafkatest.Start(t, options), p, "")}
	orders := d.createSteady("orders", 0, time.Hour, time.Second, time.Now().Add(-time.Hour))
	orders.join("healthy", latest(), 0)
	leave := orders.join(stopped, latest(), 0)
	d.monitor = d.followFirstDay(firstDayFlags(t))
	defer d.wantTrueResolutions(endings{})
	replaceExporter := func() {
		d.exporter.Stop()
		time.Sleep(podStart)
		d.exporter = endtoend.RunAt(t, p.exporter, d.address, d.kafka.Addresses(), nil, firstDayFlags(t)...)
	}

	time.Sleep(time.Minute)
	leave()
	due := time.Now().Add(shortOffsetsRetention)
	time.Sleep(3 * time.Minute)
	replaceExporter()

	harness.SleepUntil(due.Add(-6 * time.Minute))
	if pages := d.sent(pager); len(pages) > 0 {
		t.Fatalf("the pager got this before the page threshold:\n%s\n%s", pages[0].Title, pages[0].Text)
	}
	page := d.expect(pager, d.began, due.Sub(d.began), stopped, "Kafka may forget its offsets from")
	lead := due.Sub(page.At)
	t.Logf("the page came %.0f s before the offsets were due", lead.Seconds())
	if halfThreshold := shortOffsetsRetention / 12; lead < halfThreshold {
		t.Errorf("the page came %v before the offsets were due, want at least %v", lead, halfThreshold)
	}

	replaceExporter()
	// The offsets are gone by then, and an alert that this replacement had ended would be resolved.
	harness.SleepUntil(due.Add(10*time.Minute + 30*time.Second))
	if left := orders.committed(stopped); len(left) > 0 {
		t.Errorf("the offsets %v have not expired", left)
	}
	d.wantFiring(map[string]string{stopped: "critical"})
	// The advice has changed from a start to a reset, which is notified within three minutes.
	d.expect(pager, due, 13*time.Minute+30*time.Second, stopped, "has lost its offsets on orders", harness.DoNotStart, harness.Recover)
	if pages := d.sent(pager); len(pages) != 2 {
		t.Errorf("the pager got %d notifications, want one before the expiry and one after it", len(pages))
	}
}
