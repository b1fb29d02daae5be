package brokers

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/process"
	"kafka-retention-exporter/test/helpers/wire"
)

// instance is a run of the binary, behind a proxy of its own. It has no state file.
type instance struct {
	s       *stage
	name    string
	address string
	process *process.Process
	started chan struct{} // closed when process is set
	killed  atomic.Bool
	fault   fault
	writes  writes // guarded by s.mu
}

func (s *stage) startController(f fault) *instance {
	return s.serve(s.addresses[0], f, "protect", s.policyFlag())
}

// serve runs the exporter until the scenario ends.
func (s *stage) serve(address string, f fault, args ...string) *instance {
	args = append(args, "--web.listen-address="+address)
	if s.binary == s.suite.binary { // An earlier release has no state file by default, and would take "none" for a path.
		args = append(args, "--state.file=none")
	}
	in := s.start(f, args)
	in.address = address
	s.t.Cleanup(func() {
		if in.process.Stop(15 * time.Second); in.process.Err() != nil && !in.killed.Load() {
			s.t.Errorf("%s ended with %v", in.name, in.process.Err())
		}
	})
	return in
}

func (s *stage) start(f fault, args []string) *instance {
	in := &instance{s: s, fault: f, started: make(chan struct{})}
	defer close(in.started)
	s.mu.Lock()
	s.instances = append(s.instances, in)
	in.name = fmt.Sprintf("process-%d", len(s.instances))
	s.mu.Unlock()
	brokers, own := wire.Proxy(s.t, s.kafka.Addresses(), in.admit, in.edit), "^"+s.name("")
	args = slices.Concat(args, []string{
		"--kafka.brokers=" + strings.Join(brokers, ","), "--poll.interval=1s", "--topic.include=" + own, "--group.include=" + own,
	})
	var err error
	in.process, err = process.Start(exec.Command(s.binary, args...), in.logFile())
	harness.Must(s.t, err)
	return in
}

// run runs a command with the policy to its end.
func (s *stage) run(args ...string) (in *instance, exit int) {
	s.t.Helper()
	in = s.start(nil, append(args, s.policyFlag()))
	s.t.Cleanup(in.process.Kill)
	s.await(strings.Join(args, " ")+" ends", func() bool { return !in.process.Running() })
	if failure, ok := in.process.Err().(*exec.ExitError); ok { //nolint:errorlint // Wait does not wrap it
		exit = failure.ExitCode()
	}
	return in, exit
}

// inspect runs a command that must not write.
func (s *stage) inspect(args ...string) (output string, exit int) {
	s.t.Helper()
	in, exit := s.run(args...)
	in.wantNoWrites()
	return in.log(), exit
}

func (in *instance) kill() {
	in.killed.Store(true)
	in.process.Kill()
}

// pauseDuring keeps the process from polling until do has returned.
func (in *instance) pauseDuring(do func()) {
	harness.Must(in.s.t, in.process.Signal(syscall.SIGSTOP))
	defer func() { harness.Must(in.s.t, in.process.Signal(syscall.SIGCONT)) }()
	do()
}

func (in *instance) logFile() string { return filepath.Join(in.s.dir, in.name+".log") }

func (in *instance) log() string {
	text, err := os.ReadFile(in.logFile())
	harness.Must(in.s.t, err)
	return string(text)
}

// get returns "" if the request fails.
func (in *instance) get(path string) string {
	response, err := (&http.Client{Timeout: 5 * time.Second}).Get("http://" + in.address + path)
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return string(body)
}

var pollsTotal = regexp.MustCompile(`(?m)^kafka_retention_polls_total (\d+)$`)

// awaitPolls waits until n more polls have ended, of which the first may be under way.
func (in *instance) awaitPolls(n int) {
	in.s.t.Helper()
	target := -1
	in.s.await(fmt.Sprintf("%s has made %d polls", in.name, n), func() bool {
		if !in.process.Running() {
			in.s.t.Fatalf("%s has exited: %v", in.name, in.process.Err())
		}
		match := pollsTotal.FindStringSubmatch(in.get("/metrics"))
		if match == nil {
			return false
		}
		polls, _ := strconv.Atoi(match[1])
		if target < 0 {
			target = polls + n
		}
		return polls >= target
	})
}
