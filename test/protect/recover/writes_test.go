package recover

// This file has the scenes in which something is in the way of recover's requests.

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/helpers/harness"
)

// pendingOffset is within each log of a backlog.
const pendingOffset = readAtFirst + 2*deletedUnread

func transactionHoldsAnOffsetThatStays(s *scene) {
	command := s.stopAndLose()
	lost, held := harness.Partition{Topic: s.topics[0].name, Number: 1}, harness.Partition{Topic: s.topics[1].name}
	want := s.commits()
	if want[held].LeaderEpoch < 0 {
		s.t.Fatal("invalid scene: the consumer has committed no leader epoch")
	}
	transaction := s.kafka.CommitInTransaction(s.group, held.Topic, held.Number, pendingOffset)

	s.executeForJSON(command).wantAnswer(done, startSafe).wantWrites(raise, commit)
	want.move(lost, readAtFirst+deletedUnread)
	s.wantCommits(want)

	transaction.End(kgo.TryCommit)
	first := s.firstUnread()
	first[held] = pendingOffset
	if got := s.commits().offsets(); !maps.Equal(got, first) {
		s.t.Errorf("after the transaction, the offsets are %v, want %v", got, first)
	}
}

func transactionHoldsAnOffsetThatMustMove(s *scene) {
	command := s.stopAndLose()
	before := s.commits()
	transaction := s.kafka.CommitInTransaction(s.group, s.topics[0].name, 1, pendingOffset)

	r := s.executeForJSON(command).wantAnswer(stepsRemain, startWait)
	r.want(stepsRemain, s.topics[0].name+"-1", "kafka-transactions.sh").wantWrites(raise)
	s.wantCommits(before)

	transaction.End(kgo.TryAbort)
	s.wantCured(command)
}

// The group never joins, so recover renews the offsets that stay. Their metadata is more than Kafka takes in one batch.
func offsetsExceedABatch(s *scene) {
	s.describeLastingTopics(1, 360)
	s.create(s.topics...)
	s.limit(s.topics...)
	s.writeNew(readAtFirst + 2*deletedUnread)
	metadata := strings.Repeat("m", 4000)
	for partition := range s.topics[0].partitions {
		var one kadm.Offsets
		one.Add(kadm.Offset{Topic: s.topics[0].name, Partition: partition, At: readAtFirst, LeaderEpoch: -1, Metadata: metadata})
		s.kafka.Must(s.kafka.Admin().CommitAllOffsets(s.t.Context(), s.group, one))
	}
	want := s.commits()
	s.watch()
	lost := s.losePartOfBacklog()
	s.await("the plan moves the offset", func() bool { return harness.Targets(s.t, s.exporter, s.group).Has(lost, readAtFirst+deletedUnread) })

	s.executeForJSON(s.command()).wantAnswer(done, startSafe).wantWrites(commit, commit, commit)
	want.move(lost, readAtFirst+deletedUnread)
	if !maps.Equal(s.commits(), want) {
		s.t.Error("one offset must be at its log start, and the others must be unchanged")
	}
}

// The plan has no raise. The address at which nothing listens has each place in the list once.
func bootstrapAddressIsDown(s *scene) {
	s.stopWithTime()
	down := freeAddress(s.t)
	for place := range 3 {
		s.loseMore()
		addresses := slices.Insert([]string{s.proxy.address, s.proxy.address}, place, down)
		s.runAt(strings.Join(addresses, ","), harness.Executing(s.command())).wantStart().wantWrites(commit)
	}
	s.wantReadsFrom(s.firstUnread())
}

// The connection closes before the commit reaches the broker. recover cannot know that it will never take effect.
func commitIsLost(s *scene) {
	command := s.stopAndLose()
	before := s.commits()
	s.proxy.setHook(func(request kmsg.Key, _ bool) bool { return request != kmsg.OffsetCommit })
	s.executeForJSON(command).wantAnswer(failed, startWait).want(failed, "unclear").wantWrites(raise, commit)
	s.wantCommits(before)

	s.proxy.setHook(nil)
	s.wantCured(command)
}

// outputCloses returns a scene in which the command ends with a pipe whose reader goes after the first line.
func outputCloses(pipe string) func(*scene) {
	return func(s *scene) {
		s.execute("set -o pipefail; "+s.stopAndLose()+" "+pipe).want(done).wantWrites(raise, commit)
		s.wantRaised(true)
		s.wantReadsFrom(s.firstUnread())
	}
}

// coordinator returns the ID of the group's coordinator.
func (s *scene) coordinator() int32 {
	found := s.kafka.Admin().FindGroupCoordinators(s.t.Context(), s.group)
	s.kafka.Must(found.Error())
	return found[s.group].NodeID
}

// spareBroker returns the ID of one of three brokers that is neither the group's coordinator nor the active controller.
func (s *scene) spareBroker() int32 {
	request := kmsg.NewPtrDescribeQuorumRequest()
	request.Topics = []kmsg.DescribeQuorumRequestTopic{{Topic: "__cluster_metadata", Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{}}}}
	quorum, err := request.RequestWith(s.t.Context(), s.kafka.Client().SeedBrokers()[0])
	s.kafka.Must(err)
	busy := []int32{s.coordinator(), quorum.Topics[0].Partitions[0].LeaderID}
	return slices.DeleteFunc([]int32{1, 2, 3}, func(id int32) bool { return slices.Contains(busy, id) })[0]
}

// The only leader of the first topic pauses for three seconds when recover first asks for the limits.
func leaderPauses(s *scene, command string) {
	leader := s.kafka.Broker(s.spareBroker())
	for partition := range s.topics[0].partitions {
		s.kafka.Must(s.kafka.MoveLeader(s.t.Context(), s.topics[0].name, partition, leader.ID()))
	}
	s.awaitPolls(settlePolls)
	var pause sync.WaitGroup
	defer pause.Wait()
	s.proxy.once(beforeBroker(kmsg.DescribeConfigs), func() {
		s.check(leader.Pause())
		pause.Go(func() {
			time.Sleep(3 * time.Second)
			s.check(leader.Resume())
		})
	})
	s.executeForJSON(command).wantAnswer(done, startSafe)
	s.wantRaised(true)
}

// A follower of the offsets topic pauses until the coordinator has given up waiting for it.
func commitTimesOutAndTakesEffect(s *scene, command string) {
	follower := s.kafka.Broker(s.spareBroker())
	var pause sync.WaitGroup
	defer pause.Wait()
	s.proxy.setHook(func(request kmsg.Key, answered bool) bool {
		switch (event{request, answered}) {
		case beforeBroker(kmsg.OffsetCommit):
			s.check(follower.Pause())
		case afterBroker(kmsg.OffsetCommit):
			pause.Go(func() {
				time.Sleep(time.Second)
				s.check(follower.Resume())
			})
		}
		return true
	})
	refusedBefore := s.proxy.refusedCommits.Load()
	s.executeForJSON(command).wantAnswer(done, startSafe).wantWrites(commit)
	if s.proxy.refusedCommits.Load() == refusedBefore {
		s.t.Error("invalid scene: the commit has not timed out")
	}
}

// The group's coordinator and the partition's leader move while recover reads its commit back.
func leadersMoveAfterTheCommit(s *scene, command string) {
	s.kafka.Must(s.kafka.AwaitInSync(s.t.Context()))
	leader, err := s.kafka.AwaitLeader(s.t.Context(), s.topics[0].name, 1, func(int32) bool { return true })
	s.kafka.Must(err)
	next := func(broker int32) int32 { return broker%3 + 1 }
	coordinator := s.coordinator()
	var moves sync.WaitGroup
	defer moves.Wait()
	s.proxy.once(afterBroker(kmsg.OffsetCommit), func() {
		moves.Go(func() { s.check(s.kafka.MoveLeader(s.t.Context(), s.topics[0].name, 1, next(leader))) })
		s.check(s.kafka.MoveCoordinator(s.t.Context(), s.group, next(coordinator)))
	})
	s.executeForJSON(command).wantAnswer(done, startSafe).wantWrites(commit)
}
