package recover

// This file has the scenes in which another group needs the old records of a raised topic.

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// member returns a member of the other group, which starts at the earliest offset and commits only on request.
func (s *quietScene) member(topic string, options ...kgo.Opt) *kgo.Client {
	return s.kafka.Client(append(options, kgo.ConsumerGroup(s.other), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit(),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.Balancers(kgo.RangeBalancer()), kgo.RebalanceTimeout(patience))...)
}

// readAndCommit lets a member read the old records of partition 0, and no others.
func (s *quietScene) readAndCommit(member *kgo.Client) {
	ctx := s.kafka.Context(patience)
	for read := 0; read < oldRecords; {
		fetches := member.PollFetches(ctx)
		s.kafka.Must(fetches.Err())
		for record := range fetches.RecordsAll() {
			if record.Partition != 0 {
				continue
			}
			if read++; read == oldRecords {
				s.kafka.Must(member.CommitRecords(ctx, record))
			}
		}
	}
}

func (s *quietScene) requireOther() { s.override(fmt.Sprintf("{group: %s, required: true}", s.other)) }

func (s *quietScene) acceptLoss() string { return "--accept-loss=" + s.other }

// newGroup says what becomes of a group after its first commit.
type newGroup int

const (
	keepsRunning newGroup = iota
	hasStopped
	isRequired
)

// A new group has committed on partition 0, and has not begun partition 1.
func partitionIsNotBegun(group newGroup) func(*quietScene) {
	return func(s *quietScene) {
		topic := s.raiseAndCatchUp(2)
		if group == isRequired {
			s.requireOther()
		}
		member := s.member(topic)
		s.readAndCommit(member)
		if group == hasStopped {
			member.Close()
		}
		s.awaitPolls(settlePolls)
		s.awaitRefusal(s.other)
		member.Close()
		s.wantOtherReads(1, oldRecords)
		s.wantRestore(s.rollback)
	}
}

// The other group has offsets elsewhere. Its old member holds up the rebalance in which a new one subscribes to the raised topic.
func rebalanceHidesANewMember(s *quietScene) {
	raised := s.raiseAndCatchUp(1)
	elsewhere := []topic{{s.id + "-elsewhere", 1, raisedRetention}}
	s.create(elsewhere...)
	s.write(elsewhere, oldRecords, func(int) time.Time { return time.Now() })
	old := s.member(elsewhere[0].name, kgo.BlockRebalanceOnPoll())
	s.t.Cleanup(old.AllowRebalance)
	s.readAndCommit(old)
	joining := s.member(raised)
	s.await("the group rebalances", func() bool {
		described, err := s.kafka.Admin().DescribeGroups(s.t.Context(), s.other)
		return err == nil && described[s.other].State == "PreparingRebalance"
	})

	s.executeAndThen(old.AllowRebalance).want(stepsRemain, "as during a rebalance", s.other).wantWrites()
	old.Close()
	joining.Close()
	s.wantOtherReads(0, oldRecords)
	s.wantRestore(s.rollback)
}

// A new job with assign() has read ten records. Once it has a commit, a further open transaction is no objection.
func firstOffsetIsPending(s *quietScene) {
	const readInTransaction = 10
	topic := s.raiseAndCatchUp(1)
	first := s.kafka.CommitInTransaction(s.other, topic, 0, readAtFirst+readInTransaction)
	s.executeAndThen(func() { first.End(kgo.TryCommit) }).want(stepsRemain, "An open transaction holds the first offset of group "+s.other).wantWrites()
	s.wantOtherReads(0, oldRecords-readInTransaction, "--assign=0").stop()
	later := s.kafka.CommitInTransaction(s.other, topic, 0, oldEnd)
	s.wantRestore(s.rollback)
	later.End(kgo.TryAbort)
}

// stopBeforeTheLastRecord lets a consumer with assign() read all old records but one.
func (s *quietScene) stopBeforeTheLastRecord() {
	s.raiseAndCatchUp(1)
	s.hangAtTheLastRecord("--assign=0").stop()
	s.awaitRefusal(s.other, "marker", s.acceptLoss())
}

func (s *quietScene) hangAtTheLastRecord(options ...string) *consumer {
	c := s.start(append(options, fromEarliest, "--set=group.id="+s.other, stuckAfter(oldRecords-1))...)
	s.await("the other group commits", func() bool { return len(commitsOn(s.kafka, s.other)) > 0 })
	s.awaitPolls(settlePolls)
	return c
}

func stoppedBeforeTheLastRecord(s *quietScene) {
	s.stopBeforeTheLastRecord()
	s.wantOtherReads(0, 1, "--assign=0")
	s.wantRestore(s.rollback)
}

func requiredMemberHangsAtTheLastRecord(s *quietScene) {
	s.requireOther()
	s.raiseAndCatchUp(1)
	hanging := s.hangAtTheLastRecord()
	s.awaitRefusal(s.other, "marker", s.acceptLoss())
	hanging.stop()
	s.wantOtherReads(0, 1)
	s.wantRestore(s.rollback)
}

func lastRecordIsGivenUp(s *quietScene) {
	s.stopBeforeTheLastRecord()
	command := s.rollback + " " + s.acceptLoss()
	s.run(command).want(stepsRemain, "is safe on 1 of 1", "gives up", "group "+s.other, "kafka-configs.sh", "kubectl patch").wantWrites()
	s.run(command+" --execute").want(done, "Restored 1 of 1", "gives up", "group "+s.other).wantWrites(raise)
	s.awaitDeletion()
}
