package recover

// This file has the scenes in which a group has unread records that its members and its commits do not point to.

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// longestTransaction is the broker's transaction.max.timeout.ms.
const longestTransaction = 5 * time.Second

func TestNoUnreadRecordIsLeftOut(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	all := &suite{binary: endtoend.Build(t), python: harness.Python(t)}
	cluster := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{"transaction.max.timeout.ms": millis(longestTransaction)}})
	all.scenes([]script{
		{"one listener dies", "listener", cluster, oneListenerDies},
		{"added partition with latest", "added1", cluster, addedPartitionIsSkipped},
		{"added partition with earliest", "added2", cluster, addedPartitionIsRead},
		{"one record for a stopped group", "lone", cluster, oneRecordIsDeleted},
		{"new topic for a pattern", "pattern", cluster, patternMatchesANewTopic},
	}).Run(t)
}

// startOn runs a consumer that subscribes to some names or patterns, and not to the group's topics.
func (s *scene) startOn(subscription string, options ...string) *consumer {
	topics := s.topics
	defer func() { s.topics = topics }()
	s.topics = []topic{{name: subscription}}
	return s.start(options...)
}

// The group goes on with one topic, while retention deletes a part of its backlog on the other.
func oneListenerDies(s *scene) {
	s.describeLastingTopics(2, 1)
	s.readWhileWatched().stop()
	s.awaitPolls(2)
	living, dead := s.topics[0], s.topics[1]
	listener := s.startOn(living.name)
	s.awaitMember()
	s.awaitPolls(settlePolls)
	s.write([]topic{dead}, deletedUnread, func(int) time.Time { return time.Now().Add(-2 * dead.retention) })
	s.write([]topic{dead}, backlogRecords, func(int) time.Time { return time.Now() })
	s.await("retention deletes unread records", func() bool {
		return s.logStarts(dead)[harness.Partition{Topic: dead.name}] == readAtFirst+deletedUnread
	})
	s.awaitPolls(settlePolls)
	s.run(s.command()).want(stepsRemain, "seems to have left "+dead.name, "required: false").wantNoStart()

	listener.stop()
	s.execute(s.command()).wantStart().wantWrites(commit)
	s.wantReadsFrom(s.firstUnread())
}

// addPartitionUnnoticed writes a backlog to a new partition before the running consumer finds it. It returns once that has
// committed there, and the exporter has settled.
func (s *scene) addPartitionUnnoticed(reset string) *consumer {
	s.describeLastingTopics(1, 1)
	s.readWhileWatched().stop()
	c := s.start("--set=auto.offset.reset="+reset, "--set=topic.metadata.refresh.interval.ms=40000")
	s.awaitMember()
	s.awaitPolls(2)
	created, err := s.kafka.Admin().CreatePartitions(s.t.Context(), 1, s.topics[0].name)
	s.kafka.Must(errors.Join(err, created.Error()))
	s.topics[0].partitions++
	s.kafka.Must(s.kafka.AwaitLeaders(s.kafka.Context(patience), s.topics[0].name, s.topics[0].partitions))
	s.writeNew(backlogRecords)
	s.writeUntilCommitted()
	return c
}

func addedPartitionIsSkipped(s *scene) {
	skipper := s.addPartitionUnnoticed("latest")
	added := harness.Partition{Topic: s.topics[0].name, Number: 1}
	if first := skipper.received()[added][0]; first < backlogRecords {
		s.t.Fatalf("invalid scene: the consumer has read from %d on", first)
	}
	s.awaitMessage("may have skipped", "Partitions were added")
	s.awaitMetrics("the group only warns", func(metrics string) bool {
		return !containsLine(metrics, "kafka_retention_verdict_alert{", `severity="critical"`)
	})
	skipper.stop()

	s.execute(s.command() + " --rewind").wantStart().wantWrites(commit)
	first := s.logEnds()
	first[added] = 0
	s.wantReadsFrom(first)
}

func addedPartitionIsRead(base *scene) {
	s := newQuietScene(base)
	s.declareEarliest()
	reader := s.addPartitionUnnoticed("earliest")
	if first := reader.received()[harness.Partition{Topic: s.topics[0].name, Number: 1}][0]; first != 0 {
		s.t.Fatalf("invalid scene: the consumer has read from %d on", first)
	}
	s.wantNoSkip()
}

// The record comes long after the one before, so it is no transaction marker.
func oneRecordIsDeleted(s *scene) {
	s.describeTopics(1, 1)
	s.readWhileWatched().stop()
	time.Sleep(3 * longestTransaction)
	s.write(s.topics, 1, func(int) time.Time { return time.Now().Add(time.Minute - s.topics[0].retention) })
	s.awaitMetrics("the group pages", func(metrics string) bool {
		return containsLine(metrics, "kafka_retention_verdict_alert{", `alert="LossPredicted"`, `severity="critical"`)
	})
	if slices.Max(slices.Collect(maps.Values(s.firstUnread()))) > readAtFirst {
		s.t.Fatal("the page came after the loss")
	}
	s.awaitListedLoss(s.topics[0].name, 1)
}

// awaitListedLoss waits until the exporter lists so many deleted records of a topic.
func (s *scene) awaitListedLoss(topic string, records int64) {
	s.t.Helper()
	s.await("the loss is listed", func() bool {
		time.Sleep(pollInterval / 3)
		var list struct {
			Losses []struct {
				Topic   string
				Deleted struct{ Records int64 }
			}
		}
		body, _ := s.exporter.Get("/api/v1/losses")
		harness.Must(s.t, json.Unmarshal(body, &list))
		return len(list.Losses) == 1 && list.Losses[0].Topic == topic && list.Losses[0].Deleted.Records == records
	})
}

// A topic that the pattern matches is created after the group has stopped.
func patternMatchesANewTopic(s *scene) {
	s.describeLastingTopics(1, 1)
	s.readWhileWatched(withKIP848).stop()
	s.awaitPolls(2)
	pattern := "^" + s.id + "-.*"
	c := s.startOn(pattern, withKIP848)
	s.writeUntilCommitted()
	s.awaitPolls(settlePolls)
	c.stop()
	s.awaitPolls(2)

	created := topic{s.id + "-new", 1, time.Hour}
	s.create(created)
	s.limit(created)
	s.awaitMetrics("the exporter finds the topic", func(metrics string) bool { return strings.Contains(metrics, created.name) })
	s.write([]topic{created}, backlogRecords, func(int) time.Time { return time.Now() })
	s.awaitPolls(settlePolls)
	dryRun := s.run(s.command()).want(stepsRemain, created.name).wantNoStart()
	if !strings.Contains(dryRun.output, "never committed") {
		s.t.Error("the plan does not say that the group has never committed on the new topic")
	}

	first := s.logEnds()
	s.topics = append(s.topics, created)
	first[harness.Partition{Topic: created.name}] = 0
	s.execute(s.command()).wantStart()
	s.wantReadsFrom(first, withKIP848)
}
