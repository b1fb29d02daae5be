package main

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"time"

	"kafka-retention-exporter/examples/world"
)

const (
	maxEvents   = 4                // below the table
	appendEvery = 10 * time.Second // between tables, if the output is not a terminal
)

// screen redraws a table on a terminal, and appends lines to any other output.
type screen struct {
	out      *os.File
	terminal bool
	events   []string
	plan     string
	wayBack  string
	appended time.Time
}

func newScreen(out *os.File) *screen {
	info, err := out.Stat()
	return &screen{out: out, terminal: err == nil && info.Mode()&os.ModeCharDevice != 0 && os.Getenv("TERM") != "dumb"}
}

// printLinks prints the exporter's URLs.
func (s *screen) printLinks(url string) { fmt.Fprintln(s.out, links(url)) }

// event adds a line that survives redraws.
func (s *screen) event(line string) {
	if !s.terminal {
		fmt.Fprintln(s.out, line)
		return
	}
	s.events = append(s.events, line)
	s.events = s.events[max(0, len(s.events)-maxEvents):]
}

// setPlan replaces the output of recover below the events. An empty text removes it.
func (s *screen) setPlan(text string) {
	if text != "" {
		text += "\n"
	}
	if !s.terminal {
		fmt.Fprint(s.out, text)
		return
	}
	s.plan = text
}

// setWayBack sets the output of rollback, which a terminal shows while there is no plan.
func (s *screen) setWayBack(text string) {
	s.wayBack = text + "\n"
	if !s.terminal {
		fmt.Fprint(s.out, s.wayBack)
	}
}

// show draws the table, the recent events, the plan and the exporter's URLs.
func (s *screen) show(now time.Time, pairs []pair, url string) {
	if !s.terminal {
		if len(pairs) == 0 || now.Sub(s.appended) < appendEvery {
			return
		}
		s.appended = now
		fmt.Fprintln(s.out, table(now, pairs)+links(url))
		return
	}
	const home, clear = "\x1b[H", "\x1b[2J"
	var events strings.Builder
	for _, e := range s.events {
		events.WriteString(e + "\n")
	}
	fmt.Fprint(s.out, home+clear+table(now, pairs)+"\n"+events.String()+"\n"+cmp.Or(s.plan, s.wayBack)+links(url)+"\n")
}

// table formats one row per group.
func table(now time.Time, pairs []pair) string {
	var b strings.Builder
	const row = "%-10s  %-13s  %-13s  %-55s  %s\n"
	fmt.Fprintf(&b, "%s  topic %s: records are kept for %s, checked every %s\n", now.Format("15:04:05"), world.Topic, retention(pairs), world.CheckInterval)
	fmt.Fprintf(&b, row, "GROUP", "STATE", "TIME LEFT", "FORECAST", "LOST SO FAR")
	for _, p := range pairs {
		fmt.Fprintf(&b, row, p.Group, p.state(), p.timeLeft(now), p.outlook(), fmt.Sprint(p.Lost))
	}
	return b.String()
}

func links(url string) string {
	return fmt.Sprintf("Open %[1]s (status page), %[1]s/report?owner=finance, %[1]s/metrics and %[1]s/api/v1/forecasts", url)
}
