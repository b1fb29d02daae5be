package recover

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	offsetsRetention      = time.Minute
	briefOffsetsRetention = 3 * time.Hour
)

// suite is what the scenes share.
type suite struct {
	binary, tools, python string
	// usual keeps offsets for a week. It enforces ACLs on the listener at saslAddress.
	usual       *kafkatest.Cluster
	saslAddress string
	forgetful   *kafkatest.Cluster // It keeps offsets for offsetsRetention.
	brief       *kafkatest.Cluster // It keeps offsets for briefOffsetsRetention.
}

// script describes a scene. The names of its group and topics begin with id.
type script struct {
	name, id string
	cluster  *kafkatest.Cluster
	run      func(*scene)
}

func TestRecover(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	s := &suite{binary: endtoend.Build(t), tools: kafkatest.Tools(t), python: harness.Python(t), saslAddress: freeAddress(t)}
	s.usual = kafkatest.Start(t, kafkatest.Options{Properties: withLogins(s.saslAddress)})
	s.forgetful = kafkatest.Start(t, kafkatest.Options{ClusterID: "a3JlLW90aGVyLWthZmthcw", Properties: map[string]string{
		"offsets.retention.minutes": fmt.Sprint(offsetsRetention.Minutes()), "offsets.retention.check.interval.ms": "1000",
	}})
	s.brief = kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{"offsets.retention.minutes": fmt.Sprint(briefOffsetsRetention.Minutes())}})

	// The second round waits for the first, because the deletions of the first need a machine that keeps up.
	first := s.scenes([]script{
		{"200 topics lose records", "wide", s.usual, manyTopicsLoseRecords},
		{"offsets have expired", "expired", s.forgetful, offsetsHaveExpired},
		{"KIP-848 members have just stopped", "stuck", s.forgetful, membersWereStuck(atOnce)},
		{"KIP-848 members stopped before the last poll", "gone", s.forgetful, membersWereStuck(afterTheExpiry)},
		{"group has skipped", "skipped", s.usual, groupHasSkipped},
		{"log sizes are denied", "nosizes", s.usual, sizesAreDenied},
		{"status page for two topics", "page", s.usual, statusPageCuresTwoTopics},
		{"status page for protect at its cap", "capped", s.usual, statusPageCuresProtectAtItsCap},
	})
	second := s.scenes([]script{
		{"refusal in a dry run", "dry", s.usual, dryRunWritesNothing},
		{"refusal of a wrong exporter", "wrong", s.usual, exporterIsWrong},
		{"refusal of a stale poll", "stale", s.usual, pollIsStale},
		{"refusal with a member", "member", s.usual, groupHasAMember},
		{"refusal with a member that starts meanwhile", "starting", s.usual, memberStartsMeanwhile},
		{"refusal beside assign", "assign", s.usual, assignedConsumerRuns},
		{"refusal without auto.offset.reset", "undecided", s.usual, resetPolicyIsUnknown},
		{"refusal without an exporter", "alone", s.usual, exporterIsDown},
		{"refusal with unknown free space", "disk", s.usual, freeSpaceIsUnknown},

		{"ACL Describe on the group", "acl1", s.usual, lacksACLForOffsets("nogroup", "Describe on group")},
		{"ACL Read on the group", "acl2", s.usual, lacksACLForOffsets("nogroupread", "Read on group")},
		{"ACL Describe on the topics", "acl3", s.usual, lacksACLForOffsets("notopics", "Describe on topic")},
		{"ACL Read on the topics", "acl4", s.usual, lacksACLForOffsets("notopicread", "Read on topic")},
		{"ACL DescribeConfigs", "acl5", s.usual, lacksACLForRaises("noconfigread", "DescribeConfigs on topic", "It is unknown whether a start is safe")},
		{"ACL AlterConfigs", "acl6", s.usual, lacksACLForRaises("noalter", "AlterConfigs on topic", "Raise the retention first, or start the consumers before")},
		{"killed before the raise", "kill1", s.usual, killedAt(beforeBroker(kmsg.IncrementalAlterConfigs))},
		{"killed after the raise", "kill2", s.usual, killedAt(afterBroker(kmsg.IncrementalAlterConfigs))},
		{"killed after it has read the raise back", "kill3", s.usual, killedAt(afterBroker(kmsg.IncrementalAlterConfigs), afterBroker(kmsg.DescribeConfigs))},
		{"killed before the commit", "kill4", s.usual, killedAt(beforeBroker(kmsg.OffsetCommit))},
		{"killed after the commit", "kill5", s.usual, killedAt(afterBroker(kmsg.OffsetCommit))},
		{"killed after it has read the commit back", "kill6", s.usual, killedAt(afterBroker(kmsg.OffsetCommit), afterBroker(kmsg.ListOffsets))},

		{"start after a deletion that no poll has seen", "unseen", s.usual, recordsAreDeletedAfterThePoll},
		{"start after a raise was undone", "undone", s.usual, raiseIsUndone},
		{"start with a loss on an excluded topic", "hidden1", s.usual, hiddenTopicHasLost(hideByFilter)},
		{"start with a loss on a denied topic", "hidden2", s.usual, hiddenTopicHasLost(hideByACL)},
		{"start with an excluded topic", "hidden3", s.usual, hiddenTopicIsValid(hideByFilter, true)},
		{"start with a denied topic", "hidden4", s.usual, hiddenTopicIsValid(hideByACL, false)},
		{"start after its topics were created again", "again", s.usual, topicsAreCreatedAgain},
		{"start of a share group", "share", s.usual, shareGroupIsBelowTheLogStart},
		{"start before KIP-848 offsets expire", "expiring", s.brief, offsetsExpireInHours},
		{"start beside an empty partition", "lazy1", s.usual, partitionGotNoRecord(0)},
		{"start beside a partition with old records", "lazy2", s.usual, partitionGotNoRecord(readAtFirst)},

		{"position after a brief stop without offsets", "unseenstop", s.forgetful, assignedConsumerSkipsAfterExpiry},
		{"position before a commit beyond the log end", "overshot1", s.usual, commitIsBeyondTheLogEnd},
		{"position skipped from beyond the log end", "overshot2", s.usual, consumerGoesOnFromBeyondTheLogEnd},

		{"write beside an open transaction", "open", s.usual, transactionHoldsAnOffsetThatStays},
		{"write on a pending offset", "pending", s.usual, transactionHoldsAnOffsetThatMustMove},
		{"write of more than a batch", "large", s.usual, offsetsExceedABatch},
		{"write with a bootstrap address down", "down", s.usual, bootstrapAddressIsDown},
		{"write that is lost", "lost", s.usual, commitIsLost},
		{"write with standard output closed", "pipe1", s.usual, outputCloses("| head -1")},
		{"write with standard error closed", "pipe2", s.usual, outputCloses("--output=json 2>&1 >/dev/null | head -1")},
	})
	first.Run(t)
	second.Run(t)
}

// The faults follow each other in one scene, because each disturbs all clients of the cluster.
func TestThreeBrokersWithFaults(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	all := &suite{binary: endtoend.Build(t), python: harness.Python(t)}
	s := newScene(t, all, kafkatest.Start(t, kafkatest.Options{Brokers: 3}), "faults")
	command := s.stopAndLose()
	leaderPauses(s, command)
	s.loseMore()
	commitTimesOutAndTakesEffect(s, command)
	s.loseMore()
	leadersMoveAfterTheCommit(s, command)
	s.wantReadsFrom(s.firstUnread())
}

func (s *suite) scenes(scripts []script) harness.Scenarios {
	all := harness.Scenarios{}
	for _, script := range scripts {
		all[script.name] = func(t *testing.T) { script.run(newScene(t, s, script.cluster, script.id)) }
	}
	return all
}

func freeAddress(t *testing.T) string { return fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)) }
