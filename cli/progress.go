package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/internal/human"
)

// eraseLine moves the cursor to the start of its line and clears the line.
const eraseLine = "\r\x1b[K"

// awaitingResponse is the text of a status line while nothing more is known.
const awaitingResponse = "Waiting for a response"

// progress is a status line below a command's output. It appears after a second without output, so a quick command shows none.
type progress struct {
	terminal io.Writer
	stop     func() // stop erases the line for good.

	mu         sync.Mutex
	text       string    // text is short, because a line that wraps cannot be erased.
	quietSince time.Time // quietSince is the time of the last output.
	isDrawn    bool
	isMidLine  bool // The last output did not end its line.
}

// ifTerminal returns w if it is a terminal that can redraw a line, and otherwise [io.Discard].
func ifTerminal(w io.Writer, env login.Lookup) io.Writer {
	file, ok := w.(*os.File)
	if term, _ := env("TERM"); !ok || term == "dumb" {
		return io.Discard
	}
	if info, err := file.Stat(); err != nil || info.Mode()&os.ModeCharDevice == 0 {
		return io.Discard
	}
	return w
}

func startProgress(terminal io.Writer) *progress {
	var drawing sync.WaitGroup
	done := make(chan struct{})
	p := &progress{terminal: terminal, text: awaitingResponse, quietSince: time.Now()}
	p.stop = func() {
		close(done)
		drawing.Wait()
		p.erase()
	}
	drawing.Go(func() {
		for ticks := time.Tick(time.Second); ; {
			select {
			case <-ticks:
				p.draw()
			case <-done:
				return
			}
		}
	})
	return p
}

func (p *progress) draw() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if waited := time.Since(p.quietSince); waited >= time.Second && !p.isMidLine {
		fmt.Fprintf(p.terminal, "%s%s (%s)", eraseLine, p.text, waited.Truncate(time.Second))
		p.isDrawn = true
	}
}

// erase must not run beside draw.
func (p *progress) erase() {
	if p.isDrawn {
		fmt.Fprint(p.terminal, eraseLine)
		p.isDrawn = false
	}
}

// outputAbove is an output of a command, which erases the status line before it writes.
type outputAbove struct {
	status *progress
	to     io.Writer
}

func (o outputAbove) Write(text []byte) (int, error) {
	p := o.status
	p.mu.Lock()
	defer p.mu.Unlock()
	p.erase()
	n, err := o.to.Write(text)
	p.quietSince, p.isMidLine = time.Now(), !bytes.HasSuffix(text, []byte("\n"))
	return n, err
}

func (p *progress) show(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.text = text
}

// polled shows the outcome of a poll.
func (p *progress) polled(poll command.Progress) {
	found := "no broker responded"
	if poll.Reached {
		found = human.Count(poll.Groups, "group") + ", " + human.Count(poll.Partitions, "partition")
	}
	p.show(fmt.Sprintf("Poll %d of at most %d: %s", poll.Polls, poll.MaxPolls, found))
}

// look polls the cluster as [command.Look] does, and shows each poll in the status line.
func (s *settings) look(ctx context.Context, config exporter.Config, scope command.Scope) (*command.Cluster, error) {
	defer s.progress.show(awaitingResponse)
	return command.LookWithProgress(ctx, config.CollectorConfig(), s.clockTolerance, scope, s.progress.polled)
}
