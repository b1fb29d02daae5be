package harness

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/process"
)

// Host runs consumers, at most one of each group. Its methods are safe for concurrent use.
type Host interface {
	Start(c Consumer)
	SetRate(group string, rate int)
	Stop(group string) // the consumer may leave its group after stop has returned
	Gaps() []Gap
}

// ProcessHost is a program of testdata. It reads commands from standard input:
//
//	start GROUP MODE TOPIC FIRST RATE KEY=VALUE...
//	rate GROUP RATE
//	stop GROUP
//
// It prints "gap GROUP FROM TO UNIX_MILLIS" for each gap and exits on any client error. The Java program also
// prints "closed GROUP MODE" when a consumer has stopped.
type ProcessHost struct {
	t       *testing.T
	brokers []string
	logFile string
	input   io.Writer
	process *process.Process
	killed  bool
}

// StartProcessHost runs a client program until the test ends.
func StartProcessHost(t *testing.T, cmd *exec.Cmd, brokers []string, logFile string) *ProcessHost {
	input, err := cmd.StdinPipe()
	Must(t, err)
	p, err := process.Start(cmd, logFile)
	Must(t, err)
	h := &ProcessHost{t: t, brokers: brokers, logFile: logFile, input: input, process: p}
	t.Cleanup(h.Kill)
	return h
}

// Kill ends all consumers without a commit and without leaving their groups.
func (h *ProcessHost) Kill() {
	if !h.killed && !h.process.Running() {
		output := h.output()
		h.t.Errorf("a client program exited: %v\n%s", h.process.Err(), output[max(0, len(output)-4000):])
	}
	h.killed = true
	h.process.Kill()
}

// Start implements Host.
func (h *ProcessHost) Start(c Consumer) {
	h.send("start", c.Group, c.mode(), c.Topic, c.first, c.Rate, strings.Join(c.properties(h.brokers), " "))
}

// SetRate implements Host.
func (h *ProcessHost) SetRate(group string, rate int) { h.send("rate", group, rate) }

// Stop implements Host.
func (h *ProcessHost) Stop(group string) { h.send("stop", group) }

func (h *ProcessHost) send(words ...any) {
	if _, err := fmt.Fprintln(h.input, words...); err != nil {
		h.t.Errorf("send %v: %v", words[:2], err)
	}
}

// Gaps implements Host.
func (h *ProcessHost) Gaps() (all []Gap) {
	for line := range strings.Lines(h.output()) {
		var g Gap
		var millis int64
		if _, err := fmt.Sscanf(line, "gap %s %d %d %d\n", &g.Group, &g.From, &g.To, &millis); err == nil {
			g.At = time.UnixMilli(millis)
			all = append(all, g)
		}
	}
	return all
}

// timesClosed returns how often the Java program has closed such a consumer.
func (h *ProcessHost) timesClosed(c Consumer) int {
	return strings.Count(h.output(), fmt.Sprintln("closed", c.Group, c.mode()))
}

func (h *ProcessHost) output() string {
	text, err := os.ReadFile(h.logFile)
	if err != nil {
		h.t.Error(err)
	}
	return string(text)
}
