package recover

import (
	"maps"
	"slices"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
)

// On each partition, the group has read readAtFirst records before anything goes wrong.
const readAtFirst = 5

// readWhileWatched creates the topics and starts the exporter beside a consumer that has read them. Retention has deleted the
// records that it has read, so that they do not hold up the deletion of later ones.
func (s *scene) readWhileWatched(options ...string) *consumer {
	s.create(s.topics...)
	s.write(s.topics, readAtFirst, func(i int) time.Time { return time.Now().Add(-24*time.Hour - s.topics[i].retention) })
	c := s.start(append(options, fromEarliest)...)
	s.awaitCommitsAtEnd()
	s.limit(s.topics...)
	s.await("retention deletes the records that were read", func() bool { return maps.Equal(s.logStarts(s.topics...), s.logEnds()) })
	s.watch()
	return c
}

// firstUnread returns where the group must resume, if it has read nothing since its first records.
func (s *scene) firstUnread() harness.Offsets { return s.logStarts(s.topics...) }

// A backlog that is not being deleted has backlogRecords on each partition, and deletedUnread of them may be lost.
const (
	backlogRecords = 400
	deletedUnread  = 50
)

const backlogLifetime = 20 * time.Minute

// writeBacklog appends records that have backlogLifetime left, so that each topic needs a raise.
func (s *scene) writeBacklog() {
	s.write(s.topics, backlogRecords, func(i int) time.Time { return time.Now().Add(backlogLifetime - s.topics[i].retention) })
}

// losePartOfBacklog deletes the first unread records of the first topic's last partition, and returns that partition.
func (s *scene) losePartOfBacklog() harness.Partition {
	p := harness.Partition{Topic: s.topics[0].name, Number: s.topics[0].partitions - 1}
	s.kafka.Must(s.kafka.DeleteRecords(s.t.Context(), p.Topic, p.Number, readAtFirst+deletedUnread))
	return p
}

// loseMore deletes the next ten unread records of the partition of losePartOfBacklog, and waits until the plan moves its offset.
func (s *scene) loseMore() {
	p := harness.Partition{Topic: s.topics[0].name, Number: s.topics[0].partitions - 1}
	start := s.commits()[p].At + 10
	s.kafka.Must(s.kafka.DeleteRecords(s.t.Context(), p.Topic, p.Number, start))
	s.await("the plan moves the offset", func() bool { return harness.Targets(s.t, s.exporter, s.group).Has(p, start) })
}

// stopWithTime stops a group on two topics. Its backlog has a week left, so its plan has no step.
func (s *scene) stopWithTime() {
	s.describeLastingTopics(2, 2)
	s.readWhileWatched().stop()
	s.writeNew(backlogRecords)
	s.awaitPolls(settlePolls)
}

// stopAndLose stops a group on two topics, and puts one of its four offsets below the log start. It returns the command of the
// page. Nothing changes after that.
func (s *scene) stopAndLose() (command string) {
	s.describeTopics(2, 2)
	s.readWhileWatched().stop()
	s.writeBacklog()
	s.losePartOfBacklog()
	command = s.awaitRecoverCommand("Kafka has deleted")
	s.awaitPolls(settlePolls)
	return command
}

// These describe a backlog that retention deletes during the scene.
const (
	dyingSegments  = 5
	segmentRecords = 20
	segmentsApart  = 20 * time.Second
	// The first segments of the topics are due one after the other, within this time.
	topicsApart = 40 * time.Second
)

// writeDyingBacklog gives the topics segments that are due from an instant on, followed by new records. It returns a topic that
// the group does not read, and whose records are due after all those.
func (s *scene) writeDyingBacklog(from time.Time) (witness topic) {
	for segment := range time.Duration(dyingSegments) {
		s.write(s.topics, segmentRecords, func(i int) time.Time {
			due := from.Add(segment*segmentsApart + topicsApart*time.Duration(i)/time.Duration(len(s.topics)))
			return due.Add(-s.topics[i].retention)
		})
	}
	s.writeNew(segmentRecords)
	return s.createWitness(from.Add((dyingSegments-1)*segmentsApart + topicsApart))
}

// createWitness creates a topic that the group does not read, with a record that retention deletes at an instant.
func (s *scene) createWitness(due time.Time) topic {
	witness := topic{"witness-" + s.id, 1, time.Hour}
	s.create(witness)
	s.write([]topic{witness}, 1, func(int) time.Time { return due.Add(-witness.retention) })
	s.limit(witness)
	return witness
}

// wantBacklogSaved requires that the rest of a dying backlog outlasts its witness, and that the group then reads it.
func (s *scene) wantBacklogSaved(witness topic) {
	s.t.Helper()
	first := s.firstUnread()
	starts := slices.Collect(maps.Values(first))
	s.t.Logf("after the steps, the logs start between %d and %d", slices.Min(starts), slices.Max(starts))
	if slices.Max(starts) >= readAtFirst+dyingSegments*segmentRecords {
		s.t.Fatal("invalid scene: a topic had lost all its old segments before the steps had ended")
	}
	s.await("retention deletes the witness", func() bool {
		time.Sleep(time.Second)
		return s.logStarts(witness)[harness.Partition{Topic: witness.name}] > 0
	})
	s.wantReadsFrom(first)
}
