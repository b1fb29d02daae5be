package recover

// This file has the scenes in which the committed offset does not show where the group must go on.

import (
	"slices"
	"strings"

	"kafka-retention-exporter/test/helpers/harness"
)

// The offsets of a consumer with assign() expire on a quiet topic. It is stopped while records arrive, and soon starts with latest.
func assignedConsumerSkipsAfterExpiry(s *scene) {
	const assign = "--assign=0"
	s.describeLastingTopics(1, 1)
	only := harness.Partition{Topic: s.topics[0].name}
	idle := s.readWhileWatched(assign)
	s.writeUntilCommitted()
	firstUnread := s.logEnds()[only]
	s.await("the offsets expire", func() bool { return len(s.commits()) == 0 })
	s.awaitPolls(settlePolls)
	idle.process.Kill() // A clean stop would commit the offset again.
	s.writeNew(backlogRecords)
	s.awaitPolls(3)

	skipper := s.start(assign)
	s.writeUntilCommitted()
	if first := skipper.received()[only][0]; first < firstUnread+backlogRecords {
		s.t.Fatalf("invalid scene: the consumer has read from %d on", first)
	}
	s.awaitMessage("may have skipped", "After its offsets expired")
	skipper.stop()

	s.execute(s.command() + " --rewind").wantStart().wantWrites(commit)
	reader := s.start(assign)
	s.writeUntilCommitted()
	if first := reader.received()[only][0]; first != firstUnread {
		s.t.Errorf("after the rewind, the consumer has read from %d on, want %d", first, firstUnread)
	}
}

// overshoot is how far beyond the log end an offset is moved.
const overshoot = 10

// stopAndOvershoot stops a group at the log end, and commits an offset beyond it. The log then grows past that offset. It returns
// where the group had stopped.
func (s *scene) stopAndOvershoot() harness.Offsets {
	s.describeLastingTopics(1, 1)
	only := harness.Partition{Topic: s.topics[0].name}
	s.readWhileWatched().stop()
	s.awaitPolls(2)
	stoppedAt := s.logEnds()
	s.kafka.Must(s.kafka.Commit(s.t.Context(), s.group, only.Topic, only.Number, stoppedAt[only]+overshoot))
	s.awaitMessage("moved beyond the log end")
	s.writeNew(2 * overshoot)
	s.awaitPolls(settlePolls)
	return stoppedAt
}

func commitIsBeyondTheLogEnd(s *scene) {
	stoppedAt := s.stopAndOvershoot()
	s.runForJSON(s.command()).wantAnswer(stepsRemain, startWait)
	s.executeForJSON(s.command()).wantAnswer(done, startSafe).wantWrites(commit)
	s.wantReadsFrom(stoppedAt)
}

func consumerGoesOnFromBeyondTheLogEnd(s *scene) {
	stoppedAt := s.stopAndOvershoot()
	skipper := s.start()
	s.awaitCommitsAtEnd()
	s.awaitMessage("may have skipped", "up to 10 records")
	skipper.stop()

	s.execute(s.awaitRecoverCommand("--rewind")).wantStart()
	s.await("the alerts about the skip end", func() bool {
		return !slices.ContainsFunc(s.messages(), func(message string) bool { return strings.Contains(message, "may have skipped") })
	})
	s.wantReadsFrom(stoppedAt)
}
