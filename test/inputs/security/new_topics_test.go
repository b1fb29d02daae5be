package security

import (
	"net"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// The user may describe only some topics, and may create those whose names begin with "new".
func TestWhatIfTellsNewTopicsFromHiddenOnes(t *testing.T) {
	kafkatest.Require(t)
	t.Parallel()
	const createsTopics = true
	s := startSecured(t, createsTopics)
	s.addUsers("retention-exporter")
	flags := s.documentedCommands(t)
	for _, r := range s.acls(t, monitor) {
		if r.resource != kmsg.ACLResourceTypeTopic {
			continue
		}
		s.revoke(t, monitor, r)
		for _, prefix := range []string{"open", "sized", "new"} {
			s.grant(t, monitor, acl{r.resource, prefix, kadm.ACLPatternPrefixed, r.operation})
		}
	}
	s.grant(t, monitor, acl{kmsg.ACLResourceTypeTopic, "new", kadm.ACLPatternPrefixed, kmsg.ACLOperationCreate})
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(kafkatest.FreePort(t)))
	exporter := endtoend.RunAt(t, s.binary, address, []string{s.sasl}, []string{"KAFKA_SASL_PASSWORD=" + userPassword}, flags...)
	exporter.Await(t, "the hidden topic", endtoend.Patience, func(p endtoend.Page) bool { return p[`hidden{kind="topics"}`] == 1 })

	for _, source := range [][]string{append([]string{"--kafka.brokers=" + s.sasl}, flags...), {"--from=" + address}} {
		for topic, want := range map[string]int{"new-orders": 0, "closed": 2, "closed-and-absent": 2} {
			file := s.write(t, topic+": {retention.ms: 1h}")
			cmd := exec.CommandContext(s.ctx, s.binary, append([]string{"whatif", "--from-file=" + file}, source...)...)
			cmd.Env = append(cmd.Environ(), "KAFKA_SASL_PASSWORD="+userPassword)
			out, err := cmd.CombinedOutput()
			if isNew := strings.Contains(string(out), "New topics"); cmd.ProcessState.ExitCode() != want || isNew != (want == 0) {
				t.Errorf("%s with %s: %v, want exit code %d:\n%s", topic, source[0], err, want, out)
			}
		}
	}
	topics, err := s.Admin().ListTopics(s.ctx)
	s.Must(err)
	if topics.Has("new-orders") {
		t.Error("whatif has created the topic")
	}
}
