package recover

// This file has the scenes in which recover must leave the offsets alone. Most end by removing the obstacle, which shows that
// nothing else has held it back.

import (
	"context"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/wire"
)

// wantCured runs recover, which must now move the offsets, and starts the group.
func (s *scene) wantCured(command string) {
	s.t.Helper()
	s.execute(command).wantStart()
	s.wantReadsFrom(s.firstUnread())
}

func dryRunWritesNothing(s *scene) {
	command := s.stopAndLose()
	before := s.commits()
	dry := s.run(command).want(stepsRemain, "Nothing was changed", "--execute").wantNoStart()
	dry.wantWrites()
	s.run("KAFKA_RETENTION_EXPORTER_EXECUTE=true "+command).want(stepsRemain, "Nothing was changed", "EXECUTE is ignored").wantWrites()
	s.wantCommits(before)
	s.wantRaised(false)

	s.run(harness.RecoverCommand(s.t, dry.output)).wantStart().wantWrites(raise, commit)
	s.wantReadsFrom(s.firstUnread())
}

var fromFlag = regexp.MustCompile(` --from=\S+`)

func exporterIsWrong(s *scene) {
	command := s.stopAndLose()
	before := s.commits()
	s.execute(strings.Replace(command, s.group, "unwatched", 1)).want(failed, "unwatched").wantNoStart().wantWrites()
	s.execute(fromFlag.ReplaceAllString(command, " --from=http://"+freeAddress(s.t))).want(failed, "status page").wantNoStart().wantWrites()
	s.wantCommits(before)

	twin := newScene(s.t, s.suite, s.forgetful, s.id)
	twin.topics = s.topics
	twin.create(twin.topics...)
	twin.limit(twin.topics...)
	for p, c := range before {
		twin.kafka.Must(twin.kafka.Commit(s.t.Context(), s.group, p.Topic, p.Number, c.At))
	}
	before = twin.commits()
	twin.execute(command).want(failed, "another cluster").wantNoStart().wantWrites()
	twin.wantCommits(before)
}

func pollIsStale(s *scene) {
	var isCut atomic.Bool
	passes := func(kmsg.Request) bool { return !isCut.Load() }
	s.exporterBrokers = wire.Proxy(s.t, s.kafka.Addresses(), passes, func(kmsg.Request, kmsg.Response) bool { return true })
	command := s.stopAndLose()
	before := s.commits()
	isCut.Store(true)
	s.await("the poll is stale", func() bool { return harness.Plan(s.t, s.exporter, s.group).Stale })

	s.execute(command).want(failed, "stale").wantNoStart().wantWrites()
	s.wantCommits(before)
}

func groupHasAMember(s *scene) {
	command := s.stopAndLose()
	before := s.commits()
	member := s.start(stuckAfter(0))
	s.awaitMember()

	s.execute(command).want(stepsRemain, "has members: rdkafka on 127.0.0.1", "Stop its consumers").wantNoStart().wantWrites(raise)
	s.wantCommits(before)
	s.wantRaised(true)

	member.stop()
	s.wantCured(command)
}

func memberStartsMeanwhile(s *scene) {
	command := s.stopAndLose()
	before := s.commits()
	commitIsHeld, hasJoined := make(chan struct{}), make(chan struct{})
	signalHeld := sync.OnceFunc(func() { close(commitIsHeld) })
	s.proxy.setHook(func(request kmsg.Key, _ bool) bool {
		if request == kmsg.OffsetCommit {
			signalHeld()
			select {
			case <-hasJoined:
			case <-s.t.Context().Done():
			}
		}
		return true
	})
	ended := make(chan run, 1)
	go func() { ended <- s.execute(command) }()
	select {
	case <-commitIsHeld:
	case <-ended:
		s.t.Fatal("recover has sent no commit")
	}
	member := s.start(stuckAfter(0))
	s.awaitMember()
	close(hasJoined)

	(<-ended).want(failed, "members").wantNoStart()
	s.wantCommits(before)

	member.stop()
	s.wantCured(command)
}

// The group looks empty. Its consumer reads partition 0 of each topic, and nobody reads the partition that has lost records.
func assignedConsumerRuns(s *scene) {
	command := s.stopAndLose()
	lost := harness.Partition{Topic: s.topics[0].name, Number: 1}
	before := s.commits()[lost]
	s.start("--assign=0")
	harness.Every(s.t, 500*time.Millisecond, func(ctx context.Context) error {
		_, err := s.kafka.Produce(ctx, lost.Topic, 0, 50, time.Now())
		return err
	})
	s.await("the consumer commits", func() bool { return s.commits()[harness.Partition{Topic: lost.Topic}].At > readAtFirst })

	s.execute(command).want(stepsRemain, "commits still change", "Stop its consumers").wantNoStart().wantWrites(raise)
	if after := s.commits()[lost]; after != before {
		s.t.Errorf("the commit is %v, want %v", after, before)
	}
}

// stopBesideOlderRecords stops a group that has never committed on a partition, and has passed over its older records. More
// records then arrive there, and another partition loses some. It returns the page's command and the partition without a commit.
func (s *scene) stopBesideOlderRecords() (command string, uncommitted harness.Partition) {
	s.describeTopics(1, 2)
	s.create(s.topics...)
	s.limit(s.topics...)
	s.write(s.topics, readAtFirst, func(i int) time.Time { return time.Now().Add(19*time.Minute - s.topics[i].retention) })
	s.watch() // Only for a group that the exporter sees appear are the older records in doubt.
	s.kafka.Must(s.kafka.Commit(s.t.Context(), s.group, s.topics[0].name, 1, readAtFirst))
	c := s.start()
	s.awaitMember()
	s.awaitPolls(settlePolls)
	c.stop()
	s.awaitPolls(2)
	s.writeBacklog()
	s.losePartOfBacklog()
	command = s.awaitRecoverCommand("Kafka has deleted")
	s.awaitPolls(settlePolls)
	return command, harness.Partition{Topic: s.topics[0].name}
}

// wantOnlyTheLossMoved requires that the one commit of stopBesideOlderRecords is at the log start, and that there is no other.
func (s *scene) wantOnlyTheLossMoved() {
	s.t.Helper()
	if got := s.commits().offsets(); len(got) != 1 || !got.Has(harness.Partition{Topic: s.topics[0].name, Number: 1}, readAtFirst+deletedUnread) {
		s.t.Errorf("the offsets are %v, want only that of partition 1, at its log start", got)
	}
}

func resetPolicyIsUnknown(s *scene) {
	command, uncommitted := s.stopBesideOlderRecords()
	s.execute(command).want(stepsRemain, "--auto-offset-reset=earliest", "--auto-offset-reset=latest").wantNoStart()
	s.wantOnlyTheLossMoved()

	s.execute(command + " --auto-offset-reset=latest").wantStart()
	first := s.firstUnread()
	first[uncommitted] = readAtFirst
	s.wantReadsFrom(first)
}

func exporterIsDown(s *scene) {
	s.stopBesideOlderRecords()
	s.exporter.Stop()
	s.execute(s.commandWithoutExporter()).want(failed, "--from").wantNoStart()
	s.wantOnlyTheLossMoved()
}

func freeSpaceIsUnknown(s *scene) {
	s.exporterBrokers = wire.Proxy(s.t, s.kafka.Addresses(), wire.AdmitAll, func(_ kmsg.Request, response kmsg.Response) bool {
		if described, isLogDirs := response.(*kmsg.DescribeLogDirsResponse); isLogDirs {
			for i := range described.Dirs {
				described.Dirs[i].TotalBytes, described.Dirs[i].UsableBytes = -1, -1
			}
		}
		return true
	})
	command := s.stopAndLose()
	s.execute(command).want(stepsRemain, "--ignore-disk", "Raise the retention first, or start the consumers before").wantWrites(commit)
	s.wantRaised(false)

	s.execute(command + " --ignore-disk").wantStart().wantWrites(raise)
	s.wantRaised(true)
	s.wantReadsFrom(s.firstUnread())
}
