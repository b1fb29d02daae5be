package incident

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/dashboards"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/outputs/stack"
)

// On each partition, a group has read readAtFirst records, and retention deletes the next deletedUnread.
const (
	partitionCount = 6
	readAtFirst    = 10
	deletedUnread  = 100
)

// One incident runs against every deployment on three brokers. A person obeys the first page about each event, and the test
// judges by where a consumer with auto.offset.reset=latest then begins.
func TestEveryDeployment(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	f := &fleet{programs: programs{exporter: endtoend.Build(t), tools: kafkatest.Tools(t)}}
	f.kafka = kafkatest.Start(t, kafkatest.Options{Brokers: 3, Properties: map[string]string{
		"offsets.retention.minutes": "3", "offsets.retention.check.interval.ms": "1000",
	}})
	f.deployments = everyDeployment(t, f.kafka)

	beforeRoll, afterRoll := harness.Scenarios{}, harness.Scenarios{}
	for _, d := range f.deployments {
		for name, story := range map[string]func(*victim){"raise": raiseAndRollBack, "reset": resetAtOnce, "rewind": skipAndRewind, "expiry": restoreAtOnce} {
			v := f.newVictim(t, d, name)
			beforeRoll[v.name] = v.playing(story)
		}
		lost, expired := f.newVictim(t, d, "lost"), f.newVictim(t, d, "expired")
		beforeRoll[lost.name], afterRoll[lost.name+" after the roll"] = lost.playing(loseRecords), lost.playing(resetAfterRoll)
		beforeRoll[expired.name], afterRoll[expired.name+" after the roll"] = expired.playing(loseOffsets), expired.playing(restoreAfterRoll)
	}
	onlyOneDiskKnows := f.hideSegmentEnd(t)
	f.start(t)

	beforeRoll.Run(t)
	t.Run("only one disk knows", onlyOneDiskKnows)
	f.replaceBroker(1, 0)
	f.replaceBroker(2, 0)
	f.replaceBroker(3, tenMinutes)
	time.Sleep(tenMinutes) // By then, the end of a page would have been sent.
	afterRoll.Run(t)
}

// victim is a group of one deployment, with a topic of the same name. Its clients outlast the subtests.
type victim struct {
	topic
	t          *testing.T // t is the present subtest.
	fleet      *fleet
	deployment *deployment
	stop       func()       // stop ends the group's only member.
	page       notification // page is the one that the person obeys.
}

func (f *fleet) newVictim(t *testing.T, d *deployment, name string) *victim {
	in := newIncident(t, f.kafka, f.programs, d.name)
	v := &victim{topic: in.createTopic(name, partitionCount), fleet: f, deployment: d}
	v.write(readAtFirst, time.Now().Add(time.Minute-retention))
	v.stop = in.consume(v.name, earliest(), v.topic).stop
	return v
}

func (v *victim) playing(story func(*victim)) func(*testing.T) {
	return func(t *testing.T) {
		v.t = t
		story(v)
	}
}

// hang replaces the consumer with a member that reads nothing. That keeps the offsets from expiring.
func (v *victim) hang() {
	v.awaitRead(v.name)
	stopReader := v.stop
	v.stop = v.join(v.name, earliest(), -1)
	stopReader()
}

func raiseAndRollBack(v *victim) {
	v.hang()
	deadline := time.Now().Add(3 * time.Minute)
	v.writeBacklog(deletedUnread, deadline)
	v.awaitPage("lose records")
	v.page.wantSaying(v.t, "with a longer retention", harness.Recover)
	v.raiseOnStatusPage()
	harness.SleepUntil(deadline.Add(5 * time.Second))
	v.stop()
	v.wantResumesAt(readAtFirst)

	var command string
	if v.deployment.seesPart {
		rollbackOf(v.t, v.awaitMessage("Raised", "ask the whole cluster"), v.name)
		_, whatIf, _ := strings.Cut(v.awaitRaise("ask the whole cluster: ").Message, "ask the whole cluster: ")
		v.awaitRead(v.name)
		v.in.shell().Paste(v.t, whatIf)
		_, entry, _ := strings.Cut(whatIf, "--set=")
		command = `kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --topic ` + v.name + " --add-config " + entry
	} else {
		wantPlannedRollback(v.t, v.in.shell(), v.awaitMessage("Raised", "safe again"), v.name)
		command = v.awaitRaise("safe again").Command
	}
	v.paste(command)
	harness.Await(v.t, "the old retention is back", func() bool {
		return len(v.fleet.query(fmt.Sprintf("kafka_retention_topic_retention_seconds{topic=%q} == %v", v.name, retention.Seconds()))) > 0
	})
	v.wantBackfill(0)
}

// raiseOnStatusPage pastes the raise of the first exporter whose plan has one.
func (v *victim) raiseOnStatusPage() {
	v.t.Helper()
	for _, p := range v.deployment.pods {
		if len(harness.Plan(v.t, p.Program, v.name).Raises) > 0 {
			v.paste(raiseOnStatusPage(v.t, p.Program, v.name, v.name))
			return
		}
	}
	v.t.Fatal("no exporter has a plan with a raise")
}

func loseRecords(v *victim) {
	v.hang()
	v.writeBacklog(deletedUnread, time.Now().Add(30*time.Second))
	v.write(300, time.Now())
	v.awaitPage("has lost records")
	if !v.watchesOnlyLeaders() {
		v.awaitMessage("RecordsLost", fmt.Sprint("has deleted ", partitionCount*deletedUnread, " offsets"))
	}
	v.wantBackfill(partitionCount * deletedUnread)
}

func resetAtOnce(v *victim) {
	loseRecords(v)
	v.wantOneRowInOverview()
	v.obey()
	v.wantResumesAt(readAtFirst + deletedUnread)
}

func skipAndRewind(v *victim) {
	loseRecords(v)
	v.stop()
	skipper := v.in.consume(v.name, latest(), v.topic)
	v.stop = skipper.stop
	skipper.awaitRecords(v.topic)
	v.awaitRead(v.name)
	v.awaitPage("may have skipped")
	time.Sleep(3 * fleetPoll) // No person opens the pages of three sidecars within a poll.
	v.obey()
	v.wantResumesAt(readAtFirst + deletedUnread)
}

func loseOffsets(v *victim) {
	v.awaitRead(v.name)
	v.stop()
	v.write(300, time.Now())
	v.awaitPage("has lost its offsets")
}

func restoreAtOnce(v *victim) {
	loseOffsets(v)
	time.Sleep(3 * fleetPoll)
	v.obey()
	v.wantResumesAt(readAtFirst)
}

func resetAfterRoll(v *victim) {
	if !v.deployment.seesPart {
		v.wantBackfill(partitionCount * deletedUnread)
	}
	v.obey()
	v.wantResumesAt(readAtFirst + deletedUnread)
}

func restoreAfterRoll(v *victim) {
	if v.watchesOnlyLeaders() { // These sidecars have lost the expired offsets with their pods.
		v.paste(fmt.Sprintf(`kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group %s --topic %[1]s --reset-offsets --to-earliest --execute`, v.name))
	} else {
		v.obey()
	}
	v.wantResumesAt(readAtFirst)
}

// hideSegmentEnd raises segment.ms behind a closed segment before the exporters start, so that only the leader's disk shows when
// that segment is due. It returns the test of the page.
func (f *fleet) hideSegmentEnd(t *testing.T) func(*testing.T) {
	d := f.deployments[slices.IndexFunc(f.deployments, func(d *deployment) bool { return d.name == defaultSidecars })]
	v := &victim{topic: newIncident(t, f.kafka, f.programs, d.name).createTopic("hidden", 1), fleet: f, deployment: d}
	ctx, deadline := t.Context(), time.Now().Add(11*time.Minute)
	timestamps := append(slices.Repeat([]time.Time{time.Now().Add(-retention)}, deletedUnread), deadline.Add(-retention))
	_, err := f.kafka.Produce(ctx, v.name, 0, 50, timestamps...)
	f.kafka.Must(err)
	v.write(1, time.Now())
	f.kafka.Must(f.kafka.AlterTopic(ctx, v.name, map[string]string{"segment.ms": "604800000"}))
	f.kafka.Must(f.kafka.MoveLeader(ctx, v.name, 0, 1))
	f.kafka.Must(f.kafka.Commit(ctx, v.name, v.name, 0, readAtFirst))
	v.join(v.name, earliest(), -1)

	return v.playing(func(v *victim) {
		leader, other := d.pods[0], d.pods[1]
		v.awaitPage("lose records")
		isExact := fmt.Sprintf(`abs(kafka_retention_verdict_alert{job="sidecars", consumergroup=%q, severity="critical"} - %d) < 60`, v.name, deadline.Unix())
		harness.Await(v.t, "the leader's sidecar pages with the true deadline", func() bool { return len(f.query(isExact)) == 1 })
		for _, text := range []string{"Do not count on that", "may (be deleted|delete its unread records) at any time"} {
			if says := regexp.MustCompile(text).MatchString; !says(v.groupPage(other)) || says(v.groupPage(leader)) {
				v.t.Errorf("want %q only on the page of the sidecar without the leader's disk, which is:\n%s", text, v.groupPage(other))
			}
		}
		leader.Stop()
		harness.Await(v.t, "the manual's rule finds the sidecar", func() bool { return len(f.query(`up{job="sidecars"} == 0`)) == 1 })
		v.wantNoFurtherPage() // The other sidecars go by age, so the page is not resolved.
		f.startPod(leader)
		harness.Await(v.t, "the sidecar is back", func() bool { return leader.Status("/-/ready") == http.StatusOK })
	})
}

func (v *victim) watchesOnlyLeaders() bool {
	return v.deployment.seesPart && v.deployment.pods[0].broker != 0
}

// pages returns what the pager has got about the group.
func (v *victim) pages() []notification {
	return slices.DeleteFunc(v.fleet.sent(pager), func(n notification) bool { return n.Alerts[0].Labels["consumergroup"] != v.name })
}

// awaitPage sets v.page to the first page with a text. That page must say if its figures are for a part.
func (v *victim) awaitPage(text string) {
	v.t.Helper()
	hasText := func(n notification) bool { return strings.Contains(n.whole(), text) }
	harness.Await(v.t, "a page says "+text, func() bool { return slices.ContainsFunc(v.pages(), hasText) })
	pages := v.pages()
	v.page = pages[slices.IndexFunc(pages, hasText)]
	if namesPart := strings.Contains(v.page.Text, "2 of 6 partitions"); namesPart != v.watchesOnlyLeaders() {
		v.t.Errorf("the page names a part: %t\n%s", namesPart, v.page.whole())
	}
}

// wantNoFurtherPage checks that v.page has neither ended nor come again.
func (v *victim) wantNoFurtherPage() {
	v.t.Helper()
	pages := v.pages()
	if last := pages[len(pages)-1]; last.At.After(v.page.At) {
		v.t.Errorf("%v after its page, the pager got:\n%s", last.At.Sub(v.page.At), last.whole())
	}
}

// awaitMessage waits until the rules have chosen a message with a text for an alert.
func (v *victim) awaitMessage(alert, text string) string {
	v.t.Helper()
	var found []stack.Series
	harness.Await(v.t, alert+" says "+text, func() bool {
		found = v.fleet.query(fmt.Sprintf(`kafka_retention:alert:min{alert=%q, topic=%q, message=~"(?s).*%s.*"}`, alert, v.name, text))
		return len(found) > 0
	})
	return found[0].Labels["message"]
}

func (v *victim) groupPage(p *pod) string {
	page, _ := p.Get("/group?name=" + v.name)
	return string(page)
}

// obey stops the group and runs recover as v.page says. Where each exporter sees only a part, it follows all their status pages.
func (v *victim) obey() {
	v.t.Helper()
	command := harness.RecoverCommand(v.t, v.page.Text)
	if !v.deployment.seesPart {
		v.wantNoFurtherPage()
		v.stop()
		harness.WantStart(v.t, v.in.shell().Paste(v.t, command))
		return
	}
	v.stop()
	for _, p := range v.deployment.pods {
		switch status := p.Status(harness.PlanPath(v.name)); status {
		case http.StatusOK:
			v.paste(harness.PlanCommands(v.t, p.Program, v.name)...)
		case http.StatusNotFound: // Only one shard watches the group.
		default:
			v.t.Fatalf("an exporter answers the request for the plan with the status %d", status)
		}
	}
}

// oneTool lets one of Kafka's tools run at a time, because many would starve the brokers.
var oneTool sync.Mutex

func (v *victim) paste(commands ...string) {
	v.t.Helper()
	oneTool.Lock()
	defer oneTool.Unlock()
	for _, command := range commands {
		v.in.shell().Paste(v.t, command)
	}
}

// wantResumesAt starts a consumer with auto.offset.reset=latest, and checks its first record on each partition.
func (v *victim) wantResumesAt(want int64) {
	v.t.Helper()
	for partition, got := range v.in.consume(v.name, latest(), v.topic).awaitRecords(v.topic) {
		if got != want {
			v.t.Errorf("the group reads partition %d from %d, want %d", partition, got, want)
		}
	}
}

// wantOneRowInOverview checks that the dashboard's table has the group once, with all records that loseRecords leaves unread.
func (v *victim) wantOneRowInOverview() {
	all, err := dashboards.All()
	harness.Must(v.t, err)
	overview := all[slices.IndexFunc(all, func(d dashboards.Dashboard) bool { return d.UID == "kafka-retention-overview" })]
	table := overview.Panels[slices.IndexFunc(overview.Panels, func(p dashboards.Panel) bool { return p.Title == "Groups" })]
	time.Sleep(2 * fleetPoll) // Prometheus must have scraped every exporter since the loss.
	view := stack.View{To: time.Now(), Variables: map[string]string{"job": ".*", "kafka_cluster": ".*", "owner": ".*", "topic": ".*", "group": v.name}}
	const criticalWithLoss = 3.5
	for metric, want := range map[string]float64{"verdict_severity{": criticalWithLoss, "lag_records{": partitionCount * 301} {
		query := table.Targets[slices.IndexFunc(table.Targets, func(q dashboards.Query) bool { return strings.Contains(q.Expr, metric) })]
		if got, err := view.Ask(v.t.Context(), v.fleet.prometheus, table, query); err != nil || len(got) != 1 || got[0].Points[0].Value != want {
			v.t.Errorf("%s: got %v (%v), want %v", query.Expr, got, err, want)
		}
	}
}

// wantBackfill waits until the exporters list that many records to backfill. Those that see a part must say so, and add up.
func (v *victim) wantBackfill(want int) {
	v.t.Helper()
	harness.Await(v.t, fmt.Sprint("the backfill has ", want, " records"), func() bool {
		var sum int
		for _, p := range v.deployment.pods {
			records := v.backfillAt(p)
			if !v.deployment.seesPart && records != want {
				return false
			}
			sum += records
		}
		return !v.deployment.seesPart || sum == want
	})
}

func (v *victim) backfillAt(p *pod) (records int) {
	var answer struct {
		Part   *struct{}
		Losses []struct{ Backfill struct{ Records int } }
	}
	body, _ := p.Get("/api/v1/losses?group=" + v.name)
	harness.Must(v.t, json.Unmarshal(body, &answer))
	if namesPart := answer.Part != nil; namesPart != v.deployment.seesPart {
		v.t.Errorf("the list of losses names a part: %t", namesPart)
	}
	for _, loss := range answer.Losses {
		records += loss.Backfill.Records
	}
	return records
}
