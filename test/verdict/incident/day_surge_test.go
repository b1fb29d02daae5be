package incident

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// The topic of the surge holds 12 hours of its usual traffic, so its group usually pages 2 hours before a loss.
const (
	overtaken = "overtaken-service"
	deployed  = "deployed-service" // This group keeps up with any traffic, but is down for some minutes of the surge.

	recordBytes  = 1000
	limitBytes   = 42 << 20 // This is retention.bytes, about 43,500 records.
	segmentBytes = 1 << 20

	usualRate = 1                      // The rates are in records per second.
	highRate  = 40                     // The burst has this rate, and the surge has it on average.
	pulse     = 45 * time.Second       // The surge writes for this long, about 8 % of the limit, and then rests as long.
	readPause = 200 * time.Millisecond // The group reads at most 5 records per second.
)

// These times count from the start of the broker. The burst takes 15 % of the group's room. The surge has taken the rest
// after 33.5 minutes, so the retention check at 35.5 minutes deletes the first unread record.
const (
	burstBegins  = 7 * time.Minute
	burstEnds    = 10 * time.Minute
	surgeBegins  = 15 * time.Minute // A page for the burst would have come by now.
	deployBegins = 19 * time.Minute
	deployEnds   = 22 * time.Minute
	lossAtLast   = 41 * time.Minute // This allows for one more retention check.
)

// surgingTopic has one partition that is limited by retention.bytes.
type surgingTopic struct {
	topic
	started time.Time
	written int // This counts the records since started.
}

// surgeAfterABurst follows a group that reads all the time, through a short burst and then a surge in pulses that
// overtakes it.
func surgeAfterABurst(t *testing.T, p programs) {
	const leastLead = 5 * time.Minute
	in := newIncident(t, kafkatest.Start(t, kafkaDefaults()), p, "")
	events := in.createSurging("events", time.Now())
	events.join(overtaken, latest(), readPause)
	leave := events.join(deployed, latest(), 0)
	m := in.followFirstDay(firstDayFlags(t))
	defer m.wantTrueResolutions(endings{}) // The surge does not end.

	harness.SleepUntil(events.started.Add(burstEnds))
	taken := events.lagShare(overtaken)
	t.Logf("the burst has taken %.0f %% of the group's room", 100*taken)
	if taken < 0.1 || taken >= 0.3 {
		t.Error("the burst must take between 10 and 30 % of the group's room")
	}

	surged := events.started.Add(surgeBegins)
	harness.SleepUntil(surged)
	if pages := m.sent(pager); len(pages) > 0 {
		t.Fatalf("the burst paged:\n%s\n%s", pages[0].Title, pages[0].Text)
	}

	harness.SleepUntil(events.started.Add(deployBegins))
	leave()
	harness.SleepUntil(events.started.Add(deployEnds))
	t.Logf("the deploy has taken %.0f %% of the limit", 100*events.lagShare(deployed))
	events.join(deployed, latest(), 0)

	lost := events.awaitLoss(overtaken)
	t.Logf("the first unread record was deleted %.0f s after the surge began", lost.Sub(surged).Seconds())
	pages := slices.DeleteFunc(m.sent(pager), func(n notification) bool { return n.At.After(lost) })
	if len(pages) == 0 {
		t.Fatal("the surge did not page before the loss")
	}
	pages[0].wantSaying(t, overtaken, "will lose records of events")
	lead := lost.Sub(pages[0].At)
	t.Logf("the page of the surge had a lead of %.0f s", lead.Seconds())
	if lead < leastLead {
		t.Errorf("the page came %v before the loss, want at least %v", lead, leastLead)
	}
	alerted := m.query(`count_over_time(ALERTS{consumergroup="` + deployed + `"}[1h])`)
	if len(alerted) > 0 {
		t.Errorf("the deploy raised alerts: %v", alerted)
	}
}

// createSurging creates such a topic, fills it with backdated records at the usual rate, and starts its producer.
func (in *incident) createSurging(name string, started time.Time) *surgingTopic {
	const (
		history = 12*time.Hour + 30*time.Minute // This is a little more than the limit.
		batch   = 100                           // Segments roll only between batches, so a batch is a small part of one.
	)
	in.kafka.Must(in.kafka.CreateTopic(in.t.Context(), kafkatest.Topic{Name: name, Configs: map[string]string{
		"retention.bytes": fmt.Sprint(limitBytes), "segment.bytes": fmt.Sprint(segmentBytes),
	}}))
	var past []time.Time
	for at := started.Add(-history); at.Before(started); at = at.Add(time.Second / usualRate) {
		past = append(past, at)
	}
	for timestamps := range slices.Chunk(past, batch) {
		_, err := in.kafka.Produce(in.t.Context(), name, 0, recordBytes, timestamps...)
		in.kafka.Must(err)
	}
	l := &surgingTopic{topic: topic{in, name, 1}, started: started}
	harness.Every(in.t, time.Second, l.writeDue)
	return l
}

// writeDue writes the records whose time has come, so a late call does not lower the rate.
func (l *surgingTopic) writeDue(ctx context.Context) error {
	now := time.Now()
	elapsed := now.Sub(l.started)
	inBurst := max(0, min(elapsed, burstEnds)-burstBegins)
	inSurge := max(0, elapsed-surgeBegins)
	inPulses := inSurge/(2*pulse)*pulse + min(inSurge%(2*pulse), pulse)
	due := int(usualRate*elapsed.Seconds() + (highRate-usualRate)*(inBurst+2*inPulses).Seconds())
	if due <= l.written {
		return nil
	}
	timestamps := slices.Repeat([]time.Time{now}, due-l.written)
	l.written = due
	_, err := l.in.kafka.Produce(ctx, l.name, 0, recordBytes, timestamps...)
	return err
}

// lagShare returns a group's lag as a share of retention.bytes.
func (l *surgingTopic) lagShare(group string) float64 {
	lag := l.ends()[0] - l.committed(group)[0]
	return float64(lag) * recordBytes / limitBytes
}

// awaitLoss waits until the log start has passed a group's committed offset. It returns the last instant at which it had not.
func (l *surgingTopic) awaitLoss(group string) (intact time.Time) {
	for ; time.Since(l.started) < lossAtLast; time.Sleep(time.Second) {
		asked := time.Now()
		if l.logStart() > l.committed(group)[0] {
			return intact
		}
		intact = asked
	}
	l.in.t.Fatalf("the surge has not overtaken %s, whose lag is %.0f %% of the limit", group, 100*l.lagShare(group))
	return intact
}
