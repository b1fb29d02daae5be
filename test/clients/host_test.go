package clients

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/test/process"
)

// host runs consumers, at most one of each group. Its methods are safe for concurrent use.
type host interface {
	start(c consumer)
	setRate(group string, rate int)
	stop(group string) // the consumer may leave its group after stop has returned
	gaps() []gap
}

// processHost is a program of testdata. It reads commands from standard input:
//
//	start GROUP MODE TOPIC FIRST RATE KEY=VALUE...
//	rate GROUP RATE
//	stop GROUP
//
// It prints "gap GROUP FROM TO UNIX_MILLIS" for each gap and exits on any client error.
type processHost struct {
	t       *testing.T
	broker  string
	logFile string
	input   io.Writer
	process *process.Process
	killed  bool
}

func startProcessHost(t *testing.T, cmd *exec.Cmd, broker, logFile string) *processHost {
	input, err := cmd.StdinPipe()
	must(t, err)
	p, err := process.Start(cmd, logFile)
	must(t, err)
	h := &processHost{t: t, broker: broker, logFile: logFile, input: input, process: p}
	t.Cleanup(h.kill)
	return h
}

// kill ends all consumers without a commit and without leaving their groups.
func (h *processHost) kill() {
	if !h.killed && !h.process.Running() {
		output := h.output()
		h.t.Errorf("a client program exited: %v\n%s", h.process.Err(), output[max(0, len(output)-4000):])
	}
	h.killed = true
	h.process.Kill()
}

func (h *processHost) start(c consumer) {
	h.send("start", c.group, c.mode(), c.topic, c.first, c.rate, strings.Join(c.properties(h.broker), " "))
}

func (h *processHost) setRate(group string, rate int) { h.send("rate", group, rate) }

func (h *processHost) stop(group string) { h.send("stop", group) }

func (h *processHost) send(words ...any) {
	if _, err := fmt.Fprintln(h.input, words...); err != nil {
		h.t.Errorf("send %v: %v", words[:2], err)
	}
}

func (h *processHost) gaps() (all []gap) {
	for line := range strings.Lines(h.output()) {
		var g gap
		var millis int64
		if _, err := fmt.Sscanf(line, "gap %s %d %d %d\n", &g.Group, &g.From, &g.To, &millis); err == nil {
			g.At = time.UnixMilli(millis)
			all = append(all, g)
		}
	}
	return all
}

func (h *processHost) output() string {
	text, err := os.ReadFile(h.logFile)
	if err != nil {
		h.t.Error(err)
	}
	return string(text)
}
