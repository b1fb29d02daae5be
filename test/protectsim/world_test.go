package protectsim

import (
	"fmt"
	"regexp"
	"slices"
	"sort"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/model"
)

// scale is the timing of a run.
type scale struct {
	retention model.Millis // the default of retention.ms
	poll      model.Millis
	tick      model.Millis // between two batches, and two commits
	check     model.Millis // between two retention checks; also file.delete.delay.ms
	segment   model.Millis
	configs   model.Millis // between two reads of the configs by the collector
	rate      float64
}

var (
	seconds = scale{retention: 90 * second, poll: second, tick: second / 2, check: second, segment: 5 * second, configs: minute, rate: 20}
	weeks   = scale{retention: 7 * day, poll: 30 * second, tick: 30 * second, check: 5 * minute, segment: 6 * hour, configs: minute, rate: 1}
)

const (
	// epoch is time 0 of a run. The topics are older.
	epoch = model.Instant(1_800_000_000_000)

	retentionBytes = 950_000
)

type event struct {
	at model.Instant
	do func()
}

// world is a cluster, its clients and the processes of protect, in virtual time.
type world struct {
	scale
	t     *testing.T
	now   model.Instant
	queue []event // by time, then in the order of scheduling
	trace []string

	brokers          []*broker
	defaults         limits
	offsetsRetention model.Millis
	topics           []*topic
	created          byte
	groups           []*group
	store            store

	policy    *policy.Policy
	processes []*process
	faults    faults
	checker   checker
}

func newWorld(t *testing.T, s scale) *world {
	w := &world{
		scale: s, t: t, now: epoch.Add(-s.retention * 3 / 2),
		defaults: limits{ms: int64(s.retention), size: -1}, offsetsRetention: 100 * day,
	}
	w.checker = newChecker(w)
	for id := range model.BrokerID(brokerCount) {
		w.brokers = append(w.brokers, &broker{id: id, total: 100 << 30, lag: 20 * model.Millis(id+1)})
	}
	w.setRules(w.rule("orders", "billing"))
	w.every(w.tick, w.work)
	w.after(w.tick/3, func() { w.every(w.check, w.deleteSegments) })
	t.Cleanup(func() {
		for _, p := range w.processes {
			p.cancel()
		}
		if t.Failed() {
			t.Log("\n" + strings.Join(w.trace, "\n"))
		}
	})
	return w
}

// rule has caps of four times the original.
func (w *world) rule(topic, group string) policy.Rule {
	return policy.Rule{
		Topic: regexp.MustCompile("^(" + topic + ")$"), Group: regexp.MustCompile("^(" + group + ")$"),
		MaxAge: 4 * w.retention, MaxSize: 4 * retentionBytes, MaxDuration: 10 * w.retention, Page: true, ReleaseAfter: 10 * w.poll,
	}
}

// setRules sets the policy of the processes that start from now on.
func (w *world) setRules(rules ...policy.Rule) {
	w.policy = &policy.Policy{StateTopic: "_protect", MinFree: 0.2, Rules: rules}
}

func (w *world) logf(format string, args ...any) {
	w.trace = append(w.trace, fmt.Sprintf("%9.3f ", w.elapsed().Duration().Seconds())+fmt.Sprintf(format, args...))
}

func (w *world) elapsed() model.Millis { return w.now.Sub(epoch) }

func (w *world) after(d model.Millis, do func()) {
	at := w.now.Add(d)
	w.queue = slices.Insert(w.queue, sort.Search(len(w.queue), func(i int) bool { return w.queue[i].at > at }), event{at, do})
}

func (w *world) every(d model.Millis, do func()) {
	w.after(d, func() {
		do()
		w.every(d, do)
	})
}

// until runs up to a time after the epoch.
func (w *world) until(d model.Millis) {
	for w.queue[0].at <= epoch.Add(d) {
		e := w.queue[0]
		w.queue, w.now = slices.Delete(w.queue, 0, 1), e.at
		e.do()
	}
	w.now = max(w.now, epoch.Add(d))
}

func (w *world) topic(name string) *topic {
	if i := slices.IndexFunc(w.topics, func(t *topic) bool { return t.name == name }); i >= 0 {
		return w.topics[i]
	}
	return nil
}
