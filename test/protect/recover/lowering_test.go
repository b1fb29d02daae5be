package recover

// This file has the steps of the scenes in which a quiet topic was raised, and someone may still need its old records.

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

const (
	// Each partition has oldRecords, which end at oldEnd. They are written with oldLifetime left under the old retention.
	oldRecords  = 50
	oldEnd      = readAtFirst + oldRecords
	oldLifetime = 70 * time.Second
	// raisedRetention is what the operator sets.
	raisedRetention = 24 * time.Hour
)

// A rollback reads all groups of the cluster, so the scenes with a rebalance hold up the others for some seconds. It does not
// ask for pending offsets meanwhile, so the scene with an open transaction has a cluster of its own.
func TestRollbackDeletesNothingThatIsNeeded(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	all := &suite{binary: endtoend.Build(t), python: harness.Python(t)}
	options := kafkatest.Options{Properties: map[string]string{"log.retention.ms": millis(oldRetention)}}
	cluster, withoutRebalances := kafkatest.Start(t, options), kafkatest.Start(t, options)
	lowering := func(name, id string, run func(*quietScene)) script {
		return script{name, id, cluster, func(s *scene) { run(newQuietScene(s)) }}
	}
	all.scenes([]script{
		lowering("partition not begun by a group that runs", "begun1", partitionIsNotBegun(keepsRunning)),
		lowering("partition not begun by a group that has stopped", "begun2", partitionIsNotBegun(hasStopped)),
		lowering("partition not begun by a required group", "begun3", partitionIsNotBegun(isRequired)),
		lowering("rebalance that hides a new member", "joining", rebalanceHidesANewMember),
		lowering("rebalance that begins during the wait", "deployed", rebalanceBeginsDuringTheWait),
		{"first offset in an open transaction", "pending", withoutRebalances, func(s *scene) { firstOffsetIsPending(newQuietScene(s)) }},
		lowering("last record of a stopped consumer", "last1", stoppedBeforeTheLastRecord),
		lowering("last record of a required member", "last2", requiredMemberHangsAtTheLastRecord),
		lowering("last record that is given up", "last3", lastRecordIsGivenUp),
		lowering("second topic that is given a year", "year", secondTopicIsGivenAYear),
		lowering("default that falls", "default", defaultFalls),
		lowering("group of another team and a deleted one", "teams", raiseBelongsToItsGroup),
		lowering("added partitions with earliest", "added1", partitionsAreAddedWithTheOverride),
		lowering("added partitions without the override", "added2", partitionsAreAddedWithoutTheOverride),
	}).Run(t)
}

// quietScene has a group for which a topic is raised, and the name of another group.
type quietScene struct {
	*rollbackScene
	other, overridesFile string
	// due is when the old retention would delete the old records.
	due time.Time
}

func newQuietScene(base *scene) *quietScene {
	s := &quietScene{rollbackScene: &rollbackScene{scene: base}, other: base.id + "-audit", overridesFile: filepath.Join(base.dir, "overrides.yml")}
	s.rollback = s.rollbackOf(s.group)
	s.override("")
	s.exporterFlags = []string{"--alerts.overrides=" + s.overridesFile}
	return s
}

func (s *quietScene) rollbackOf(group string) string {
	return fmt.Sprintf(`kafka-retention-exporter rollback %s --kafka.brokers="$BOOTSTRAP" --from=%s`, group, s.exporterAddress)
}

// override replaces the overrides by one entry, or by none.
func (s *quietScene) override(entry string) {
	draft := s.overridesFile + ".new"
	harness.Must(s.t, os.WriteFile(draft, []byte("overrides: ["+entry+"]\n"), 0o600))
	harness.Must(s.t, os.Rename(draft, s.overridesFile))
}

// stopOn lets the group read some topics and stop.
func (s *quietScene) stopOn(topics int, partitions int32) {
	s.describeTopics(topics, partitions)
	for i := range s.topics {
		s.topics[i].retention = oldRetention
	}
	s.readWhileWatched().stop()
}

// alertAndRaise writes the old records to the first topic, and raises all topics once the group alerts.
func (s *quietScene) alertAndRaise() {
	s.due = time.Now().Add(oldLifetime)
	s.write(s.topics[:1], oldRecords, func(int) time.Time { return s.due.Add(-oldRetention) })
	s.awaitMessage("lose records")
	s.awaitPolls(2)
	for _, l := range s.topics {
		s.setRetention(l.name, raisedRetention)
	}
	if time.Now().After(s.due) {
		s.t.Fatal("invalid scene: the raise came too late")
	}
	s.await("the exporter knows the raises", func() bool { return len(s.raises().Topics) == len(s.topics) })
}

func (s *quietScene) setRetention(topic string, retention time.Duration) {
	s.kafka.Must(s.kafka.AlterTopic(s.t.Context(), topic, map[string]string{"retention.ms": millis(retention)}))
}

// catchUp starts the group, and returns when a rollback is safe and would delete the old records at once.
func (s *quietScene) catchUp(options ...string) *consumer {
	c := s.start(options...)
	s.awaitCommitsAtEnd()
	s.awaitAllRestorable()
	time.Sleep(time.Until(s.due))
	return c
}

// raiseAndCatchUp is the beginning of most scenes. It returns the name of their one topic.
func (s *quietScene) raiseAndCatchUp(partitions int32) string {
	s.stopOn(1, partitions)
	s.alertAndRaise()
	s.catchUp()
	return s.topics[0].name
}

// awaitRefusal waits until the exporter refuses the first topic with some texts, and requires the same of the command.
func (s *quietScene) awaitRefusal(texts ...string) {
	s.t.Helper()
	wait.NoError(s.t, patience, func() error {
		topics := s.raises().Topics
		if len(topics) == 0 || topics[0].Restorable || len(missingIn(topics[0].Refusal, texts)) > 0 {
			return fmt.Errorf("no refusal has %q: %+v", texts, topics)
		}
		return nil
	})
	s.wantRefusal(s.rollback, stepsRemain, texts...)
}

// executeAndThen runs the rollback, and calls do once the command says that it waits for a group, or has ended.
func (s *quietScene) executeAndThen(do func()) run {
	ended := make(chan run, 1)
	go func() {
		defer close(ended)
		ended <- s.run("set -o pipefail; " + s.rollback + " --execute | tee progress.txt")
	}()
	s.await("the command waits", func() bool {
		progress, _ := os.ReadFile(filepath.Join(s.dir, "progress.txt")) // The shell may not have created it yet.
		return len(ended) > 0 || strings.Contains(string(progress), "Waiting up to")
	})
	do()
	return <-ended
}

// awaitRetentionChecks gives the broker time to delete what a wrong rollback has given up.
func (s *quietScene) awaitRetentionChecks() { s.awaitPolls(2) }

// wantOtherReads runs the other group with earliest. It must get exactly the last records of one partition of the first topic.
func (s *quietScene) wantOtherReads(partition int32, records int64, options ...string) *consumer {
	s.t.Helper()
	s.awaitRetentionChecks()
	p := harness.Partition{Topic: s.topics[0].name, Number: partition}
	if start := s.logStarts(s.topics[0])[p]; start != readAtFirst {
		s.t.Fatalf("the log starts at %d, so unread records were deleted", start)
	}
	c := s.start(append(options, fromEarliest, "--set=group.id="+s.other)...)
	s.await("the other group commits the log end", func() bool { return commitsOn(s.kafka, s.other)[p].At == oldEnd })
	var want []int64
	for offset := oldEnd - records; offset < oldEnd; offset++ {
		want = append(want, offset)
	}
	if got := c.received()[p]; !slices.Equal(got, want) {
		s.t.Errorf("the other group has read %v, want %v", got, want)
	}
	return c
}

// wantRestore requires that a command restores the first topic once the exporter calls that safe.
func (s *quietScene) wantRestore(command string) {
	s.t.Helper()
	wait.NoError(s.t, patience, func() error {
		if topics := s.raises().Topics; len(topics) == 0 || !topics[0].Restorable {
			return fmt.Errorf("the exporter does not call a rollback safe: %+v", topics)
		}
		return nil
	})
	s.run(command+" --execute").want(done, "Restored 1 of 1").wantWrites(raise)
	s.awaitDeletion()
}

// awaitDeletion waits until the old records are gone, which also shows that they were at stake.
func (s *quietScene) awaitDeletion() {
	s.t.Helper()
	s.await("retention deletes the old records", func() bool {
		return slices.Max(slices.Collect(maps.Values(s.logStarts(s.topics[0])))) >= oldEnd
	})
}
