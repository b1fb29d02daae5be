package recover

// This file has the scenes in which a group misses nothing after recover, or after the steps of its status page.

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/wait"
)

// Some topics have lost records when recover runs, others lose their first while it runs, and the rest are about to.
func manyTopicsLoseRecords(s *scene) {
	s.describeTopics(200, 1)
	s.readWhileWatched().stop()
	witness := s.writeDyingBacklog(time.Now().Add(30 * time.Second))
	command := s.awaitRecoverCommand("Kafka has deleted")

	s.execute(command).wantStart()
	s.execute(command).wantStart().wantWrites()
	s.wantRaised(true)
	s.wantBacklogSaved(witness)
}

func offsetsHaveExpired(s *scene) {
	s.describeTopics(2, 2)
	s.readWhileWatched().stop()
	s.writeBacklog()
	s.await("the offsets expire", func() bool { return len(s.commits()) == 0 })

	s.execute(s.awaitRecoverCommand("has lost its offsets")).wantStart()
	s.wantReadsFrom(s.firstUnread())
}

// These say how soon after the stop of the members the operator runs recover.
func atOnce(*scene) {}

func afterTheExpiry(s *scene) {
	if !wait.Holds(offsetsRetention/2, func() bool { return len(s.commits()) == 0 }) {
		s.t.Fatal("invalid scene: the offsets did not expire when the members stopped")
	}
	s.awaitPolls(settlePolls)
}

// membersWereStuck returns a scene whose commits are older than offsets.retention.minutes, so that all of them expire as soon as
// the members have stopped. Only one offset is below the log start.
func membersWereStuck(pause func(*scene)) func(*scene) {
	return func(s *scene) {
		const topics, partitions = 2, 2
		s.describeTopics(topics, partitions)
		member := s.readWhileWatched(withKIP848, stuckAfter(topics*partitions*readAtFirst))
		laterGroup := "witness-" + s.id
		s.kafka.Must(s.kafka.Commit(s.t.Context(), laterGroup, s.topics[0].name, 0, 0))
		s.writeBacklog()
		s.await("a later commit of another group expires", func() bool { return len(commitsOn(s.kafka, laterGroup)) == 0 })
		s.losePartOfBacklog()
		command := s.awaitRecoverCommand("Kafka has deleted")

		before := s.commits()
		s.execute(command).want(stepsRemain, "has members", "Stop its consumers").wantNoStart()
		s.wantCommits(before)

		member.stop()
		pause(s)
		s.execute(command).wantStart()
		s.wantReadsFrom(s.firstUnread(), withKIP848)
	}
}

// The consumer skips the backlog of one partition, and reads those of the others.
func groupHasSkipped(s *scene) {
	withoutRewind := s.stopAndLose()
	skipped := harness.Partition{Topic: s.topics[0].name, Number: 1}
	skipper := s.start()
	s.writeUntilCommitted()
	skipper.stop()
	if first := skipper.received()[skipped][0]; first < readAtFirst+backlogRecords {
		s.t.Fatalf("invalid scene: the consumer has read %v from %d on", skipped, first)
	}
	withRewind := s.awaitRecoverCommand("--rewind")

	before := s.commits()
	s.execute(withoutRewind).want(stepsRemain, "--rewind")
	s.wantCommits(before)

	s.execute(withRewind).wantStart()
	s.execute(withRewind).wantStart().wantWrites()
	first := before.offsets()
	first[skipped] = readAtFirst + deletedUnread
	s.wantReadsFrom(first)
}

// One topic has lost records when the page is loaded, and the other loses its first soon afterwards.
func statusPageCuresTwoTopics(s *scene) {
	s.describeTopics(2, 2)
	s.readWhileWatched().stop()
	witness := s.writeDyingBacklog(time.Now().Add(15 * time.Second))
	s.awaitRecoverCommand("Kafka has deleted")

	s.followStatusPage()
	s.wantRaised(true)
	s.wantBacklogSaved(witness)
}

func statusPageCuresProtectAtItsCap(s *scene) {
	const headroom = 30 * time.Second // This is how far the cap is above the retention.
	s.describeTopics(1, 2)
	orders, stateTopic, policy := s.topics[0], "_protect-"+s.id, filepath.Join(s.dir, "policy.yml")
	s.kafka.Must(s.kafka.CreateTopic(s.t.Context(), kafkatest.Topic{Name: stateTopic, Configs: map[string]string{"cleanup.policy": "compact"}}))
	rule := fmt.Sprintf("{topic: %s, group: %s, max_retention_ms: %.0fs, max_duration: 1h}", orders.name, s.group, (orders.retention + headroom).Seconds())
	harness.Must(s.t, os.WriteFile(policy, fmt.Appendf(nil, "state_topic: %s\ndry_run: false\nrules: [%s]\n", stateTopic, rule), 0o600))
	s.exporterFlags = []string{"protect", "--policy=" + policy}
	s.readWhileWatched().stop()
	witness := s.writeDyingBacklog(time.Now().Add(20 * time.Second))
	s.await("protect raises to its cap", func() bool { return s.retentions()[orders.name] > orders.retention+headroom-time.Second })
	s.awaitRecoverCommand("Kafka has deleted")

	s.followStatusPage()
	if kept := s.retentions()[orders.name]; kept <= orders.retention+headroom {
		s.t.Errorf("after the steps, the topic keeps %v", kept)
	}
	s.wantBacklogSaved(witness) // With one topic, the witness is due after the headroom too.
}
