package incident

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// The groups of the first day that have a problem. The last one is retired, which the exporter cannot know.
const (
	stopped = "stopped-service"
	stalled = "stalled-service"
	slow    = "slow-service"
	losing  = "losing-service"
	retired = "retired-service"
)

// firstDay is an ordinary cluster on which an exporter has just been installed.
type firstDay struct {
	*incident
	*monitor
	t      *testing.T
	losses *steadyTopic // that of losing
}

// Each scene has its own broker and monitor, so that none changes another's notifications.
func TestFirstDay(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	t.Parallel()
	p := programs{exporter: endtoend.Build(t), tools: kafkatest.Tools(t)}
	harness.Scenarios{
		"ordinary": func(t *testing.T) { ordinaryDay(t, p) },
		"surge":    func(t *testing.T) { surgeAfterABurst(t, p) },
		"restart":  func(t *testing.T) { exportersRestart(t, p) },
		"move":     func(t *testing.T) { podMoves(t, p) },
		"drill":    func(t *testing.T) { aTeamTestsItsPager(t, p) },
		"short":    func(t *testing.T) { aShortTopicPagesInTime(t, p) },
		"compress": func(t *testing.T) { theProducerHasBegunToCompress(t, p) },
		"cure":     func(t *testing.T) { aQuickCureGetsItsRollback(t, p) },
		"peek":     func(t *testing.T) { someonePeeks(t, p) },
	}.Run(t)
}

func ordinaryDay(t *testing.T, p programs) {
	d := &firstDay{t: t, incident: newIncident(t, kafkatest.Start(t, kafkaDefaults()), p, "")}
	d.fillCluster(time.Now())
	d.monitor = d.followFirstDay(firstDayFlags(t))
	ended := endings{}
	defer d.wantTrueResolutions(ended)

	stoppedPage := d.expect(pager, d.began, 5*time.Minute, stopped, "It has no members", "may lose records of orders in 2h")
	d.expect(pager, d.began, 5*time.Minute, retired, "It has no members")
	d.statusPageOf(retired).wantSaying(t, "If it is retired, delete it")
	d.expect(pager, d.began, 5*time.Minute, losing, "may lose records of shipments")
	d.expect(pager, d.logged("Consumer group lost records"), 3*time.Minute, losing, "Kafka has deleted")
	d.wantTimestampsAfterTheCheck()

	resumed := time.Now()
	// The group moves past its loss now. What it skips is a problem until it is rewound.
	ended[problem{group: losing}] = resumed
	leave := d.losses.join(losing, latest(), 0)
	d.expect(pager, resumed, 4*time.Minute, losing, harness.StillReadable, harness.Recover, "--rewind", "Kafka has deleted")
	d.statusPageOf(losing).wantSaying(t, "turns into a warning", "Backfill")
	d.expect(chat, d.began, 14*time.Minute, slow, "lags, and may lose records of clicks")
	d.statusPageOf(slow).wantSaying(t, "written each second")
	stalledPage := d.expect(pager, d.began, 20*time.Minute, stalled, "has stalled, and may lose records of payments in 2h")

	stalledPage.wantSaying(t, "with a longer retention", harness.Recover)
	ended[problem{group: stopped}] = time.Now()
	d.obeyUntilStart(stoppedPage)
	for _, raised := range []struct{ group, topic string }{{stalled, "payments"}, {slow, "clicks"}} {
		ended[problem{group: raised.group}] = time.Now()
		d.run(raiseOnStatusPage(t, d.exporter, raised.group, raised.topic))
	}
	ended[problem{group: retired}] = time.Now()
	d.run(`kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --delete --group ` + retired)
	cured := time.Now()
	for _, group := range []string{stopped, stalled, retired} {
		d.expect(pager, cured, 9*time.Minute, group, "resolved: ")
	}

	lossResolved := d.expect(pager, resumed, 24*time.Minute, losing, "resolved: ")
	lossResolved.wantSaying(t, "The deleted records remain lost. Its status page lists any offsets to backfill.")
	skipped := d.expect(chat, lossResolved.At, 11*time.Minute, losing, harness.StillReadable)
	leave()
	skipped.wantSaying(t, "--rewind")
	d.statusPageOf(losing).wantSaying(t, "--entity-name shipments")
	rewound := time.Now()
	ended[problem{group: losing, skipped: true}] = rewound
	d.obeyUntilStart(skipped)
	d.losses.join(losing, latest(), 0)
	d.expect(chat, rewound, 11*time.Minute, "", "resolved: ") // all warnings have ended; the message names only some
	d.wantQuiet(cured.Add(8 * time.Minute))
	d.wantNoDigestAbout(cured.Add(4*time.Minute), stopped, retired) // A page outlasts its verdict by five minutes.
}

// statusPageOf returns the text of a group's status page, as if it had been sent.
func (m *monitor) statusPageOf(group string) (n notification) {
	page, _ := m.exporter.Get("/group?name=" + group)
	n.Text = html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(string(page), ""))
	return n
}

// fillCluster creates 40 topics and their groups, on a broker that has just started.
func (d *firstDay) fillCluster(started time.Time) {
	var joining sync.WaitGroup
	stop := func(l *steadyTopic, group string, behind time.Duration) func() {
		joining.Go(func() { l.join(group, latest(), -1)() })
		return func() { l.commitBehind(group, behind) }
	}
	var commits []func()
	for i := range 34 {
		l := d.createSteady(fmt.Sprintf("topic-%02d", i), 0, day, 30*time.Second, started.Add(-7*day+2*time.Hour))
		switch {
		case i < 25:
			l.commitBehind(fmt.Sprintf("healthy-%02d", i), 0)
			joining.Go(func() { l.join(fmt.Sprintf("healthy-%02d", i), latest(), 0) })
		case i == 25:
			commits = append(commits, stop(l, "nightly-job", 10*time.Hour))
		default:
			commits = append(commits, stop(l, fmt.Sprint("console-consumer-", 66100+i), 7*day))
		}
	}
	twoDays := func(name string) *steadyTopic {
		return d.createSteady(name, 2*day, 30*time.Minute, time.Second, started.Add(-2*day))
	}
	commits = append(commits, stop(twoDays("orders"), stopped, 45*time.Hour), stop(twoDays("legacy"), retired, 45*time.Hour))
	payments, clicks := twoDays("payments"), twoDays("clicks")
	payments.commitBehind(stalled, 45*time.Hour+10*time.Minute)
	clicks.commitBehind(slow, 41*time.Hour)
	joining.Go(func() { payments.join(stalled, latest(), -1) })
	joining.Go(func() { clicks.join(slow, latest(), 2*time.Second) })

	// The oldest segment is due four minutes after the start, so the second retention check deletes it.
	d.losses = d.createSteady("shipments", 6*time.Hour, 30*time.Minute, time.Second, started.Add(-6*time.Hour-26*time.Minute))
	commits = append(commits, stop(d.losses, losing, day))
	trimmed := twoDays("trimmed")
	commits = append(commits, stop(trimmed, "trimmed-reader", time.Hour))
	joining.Wait()
	for _, commit := range commits {
		commit()
	}
	harness.SleepUntil(started.Add(40 * time.Second)) // after the first retention check
	d.kafka.Must(d.kafka.DeleteRecords(d.t.Context(), trimmed.name, 0, trimmed.offsetAt(trimmed.first.Add(2*time.Hour))))
}

// expect returns the first notification since an instant that names a group and has all the texts. It must come within a limit.
func (d *firstDay) expect(receiver string, since time.Time, limit time.Duration, group string, texts ...string) notification {
	d.t.Helper()
	matches := func(n notification) bool {
		whole := n.whole()
		return !n.At.Before(since) && strings.Contains(whole, group) && !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(whole, text) })
	}
	for ; ; time.Sleep(time.Second) {
		all := d.sent(receiver)
		i := slices.IndexFunc(all, matches)
		switch {
		case i >= 0 && all[i].At.Sub(since) <= limit:
			d.t.Logf("%s got %q about %s after %.0f s, of at most %v", receiver, texts, group, all[i].At.Sub(since).Seconds(), limit)
			return all[i]
		case time.Since(since) > limit:
			d.t.Fatalf("%s did not get %q about %s within %v", receiver, texts, group, limit)
		}
	}
}

// logged returns when the exporter logs a text.
func (d *firstDay) logged(text string) time.Time {
	for ; !strings.Contains(d.exporter.Log(), text); time.Sleep(time.Second) {
		if time.Since(d.began) > 10*time.Minute {
			d.t.Fatalf("the exporter did not log %q", text)
		}
	}
	return time.Now()
}

// wantTimestampsAfterTheCheck must follow the second retention check. Until then the broker returns no timestamps for the
// topic that DeleteRecords has trimmed.
func (d *firstDay) wantTimestampsAfterTheCheck() {
	d.exporter.Await(d.t, "a forecast on the trimmed topic", time.Minute, func(page endtoend.Page) bool {
		return page.Has(`group_loss_timestamp_seconds{consumergroup="trimmed-reader",topic="trimmed"}`)
	})
}

// raiseOnStatusPage returns the first command on a group's status page, which must be the raise of a topic.
func raiseOnStatusPage(t *testing.T, exporter *endtoend.Program, group, topic string) string {
	t.Helper()
	commands := harness.PlanCommands(t, exporter, group)
	if len(commands) == 0 || !strings.Contains(commands[0], "--entity-name "+topic+" --add-config") {
		t.Fatalf("the status page of %s has the commands %q, want the raise of %s first", group, commands, topic)
	}
	return commands[0]
}

var (
	healthyGroup = regexp.MustCompile(`healthy-|nightly-job|console-consumer|trimmed`)
	curedGroup   = regexp.MustCompile(`(?m)^(` + strings.Join([]string{stopped, stalled, slow, retired}, "|") + `) `)
)

// wantQuiet checks that no alert is left, that nobody heard of a healthy group, and that from an instant on nobody
// heard of a cured one.
func (d *firstDay) wantQuiet(settled time.Time) {
	if active := d.query(`ALERTS{severity!="info"}`); len(active) > 0 {
		d.t.Errorf("after the commands there are still %v", active)
	}
	// A chat message shows only its first few alerts, and its webhook has them all.
	for _, n := range d.sent(chat + asWebhook) {
		for _, a := range n.Alerts {
			if healthyGroup.MatchString(a.Labels["consumergroup"]) {
				d.t.Errorf("chat got %v", a.Labels)
			}
		}
	}
	for _, n := range slices.Concat(d.sent(pager), d.sent(chat)) {
		if healthyGroup.MatchString(n.whole()) || n.At.After(settled) && curedGroup.MatchString(n.whole()) {
			d.t.Errorf("%s got:\n%s", n.Path, n.whole())
		}
		for _, a := range n.Alerts {
			if !slices.Contains([]string{stopped, stalled, losing, retired}, a.Labels["consumergroup"]) {
				d.t.Errorf("%v paged", a.Labels)
			}
		}
	}
}
