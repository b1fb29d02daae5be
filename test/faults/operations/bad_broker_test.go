package operations

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/cli/doctor"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const (
	healthyBroker, badBroker = 1, 2
	topicOfBadBroker         = "on-the-bad-broker"
)

// A bad broker costs only the groups that depend on it, and an exporter that can watch nothing is not up.
// The healthy broker coordinates every group, and leads every topic but one.
func TestBadBroker(t *testing.T) {
	const forever = time.Hour
	r := newRunWith(t, map[string]string{"offsets.topic.num.partitions": "1"})
	ctx, closedPort := r.Kafka.Context(harness.WaitTimeout), kafkatest.FreePort(t)
	harness.Must(t, r.Kafka.AwaitGroups(ctx))
	harness.Must(t, r.Kafka.MoveLeader(ctx, "__consumer_offsets", 0, healthyBroker))
	r.addRepeatedlyOvertakenTopics()
	r.addTopicOfBadBroker()
	hanging := only(kmsg.ListOffsets, forever).on(badBroker)
	r.faults = []fault{
		everyAnswer(8 * time.Second).on(badBroker),
		hanging,
		hanging.and(only(kmsg.OffsetFetch, 3*time.Second).on(healthyBroker)),
		refusing(closedPort, badBroker),
	}
	r.start()
	slow, hung, slowCoordinator, refused, control := r.monitors[0], r.monitors[1], r.monitors[2], r.monitors[3], r.monitors[4]
	for _, m := range r.monitors {
		harness.Every(t, 5*time.Second, func(context.Context) error { return checkUp(m.Exporter) })
	}

	blind := harness.Scenarios{}
	for _, b := range []blindness{
		{refusing(closedPort, 1, 2, 3), "refused", diagnosis.AdvertisedListener},
		{resetAt(kmsg.OffsetFetch), "disconnected", "disconnected"},
	} {
		blind[b.name+" from the start"] = r.blindFromTheStart(b)
		blind[b.name+" later"] = r.blindLater(b)
		blind[b.name+" in doctor"] = r.doctorFails(b)
	}
	blind.Run(t)

	r.sleepUntil(time.Minute)
	r.endDeletions()
	gaps := r.Gaps()
	r.checkGaps(gaps)
	recovered := r.Trace.Last()
	harness.SleepUntil(recovered.At.Add((usualPolls + 1) * defaultPoll))
	for _, m := range r.monitors {
		r.checkGroupsAreRead(m, recovered)
	}
	wanted := r.listedGaps(control, gaps)
	if len(wanted) < 40 {
		t.Errorf("invalid scenario: the control lists only %d gaps", len(wanted))
	}
	for _, m := range []*monitor{slow, hung, slowCoordinator, refused} {
		listed := r.listedGaps(m, gaps)
		missing := slices.DeleteFunc(slices.Clone(wanted), func(g harness.Gap) bool { return slices.Contains(listed, g) })
		if 100*len(missing) > 5*len(wanted) {
			t.Errorf("%s lacks %d of the %d gaps that the control lists, want at most 5 %%: %v", m.Name, len(missing), len(wanted), missing)
		}
	}
}

// addRepeatedlyOvertakenTopics starts topics that take turns to delete a segment, so that the deletions meet every phase of a poll.
// The group "ahead" misses nothing, although it reads each segment only shortly before its deletion.
func (r *run) addRepeatedlyOvertakenTopics() {
	const (
		topics        = 8
		segment       = 47 * time.Second
		firstDeletion = -90 * time.Second
		aheadRate     = 120 // records per second
	)
	for i := range topics {
		added := r.addTopic(harness.TopicOptions{
			Name: fmt.Sprint("overtaken-", i), Limit: harness.ByTime, Segment: segment, RecordEvery: recordEvery, Backdated: 4 * time.Minute, Replicas: ledBy1,
		}, firstDeletion+time.Duration(i)*segment/topics)
		for _, client := range []harness.Client{harness.JavaClassic, harness.Librdkafka, harness.FranzGo} {
			r.plan(harness.Losing, r.SlowReader(added, client, harness.Earliest, "slow"))
		}
		r.addReader(harness.Healthy, added, harness.JavaClassic, "ahead", aheadRate)
	}
}

// addTopicOfBadBroker gives the exporters a reason to ask the bad broker for offsets.
func (r *run) addTopicOfBadBroker() {
	added := r.addTopic(harness.TopicOptions{
		Name: topicOfBadBroker, Limit: harness.ByTime, Segment: time.Minute, RecordEvery: recordEvery, Backdated: time.Minute, Replicas: []int32{badBroker},
	}, harness.KeepAll)
	r.plan(harness.Healthy, r.TailReader(added, harness.JavaClassic, "healthy"))
}

func checkUp(e *harness.Exporter) error {
	if page := e.Page(); page["polls_total"] > 0 && page["up"] != 1 {
		return fmt.Errorf("%s is not up after poll %v", e.Name, page["polls_total"])
	}
	return nil
}

// checkGroupsAreRead requires that an exporter knows the commits of a sample, or later ones, on the healthy broker's topics.
func (r *run) checkGroupsAreRead(m *monitor, s harness.Sample) {
	var f forecasts
	harness.Must(r.T, m.get("/api/v1/forecasts", &f))
	committed := map[string]int64{}
	for _, p := range f.Pairs {
		committed[p.Group] = p.Committed
	}
	var unread []string
	for _, g := range r.Groups {
		if s.Coordinators[g.Group] != healthyBroker {
			r.T.Fatalf("invalid scenario: broker %d coordinates %s", s.Coordinators[g.Group], g.Group)
		}
		if g.Topic != topicOfBadBroker && committed[g.Group] < s.Offset(g.Consumer) {
			unread = append(unread, g.Group)
		}
	}
	if len(unread) > 0 {
		r.T.Errorf("%s has no current offset of %d groups: %v", m.Name, len(unread), unread)
	}
}

// listedGaps returns the gaps that have a loss record. It fails the test if a group that missed nothing has one.
func (r *run) listedGaps(m *monitor, gaps map[string][]harness.Gap) (listed []harness.Gap) {
	reports, err := m.reports(r.Groups)
	harness.Must(r.T, err)
	all := 0
	for group, rep := range reports {
		if len(gaps[group]) == 0 && len(rep.records) > 0 {
			r.T.Errorf("%s lists %v for %s, which missed nothing", m.Name, rep.records, group)
		}
		all += len(gaps[group])
		for _, g := range gaps[group] {
			if slices.ContainsFunc(rep.records, rangeOf(g).overlaps) {
				listed = append(listed, g)
			}
		}
	}
	r.T.Logf("%s lists %d of %d gaps", m.Name, len(listed), all)
	return listed
}

// blindness is a fault that hides the offsets of every group, with the causes that the log and doctor must name.
type blindness struct {
	fault
	logged    string
	diagnosed diagnosis.Cause
}

func (r *run) blindFromTheStart(b blindness) func(*testing.T) {
	e := r.startWith(b.fault)
	return func(t *testing.T) {
		e.AwaitPolls(t, 3)
		b.checkDown(t, e)
		if e.Page().Has("last_poll_timestamp_seconds") {
			t.Error("it has a last poll, although it has never read an offset")
		}
	}
}

func (r *run) blindLater(b blindness) func(*testing.T) {
	var begun atomic.Bool
	e := r.startWith(b.once(&begun))
	return func(t *testing.T) {
		harness.Await(t, e.Name+" is up", func() bool { return e.Page()["up"] == 1 })
		begun.Store(true)
		e.AwaitPolls(t, 3) // The exporter reads the brokers' addresses at every second poll.
		b.checkDown(t, e)
		before := e.Page()["last_poll_timestamp_seconds"]
		e.AwaitPolls(t, 2)
		b.checkDown(t, e)
		if after := e.Page()["last_poll_timestamp_seconds"]; before == 0 || after != before {
			t.Errorf("the last poll was %.0f and is %.0f, want it to stand still", before, after)
		}
	}
}

func (b blindness) checkDown(t *testing.T, e *harness.Exporter) {
	t.Helper()
	if page := e.Page(); !page.Has("up") || page["up"] != 0 {
		t.Errorf("up is %v after poll %v, want 0", page["up"], page["polls_total"])
	}
	if log := e.Program.Log(); !strings.Contains(log, "cause="+b.logged) {
		t.Errorf("the log does not name the cause %s:\n%s", b.logged, log)
	}
}

func (r *run) doctorFails(b blindness) func(*testing.T) {
	bootstrap := strings.Join(r.proxy(b.fault), ",")
	return func(t *testing.T) {
		out, exit := exec.CommandContext(t.Context(), r.binary, "doctor", "--output=json", "--kafka.brokers="+bootstrap).Output()
		r.Save(b.name+"-doctor.json", out)
		var report doctor.Report
		harness.Must(t, json.Unmarshal(out, &report))
		namesCause := func(result diagnosis.Result) bool { return result.Cause == b.diagnosed }
		if exit == nil || !slices.ContainsFunc(report.With(diagnosis.Failed), namesCause) {
			t.Errorf("want a failure with the cause %s, got %v:\n%s", b.diagnosed, exit, out)
		}
	}
}
