package operations

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
)

// ledBy1 are the replicas of a partition whose leader is broker 1.
var ledBy1 = []int32{1, 2, 3}

// aroundReset are times of a deletion relative to an operation. A consumer commits its reset up to 10 s
// after the deletion, so the operation comes after that commit, between the two, or before both.
var aroundReset = []time.Duration{-20 * time.Second, -8 * time.Second, -3 * time.Second, 0, 4 * time.Second, 15 * time.Second}

func TestLeaderStops(t *testing.T) {
	r := newRun(t)
	r.addOvertakenTopics(ledBy1, aroundReset...)
	r.addStoppedGroup(ledBy1)
	r.warmUp()
	r.stop(1)
	r.verify()
}

func TestLeaderIsKilled(t *testing.T) {
	r := newRun(t)
	r.addOvertakenTopics(ledBy1, aroundReset...)
	r.addStoppedGroup(ledBy1)
	r.warmUp()
	r.operate("kill broker 1", r.Kafka.Broker(1).Kill)
	r.verify()
}

func TestRollingRestart(t *testing.T) {
	const perBroker = 30 * time.Second
	orders := [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}
	r := newRun(t)
	for i, replicas := range orders {
		stop := time.Duration(i) * perBroker
		r.addOvertakenTopics(replicas, stop-3*time.Second, stop+4*time.Second)
	}
	r.addStoppedGroup(ledBy1)
	r.warmUp()
	for i, replicas := range orders {
		id, ctx := replicas[0], r.Kafka.Context(harness.WaitTimeout)
		r.sleepUntil(time.Duration(i) * perBroker)
		r.stop(id)
		r.operate(fmt.Sprintf("start broker %d", id), func() {
			harness.Must(t, r.Kafka.Broker(id).Start(ctx))
			harness.Must(t, r.Kafka.AwaitInSync(ctx))
		})
	}
	r.verify()
}

// The new leader applies retention while it copies the log, so it may delete other offsets than the old one, and sooner.
func TestReassignment(t *testing.T) {
	before, after := []int32{1, 2}, []int32{3, 2}
	r := newRun(t)
	r.addOvertakenTopics(before, -8*time.Second, -3*time.Second, 0, 15*time.Second)
	r.addStoppedGroup(before)
	r.warmUp()
	moves := harness.Scenarios{}
	for _, topic := range r.topics {
		moves[topic.Name] = func(t *testing.T) {
			harness.Must(t, r.Kafka.Reassign(r.Kafka.Context(harness.WaitTimeout), topic.Name, 0, after...))
		}
	}
	r.operate(fmt.Sprintf("reassign all topics from %v to %v", before, after), func() { moves.Run(t) })
	r.verify()
}

// The broker moves a share group's start offset to the log start at its next fetch, so the group is hardly
// ever seen below it.
func TestShareGroupIsOvertakenRepeatedly(t *testing.T) {
	const (
		firstDeletion = -90 * time.Second
		lastDeletion  = 30 * time.Second
	)
	r := newRunWith(t, map[string]string{"offsets.topic.num.partitions": "1"}) // All groups then have one coordinator.
	r.faults = []fault{severalShareGroups(1200 * time.Millisecond), everyAnswer(80 * time.Millisecond)}
	for limit, segment := range map[harness.Limit]time.Duration{
		harness.ByTime: 15 * time.Second,
		harness.BySize: 42 * time.Second, // the least that segment.bytes allows
	} {
		topic := r.addTopic(harness.TopicOptions{
			Name: "share-" + string(limit), Limit: limit, Segment: segment, RecordEvery: recordEvery, Backdated: 2 * time.Minute, Replicas: ledBy1,
		}, firstDeletion)
		r.addReader(harness.Losing, topic, harness.JavaShare, "slow", harness.Slow/2)
		r.addReader(harness.Healthy, topic, harness.JavaShare, "healthy", harness.Unlimited)
		r.addReader(harness.Healthy, topic, harness.JavaShare, "backlog", backlogRate)
	}
	r.warmUp()
	r.sleepUntil(lastDeletion)
	r.endDeletions()
	gaps := r.Gaps()
	if slices.ContainsFunc(r.groups(harness.Losing), func(g harness.Group) bool { return len(gaps[g.Group]) < 2 }) {
		t.Errorf("invalid scenario: want several gaps in each slow group, got %v", gaps)
	}
	r.judge(judgeEstimate)
}
