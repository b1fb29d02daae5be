package security

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kafka-retention-exporter/cli/doctor"
	"kafka-retention-exporter/connection/diagnosis"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// Wrong host names need an injected resolver, and are tested in package doctor.
func TestDoctor(t *testing.T) {
	kafkatest.Require(t)
	s := newSecured(t)
	t.Run("connection", s.checkConnectionFaults)
	t.Run("ACLs", s.checkPrintedGrants)
	t.Run("no ACLs, with a client certificate", func(t *testing.T) {
		failed := s.doctor(t, s.mutual, "", s.mutualFlags(s.ca.sign(t, "new client"))...).With(diagnosis.Failed)
		if len(failed) != 5 || !strings.Contains(failed[0].Command, " 'User:CN=new client' ") {
			t.Errorf("want the five required ACLs, got %+v", failed)
		}
	})
}

// doctor runs the command and checks its exit code, and that it prints no secret.
func (s *secured) doctor(t *testing.T, address, password string, flags ...string) (report doctor.Report) {
	t.Helper()
	cmd := exec.CommandContext(s.ctx, s.binary, append([]string{"doctor", "--output=json", "--kafka.brokers=" + address}, flags...)...)
	cmd.Env = append(cmd.Environ(), "KAFKA_SASL_PASSWORD="+password)
	out, err := cmd.CombinedOutput()
	if json.Unmarshal(out, &report) != nil || report.Exit != cmd.ProcessState.ExitCode() {
		t.Fatalf("%v:\n%s", err, out)
	}
	for _, secret := range []string{userPassword, wrongPassword, privateKey} {
		if strings.Contains(string(out), secret) {
			t.Errorf("secret exposed:\n%s", out)
		}
	}
	report.Table(t.Output())
	return report
}

func (s *secured) mutualFlags(c credentials) []string {
	return []string{"--kafka.tls.enabled", "--kafka.tls.ca-file=" + s.ca.file, "--kafka.tls.cert-file=" + c.cert, "--kafka.tls.key-file=" + c.key}
}

func (s *secured) controllerAddress() (address string) {
	brokers, err := s.Admin().DescribeBrokerConfigs(s.ctx, 1)
	s.Must(err)
	for _, c := range brokers[0].Configs {
		if c.Key == "controller.quorum.voters" {
			_, address, _ = strings.Cut(c.MaybeValue(), "@")
		}
	}
	return address
}

func (s *secured) checkConnectionFaults(t *testing.T) {
	s.addUsers("someone")
	foreign := newAuthority(t, "foreign")
	trusting := func(ca authority, more ...string) []string {
		return append(more, "--kafka.tls.enabled", "--kafka.tls.ca-file="+ca.file)
	}
	sha256 := []string{"--kafka.sasl.mechanism=SCRAM-SHA-256", "--kafka.sasl.username=someone"}
	for cause, c := range map[diagnosis.Cause]struct {
		address string
		flags   []string
		text    string
	}{
		diagnosis.Refused:            {freeAddress(t), nil, "port"},
		diagnosis.ControllerListener: {s.controllerAddress(), nil, "KRaft"},
		diagnosis.TLSRequired:        {s.sasl, nil, "expects TLS"},
		diagnosis.TLSNotOffered:      {s.plain, trusting(s.ca), "plaintext"},
		diagnosis.UnknownCA:          {s.sasl, trusting(foreign), "CN=ca"},
		diagnosis.WrongHostName:      {s.sasl, trusting(s.ca, "--kafka.tls.server-name=kafka.invalid"), "kafka.invalid"},
		diagnosis.ClientCertRequired: {s.mutual, trusting(s.ca), "none is configured"},
		diagnosis.ClientCertRejected: {s.mutual, s.mutualFlags(foreign.sign(t, "client")), "CN=foreign"},
		diagnosis.SASLRequired:       {s.sasl, trusting(s.ca), "SCRAM-SHA-512"},
		diagnosis.SASLNotOffered:     {s.plain, sha256, "does not use it"},
		diagnosis.WrongMechanism:     {s.sasl, trusting(s.ca, sha256...), "SCRAM-SHA-512"},
		diagnosis.WrongCredentials:   {s.sasl, s.scramFlags("someone"), "rejected"},
	} {
		t.Run(string(cause), func(t *testing.T) {
			failed := s.doctor(t, c.address, wrongPassword, c.flags...).With(diagnosis.Failed)
			if len(failed) != 1 || failed[0].Cause != cause || !strings.Contains(failed[0].Message, c.text) {
				t.Errorf("want only this cause, with %q; got %+v", c.text, failed)
			}
		})
	}
}

// checkPrintedGrants withholds each ACL in turn, and runs the command that doctor prints for it.
func (s *secured) checkPrintedGrants(t *testing.T) {
	for i, d := range degradations() {
		t.Run(d.name, func(t *testing.T) {
			user := fmt.Sprint("user-", i)
			s.addUsers(user)
			granted := requiredExcept(d.lacks)
			s.grant(t, "User:"+user, granted...)
			flags := slices.Concat(s.scramFlags(user), d.flags)
			failed := s.doctor(t, s.sasl, userPassword, flags...).With(diagnosis.Failed)
			if len(failed) != 1 || failed[0].Subject != d.name {
				t.Fatalf("want only this ACL, got %+v", failed)
			}

			s.administer(t, failed[0].Command)
			for len(s.acls(t, "User:"+user)) == len(granted) { // until the broker has it, or s.ctx ends
				time.Sleep(20 * time.Millisecond)
			}
			pairs := 2*len(readers()) + 1
			if cured := s.doctor(t, s.sasl, userPassword, flags...); cured.Exit != 0 || cured.Summary.Full != pairs {
				t.Errorf("want no failure and %d full forecasts after the grant", pairs)
			}
		})
	}
}

// administer runs a command of Kafka's tools as a super user.
func (s *secured) administer(t *testing.T, command string) {
	t.Helper()
	folder := t.TempDir()
	s.Must(os.WriteFile(filepath.Join(folder, "admin.properties"), []byte(s.adminProperties()), 0o600))
	shell := exec.CommandContext(s.ctx, "sh", "-c", command)
	shell.Dir, shell.Env = folder, append(shell.Environ(), "PATH="+kafkatest.Tools(t)+":"+os.Getenv("PATH"), "BOOTSTRAP="+s.sasl)
	if out, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
}

// requiredExcept returns the ACLs that the default flags need, without one.
func requiredExcept(withheld acl) (acls []acl) {
	for _, d := range degradations() {
		if r := d.lacks; r != (acl{}) && r != withheld {
			r.name, r.pattern = "*", kadm.ACLPatternLiteral
			acls = append(acls, r)
		}
	}
	return acls
}
