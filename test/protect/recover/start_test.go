package recover

// This file has the scenes in which the plan alone does not show whether a start is safe, or until when.

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/kinds"
)

// The plan has no step. The records are deleted after recover has got it, and before it reads the group.
func recordsAreDeletedAfterThePoll(s *scene) {
	s.stopWithTime()
	s.runForJSON(s.command()).wantAnswer(done, startSafe)

	lost := harness.Partition{Topic: s.topics[0].name, Number: 1}
	s.proxy.once(beforeBroker(kmsg.FindCoordinator), func() {
		s.check(s.kafka.DeleteRecords(s.t.Context(), lost.Topic, lost.Number, readAtFirst+deletedUnread))
	})
	s.executeForJSON(s.command()).wantAnswer(done, startSafe).wantWrites(commit)
	if got := s.commits()[lost].At; got != readAtFirst+deletedUnread {
		s.t.Errorf("the offset is %d, want the log start", got)
	}
	s.wantReadsFrom(s.firstUnread())
}

// An operator such as Strimzi's restores the retention after recover has read its raise back.
func raiseIsUndone(s *scene) {
	command := s.stopAndLose()
	backlogIsDue := time.Now().Add(backlogLifetime)
	s.proxy.once(beforeBroker(kmsg.OffsetCommit), func() {
		for _, l := range s.topics {
			s.check(s.kafka.AlterTopic(s.t.Context(), l.name, map[string]string{"retention.ms": millis(l.retention)}))
		}
	})
	r := s.executeForJSON(command).wantAnswer(failed, startSafe).wantDeadline(backlogIsDue)
	r.want(failed, "undone").wantWrites(raise, commit)
	s.wantRaised(false)
	s.wantReadsFrom(s.firstUnread())
}

// Kafka removes the offsets with the topics, and then the group, which has stopped without lag.
func topicsAreCreatedAgain(s *scene) {
	s.describeLastingTopics(2, 2)
	s.readWhileWatched().stop()
	s.awaitPolls(settlePolls)
	for _, l := range s.topics {
		s.kafka.Must(s.kafka.DeleteTopic(s.kafka.Context(patience), l.name))
	}
	s.await("the group has no offsets", func() bool { return len(s.commits()) == 0 })
	s.exporter.AwaitPolls(s.t, settlePolls)
	s.create(s.topics...)
	s.limit(s.topics...)
	s.writeNew(backlogRecords)
	s.await("the plan has every new partition", func() bool { return len(harness.Plan(s.t, s.exporter, s.group).Offsets) == len(s.logEnds()) })
	s.awaitPolls(settlePolls)
	if messages := s.messages(); len(messages) > 0 {
		s.t.Errorf("the group stays away, but has the alerts %q", messages)
	}

	s.executeForJSON(s.command()).wantAnswer(done, startSafe).wantWrites(commit)
	s.wantReadsFrom(s.firstUnread())
}

func hideByFilter(s *scene, topic string) { s.exporterFlags = []string{"--topic.exclude=" + topic} }

// stopWithHiddenTopic is like stopWithTime, but the exporter cannot see one of the topics. It returns that topic.
func (s *scene) stopWithHiddenTopic(hide func(*scene, string)) string {
	hidden := s.id + "-000"
	hide(s, hidden)
	s.stopWithTime()
	return hidden
}

func hiddenTopicHasLost(hide func(*scene, string)) func(*scene) {
	return func(s *scene) {
		hidden := s.stopWithHiddenTopic(hide)
		s.losePartOfBacklog()
		before := s.commits()
		r := s.executeForJSON(s.command()).wantAnswer(failed, startUnknown, hidden, "without --from")
		r.wantWrites()
		s.wantCommits(before)

		s.execute(s.commandWithoutExporter()).wantWrites(commit)
		s.executeForJSON(s.command()).wantAnswer(done, startSafe, hidden).wantWrites()
		s.wantReadsFrom(s.firstUnread())
	}
}

// hiddenTopicIsValid returns a scene that only --execute can judge. The exporter knows of a topic that its filter excludes.
func hiddenTopicIsValid(hide func(*scene, string), isKnown bool) func(*scene) {
	return func(s *scene) {
		hidden := s.stopWithHiddenTopic(hide)
		if isKnown {
			s.runForJSON(s.command()).wantAnswer(failed, startUnknown, "--execute")
		}
		s.executeForJSON(s.command()).wantAnswer(done, startSafe, "The deadline leaves out", hidden).wantWrites()
		s.wantReadsFrom(s.firstUnread())
	}
}

func shareGroupIsBelowTheLogStart(s *scene) {
	s.describeLastingTopics(1, 1)
	s.create(s.topics...)
	s.limit(s.topics...)
	s.writeNew(readAtFirst)
	ctx := s.kafka.Context(2 * patience)
	kinds.ShareWhole(ctx, s.kafka, kinds.Stand{Group: s.group, Topic: s.topics[0].name, Records: readAtFirst})
	s.watch()
	s.writeNew(backlogRecords)
	s.losePartOfBacklog()
	s.await("the plan has the loss", func() bool { return len(harness.Plan(s.t, s.exporter, s.group).Backfill) > 0 })

	s.runForJSON(s.command()).wantAnswer(done, startSafe)
	s.executeForJSON(s.command()).wantAnswer(done, startSafe).wantWrites()

	consumer := s.kafka.Client(kgo.ShareGroup(s.group), kgo.ConsumeTopics(s.topics[0].name))
	var received []int64
	for !slices.Contains(received, readAtFirst+backlogRecords-1) {
		consumer.PollFetches(ctx).EachRecord(func(r *kgo.Record) { received = append(received, r.Offset) })
		s.kafka.Must(ctx.Err())
	}
	if len(received) != backlogRecords-deletedUnread {
		s.t.Errorf("the group got %d records from offset %d on, want all that are left", len(received), slices.Min(received))
	}
}

func offsetsExpireInHours(s *scene) {
	s.describeLastingTopics(1, 2)
	member := s.readWhileWatched(withKIP848)
	s.writeUntilCommitted()
	member.stop()
	expiry := time.Now().Add(briefOffsetsRetention)
	first := s.commits().offsets()
	s.writeNew(backlogRecords)
	s.awaitPolls(settlePolls)

	s.runForJSON(s.command()).wantAnswer(stepsRemain, startSafe).wantDeadline(expiry)
	renewal := s.executeForJSON(s.command())
	renewal.wantAnswer(done, startSafe).wantDeadline(time.Now().Add(briefOffsetsRetention)).wantWrites(commit)
	if deadline := renewal.StartBefore.Or(0); !model.InstantOf(expiry).Before(deadline) {
		s.t.Errorf("after the renewal, the deadline is %v, and it was %v before", deadline, expiry)
	}
	if after := s.runForJSON(s.command()); after.Start != startSafe {
		s.t.Errorf("after the renewal, a dry run says %q", after.StartMessage)
	}
	s.wantReadsFrom(first, withKIP848)
}

// partitionGotNoRecord returns a scene whose group has no offset on partition 1, because librdkafka commits only what it has
// read. That partition has some records from before the group.
func partitionGotNoRecord(oldRecords int) func(*scene) {
	return func(s *scene) {
		s.describeLastingTopics(1, 2)
		s.create(s.topics...)
		s.limit(s.topics...)
		command := s.command()
		if oldRecords > 0 {
			command += " --auto-offset-reset=latest" // With earliest, they would be unread.
			s.write(s.topics, oldRecords, func(int) time.Time { return time.Now().Add(-time.Hour) })
		}
		busy, quiet := harness.Partition{Topic: s.topics[0].name}, harness.Partition{Topic: s.topics[0].name, Number: 1}
		s.watch()
		member := s.start()
		s.await("the group commits on partition 0", func() bool {
			_, err := s.kafka.Produce(s.t.Context(), busy.Topic, busy.Number, 50, time.Now())
			s.kafka.Must(err)
			time.Sleep(time.Second)
			return len(s.commits()) > 0
		})
		s.awaitPolls(settlePolls)
		member.stop()
		s.awaitPolls(settlePolls)
		if _, hasCommit := s.commits()[quiet]; hasCommit {
			s.t.Fatal("invalid scene: the consumer has committed on a partition without new records")
		}
		first := s.logEnds()

		s.runForJSON(command).wantAnswer(stepsRemain, startSafe, "at once", quiet.Topic+"-1")
		// These records arrive after the poll whose log end is committed.
		s.proxy.once(beforeBroker(kmsg.OffsetCommit), func() {
			_, err := s.kafka.Produce(s.t.Context(), quiet.Topic, quiet.Number, 50, time.Now(), time.Now())
			s.check(err)
		})
		s.executeForJSON(command).wantAnswer(done, startSafe).wantWrites(commit)
		s.writeNew(backlogRecords)
		s.wantReadsFrom(first)
	}
}
