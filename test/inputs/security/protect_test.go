package security

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	documented "kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
)

// The names in the documented commands.
const (
	protectSection = "\n## Protect"
	protectUser    = "retention-protect"
	stateTopic     = "_retention_protect"
)

const protectPolicy = `state_topic: ` + stateTopic + `
dry_run: false
min_free: 1%
rules:
  - {topic: orders, group: billing, max_retention_ms: 21d, max_retention_bytes: 3000000, max_duration: 1d}
`

func TestProtectACLs(t *testing.T) {
	tier.Full(t)
	kafkatest.Require(t)
	s := newSecured(t)
	s.Must(s.CreateTopic(s.ctx, kafkatest.Topic{Name: "orders", Configs: map[string]string{"retention.bytes": "1000000", "segment.ms": "3600000"}}))
	s.addUsers(protectUser)
	_, section, _ := strings.Cut(endtoend.ManualPage(t, "reference/permissions.md"), protectSection)
	for _, command := range endtoend.Commands(section) {
		s.administer(t, command)
	}
	const granted = 11
	for len(s.acls(t, "User:"+protectUser)) < granted { // until the broker has them, or s.ctx ends
		time.Sleep(20 * time.Millisecond)
	}
	policy := "--policy=" + s.write(t, protectPolicy)
	flags := append(s.scramFlags(protectUser), policy)

	failed := s.doctor(t, s.sasl, userPassword, flags...).With(diagnosis.Failed)
	if len(failed) != 1 || failed[0].Cause != diagnosis.StateTopic {
		t.Fatalf("want only the missing state topic, got %+v", failed)
	}
	s.administer(t, failed[0].Command)
	s.Must(s.AwaitLeaders(s.ctx, stateTopic, 1))

	t.Run("doctor names each", func(t *testing.T) { s.checkProtectGrants(t, policy) })
	ends, err := s.Admin().ListEndOffsets(s.ctx, stateTopic)
	s.Must(err)
	if end := ends[stateTopic][0].Offset; end != 0 || s.overridesAge("orders") {
		t.Errorf("doctor wrote %d records, or changed the topic", end)
	}
	t.Run("they suffice", func(t *testing.T) { s.raiseAndRelease(t, flags) })
}

// checkProtectGrants withholds each ACL in turn, and runs the command that doctor prints for it.
func (s *secured) checkProtectGrants(t *testing.T, policy string) {
	const topic, cluster = kmsg.ACLResourceTypeTopic, kmsg.ACLResourceTypeCluster
	all := s.acls(t, "User:"+protectUser)
	for i, c := range []struct {
		want      documented.ACL
		resource  kmsg.ACLResourceType
		operation kmsg.ACLOperation
	}{
		{documented.ReadState, topic, kmsg.ACLOperationRead},
		{documented.WriteState, topic, kmsg.ACLOperationWrite},
		{documented.WriteTransactions, kmsg.ACLResourceTypeTransactionalId, kmsg.ACLOperationWrite},
		{documented.AlterTopics, topic, kmsg.ACLOperationAlterConfigs},
		{documented.StateConfigs, topic, kmsg.ACLOperationDescribeConfigs},
		{documented.DescribeCluster, cluster, kmsg.ACLOperationDescribe},
		{documented.ClusterConfigs, cluster, kmsg.ACLOperationDescribeConfigs},
	} {
		t.Run(c.want.Name, func(t *testing.T) {
			user := fmt.Sprint("protect-", i)
			s.addUsers(user)
			flags := append(s.scramFlags(user), policy, "--topic.include=orders")
			granted := slices.Clone(all)
			at := slices.IndexFunc(granted, func(r acl) bool {
				isForCommits := r.name == "orders" && r.operation == kmsg.ACLOperationRead // Its absence only warns.
				return r.resource == c.resource && r.operation == c.operation && !isForCommits
			})
			if c.want == documented.StateConfigs {
				granted[at].name = "orders" // instead of all topics
			} else {
				granted = slices.Delete(granted, at, at+1)
			}
			s.grant(t, "User:"+user, granted...)
			failed := s.doctor(t, s.sasl, userPassword, flags...).With(diagnosis.Failed)
			if len(failed) != 1 || failed[0].Subject != c.want.Name {
				t.Fatalf("want only this ACL, got %+v", failed)
			}
			s.administer(t, failed[0].Command)
			for len(s.acls(t, "User:"+user)) == len(granted) {
				time.Sleep(20 * time.Millisecond)
			}
			if cured := s.doctor(t, s.sasl, userPassword, flags...); cured.Exit != 0 {
				t.Error("a failure remains after the grant")
			}
		})
	}
}

// raiseAndRelease has a stopped group that is an hour from a loss under the default retention of seven days.
func (s *secured) raiseAndRelease(t *testing.T, flags []string) {
	for i := range 30 {
		_, err := s.Produce(s.ctx, "orders", 0, 100, time.Now().Add(time.Duration(5*i-167)*time.Hour))
		s.Must(err)
	}
	s.Must(s.Commit(s.ctx, "billing", "orders", 0, 0))
	program := s.run(t, s.sasl, userPassword, append([]string{"protect"}, flags...)...)
	program.Await(t, "an extension", endtoend.Patience, func(p endtoend.Page) bool { return p["protect_extensions"] == 1 && s.overridesAge("orders") })

	report := s.doctor(t, s.sasl, userPassword, flags...)
	if report.Exit != 0 || !slices.ContainsFunc(report.Results, func(r diagnosis.Result) bool { return strings.HasPrefix(r.Message, "extended: orders until") }) {
		t.Error("want no failure, and the extension")
	}
	if page := program.AwaitPolls(t, 2); len(page.Mentioning("ProtectFailing")) > 0 || strings.Contains(program.Log(), "taken over") {
		t.Errorf("protect fails, or doctor has fenced it:\n%s", program.Log())
	}
	program.Kill()

	release := exec.CommandContext(s.ctx, s.binary, append([]string{"protect", "release", "--all", "--force", "--kafka.brokers=" + s.sasl}, flags...)...)
	release.Env = append(release.Environ(), "KAFKA_SASL_PASSWORD="+userPassword)
	if out, err := release.CombinedOutput(); err != nil || s.overridesAge("orders") {
		t.Errorf("not restored: %v\n%s", err, out)
	}
}

// overridesAge reports whether a topic has its own retention.ms.
func (s *secured) overridesAge(topic string) bool {
	described, err := s.Admin().DescribeTopicConfigs(s.ctx, topic)
	s.Must(err)
	for _, c := range described[0].Configs {
		if c.Key == "retention.ms" {
			return c.Source == kmsg.ConfigSourceDynamicTopicConfig
		}
	}
	return false
}
