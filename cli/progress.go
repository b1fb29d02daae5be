package cli

import (
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/human"
)

// eraseLine moves the cursor to the start of its line and clears the line.
const eraseLine = "\r\x1b[K"

// progress is a status line that is redrawn every second, so a quick command shows none.
type progress struct {
	text atomic.Value // string; short, because a line that wraps cannot be erased
	stop func()       // erases the line; may be called more than once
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

func startProgress(w io.Writer, text string) *progress {
	var drawing sync.WaitGroup
	done := make(chan struct{})
	p := &progress{stop: sync.OnceFunc(func() {
		close(done)
		drawing.Wait()
	})}
	p.text.Store(text)
	drawing.Go(func() { p.draw(w, done) })
	return p
}

func (p *progress) draw(w io.Writer, done <-chan struct{}) {
	start, ticks := time.Now(), time.Tick(time.Second)
	for drawn := false; ; drawn = true {
		select {
		case <-ticks:
			fmt.Fprintf(w, "%s%s (%s)", eraseLine, p.text.Load(), time.Since(start).Round(time.Second))
		case <-done:
			if drawn {
				fmt.Fprint(w, eraseLine)
			}
			return
		}
	}
}

// polled shows the outcome of a poll.
func (p *progress) polled(poll command.Progress) {
	found := "no broker responded"
	if poll.Reached {
		found = human.Count(poll.Groups, "group") + ", " + human.Count(poll.Partitions, "partition")
	}
	p.text.Store(fmt.Sprintf("Poll %d of at most %d: %s", poll.Polls, poll.MaxPolls, found))
}
