package recover

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/harness"
)

// These are the exit codes of recover.
const (
	done        = 0
	stepsRemain = 1
	failed      = 2
)

// These are the names of the requests with which recover writes.
const (
	raise  = "IncrementalAlterConfigs"
	commit = "OffsetCommit"
)

func (s *scene) shell(bootstrap string) harness.Shell {
	return harness.Shell{Dir: s.dir, Tools: s.tools, Exporter: s.binary, Bootstrap: bootstrap}
}

// run is a command that has ended.
type run struct {
	s       *scene
	command string
	output  string
	exit    int
	writes  []string // These are the requests that the proxy has seen.
}

// run pastes a command as it is. It reaches Kafka through the proxy.
func (s *scene) run(command string) run { return s.runAt(s.proxy.address, command) }

func (s *scene) runAt(bootstrap, command string) run {
	output, exit := s.shell(bootstrap).Run(s.t, command)
	s.t.Logf("%s\nexit code %d\n%s", command, exit, abridged(output))
	return run{s, command, output, exit, s.proxy.takeWrites()}
}

// abridged leaves out the middle of a long output.
func abridged(output string) string {
	const keptAtEachEnd = 20
	lines := strings.Split(output, "\n")
	if len(lines) > 2*keptAtEachEnd {
		lines = slices.Replace(lines, keptAtEachEnd, len(lines)-keptAtEachEnd, "...")
	}
	return strings.Join(lines, "\n")
}

// execute runs a recover command with --execute.
func (s *scene) execute(command string) run { return s.run(harness.Executing(command)) }

// want requires an exit code and some texts.
func (r run) want(exit int, texts ...string) run {
	r.s.t.Helper()
	if missing := missingIn(r.output, texts); r.exit != exit || len(missing) > 0 {
		r.s.t.Errorf("%s has exit code %d and lacks %q, want exit code %d", r.command, r.exit, missing, exit)
	}
	return r
}

// wantStart requires that the run has left no step, and says to start the consumers.
func (r run) wantStart() run {
	r.s.t.Helper()
	harness.WantStart(r.s.t, r.output)
	return r.want(done)
}

var callsStartSafe = regexp.MustCompile(`Start the consumers|or start the consumers|restart of the consumers skips no record`)

// wantNoStart requires that the run does not call a start safe.
func (r run) wantNoStart() run {
	r.s.t.Helper()
	if callsStartSafe.MatchString(r.output) {
		r.s.t.Errorf("%s says to start the consumers", r.command)
	}
	return r
}

// wantWrites requires that the run has sent these writes, and no others.
func (r run) wantWrites(want ...string) {
	r.s.t.Helper()
	if !slices.Equal(r.writes, want) {
		r.s.t.Errorf("%s has sent %q, want %q", r.command, r.writes, want)
	}
}

// These are the answers about the start.
const (
	startWait    = "wait"
	startUnknown = "unknown"
	startSafe    = "start"
)

// result is a run with its JSON.
type result struct {
	run
	Exit         int          `json:"exit"`
	Start        string       `json:"start"`
	StartMessage string       `json:"start_message"`
	SafeToStart  bool         `json:"safe_to_start"`
	StartBefore  answers.When `json:"start_before"`
}

// runForJSON runs a recover command with --output=json.
func (s *scene) runForJSON(command string) (r result) {
	s.t.Helper()
	r.run = s.run(command + " --output=json >result.json")
	text, err := os.ReadFile(filepath.Join(s.dir, "result.json"))
	harness.Must(s.t, err)
	harness.Must(s.t, json.Unmarshal(text, &r))
	s.t.Logf("%.2000s", strings.Join(strings.Fields(string(text)), " "))
	r.output += string(text)
	return r
}

func (s *scene) executeForJSON(command string) result {
	s.t.Helper()
	return s.runForJSON(harness.Executing(command))
}

// wantAnswer requires an exit code and an answer about the start, whose sentence has some texts.
func (r result) wantAnswer(exit int, answer string, texts ...string) result {
	r.s.t.Helper()
	r.want(exit)
	missing := missingIn(r.StartMessage, texts)
	if r.Exit != exit || r.Start != answer || r.SafeToStart != (answer == startSafe) || len(missing) > 0 {
		r.s.t.Errorf("%s gives exit %d, %q, safe_to_start %t and %q, want %d, %q and %q", r.command, r.Exit, r.Start, r.SafeToStart, r.StartMessage, exit, answer, texts)
	}
	return r
}

// wantDeadline requires that the consumers must start at most at an instant, and not more than five minutes before it.
func (r result) wantDeadline(latest time.Time) result {
	r.s.t.Helper()
	deadline, isKnown := r.StartBefore.Get()
	if early := model.InstantOf(latest).Sub(deadline).Duration(); !isKnown || early < 0 || early > 5*time.Minute {
		r.s.t.Errorf("%s says %q, want a deadline just before %v", r.command, r.StartMessage, latest)
	}
	return r
}

// oneTool lets one of Kafka's tools run at a time, because several would starve the brokers.
var oneTool sync.Mutex

// followStatusPage pastes the commands of the group's status page, and reloads that until it says to start the consumers.
func (s *scene) followStatusPage() {
	s.t.Helper()
	for _, block := range harness.PlanCommands(s.t, s.exporter, s.group) {
		s.pasteBlock(block)
	}
	s.await("the status page says to start the consumers", func() bool {
		return slices.ContainsFunc(harness.Steps(s.t, s.exporter, s.group), func(step harness.Step) bool {
			return step.Kind == "start" && harness.SaysStart(step.Note)
		})
	})
}

func (s *scene) pasteBlock(block string) {
	s.t.Helper()
	oneTool.Lock()
	defer oneTool.Unlock()
	s.t.Logf("%s\n%s", block, s.shell(s.kafka.Addresses()[0]).Paste(s.t, block))
}
