package recover

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/test/helpers/harness"
)

const plainLogin = "org.apache.kafka.common.security.plain.PlainLoginModule required"

// grants has the ACLs of one user on the scene's topics and on its group.
type grants struct{ onTopics, onGroup []kadm.ACLOperation }

// users has one user with all that recover needs, and others that each lack a part. Read implies Describe, and AlterConfigs
// implies DescribeConfigs.
var users = map[string]grants{
	"all":          {ops(kadm.OpRead, kadm.OpAlterConfigs), ops(kadm.OpRead)},
	"nogroup":      {ops(kadm.OpRead, kadm.OpAlterConfigs), nil},
	"notopics":     {nil, ops(kadm.OpRead)},
	"nogroupread":  {ops(kadm.OpRead, kadm.OpAlterConfigs), ops(kadm.OpDescribe)},
	"notopicread":  {ops(kadm.OpDescribe, kadm.OpAlterConfigs), ops(kadm.OpRead)},
	"noalter":      {ops(kadm.OpRead, kadm.OpDescribeConfigs), ops(kadm.OpRead)},
	"noconfigread": {ops(kadm.OpRead), ops(kadm.OpRead)},
	"nosizes":      {ops(kadm.OpDescribe, kadm.OpDescribeConfigs), ops(kadm.OpDescribe)},
	"exporter":     {ops(kadm.OpDescribe, kadm.OpDescribeConfigs), ops(kadm.OpDescribe)},
}

func ops(all ...kadm.ACLOperation) []kadm.ACLOperation { return all }

// withLogins returns the properties of a broker with a second listener for the users. The first listener allows everything.
func withLogins(address string) map[string]string {
	logins := plainLogin
	for _, user := range slices.Sorted(maps.Keys(users)) {
		logins += fmt.Sprintf(` user_%s="secret"`, user)
	}
	return map[string]string{
		"listeners+":                                "SASL://" + address,
		"advertised.listeners+":                     "SASL://" + address,
		"listener.security.protocol.map+":           "SASL:SASL_PLAINTEXT",
		"sasl.enabled.mechanisms":                   "PLAIN",
		"listener.name.sasl.plain.sasl.jaas.config": logins + ";",
		"authorizer.class.name":                     "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
		"super.users":                               "User:ANONYMOUS",
	}
}

// createACLs waits until the broker lists the new ACLs.
func (s *scene) createACLs(acls *kadm.ACLBuilder) {
	created, err := s.kafka.Admin().CreateACLs(s.t.Context(), acls)
	s.kafka.Must(err)
	for _, c := range created {
		s.kafka.Must(c.Err)
	}
	s.await("the broker has the ACLs", func() bool {
		described, err := s.kafka.Admin().DescribeACLs(s.t.Context(), acls)
		return err == nil && !slices.ContainsFunc(described, func(d kadm.DescribeACLsResult) bool { return len(d.Described) == 0 })
	})
}

// grant gives a user its ACLs, and returns the path of a file with its login.
func (s *scene) grant(user string) (login string) {
	allow := func(resource *kadm.ACLBuilder, operations []kadm.ACLOperation) {
		if len(operations) > 0 {
			s.createACLs(resource.ResourcePatternType(kadm.ACLPatternPrefixed).Allow("User:" + user).AllowHosts("*").Operations(operations...))
		}
	}
	allow(kadm.NewACLs().Topics(s.id+"-"), users[user].onTopics)
	allow(kadm.NewACLs().Groups(s.id+"-"), users[user].onGroup)
	login = filepath.Join(s.dir, user+".properties")
	properties := fmt.Sprintf("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=%s username=%q password=\"secret\";\n", plainLogin, user)
	harness.Must(s.t, os.WriteFile(login, []byte(properties), 0o600))
	return login
}

// executeAs runs a recover command with --execute and a user's login.
func (s *scene) executeAs(user, command string) run {
	return s.runAt(s.saslAddress, harness.Executing(command)+" --command-config "+human.ShellWord(s.grant(user)))
}

// hideByACL lets the exporter log in as a user that may describe everything but one topic.
func hideByACL(s *scene, topic string) {
	const user = "User:exporter"
	s.exporterBrokers, s.exporterFlags = []string{s.saslAddress}, []string{"--command-config=" + s.grant("exporter")}
	s.createACLs(kadm.NewACLs().Clusters().ResourcePatternType(kadm.ACLPatternLiteral).Allow(user).AllowHosts("*").Operations(kadm.OpDescribe, kadm.OpDescribeConfigs))
	s.createACLs(kadm.NewACLs().Topics(topic).ResourcePatternType(kadm.ACLPatternLiteral).Deny(user).DenyHosts("*").Operations(kadm.OpAll))
}

// lacksACLForOffsets returns a scene in which a user cannot move the offsets. named is the ACL that the error must name.
func lacksACLForOffsets(user, named string) func(*scene) {
	return func(s *scene) {
		command := s.stopAndLose()
		before := s.commits()
		s.executeAs(user, command).want(failed, named+" "+s.id+"-").wantNoStart()
		s.wantCommits(before)

		s.executeAs("all", command).wantStart()
		s.wantRaised(true)
		s.wantReadsFrom(s.firstUnread())
	}
}

// lacksACLForRaises returns a scene in which a user cannot raise the retention. recover must still move the offsets,
// and end with the answer.
func lacksACLForRaises(user, named, answer string) func(*scene) {
	return func(s *scene) {
		r := s.executeAs(user, s.stopAndLose())
		r.want(failed, named+" "+s.topics[0].name, named+" "+s.topics[1].name, answer)
		s.wantRaised(false)
		s.wantReadsFrom(s.firstUnread())
	}
}
