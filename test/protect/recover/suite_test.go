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

const offsetsRetention = time.Minute

// suite is what the scenes share.
type suite struct {
	binary, tools, python string
	// usual keeps offsets for a week. It enforces ACLs on the listener at saslAddress.
	usual       *kafkatest.Cluster
	saslAddress string
	forgetful   *kafkatest.Cluster // It keeps offsets for offsetsRetention.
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

	// The second round waits for the first, because the deletions of the first need a machine that keeps up.
	first := s.scenes([]script{
		{"200 topics lose records", "wide", s.usual, manyTopicsLoseRecords},
		{"offsets have expired", "expired", s.forgetful, offsetsHaveExpired},
		{"KIP-848 members have just stopped", "stuck", s.forgetful, membersWereStuck(atOnce)},
		{"KIP-848 members stopped before the last poll", "gone", s.forgetful, membersWereStuck(afterTheExpiry)},
		{"group has skipped", "skipped", s.usual, groupHasSkipped},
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
		{"ACL DescribeConfigs", "acl5", s.usual, lacksACLForRaises("noconfigread", "DescribeConfigs on topic")},
		{"ACL AlterConfigs", "acl6", s.usual, lacksACLForRaises("noalter", "AlterConfigs on topic")},
		{"killed before the raise", "kill1", s.usual, killedAt(beforeBroker(kmsg.IncrementalAlterConfigs))},
		{"killed after the raise", "kill2", s.usual, killedAt(afterBroker(kmsg.IncrementalAlterConfigs))},
		{"killed after it has read the raise back", "kill3", s.usual, killedAt(afterBroker(kmsg.IncrementalAlterConfigs), afterBroker(kmsg.DescribeConfigs))},
		{"killed before the commit", "kill4", s.usual, killedAt(beforeBroker(kmsg.OffsetCommit))},
		{"killed after the commit", "kill5", s.usual, killedAt(afterBroker(kmsg.OffsetCommit))},
		{"killed after it has read the commit back", "kill6", s.usual, killedAt(afterBroker(kmsg.OffsetCommit), afterBroker(kmsg.ListOffsets))},
	})
	first.Run(t)
	second.Run(t)
}

func (s *suite) scenes(scripts []script) harness.Scenarios {
	all := harness.Scenarios{}
	for _, script := range scripts {
		all[script.name] = func(t *testing.T) { script.run(newScene(t, s, script.cluster, script.id)) }
	}
	return all
}

func freeAddress(t *testing.T) string { return fmt.Sprintf("127.0.0.1:%d", kafkatest.FreePort(t)) }
