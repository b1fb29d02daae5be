package security

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"kafka-retention-exporter/cli/doctor"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// shape is a client configuration file and what must come of it.
type shape struct {
	name     string
	listener string // for bootstrap.servers
	text     string // the other lines, with the <placeholders> of servers.values
	want     outcome
}

// outcome is made by same, other, refused, rejected or fails.
type outcome struct {
	identity string          // the real client's principal; empty if it fails
	key      string          // the exporter does not log in, and names this key
	starts   bool            // it names the key in a warning
	own      string          // the exporter's principal, if that differs; a warning names it
	reason   string          // part of the real client's error
	cause    diagnosis.Cause // the exporter's failure
}

// same expects that the broker sees this principal from both clients.
func same(identity string) outcome { return outcome{identity: identity} }

// other expects that the exporter logs in as another principal, and says so.
func other(identity, own string) outcome { return outcome{identity: identity, own: own} }

// refused expects that the real client logs in, and that the exporter names the key and does not start.
func refused(identity, key string) outcome { return outcome{identity: identity, key: key} }

// rejected is like refused, but the exporter starts with a warning and the broker rejects its login.
func rejected(identity, key string) outcome {
	return outcome{identity: identity, key: key, starts: true}
}

// fails expects that neither client gets a request through to the broker.
func fails(reason string, cause diagnosis.Cause) outcome {
	return outcome{reason: reason, cause: cause}
}

// attempt is what became of one file.
type attempt struct {
	shape
	clientID, file string
	exit           int // of doctor, as is the output
	stdout, stderr bytes.Buffer
}

// Each file goes to a real client and to the exporter. The broker records who sent each request.
func TestSameIdentityAsRealClients(t *testing.T) {
	kafkatest.Require(t)
	binary, classes := endtoend.Build(t), t.TempDir()
	classPath := kafkatest.ClassPath(t, strimziJars...)
	runTool(t, "javac", "-proc:none", "-cp", classPath, "-d", classes, "testdata/Witness.java", "testdata/Login.java")
	s := startServers(t, classes)
	java, librdkafka := s.writeFiles(t, "java", javaShapes), s.writeFiles(t, "librdkafka", librdkafkaShapes)
	all := slices.Concat(java, librdkafka)

	var running errgroup.Group
	running.SetLimit(6)
	running.Go(func() error {
		return s.runRealClient(t, java, "java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djava.security.krb5.conf="+s.kdc.config,
			"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls="+strings.Join(s.tokenURLs, ","),
			"-Dorg.apache.kafka.sasl.oauthbearer.allowed.files="+s.values["dir"]+"/assertion",
			"-cp", classPath+string(os.PathListSeparator)+classes, "Login")
	})
	python := harness.PythonCommand(t).Path
	running.Go(func() error { return s.runRealClient(t, librdkafka, python, "testdata/login.py") })
	for _, a := range all {
		running.Go(func() error { return s.runDoctor(t, a, binary) })
	}
	harness.Must(t, running.Wait())

	seen := s.principals(t)
	var sameCount, refusedCount, failedCount int
	for _, a := range all {
		t.Run(a.name, func(t *testing.T) {
			a.checkRealClient(t, seen["real-"+a.clientID])
			a.checkExporter(t, seen[a.clientID])
		})
		switch {
		case a.want.key != "" || a.want.own != "":
			refusedCount++
		case a.want.identity != "":
			sameCount++
		default:
			failedCount++
		}
	}
	fmt.Printf("%d shapes (%d Java, %d librdkafka): %d expect the same identity, %d a refusal or a warning, %d a failure of both clients\n",
		len(all), len(java), len(librdkafka), sameCount, refusedCount, failedCount)
}

func (s *servers) writeFiles(t *testing.T, client string, shapes []shape) (all []*attempt) {
	dir := t.TempDir()
	for i, one := range shapes {
		a := &attempt{shape: one, clientID: fmt.Sprintf("%s-%d", client, i)}
		a.name, a.file = client+"/"+a.name, filepath.Join(dir, a.clientID+".properties")
		text := "bootstrap.servers=<" + a.listener + ">\nclient.id=" + a.clientID + "\n" + a.text
		harness.Must(t, os.WriteFile(a.file, []byte(s.expand(text)), 0o600))
		all = append(all, a)
	}
	return all
}

func (s *servers) runRealClient(t *testing.T, attempts []*attempt, program string, args ...string) error {
	for _, a := range attempts {
		args = append(args, a.file)
	}
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Env = s.environment()
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", program, err, out)
	}
	return nil
}

// runDoctor logs in and polls once. It fails only if the program cannot be run.
func (s *servers) runDoctor(t *testing.T, a *attempt, binary string) error {
	cmd := exec.CommandContext(t.Context(), binary, "doctor", "--output=json", "--command-config="+a.file, "--kafka.sasl.krb5-file="+s.kdc.config)
	cmd.Env, cmd.Stdout, cmd.Stderr = s.environment(), &a.stdout, &a.stderr
	err := cmd.Run()
	if cmd.ProcessState == nil {
		return err
	}
	a.exit = cmd.ProcessState.ExitCode()
	return nil
}

func (a *attempt) checkRealClient(t *testing.T, principals []string) {
	failure, err := os.ReadFile(a.file + ".error")
	harness.Must(t, err)
	if got := strings.Join(principals, " and "); got != a.want.identity || !strings.Contains(string(failure), a.want.reason) {
		t.Errorf("the real client logged in as %q with the error %q; want %q and %q", got, failure, a.want.identity, a.want.reason)
	}
}

func (a *attempt) checkExporter(t *testing.T, principals []string) {
	got, output := strings.Join(principals, " and "), a.stderr.String()
	var report doctor.Report
	var failures []diagnosis.Result
	if a.exit != 2 {
		harness.Must(t, json.Unmarshal(a.stdout.Bytes(), &report))
		failures = report.With(diagnosis.Failed)
		output += fmt.Sprintf("%+v", failures)
	}
	var ok bool
	var want string
	switch w := a.want; {
	case w.own != "":
		ok, want = got == w.own && strings.Contains(a.stderr.String(), w.own), fmt.Sprintf("%q, in a warning too", w.own)
	case w.starts:
		ok, want = got == "" && len(failures) == 1 && strings.Contains(a.stderr.String(), w.key), "a failed login and a warning that names "+w.key
	case w.key != "":
		ok, want = got == "" && a.exit == 2 && strings.Contains(output, w.key), "a refusal that names "+w.key
	case w.identity != "":
		ok, want = got == w.identity && a.exit == 0, fmt.Sprintf("%q", w.identity)
	default:
		ok, want = got == "" && len(failures) == 1 && failures[0].Cause == w.cause, "the failure "+string(w.cause)
	}
	if !ok {
		t.Errorf("the exporter logged in as %q and exited with %d; want %s\n%s", got, a.exit, want, output)
	}
}

// runTool returns a program's standard output, or ends the test.
func runTool(t *testing.T, name string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s%s", name, args, err, out, &stderr)
	}
	return string(out)
}
