// Package sim simulates a Kafka cluster with its producers and consumers in virtual time, and reads it as the collector
// would. It sends no requests, so days pass in a second. The stories and the simulation of protect run the engine on it.
package sim

import (
	"fmt"
	"slices"
	"sort"

	"kafka-retention-exporter/model"
)

// Units of time.
const (
	Second model.Millis = 1000
	Minute              = 60 * Second
	Hour                = 60 * Minute
	Day                 = 24 * Hour
)

// Epoch is time 0 of a run, a midnight in UTC. The topics are older.
const Epoch = model.Instant(1_799_971_200_000)

// Clock runs scheduled events in order.
type Clock struct {
	Now model.Instant
	// Trace has the lines of Logf.
	Trace []string

	queue []event // by time, then in the order of scheduling
}

type event struct {
	at model.Instant
	do func()
}

// Logf adds a line to the trace.
func (c *Clock) Logf(format string, args ...any) {
	c.Trace = append(c.Trace, fmt.Sprintf("%9.3f ", c.Elapsed().Duration().Seconds())+fmt.Sprintf(format, args...))
}

// Elapsed returns the time since Epoch.
func (c *Clock) Elapsed() model.Millis { return c.Now.Sub(Epoch) }

// After schedules an event.
func (c *Clock) After(d model.Millis, do func()) {
	at := c.Now.Add(d)
	c.queue = slices.Insert(c.queue, sort.Search(len(c.queue), func(i int) bool { return c.queue[i].at > at }), event{at, do})
}

// Every schedules an event that repeats.
func (c *Clock) Every(d model.Millis, do func()) {
	c.After(d, func() {
		do()
		c.Every(d, do)
	})
}

// UntilNextEvent returns the time until the next event, of which there must be one.
func (c *Clock) UntilNextEvent() model.Millis { return c.queue[0].at.Sub(c.Now) }

// Until runs the events up to a time after Epoch.
func (c *Clock) Until(d model.Millis) {
	for len(c.queue) > 0 && c.queue[0].at <= Epoch.Add(d) {
		e := c.queue[0]
		c.queue, c.Now = slices.Delete(c.queue, 0, 1), e.at
		e.do()
	}
	c.Now = max(c.Now, Epoch.Add(d))
}
