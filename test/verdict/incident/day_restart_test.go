package incident

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/monitoring"
)

// billing has stopped. The overrides of the first day give it the owner payments.
const billing = "billing"

const exporterDown = "KafkaRetentionExporterDown"

// These times count from the start of the exporters.
const (
	stallPages = 15 * time.Minute // Until then, a member that has not committed only warns.
	// All pages have come before the outage. It is longer than the 7 minutes after which an alert without a series would end.
	outageBegins = 20 * time.Minute
	outageEnds   = 30 * time.Minute
	// An alert that the restart had ended would be resolved by now, as ExporterDown is.
	restartSettled = outageEnds + 8*time.Minute
)

// mayDisagree is how long two exporters may have different verdicts. They poll at different instants, and a verdict may
// follow from several polls.
const mayDisagree = 2 * time.Minute

// replica is an exporter that the test stops, and starts again with its state file.
type replica struct {
	name    string
	address string
	flags   []string

	program  *endtoend.Program // It is nil while the replica is down.
	agreedAt time.Time         // This is its last start, or when it last had the verdicts of the steady exporter.
	differs  bool              // The test has reported its present disagreement.
}

// restartDay is a cluster with one exporter that keeps running, and several that do not. Prometheus knows only one of those.
type restartDay struct {
	firstDay
	steady   *replica
	replicas []*replica
}

// exportersRestart follows three problems that nobody cures, while exporters restart and the only scraped one dies.
func exportersRestart(t *testing.T, p programs) {
	time.Sleep(2 * time.Minute) // The other scenes must fill their brokers in time, and this one is shorter.
	d := &restartDay{t: t, incident: newIncident(t, kafkatest.Start(t, kafkaDefaults()), p, "")}
	d.createProblems(time.Now())
	flags := firstDayFlags(t)
	d.monitor = d.followFirstDay(flags)
	ended := endings{}
	defer d.wantTrueResolutions(ended)

	scraped := &replica{name: "the scraped exporter", address: d.address, flags: flags, program: d.exporter, agreedAt: time.Now()}
	d.steady = d.newReplica("the steady exporter")
	atOnce := d.newReplica("the exporter that restarts after 3 minutes")
	downFor3, downFor7 := d.newReplica("the exporter that is down for 3 minutes"), d.newReplica("the exporter that is down for 7 minutes")
	d.replicas = []*replica{scraped, atOnce, downFor3, downFor7}

	d.compareUntil(3 * time.Minute)
	atOnce.stop()
	d.start(atOnce)
	downFor3.stop()
	downFor7.stop()
	d.compareUntil(6 * time.Minute)
	d.expect(paymentsPager, d.began, 5*time.Minute, billing, "It has no members")
	d.start(downFor3)
	d.compareUntil(7 * time.Minute)
	scraped.stop()
	d.start(scraped)
	d.compareUntil(10 * time.Minute)
	d.start(downFor7)
	d.compareUntil(stallPages - time.Minute)
	d.wantSeverities(map[string]string{billing: "critical", stalled: "warning", slow: "warning"})

	d.compareUntil(outageBegins)
	d.expect(chat, d.began, 14*time.Minute, slow)
	stalledPage := d.expect(pager, d.began, outageBegins, stalled, stalled+" has stalled")
	if first := d.sent(pager)[0]; first.At.Before(d.began.Add(stallPages)) {
		t.Errorf("%v before the page of the stalled group, the pager got:\n%s\n%s", stalledPage.At.Sub(first.At), first.Title, first.Text)
	}
	uncured := map[string]string{billing: "critical", stalled: "critical", slow: "warning"}
	d.wantSeverities(uncured)

	died := time.Now()
	scraped.program.Kill()
	scraped.program = nil
	d.compareUntil(outageEnds)
	d.wantExporterDown("firing", died, 8*time.Minute)
	d.wantFiring(uncured)

	restarted := time.Now()
	ended[problem{alert: exporterDown}] = restarted
	d.start(scraped)
	d.compareUntil(restartSettled)
	d.wantExporterDown("resolved", restarted, 9*time.Minute)
	d.wantFiring(uncured)
	d.wantSeverities(uncured)
}

// createProblems creates a stopped, a stalled, a slow and a healthy group, on a broker that has just started.
func (d *restartDay) createProblems(started time.Time) {
	twoDays := func(name string) *steadyTopic {
		return d.createSteady(name, 2*day, 30*time.Minute, time.Second, started.Add(-2*day))
	}
	orders, payments, clicks := twoDays("orders"), twoDays("payments"), twoDays("clicks")
	payments.commitBehind(stalled, 45*time.Hour+10*time.Minute)
	clicks.commitBehind(slow, 41*time.Hour)
	orders.commitBehind("healthy", 0)
	var joining sync.WaitGroup
	joining.Go(func() { orders.join(billing, latest(), -1)() })
	joining.Go(func() { payments.join(stalled, latest(), -1) })
	joining.Go(func() { clicks.join(slow, latest(), 2*time.Second) })
	joining.Go(func() { orders.join("healthy", latest(), 0) })
	joining.Wait()
	orders.commitBehind(billing, 45*time.Hour)
	time.Sleep(time.Until(started.Add(40 * time.Second))) // The first retention check is over by then.
}

// newReplica starts an exporter with a state file of its own.
func (d *restartDay) newReplica(name string) *replica {
	r := &replica{name: name, address: freeAddress(d.t), flags: firstDayFlags(d.t)}
	d.start(r)
	return r
}

func (d *restartDay) start(r *replica) {
	r.program = endtoend.RunAt(d.t, d.programs.exporter, r.address, d.kafka.Addresses(), nil, r.flags...)
	r.agreedAt = time.Now()
}

func (r *replica) stop() {
	r.program.Stop()
	r.program = nil
}

// verdict is the part of a verdict on which exporters must agree.
type verdict struct{ Severity, Risk, Cause string }

// verdicts returns the verdicts that have a severity, by group. Each group reads one topic. ok is false without an answer.
func (r *replica) verdicts(t *testing.T) (byGroup map[string]verdict, ok bool) {
	body, ok := r.program.Get("/api/v1/forecasts")
	if !ok {
		return nil, false
	}
	var answer struct {
		Verdicts []struct {
			verdict
			Group string `json:"consumergroup"`
		}
	}
	if err := json.Unmarshal(body, &answer); err != nil {
		t.Fatalf("read the verdicts of %s: %v", r.name, err)
	}
	byGroup = map[string]verdict{}
	for _, v := range answer.Verdicts {
		if v.Severity != "none" {
			byGroup[v.Group] = v.verdict
		}
	}
	return byGroup, true
}

// compareUntil compares each running replica with the steady exporter, until a time after the start of the exporters.
func (d *restartDay) compareUntil(end time.Duration) {
	const every = 5 * time.Second
	for time.Since(d.began) < end {
		want, steadyAnswers := d.steady.verdicts(d.t)
		for _, r := range d.replicas {
			if r.program == nil {
				continue
			}
			got, answers := r.verdicts(d.t)
			switch {
			case answers && steadyAnswers && maps.Equal(got, want):
				r.agreedAt, r.differs = time.Now(), false
			case time.Since(r.agreedAt) > mayDisagree && !r.differs:
				r.differs = true
				d.t.Errorf("after %.0f s, %s has disagreed for %v:\n got %+v\nwant %+v", time.Since(d.began).Seconds(), r.name, mayDisagree, got, want)
			}
		}
		time.Sleep(min(every, end-time.Since(d.began)))
	}
}

// wantSeverities checks the severity of each group on every exporter, so that they cannot agree on a wrong one.
func (d *restartDay) wantSeverities(want map[string]string) {
	d.t.Helper()
	for _, r := range slices.Concat(d.replicas, []*replica{d.steady}) {
		verdicts, _ := r.verdicts(d.t)
		got := map[string]string{}
		for group, v := range verdicts {
			got[group] = v.Severity
		}
		if !maps.Equal(got, want) {
			d.t.Errorf("after %.0f s, %s has the verdicts %+v, want %v", time.Since(d.began).Seconds(), r.name, verdicts, want)
		}
	}
}

// wantFiring checks that LossPredicted fires for each group with its severity. Chat hears of a change only every 10
// minutes, so a warning could otherwise end unnoticed.
func (d *firstDay) wantFiring(severities map[string]string) {
	d.t.Helper()
	for group, severity := range severities {
		alert := fmt.Sprintf(`ALERTS{alertname="KafkaRetentionLossPredicted", alertstate="firing", consumergroup=%q, severity=%q}`, group, severity)
		if len(d.query(alert)) == 0 {
			d.t.Errorf("after %.0f s there is no %s", time.Since(d.began).Seconds(), alert)
		}
	}
}

// wantExporterDown checks that the pager gets ExporterDown with a status, within a limit after an instant.
func (d *restartDay) wantExporterDown(status string, since time.Time, limit time.Duration) {
	d.t.Helper()
	n := d.await(pager, exporterDown+" is "+status, func(n notification) bool {
		return slices.ContainsFunc(n.Alerts, func(a monitoring.Alert) bool { return a.Labels["alertname"] == exporterDown && a.Status == status })
	})
	after := n.At.Sub(since)
	d.t.Logf("%s was %s after %.0f s, of at most %v", exporterDown, status, after.Seconds(), limit)
	if after < 0 || after > limit {
		d.t.Errorf("%s was %s after %v, want at most %v", exporterDown, status, after, limit)
	}
}
