package security

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/kinds"
)

// Secrets that must appear in no output. A wrong password counts too: it is often valid elsewhere.
const (
	userPassword  = "open-sesame-4711"
	adminPassword = "superuser-secret-4712"
	wrongPassword = "yesterdays-secret-4713"
	privateKey    = "PRIVATE KEY" // in every key's PEM header
)

// secured is a broker with an authorizer and three listeners: SASL over TLS, mutual TLS, and
// plaintext, where the test is superuser. It has three topics and two lagging groups of each type.
type secured struct {
	*kafkatest.Cluster
	ctx    context.Context
	binary string
	ca     authority
	sasl   string // addresses
	mutual string
	plain  string
}

func newSecured(t *testing.T) *secured {
	t.Helper()
	const createsTopics = false
	return startSecured(t, createsTopics)
}

// startSecured is newSecured with a value for auto.create.topics.enable.
func startSecured(t *testing.T, createsTopics bool) *secured {
	t.Helper()
	s := &secured{ca: newAuthority(t, "ca"), binary: endtoend.Build(t)}
	server := s.ca.sign(t, "broker")
	s.sasl = net.JoinHostPort("127.0.0.1", strconv.Itoa(kafkatest.FreePort(t)))
	s.mutual = net.JoinHostPort("127.0.0.1", strconv.Itoa(kafkatest.FreePort(t)))
	further := "SASL://" + s.sasl + ",MUTUAL://" + s.mutual
	s.Cluster = kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{
		"auto.create.topics.enable":            strconv.FormatBool(createsTopics),
		"listeners+":                           further,
		"advertised.listeners+":                further,
		"listener.security.protocol.map+":      "SASL:SASL_SSL,MUTUAL:SSL",
		"ssl.keystore.type":                    "PEM",
		"ssl.keystore.location":                server.bundle,
		"ssl.truststore.type":                  "PEM",
		"ssl.truststore.location":              s.ca.file,
		"listener.name.mutual.ssl.client.auth": "required",
		"sasl.enabled.mechanisms":              "SCRAM-SHA-512,PLAIN",
		"authorizer.class.name":                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
		"super.users":                          "User:admin;User:ANONYMOUS",
		"listener.name.sasl.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="` +
			adminPassword + `";`,
		"listener.name.sasl.scram-sha-512.sasl.jaas.config": "org.apache.kafka.common.security.scram.ScramLoginModule required;",
	}})
	s.plain, s.ctx = s.Addresses()[0], s.Context(8*time.Minute)
	const records = 30 // a smaller backlog would be taken for a remainder at the end of an idle log
	for _, topic := range []string{"open", "sized", "closed"} {
		configs := map[string]string{"retention.ms": "600000"}
		if topic == "sized" {
			configs["retention.bytes"] = "1000000"
		}
		s.Must(s.CreateTopic(s.ctx, kafkatest.Topic{Name: topic, Configs: configs}))
		for i := range records {
			_, err := s.Produce(s.ctx, topic, 0, 100, time.Now().Add(time.Duration(i-60)*time.Second))
			s.Must(err)
		}
	}
	s.Must(s.Commit(s.ctx, "readers", "sized", 0, 7))
	for kind, read := range readers() {
		for of, topic := range map[string]string{"readers": "open", "shut": "closed"} {
			read(s.ctx, s.Cluster, kinds.Stand{Group: of + kind, Topic: topic, Position: 7, Records: records})
		}
	}
	return s
}

// readers maps a group name suffix to the function that creates that group type.
func readers() map[string]func(context.Context, *kafkatest.Cluster, kinds.Stand) {
	return map[string]func(context.Context, *kafkatest.Cluster, kinds.Stand){
		"": kinds.Simple, "-classic": kinds.Classic, "-consumer": kinds.Consumer, "-streams": kinds.Streams, "-share": kinds.Share,
	}
}

// addUsers makes SCRAM users.
func (s *secured) addUsers(names ...string) {
	var users []kadm.UpsertSCRAM
	for _, name := range names {
		users = append(users, kadm.UpsertSCRAM{User: name, Mechanism: kadm.ScramSha512, Iterations: 4096, Password: userPassword})
	}
	altered, err := s.Admin().AlterUserSCRAMs(s.ctx, nil, users)
	s.Must(err)
	for _, one := range altered {
		s.Must(one.Err)
	}
}

// scramFlags returns the flags for a SCRAM login over TLS.
func (s *secured) scramFlags(user string) []string {
	return []string{"--kafka.tls.enabled", "--kafka.tls.ca-file=" + s.ca.file, "--kafka.sasl.mechanism=SCRAM-SHA-512", "--kafka.sasl.username=" + user}
}

// run starts an exporter at full detail, with the password in its environment.
func (s *secured) run(t testing.TB, address, password string, flags ...string) *endtoend.Program {
	t.Helper()
	const sameLinks = "--web.external-url=http://localhost:10059" // The tests compare the series of several exporters.
	return endtoend.Run(t, s.binary, []string{address}, []string{"KAFKA_SASL_PASSWORD=" + password}, append([]string{endtoend.FullDetail, sameLinks}, flags...)...)
}

const monitor = "User:retention-exporter" // the principal in the documented commands

// acl allows one operation on a resource.
type acl struct {
	resource  kmsg.ACLResourceType
	name      string
	pattern   kadm.ACLPattern
	operation kmsg.ACLOperation
}

func (r acl) String() string { return fmt.Sprintf("%s on %s %s", r.operation, r.resource, r.name) }

func (r acl) builder(t testing.TB, principal string) *kadm.ACLBuilder {
	t.Helper()
	b := kadm.NewACLs().Allow(principal).AllowHosts("*").Operations(r.operation).ResourcePatternType(r.pattern)
	switch r.resource {
	case kmsg.ACLResourceTypeTopic:
		return b.Topics(r.name)
	case kmsg.ACLResourceTypeGroup:
		return b.Groups(r.name)
	case kmsg.ACLResourceTypeCluster:
		return b.Clusters()
	case kmsg.ACLResourceTypeTransactionalId:
		return b.TransactionalIDs(r.name)
	}
	t.Fatalf("unsupported resource type in %v", r)
	return nil
}

func (s *secured) grant(t testing.TB, principal string, acls ...acl) {
	t.Helper()
	for _, r := range acls {
		created, err := s.Admin().CreateACLs(s.ctx, r.builder(t, principal))
		s.Must(err)
		for _, one := range created {
			s.Must(one.Err)
		}
		// The controller responds before the broker's authorizer has the ACL.
		for len(s.describe(r.builder(t, principal))) == 0 {
			time.Sleep(20 * time.Millisecond)
		}
	}
}

func (s *secured) revoke(t testing.TB, principal string, r acl) {
	t.Helper()
	deleted, err := s.Admin().DeleteACLs(s.ctx, r.builder(t, principal))
	s.Must(err)
	for _, one := range deleted {
		s.Must(one.Err)
		if len(one.Deleted) != 1 {
			t.Fatalf("%d entries deleted to revoke %v from %s", len(one.Deleted), r, principal)
		}
	}
}

// acls lists a principal's ACLs.
func (s *secured) acls(t testing.TB, principal string) []acl {
	t.Helper()
	return s.describe(kadm.NewACLs().AnyResource().Allow(principal).AllowHosts().Operations(kadm.OpAny).ResourcePatternType(kadm.ACLPatternAny))
}

// describe lists the ACLs on the broker that match a filter.
func (s *secured) describe(filter *kadm.ACLBuilder) (all []acl) {
	described, err := s.Admin().DescribeACLs(s.ctx, filter)
	s.Must(err)
	for _, one := range described {
		s.Must(one.Err)
		for _, d := range one.Described {
			all = append(all, acl{d.Type, d.Name, d.Pattern, d.Operation})
		}
	}
	return all
}

// write writes text to a temporary file.
func (s *secured) write(t testing.TB, text string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
