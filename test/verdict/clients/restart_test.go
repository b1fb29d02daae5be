package clients

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	offsetsRetention = 2 * time.Minute

	smallBacklog = 40 // One poll of a consumer can return this many records.
	largeBacklog = 4000
)

// With automatic commits, a Java consumer commits the log end before it has read a record. That commit has no leader
// epoch, which shows the skip. With manual commits, its first commit looks the same as if it had read the backlog.
const (
	autoCommit   = time.Second
	manualCommit = harness.ManualCommit
)

func TestRestartAfterDeletion(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	s := newSuite(t, kafkatest.Start(t, kafkatest.Options{}), autoCommit)
	s.StartKafkaJS()
	oneThenAll := func(sc *scene) {
		paged := sc.loseToRetention(smallBacklog, 1, largeBacklog)
		sc.restartAndSkip()
		sc.requireUnbrokenPage(paged)
	}
	justStarted := func(sc *scene) {
		sc.loseToRetention(largeBacklog, smallBacklog, smallBacklog) // It has been seen to read more than it skips.
		sc.restartAndSkip()
	}
	resetFirst := func(sc *scene) {
		sc.loseToRetention(smallBacklog, smallBacklog, smallBacklog)
		sc.resetAndRead()
	}
	s.play(t, append(streamsScripts(kafkatest.DefaultVersion), []script{
		{"one-record-auto", autoCommit, oneThenAll},
		{"one-record-manual", manualCommit, oneThenAll},
		{"just-started-auto", autoCommit, justStarted},
		{"just-started-manual", manualCommit, justStarted},
		{"reset-first", autoCommit, resetFirst},
		{"offsets-deleted", autoCommit, func(sc *scene) { sc.restartAfterDeleting(sc.deleteOffsets) }},
		{"group-deleted", autoCommit, func(sc *scene) { sc.restartAfterDeleting(sc.deleteGroup) }},
		{"backfill", autoCommit, backfillIsWhatItMissed},
		{"kafkajs-latest", manualCommit, kafkaJSSkips},
		{"kafkajs-earliest", manualCommit, kafkaJSReadsFromBeginning},
	}...))
}

func TestRestartAfterExpiry(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	s := newSuite(t, kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{
		"offsets.retention.minutes": fmt.Sprint(offsetsRetention.Minutes()), "offsets.retention.check.interval.ms": "1000",
	}}), autoCommit)
	justStarted := func(sc *scene) {
		sc.expireWhileWatched()
		sc.restartAndSkip()
	}
	resetFirst := func(sc *scene) {
		sc.expireWhileWatched()
		sc.resetAndRead()
	}
	scenes := s.scenes(t, []script{
		{"just-started-auto", autoCommit, justStarted},
		{"just-started-manual", manualCommit, justStarted},
		{"reset-first", autoCommit, resetFirst},
		{"future-timestamp", autoCommit, futureTimestamp},
		{"subscribed-then-assigned", autoCommit, subscribedThenAssigned},
		{"deleted-after-expiry", autoCommit, deletedAfterExpiry},
	})
	maps.Copy(scenes, s.twoPartitionScenes(t, map[string]func(*twoPartitions){
		"uncommitted":          func(sc *twoPartitions) { expiresWithQuietBacklog(sc) },
		"uncommitted-required": func(sc *twoPartitions) { expiresWithQuietBacklog(sc, sc.override("required: true")) },
	}))
	scenes.Run(t)
}

// futureTimestamp lets an exporter find a stopped group whose last read record suggests that it has only just stopped.
func futureTimestamp(sc *scene) {
	sc.write(10, time.Now())
	sc.write(1, time.Now().Add(30*time.Minute))
	sc.readAll()
	sc.stop()
	time.Sleep(offsetsRetention / 2) // The estimate of the expiry is late by this much.
	sc.expireAfterFoundStopped()
	sc.requirePage(sc.restartAndSkip())
}

// subscribedThenAssigned lets an exporter find a group whose offsets expire soon after its last commit. Kafka counts from
// when the last member left, and a consumer with assign() is no member.
func subscribedThenAssigned(sc *scene) {
	sc.write(10, time.Now())
	sc.readAll()
	sc.stop()
	time.Sleep(offsetsRetention / 2) // The estimate of the expiry is late by this much.

	sc.write(10, time.Now())
	assigned := sc.Reader(sc.consumer.Topic, harness.JavaAssign, "").Expecting(sc.next)
	assigned.Group = sc.consumer.Group
	lastCommitAfter := time.Now()
	sc.host().Start(assigned)
	sc.awaitCommitAtEnd()
	sc.StopAssigned(sc.t, assigned)
	sc.next = sc.end

	sc.expireAfterFoundStopped()
	if time.Since(lastCommitAfter) >= offsetsRetention {
		sc.t.Fatal("invalid scenario: the commit with assign() has postponed the expiry")
	}
	sc.requirePage(sc.restartAndSkip())
}

// loseToRetention lets the group read some records and stop, and retention delete the first of its unread ones. The others are an
// hour from their deletion, which is too far for a new page. It returns when the group was seen to page for the first ones.
func (sc *scene) loseToRetention(read, deleted, kept int64) (paged time.Time) {
	const lead = 20 * scenePoll
	old := time.Now().Add(-time.Hour)
	sc.stopWhileWatched(read, old)
	sc.write(deleted, old)
	sc.firstKept = sc.end
	sc.write(kept, time.Now()) // These records start a new segment.

	retention := time.Since(old) + lead
	harness.Must(sc.t, sc.Kafka.AlterTopic(sc.t.Context(), sc.consumer.Topic, map[string]string{
		"retention.ms": fmt.Sprint(retention.Milliseconds()),
	}))
	sc.awaitVerdict("pages before the deletion", func(v verdict) bool { return v.Severity == "critical" && v.Risk == "retention" })
	paged = time.Now()

	sc.Trace.AwaitDeletion(sc.t, sc.consumer.Topic, sc.next)
	if start := sc.Trace.Last().Start[sc.consumer.Topic]; start != sc.firstKept {
		sc.t.Fatalf("invalid scenario: the log starts at %d, want %d", start, sc.firstKept)
	}
	sc.awaitVerdict("pages and says to reset first", func(v verdict) bool { return v.Severity == "critical" && saysResetFirst(v) })
	sc.exporter.AwaitPolls(sc.t, settlePolls)
	return paged
}

// expireWhileWatched stops the group, and lets its offsets expire with a small backlog.
func (sc *scene) expireWhileWatched() {
	sc.stopWhileWatched(10, time.Now())
	sc.write(smallBacklog, time.Now())
	sc.awaitExpiry()
}

// expireAfterFoundStopped gives the stopped group a large backlog, starts the exporter, and lets the offsets expire.
func (sc *scene) expireAfterFoundStopped() {
	sc.write(largeBacklog, time.Now())
	sc.watch()
	if !sc.hasOffset() {
		sc.t.Fatal("invalid scenario: the offsets expired before the exporter had seen them")
	}
	sc.awaitExpiry()
}

// stopWhileWatched lets the exporter see the group read some records with that timestamp and then stop.
func (sc *scene) stopWhileWatched(records int64, timestamp time.Time) {
	sc.write(10, timestamp)
	sc.readAll()
	sc.watch()
	sc.write(records, timestamp)
	sc.awaitCommitAtEnd()
	sc.exporter.AwaitPolls(sc.t, 2)
	sc.stop()
}

// awaitExpiry waits until Kafka has removed the offsets, and the exporter reports that as an expiry.
func (sc *scene) awaitExpiry() {
	sc.firstKept = sc.next
	harness.Await(sc.t, "the offsets expire", func() bool { return !sc.hasOffset() })
	sc.awaitVerdict("says that the offsets have expired, and to reset first", func(v verdict) bool {
		return v.Risk == "offsets_expired" && saysResetFirst(v) && sc.rewinds(v.Explanation)
	})
	sc.exporter.AwaitPolls(sc.t, settlePolls)
}
