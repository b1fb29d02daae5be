package recover

// This file has the scenes about which raises a rollback covers, and to which limits it goes back.

import (
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kafka-retention-exporter/test/helpers/harness"
)

// The second topic is raised with the first, and has no alert. The group still depends on the first raise when it gets a year.
func secondTopicIsGivenAYear(s *quietScene) {
	const year = 365 * 24 * time.Hour
	s.stopOn(2, 1)
	s.alertAndRaise()
	s.awaitPolls(2 * settlePolls)
	second := s.topics[1].name
	s.setRetention(second, year)
	s.awaitPolls(settlePolls)
	s.catchUp()

	s.run(s.rollback+" --execute").want(stepsRemain, "Restored 1 of 2", second+": ", "name it with --topic").wantWrites(raise)
	s.awaitDeletion()
	if got := s.retentions()[second]; got != year {
		s.t.Errorf("%s keeps %v, want a year", second, got)
	}
	s.run(s.only(1)+" --execute").want(done, "Restored 1 of 1").wantWrites(raise)
	s.wantRaised(false)
}

// The topic had inherited its retention. Another topic still does, and so shows the exporter the brokers' default.
func defaultFalls(s *quietScene) {
	const lowerDefault = oldRetention * 3 / 4
	s.stopOn(1, 1)
	inheriting := topic{name: s.id + "-inheriting", partitions: 1}
	s.create(inheriting)
	for _, name := range []string{s.topics[0].name, inheriting.name} {
		s.kafka.Must(s.kafka.AlterTopic(s.t.Context(), name, nil, "retention.ms"))
	}
	s.awaitPolls(settlePolls)
	s.alertAndRaise()
	_, err := s.kafka.Admin().AlterBrokerConfigs(s.t.Context(), []kadm.AlterConfig{{Name: "log.retention.ms", Value: new(millis(lowerDefault))}})
	s.kafka.Must(err)
	s.await("the exporter sees the default", func() bool { return s.raises().Topics[0].Age.Old == lowerDefault.Milliseconds() })
	s.catchUp()

	s.wantRefusal(s.rollback, stepsRemain, "default", "changed", "name it with --topic")
	s.wantOtherReads(0, oldRecords)
	s.wantRestore(s.only(0))
	if got := s.retentions()[s.topics[0].name]; got != lowerDefault {
		s.t.Errorf("the topic keeps %v, want the new default", got)
	}
}

// Another team's group reads the raised topic. Later the group for which it was raised is deleted.
func raiseBelongsToItsGroup(s *quietScene) {
	s.stopOn(1, 1)
	s.start(fromEarliest, "--set=group.id="+s.other)
	s.alertAndRaise()
	billing := s.catchUp()
	if got := commitsOn(s.kafka, s.other)[harness.Partition{Topic: s.topics[0].name}].At; got != oldEnd {
		s.t.Fatalf("invalid scene: the other group is at %d", got)
	}
	s.wantRefusal(s.rollbackOf(s.other), done, "no raised retention")

	billing.stop()
	s.deleteGroup(s.group)
	s.await("the exporter forgets the group", func() bool {
		time.Sleep(pollInterval / 3)
		_, isKnown := s.exporter.Get(harness.PlanPath(s.group))
		return !isKnown
	})
	s.wantRestore(s.rollback)
}

func (s *quietScene) declareEarliest() {
	s.override(fmt.Sprintf("{group: %s, auto_offset_reset: earliest}", s.group))
}

// addPartitions gives the topic a further partition. The group learns of it late, and reads all its records.
func (s *quietScene) addPartitions() {
	s.stopOn(1, 1)
	s.alertAndRaise()
	s.catchUp(fromEarliest).stop()
	created, err := s.kafka.Admin().CreatePartitions(s.t.Context(), 1, s.topics[0].name)
	s.kafka.Must(errors.Join(err, created.Error()))
	s.topics[0].partitions++
	s.kafka.Must(s.kafka.AwaitLeaders(s.kafka.Context(patience), s.topics[0].name, s.topics[0].partitions))
	s.writeNew(oldRecords)
	s.awaitPolls(settlePolls)
	c := s.start(fromEarliest)
	s.awaitCommitsAtEnd()
	if got := c.received()[harness.Partition{Topic: s.topics[0].name, Number: 1}]; len(got) != oldRecords {
		s.t.Fatalf("invalid scene: the group has read %v on the new partition", got)
	}
	s.awaitPolls(settlePolls)
}

func partitionsAreAddedWithTheOverride(s *quietScene) {
	s.declareEarliest()
	s.addPartitions()
	s.wantRestore(s.rollback)
}

func partitionsAreAddedWithoutTheOverride(s *quietScene) {
	s.addPartitions()
	s.awaitRefusal(s.group, "auto_offset_reset: earliest")
	s.declareEarliest()
	s.wantRestore(s.rollback)
}
