package operations

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	brokers     = 3
	exporters   = 5
	defaultPoll = 30 * time.Second
	commitEvery = 5 * time.Second
	recordEvery = 10 * time.Millisecond
	backlogRate = 200 // records per second; twice the produce rate

	stoppedTopic = "bytes-full"

	// warmUp is the time from the first exporter's start to the operation. An exporter reads the leaders at
	// every second poll. Each has just done so, and goes into its next poll, 3 to 27 s later, with the old ones.
	warmUp = 5*defaultPoll - 3*time.Second
)

// topic is a topic and the planned time of its first deletion, relative to the operation.
type topic struct {
	*harness.Topic
	deletion time.Duration
}

// run is one scenario on its own cluster. A test adds topics and groups, calls warmUp, operates and verifies.
type run struct {
	*harness.Suite
	binary    string
	timeline  *timeline
	topics    []topic
	planned   []harness.Group
	monitors  []*monitor
	faults    []fault   // The first exporters get one each.
	operation time.Time // its planned start
}

func newRun(t *testing.T) *run { return newRunWith(t, nil) }

// newRunWith takes properties for the brokers.
func newRunWith(t *testing.T, properties map[string]string) *run {
	tier.Full(t)
	kafkatest.Require(t)
	t.Parallel()
	binary, given := os.LookupEnv("KRE_OPERATIONS_BINARY")
	if !given {
		binary = endtoend.Build(t)
	}
	dir := harness.KeptDir(t, "../../../.cache/logs/operations")
	kafka := kafkatest.Start(t, kafkatest.Options{Brokers: brokers, Properties: properties})
	suite := harness.NewSuite(t, kafka, harness.Options{Binary: binary, Dir: dir, CommitEvery: commitEvery})
	r := &run{Suite: suite, binary: binary, timeline: &timeline{}}
	t.Cleanup(r.saveArtifacts)
	return r
}

func (r *run) saveArtifacts() {
	for id := int32(1); id <= brokers; id++ {
		r.Save(fmt.Sprintf("broker-%d.log", id), []byte(r.Kafka.Broker(id).Log()))
	}
	r.timeline.addSamples(r.Trace.Samples())
	r.timeline.addGaps(r.Gaps())
	for _, m := range r.monitors {
		r.timeline.addCounters(m.Exporter, r.Groups)
	}
	r.Save("timeline.txt", r.timeline.render(r.operation))
}

// addTopic starts a topic that deletes nothing until warmUp sets its retention.
func (r *run) addTopic(o harness.TopicOptions, deletion time.Duration) *harness.Topic {
	o.Retention = o.Backdated + harness.KeepAll
	added := r.StartTopic(o)
	r.topics = append(r.topics, topic{added, deletion})
	return added
}

// plan adds a group that warmUp starts, so that its progress does not depend on how long the topics take.
func (r *run) plan(role harness.Role, c harness.Consumer) {
	r.planned = append(r.planned, harness.Group{Consumer: c, Role: role})
}

// addReader plans a group that starts at offset 0.
func (r *run) addReader(role harness.Role, of *harness.Topic, client harness.Client, label string, rate int) {
	c := r.Reader(of.Name, client, label)
	c.Rate = rate
	r.plan(role, c)
}

// addOvertakenTopics starts a topic for each time of deletion, with slow and healthy groups. Every third is
// limited by size. All have groups of the classic Java consumer, and the other clients take turns.
func (r *run) addOvertakenTopics(replicas []int32, deletions ...time.Duration) {
	others := []harness.Client{harness.JavaKIP848, harness.Librdkafka, harness.FranzGo, harness.Librdkafka}
	for _, deletion := range deletions {
		n := len(r.topics)
		limit, other := harness.ByTime, others[n%len(others)]
		if n%3 == 1 {
			limit = harness.BySize
		}
		name := fmt.Sprintf("%s-%.0fs-after", limit, deletion.Seconds())
		if deletion < 0 {
			name = fmt.Sprintf("%s-%.0fs-before", limit, -deletion.Seconds())
		}
		// In the time until the deletion, a slow group reads less than half of the segment.
		segment := 150*time.Second + max(0, deletion)/2
		added := r.addTopic(harness.TopicOptions{
			Name: name, Limit: limit, Segment: segment, RecordEvery: recordEvery, Backdated: 4 * time.Minute, Replicas: replicas,
		}, deletion)
		for _, reset := range harness.ResetPolicies {
			r.plan(harness.Losing, r.SlowReader(added, harness.JavaClassic, reset, "slow"))
			r.plan(harness.Losing, r.SlowReader(added, other, reset, "slow"))
		}
		r.plan(harness.Healthy, r.TailReader(added, other, "healthy"))
		r.addReader(harness.Healthy, added, harness.JavaClassic, "backlog", backlogRate)
	}
}

// addStoppedGroup adds a group that warmUp stops, on a topic that keeps 90 minutes by size and a week by
// time. Its loss is 8 minutes after the operation, so it is critical throughout and loses nothing.
func (r *run) addStoppedGroup(replicas []int32) {
	added := r.addTopic(harness.TopicOptions{
		Name: stoppedTopic, Limit: harness.BySize, Segment: 210 * time.Second, RecordEvery: 5 * recordEvery, Backdated: 90 * time.Minute, Replicas: replicas,
	}, 8*time.Minute)
	r.addReader(harness.Special, added, harness.JavaClassic, "stopped", harness.Slow)
}

func (r *run) groups(role harness.Role) []harness.Group {
	return slices.DeleteFunc(slices.Clone(r.Groups), func(g harness.Group) bool { return g.Role != role })
}

// warmUp starts the scenario and returns when the operation is due.
func (r *run) warmUp() {
	r.start()
	r.sleepUntil(0)
}

// start starts the groups, sets each retention and starts the exporters.
func (r *run) start() {
	for _, g := range r.planned {
		r.Add(g.Role, g.Consumer)
	}
	r.AwaitReading(r.T, r.Groups...)
	for _, g := range r.groups(harness.Special) {
		r.Stop(r.T, g.Consumer)
	}
	start := time.Now().Add(2 * time.Second) // after the new retention has reached the brokers
	r.operation = start.Add(warmUp)
	for _, l := range r.topics {
		firstRoll := l.Timestamp(0).Add(l.Segment)
		l.SetRetention(r.T, r.operation.Add(l.deletion).Sub(firstRoll))
	}
	for i := range exporters {
		harness.SleepUntil(start.Add(time.Duration(i) * defaultPoll / exporters))
		r.monitors = append(r.monitors, startMonitor(r.startExporter(i), r.timeline))
	}
}

func (r *run) startExporter(i int) *harness.Exporter {
	if i < len(r.faults) {
		return r.startWith(r.faults[i])
	}
	return r.StartExporter(fmt.Sprintf("exporter-%d", i+1))
}

// sleepUntil takes a time relative to the planned start of the operation.
func (r *run) sleepUntil(d time.Duration) { harness.SleepUntil(r.operation.Add(d)) }

func (r *run) operate(what string, do func()) {
	r.timeline.add(time.Now(), cluster, "begin to %s", what)
	do()
	r.timeline.add(time.Now(), cluster, "done: %s", what)
}

func (r *run) stop(id int32) { r.operate(fmt.Sprintf("stop broker %d", id), r.Kafka.Broker(id).Stop) }

// endDeletions waits until every slow group has been overtaken and reads again, and lets no more be overtaken.
func (r *run) endDeletions() {
	losing := r.groups(harness.Losing)
	for _, g := range losing {
		harness.Await(r.T, g.Group+" sees a gap", func() bool { return len(r.Gaps()[g.Group]) > 0 })
	}
	r.AwaitRecovery(r.T, losing)
	r.operate("raise the retention", func() {
		for _, l := range r.topics {
			if l.Name != stoppedTopic {
				l.SetRetention(r.T, harness.KeepAll)
			}
		}
	})
	r.AwaitRecovery(r.T, losing)
}

// verify ends a scenario of consumer groups.
func (r *run) verify() {
	r.endDeletions()
	for _, l := range r.topics {
		leaders := map[int32]bool{}
		for _, s := range r.Trace.Samples() {
			if leader := s.Leaders[l.Name]; leader > 0 && s.At.After(r.operation.Add(-warmUp)) {
				leaders[leader] = true
			}
		}
		if len(leaders) < 2 {
			r.T.Errorf("invalid scenario: the leader of %s never changed", l.Name)
		}
	}
	r.judge(judgeResets)
}
