package operations

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
	"time"

	"kafka-retention-exporter/test/helpers/harness"
)

// cluster is the subject of operations.
const cluster = "cluster"

type event struct {
	at            time.Time
	subject, text string
}

// timeline collects events in any order. It is safe for concurrent use.
type timeline struct {
	mu     sync.Mutex
	events []event
}

func (tl *timeline) add(at time.Time, subject, format string, args ...any) {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	tl.events = append(tl.events, event{at, subject, fmt.Sprintf(format, args...)})
}

// addSamples adds each change of a leader, log start, coordinator or committed offset.
func (tl *timeline) addSamples(samples []harness.Sample) {
	last := map[[2]string]int64{}
	for _, s := range samples {
		note := func(subject, what string, value int64) {
			key := [2]string{subject, what}
			if previous, seen := last[key]; !seen || previous != value {
				tl.add(s.At, subject, "%s %d", what, value)
			}
			last[key] = value
		}
		for topic, leader := range s.Leaders {
			note(topic, "leader", int64(leader))
			note(topic, "log start", s.Start[topic])
		}
		for group, coordinator := range s.Coordinators {
			note(group, "coordinator", int64(coordinator))
			for _, offset := range s.Committed[group] {
				note(group, "committed", offset)
			}
		}
	}
}

func (tl *timeline) addGaps(byGroup map[string][]harness.Gap) {
	for group, gaps := range byGroup {
		for _, g := range gaps {
			tl.add(g.At, group, "gap %v", rangeOf(g))
		}
	}
}

func (tl *timeline) addCounters(e *harness.Exporter, groups []harness.Group) {
	for _, g := range groups {
		for _, c := range e.History(g.Group) {
			tl.add(c.At, e.Name+"/"+g.Group, "lost %d, skipped %d", c.Lost, c.Skipped)
		}
	}
}

// render returns a line per event, with the time of day and the seconds since origin.
func (tl *timeline) render(origin time.Time) []byte {
	tl.mu.Lock()
	defer tl.mu.Unlock()
	slices.SortStableFunc(tl.events, func(a, b event) int { return a.at.Compare(b.at) })
	var text bytes.Buffer
	for _, e := range tl.events {
		fmt.Fprintf(&text, "%s %+7.1f %s: %s\n", e.at.Format(time.TimeOnly), e.at.Sub(origin).Seconds(), e.subject, e.text)
	}
	return text.Bytes()
}
