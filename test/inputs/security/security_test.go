package security

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// TestSecuredBroker runs one exporter per missing ACL or failing login. They run concurrently,
// because denied requests are retried only once a minute.
func TestSecuredBroker(t *testing.T) {
	kafkatest.Require(t)
	t.Parallel()
	s := newSecured(t)
	s.addUsers("retention-exporter")
	flags := s.documentedCommands(t)
	acls := s.acls(t, monitor)
	if len(acls) != 5 {
		t.Errorf("the documented commands grant %d ACLs, want 5: %v", len(acls), acls)
	}
	degraded, cases := s.degrade(t, acls), s.accessCases(t, acls)
	full := s.run(t, s.sasl, userPassword, flags...)
	programs := map[string]*endtoend.Program{"all ACLs": full}
	for _, d := range degraded {
		programs[d.name] = d.program
	}
	for name, ac := range cases {
		programs["access: "+name] = ac.program
	}

	everything := full.Await(t, "all forecasts with the documented ACLs", endtoend.Patience, complete)
	if causes := warned(full); len(causes) > 0 {
		t.Errorf("warnings with the documented ACLs: %v:\n%s", causes, full.Log())
	}
	awaitPolls(t, programs, 5)
	for _, d := range degraded {
		t.Run("without "+d.name, func(t *testing.T) { d.check(t, everything) })
	}
	for name, ac := range cases {
		t.Run(name, func(t *testing.T) { ac.check(t) })
	}
	t.Run("client.properties", func(t *testing.T) { s.sameFileAsJavaClient(t, acls) })
	t.Run("no password is shown", func(t *testing.T) {
		checkNoSecrets(t, programs, userPassword, adminPassword, wrongPassword, privateKey)
	})
	for _, d := range degraded {
		d.fix()
	}
	for _, ac := range cases {
		ac.fix()
	}
	awaitPolls(t, programs, 5)
	for _, d := range degraded {
		t.Run("given "+d.name, func(t *testing.T) { d.program.Await(t, "all forecasts", recoveryTimeout, complete) })
	}
	for name, ac := range cases {
		t.Run(name+" fixed", func(t *testing.T) { ac.checkFixed(t) })
	}
	t.Run("no password is shown after that", func(t *testing.T) {
		checkNoSecrets(t, programs, userPassword, adminPassword, wrongPassword, privateKey)
	})
}

// awaitPolls waits until every exporter has completed n more polls.
func awaitPolls(t *testing.T, programs map[string]*endtoend.Program, n float64) {
	t.Helper()
	begun := map[string]float64{}
	for name, p := range programs {
		begun[name] = p.Scrape()["polls_total"]
	}
	for name, p := range programs {
		p.Await(t, fmt.Sprintf("%g more polls of %s", n, name), endtoend.Patience, func(page endtoend.Page) bool { return page["polls_total"] >= begun[name]+n })
	}
}

// recoveryTimeout allows for requests that are retried once a minute.
const recoveryTimeout = 100 * time.Second

// complete reports whether a scrape has forecasts for all topics and group types.
func complete(p endtoend.Page) bool {
	for kind := range readers() {
		for of, topic := range map[string]string{"readers": "open", "shut": "closed"} {
			group := of + kind
			if !p.Has(endtoend.Of(endtoend.LossMetric, group, topic, 0), endtoend.Of(endtoend.FloorMetric, group, topic, 0), endtoend.Of(endtoend.StoppedMetric, group, topic, 0), endtoend.OfPartition("partition_size_bytes", topic, 0)) {
				return false
			}
		}
	}
	return p["up"] == 1 && p.Has(endtoend.Of(endtoend.LossMetric, "readers", "sized", 0))
}

// documentedCommands runs the documented kafka-acls.sh commands verbatim and returns the flags of the
// documented exporter command.
func (s *secured) documentedCommands(t *testing.T) (flags []string) {
	t.Helper()
	folder := t.TempDir()
	ca, err := os.ReadFile(s.ca.file)
	s.Must(err)
	for name, text := range map[string]string{
		"ca.pem":                   string(ca),
		"admin.properties":         s.adminProperties(),
		"kafka-retention-exporter": "#!/bin/sh\nprintf '%s\\n' \"$@\"\n",
	} {
		s.Must(os.WriteFile(filepath.Join(folder, name), []byte(text), 0o755))
	}
	path := "PATH=" + folder + ":" + kafkatest.Tools(t) + ":" + os.Getenv("PATH")
	lists := 0
	exporter, _, _ := strings.Cut(endtoend.ManualPage(t, "reference/permissions.md"), protectSection)
	for _, command := range endtoend.Commands(exporter) {
		list := strings.HasPrefix(command, "kafka-acls.sh ")
		if !list && !strings.Contains(command, "--kafka.sasl.mechanism") {
			continue
		}
		shell := exec.CommandContext(s.ctx, "sh", "-c", command)
		shell.Dir, shell.Env = folder, append(shell.Environ(), path, "BOOTSTRAP="+s.sasl)
		out, err := shell.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		if list {
			lists++
			continue
		}
		flags = strings.Fields(strings.ReplaceAll(string(out), "=ca.pem", "="+s.ca.file))
	}
	flags = slices.DeleteFunc(flags, func(f string) bool { return f == "--kafka.brokers="+s.sasl }) // endtoend.Run adds it
	if lists == 0 || len(flags) == 0 {
		t.Fatalf("the docs have %d ACL commands and these exporter flags: %v", lists, flags)
	}
	return flags
}

// adminProperties returns the settings with which Kafka's tools log in as a super user.
func (s *secured) adminProperties() string {
	return fmt.Sprintf("security.protocol=SASL_SSL\nssl.truststore.type=PEM\nssl.truststore.location=%s\nsasl.mechanism=PLAIN\n"+
		"sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=\"admin\" password=%q;\n", s.ca.file, adminPassword)
}

// lateShares matches a timeout of the share group offsets request; any other timeout also fails the
// end offsets stage. It occurs with this many exporters and is unrelated to ACLs.
const lateShares = " cause=deadline stages=offsets "

// warned returns the cause of each warning or error in the log, sorted.
func warned(p *endtoend.Program) (causes []string) {
	for line := range strings.Lines(p.Log()) {
		if !strings.Contains(line, "level=WARN") && !strings.Contains(line, "level=ERROR") {
			continue
		}
		_, cause, named := strings.Cut(line, " cause=")
		if !named && strings.Contains(line, missingACL) || strings.Contains(line, lateShares) || strings.Contains(line, "Alert is firing") {
			continue
		}
		cause, _, _ = strings.Cut(strings.TrimSpace(cause), " ")
		causes = append(causes, cause)
	}
	slices.Sort(causes)
	return causes
}

// missingACL starts the line logged at startup for each missing ACL.
const missingACL = `msg="Missing ACL" acl=`

// servedPaths returns the HTTP paths to search for secrets.
func servedPaths() []string {
	return []string{
		"/", "/pair?group=readers&topic=open&partition=0", "/metrics", "/api/v1/forecasts", "/api/v1/check", "/api/v1/plan?within=24h",
		"/api/v1/whatif?topic=open&set=retention.ms=1000", "/-/healthy", "/-/ready",
	}
}

// checkNoSecrets searches the exporters' logs and HTTP responses.
func checkNoSecrets(t *testing.T, programs map[string]*endtoend.Program, secrets ...string) {
	t.Helper()
	for name, p := range programs {
		shown := map[string]string{"log": p.Log()}
		for _, path := range servedPaths() {
			body, status := p.Fetch(path)
			if status == 0 {
				t.Errorf("%s: no response from %s", name, path)
			}
			shown[path] = string(body)
		}
		for where, text := range shown {
			for _, secret := range secrets {
				if strings.Contains(text, secret) {
					t.Errorf("%s: secret exposed in %s", name, where)
				}
			}
		}
	}
}

// without lists the series of one page that another lacks.
func without(all, some endtoend.Page) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(s string) bool { return some.Has(s) })
}
