package recover

// This file has the scenes in which another group needs the old records of a raised topic.

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// member returns a member of the other group, which starts at the earliest offset and commits only on request.
func (s *quietScene) member(topic string, options ...kgo.Opt) *kgo.Client {
	return s.memberOf(s.other, topic, options...)
}

func (s *quietScene) memberOf(group, topic string, options ...kgo.Opt) *kgo.Client {
	return s.kafka.Client(append(options, kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit(),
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

// createElsewhere creates a topic with records that is not raised, and returns its name.
func (s *quietScene) createElsewhere() string {
	elsewhere := []topic{{s.id + "-elsewhere", 1, raisedRetention}}
	s.create(elsewhere...)
	s.write(elsewhere, oldRecords, func(int) time.Time { return time.Now() })
	return elsewhere[0].name
}

// slowMember returns a member that has read a topic, and holds up the next rebalance until its AllowRebalance is called.
func (s *quietScene) slowMember(group, topic string) *kgo.Client {
	member := s.memberOf(group, topic, kgo.BlockRebalanceOnPoll())
	s.t.Cleanup(member.AllowRebalance)
	s.readAndCommit(member)
	return member
}

func (s *quietScene) awaitState(group, state string) {
	s.await("group "+group+" is "+state, func() bool {
		described, err := s.kafka.Admin().DescribeGroups(s.t.Context(), group)
		return err == nil && described[group].State == state
	})
}

// The other group has offsets elsewhere. Its old member holds up the rebalance in which a new one subscribes to the raised topic.
func rebalanceHidesANewMember(s *quietScene) {
	raised := s.raiseAndCatchUp(1)
	old := s.slowMember(s.other, s.createElsewhere())
	joining := s.member(raised)
	s.awaitState(s.other, "PreparingRebalance")

	s.executeAndThen(old.AllowRebalance).want(stepsRemain, "as during a rebalance", s.other).wantWrites()
	old.Close()
	joining.Close()
	s.wantOtherReads(0, oldRecords)
	s.wantRestore(s.rollback)
}

// The first look finds the other group stable, and the command waits for a third one. Then the other group gets a member
// for the raised topic, and its rebalance outlasts that of the third group.
func rebalanceBeginsDuringTheWait(s *quietScene) {
	raised := s.raiseAndCatchUp(1)
	third, elsewhere := s.id+"-search", s.createElsewhere()
	old, oldOfThird := s.slowMember(s.other, elsewhere), s.slowMember(third, elsewhere)
	s.memberOf(third, elsewhere)
	s.awaitState(third, "PreparingRebalance")

	var joining *kgo.Client
	s.executeAndThen(func() {
		joining = s.member(raised)
		s.awaitState(s.other, "PreparingRebalance")
		oldOfThird.AllowRebalance()
		s.awaitState(third, "Stable")
		s.awaitLooks(2)
		old.AllowRebalance()
	}).want(stepsRemain, "as during a rebalance", third, "group "+s.other).wantWrites()
	old.Close()
	joining.Close()
	s.wantOtherReads(0, oldRecords)
	s.wantRestore(s.rollback)
}

// awaitLooks waits until a running command has begun some more looks at the groups, or has changed a limit.
func (s *quietScene) awaitLooks(n int32) {
	var looks atomic.Int32
	s.proxy.setHook(func(request kmsg.Key, answered bool) bool {
		switch (event{request, answered}) {
		case beforeBroker(kmsg.ListGroups):
			looks.Add(1)
		case beforeBroker(kmsg.IncrementalAlterConfigs):
			looks.Store(n)
		}
		return true
	})
	s.await("the command looks at the groups", func() bool { return looks.Load() >= n })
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
