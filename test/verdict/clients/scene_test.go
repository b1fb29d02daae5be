package clients

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const (
	scenePoll = 2 * time.Second

	settlePolls  = 4  // The exporter has drawn its conclusions from a change after this many polls.
	verdictPolls = 30 // An expected verdict must appear within this many polls.
)

// script describes a scene. Its name is also that of its topic and its exporter.
type script struct {
	name        string
	commitEvery time.Duration
	run         func(*scene)
}

// scene is a quiet topic, a group of one Java consumer with auto.offset.reset=latest, and an exporter that sees only those.
type scene struct {
	*suite
	t        *testing.T
	consumer harness.Consumer
	producer *kgo.Client
	exporter *harness.Exporter

	end       int64 // This is the log end.
	next      int64 // The consumer has received every record before this one.
	firstKept int64 // This is the first unread record that is still in the log once the offset is invalid.

	mu       sync.Mutex
	verdicts []verdict // It has one for each poll that was seen, oldest first.
}

// verdict is the group's verdict at one poll. It is empty if the group had no alert.
type verdict struct {
	answers.Verdict
	unsure []answers.Unsure
	seen   time.Time
}

func (v verdict) String() string {
	text := fmt.Sprintf("severity %q, risk %q, unsure %v", v.Severity, v.Risk, v.unsure)
	for _, a := range v.Alerts {
		text += fmt.Sprintf("\n\t%s %s (%s): %s %s %s %s", a.Name, a.Reason, a.Severity, a.Why, a.What, a.Advice, a.Command)
	}
	return text
}

func saysResetFirst(v verdict) bool { return strings.Contains(v.Advice, harness.DoNotStart) }

func isSkip(a answers.Alert) bool { return a.Reason == "skipped" }

func saysReadOrSkipped(a answers.Alert) bool {
	return strings.Contains(a.Why+a.What, harness.StillReadable)
}

// play runs the scenes at the same time.
func (s *suite) play(t *testing.T, scripts []script) { s.scenes(t, scripts).Run(t) }

// scenes creates the topic of each script.
func (s *suite) scenes(t *testing.T, scripts []script) harness.Scenarios {
	scenes := harness.Scenarios{}
	for _, script := range scripts {
		sc := &scene{suite: s, consumer: s.Reader(script.name, harness.JavaClassic, "latest")}
		sc.consumer.CommitEvery = script.commitEvery
		// KafkaJS cannot read Snappy, which is the default.
		sc.producer = s.Kafka.Client(kgo.DefaultProduceTopic(script.name), kgo.ProducerBatchCompression(kgo.GzipCompression()))
		harness.Must(t, s.Kafka.CreateTopic(s.Kafka.Context(harness.WaitTimeout), kafkatest.Topic{
			Name: script.name, Configs: map[string]string{"segment.ms": fmt.Sprint((45 * time.Minute).Milliseconds())},
		}))
		scenes[script.name] = func(t *testing.T) {
			sc.t = t
			t.Cleanup(sc.logVerdicts)
			script.run(sc)
		}
	}
	return scenes
}

func (sc *scene) host() harness.Host { return sc.Host(sc.consumer.Client()) }

// use replaces the Java consumer, before it has started.
func (sc *scene) use(client harness.Client, reset harness.ResetPolicy) {
	sc.consumer = sc.Reader(sc.consumer.Topic, client, string(reset)).Resetting(reset)
}

// paste runs commands with the exporter and the tools of a Kafka version.
func (sc *scene) paste(version string, commands ...string) {
	sc.t.Helper()
	shell := harness.Shell{Dir: sc.t.TempDir(), Tools: kafkatest.ToolsOf(sc.t, version), Exporter: sc.binary, Bootstrap: sc.Kafka.Addresses()[0]}
	for _, command := range commands {
		shell.Paste(sc.t, command)
	}
}

func (sc *scene) write(count int64, timestamp time.Time) {
	var records []*kgo.Record
	for range count {
		records = append(records, harness.Record(sc.end, timestamp))
		sc.end++
	}
	harness.Must(sc.t, sc.producer.ProduceSync(sc.t.Context(), records...).FirstErr())
}

// readAll starts the consumer at offset 0, and waits until it has committed the log end.
func (sc *scene) readAll() {
	sc.CommitFirst(sc.t, sc.consumer)
	sc.host().Start(sc.consumer)
	sc.awaitCommitAtEnd()
}

func (sc *scene) awaitCommitAtEnd() {
	harness.Await(sc.t, "the consumer commits the log end", func() bool { return sc.Trace.Last().Offset(sc.consumer) == sc.end })
}

// stop closes a consumer that has read everything.
func (sc *scene) stop() {
	sc.Stop(sc.t, sc.consumer)
	sc.next = sc.end
}

func (sc *scene) hasOffset() bool {
	offset, ok := sc.Trace.Last().Committed[sc.consumer.Group][sc.consumer.Topic]
	return ok && offset >= 0
}

func (sc *scene) gaps() []harness.Gap { return sc.Gaps()[sc.consumer.Group] }

// restartAndSkip starts the consumer without a reset. It requires that the consumer misses its whole backlog, and that
// the exporter reports that with the rewind. It returns that verdict.
func (sc *scene) restartAndSkip() verdict {
	backlogEnd := sc.end
	sc.host().Start(sc.consumer.Expecting(sc.next))
	if sc.consumer.CommitEvery == autoCommit {
		sc.awaitCommitAtEnd()
		sc.exporter.AwaitPolls(sc.t, 2)
	}
	// Only a later record shows what the consumer has missed, so the topic gets one in each poll.
	harness.Await(sc.t, "the consumer receives a record after a gap", func() bool {
		sc.write(1, time.Now())
		sc.exporter.AwaitPolls(sc.t, 1)
		return len(sc.gaps()) > 0
	})
	if gaps := sc.gaps(); len(gaps) != 1 || gaps[0].From != sc.next || gaps[0].To < backlogEnd {
		sc.t.Fatalf("invalid scenario: the consumer missed %+v, want [%d, %d)", gaps, sc.next, backlogEnd)
	}
	sc.t.Logf("the consumer missed %+v", sc.gaps())
	sc.awaitCommitAtEnd()

	reportsSkip := func(v verdict) bool {
		return slices.ContainsFunc(v.Alerts, func(a answers.Alert) bool {
			warnsOfDoubt := a.Severity == "warning" && saysReadOrSkipped(a)
			pagesOnProof := a.Severity == "critical" && sc.consumer.CommitEvery == autoCommit
			return isSkip(a) && sc.rewinds(a.Explanation) && (warnsOfDoubt || pagesOnProof)
		})
	}
	sc.awaitVerdict(fmt.Sprintf("reports the skip with a rewind to %d", sc.firstKept), reportsSkip)
	sc.exporter.AwaitPolls(sc.t, settlePolls)
	return sc.awaitVerdict("still reports the skip", reportsSkip)
}

// resetAndRead moves the group to its first unread record, and then starts the consumer.
func (sc *scene) resetAndRead() {
	sc.CommitFirst(sc.t, sc.consumer.Expecting(sc.firstKept))
	sc.readAfterReset()
}

// readAfterReset starts the consumer. It requires that the consumer receives every record that is left, and that no alert
// ever reports a skip.
func (sc *scene) readAfterReset() {
	sc.exporter.AwaitPolls(sc.t, 2) // The exporter must see the reset before the start.
	sc.host().Start(sc.consumer.Expecting(sc.firstKept))
	sc.awaitCommitAtEnd()
	sc.write(1, time.Now()) // This record would show a gap.
	sc.awaitCommitAtEnd()
	if gaps := sc.gaps(); len(gaps) > 0 {
		sc.t.Fatalf("invalid scenario: the consumer missed %+v", gaps)
	}
	sc.exporter.AwaitPolls(sc.t, 2*settlePolls)
	for _, v := range sc.history() {
		if slices.ContainsFunc(v.Alerts, isSkip) || slices.ContainsFunc(v.Alerts, saysReadOrSkipped) {
			sc.t.Fatalf("the consumer skipped nothing, but the verdict was %v", v)
		}
	}
}

// rewinds reports whether a text has the recover command, and the plan moves the group to its first unread record.
func (sc *scene) rewinds(e answers.Explanation) bool {
	return strings.Contains(e.Command, harness.Recover) && sc.plans(0, sc.firstKept)
}

// plans reports whether the group's plan moves a partition to an offset.
func (sc *scene) plans(partition int32, offset int64) bool {
	targets := harness.Targets(sc.t, sc.exporter.Program, sc.consumer.Group)
	return targets.Has(harness.Partition{Topic: sc.consumer.Topic, Number: partition}, offset)
}

func (sc *scene) requirePage(v verdict) {
	if v.Severity != "critical" {
		sc.t.Errorf("want a page, got %v", v)
	}
}

func (sc *scene) requireUnbrokenPage(since time.Time) {
	for _, v := range sc.history() {
		if v.seen.After(since) && v.Severity != "critical" {
			sc.t.Fatalf("the page had a break at %s: %v", v.seen.Format(time.TimeOnly), v)
		}
	}
}

// watch starts the exporter, and records its verdicts until the scene ends.
func (sc *scene) watch(flags ...string) {
	name := sc.consumer.Topic
	ofScene := []string{"--poll.interval=" + scenePoll.String(), "--topic.include=^" + name + "$", "--group.include=^" + name + `\.`}
	sc.exporter = sc.StartExporter(name, slices.Concat(ofScene, flags)...)
	var lastPoll answers.When
	harness.Every(sc.t, scenePoll/8, func(context.Context) error {
		body, ok := sc.exporter.Program.Get("/api/v1/check")
		if !ok { // The first poll has not ended.
			return nil
		}
		var check answers.Check
		if err := json.Unmarshal(body, &check); err != nil || check.At == lastPoll {
			return err
		}
		lastPoll = check.At
		v := verdict{unsure: check.Unsure, seen: time.Now()}
		if len(check.Verdicts) > 0 {
			v.Verdict = check.Verdicts[0]
		}
		sc.mu.Lock()
		defer sc.mu.Unlock()
		sc.verdicts = append(sc.verdicts, v)
		return nil
	})
	harness.Await(sc.t, "the exporter has settled", func() bool { return len(sc.history()) >= settlePolls })
}

func (sc *scene) history() []verdict {
	sc.mu.Lock()
	defer sc.mu.Unlock()
	return slices.Clone(sc.verdicts)
}

// awaitVerdict waits until the newest verdict matches, or ends the scene after verdictPolls.
func (sc *scene) awaitVerdict(what string, matches func(verdict) bool) (newest verdict) {
	sc.t.Helper()
	limit := len(sc.history()) + verdictPolls
	harness.Await(sc.t, "the verdict "+what, func() bool {
		all := sc.history()
		newest = all[len(all)-1]
		return matches(newest) || len(all) > limit
	})
	if !matches(newest) {
		sc.t.Fatalf("want a verdict that %s, got %v", what, newest)
	}
	return newest
}

// logVerdicts logs each change of the verdict.
func (sc *scene) logVerdicts() {
	for _, v := range slices.CompactFunc(sc.history(), func(a, b verdict) bool { return a.String() == b.String() }) {
		sc.t.Logf("%s %v", v.seen.Format(time.TimeOnly), v)
	}
}
