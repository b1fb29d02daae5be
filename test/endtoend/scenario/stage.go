package scenario

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const (
	setupTimeout = 5 * time.Minute        // for all topics and their history
	samplePeriod = 200 * time.Millisecond // of the ground truth
	checkPeriod  = time.Second            // log.retention.check.interval.ms of a test cluster by default
)

// Stage runs scenarios on a cluster.
type Stage struct {
	t       testing.TB
	runners []*runner
	truth   *kafkatest.Truth
	origin  time.Time
	ctx     context.Context
	end     func() // stops all goroutines and waits for them

	mu   sync.Mutex
	errs []error
}

// Set creates the scenarios' topics, writes their history and starts the producers and groups.
// Event times count from its return. Everything stops when the test ends.
func Set(t testing.TB, seeds []string, scenarios []Scenario) *Stage {
	t.Helper()
	ops, err := kafkatest.NewOps(seeds, kgo.UnknownTopicRetries(100)) // a broker that has just started does not know its topics yet
	if err != nil {
		t.Fatalf("create admin client: %v", err)
	}
	t.Cleanup(ops.Close)
	var keys []kafkatest.Key
	for _, s := range scenarios {
		keys = append(keys, kafkatest.Key{Topic: s.Name})
	}
	st := &Stage{t: t, truth: kafkatest.WatchTruth(t, seeds, samplePeriod, keys...)}
	for _, s := range scenarios {
		st.runners = append(st.runners, &runner{spec: s, ops: ops, seeds: seeds, truth: st.truth})
	}
	st.begin()
	if t.Failed() {
		t.FailNow()
	}
	return st
}

// begin prepares and starts all scenarios concurrently.
func (st *Stage) begin() {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	st.ctx, st.end = ctx, func() { cancel(); running.Wait() }
	zero := time.Now()
	st.t.Cleanup(st.end)
	preparing, done := context.WithTimeout(ctx, setupTimeout)
	defer done()
	var all sync.WaitGroup
	for _, p := range st.runners {
		p.ctx, p.zero = ctx, zero
		all.Go(func() {
			if err := p.prepare(preparing); err != nil {
				st.t.Errorf("prepare scenario %s: %v", p.spec.Name, err)
				return
			}
			p.start(ctx, &running, st.fail)
		})
	}
	all.Wait()
	st.origin = time.Now()
	for _, p := range st.runners {
		running.Go(func() {
			if err := p.runEvents(ctx, st.origin); err != nil && ctx.Err() == nil {
				st.fail(err)
			}
		})
	}
}

// fail records an error, which ends the run.
func (st *Stage) fail(err error) {
	st.mu.Lock()
	defer st.mu.Unlock()
	st.errs = append(st.errs, err)
}

func (st *Stage) failed() error {
	st.mu.Lock()
	defer st.mu.Unlock()
	return errors.Join(st.errs...)
}

// Run calls poll at the interval every until length has passed since Set, then stops the scenarios
// and returns one Record per pair. An overdue poll runs at once. Run fails the test if a script
// step failed.
func (st *Stage) Run(length, every time.Duration, poll func(now time.Time) []Forecast) []*Record {
	st.t.Helper()
	records := st.records(every)
	for next := time.Now(); next.Before(st.origin.Add(length)); next = later(next.Add(every), time.Now()) {
		if !sleepUntil(st.ctx, next) || st.failed() != nil {
			break
		}
		now := time.Now()
		forecasts := map[Pair]Forecast{}
		for _, f := range poll(now) {
			forecasts[f.Pair] = f
		}
		for _, r := range records {
			p := Poll{At: now}
			if f, ok := forecasts[r.Pair]; ok {
				p.Forecast = &f
			}
			r.Polls = append(r.Polls, p)
		}
	}
	st.end()
	st.truth.Stop()
	if err := st.failed(); err != nil {
		st.t.Fatalf("run scenarios: %v", err)
	}
	st.fill(records)
	return records
}

// records makes an empty record for every pair.
func (st *Stage) records(every time.Duration) []*Record {
	var all []*Record
	for _, p := range st.runners {
		for _, g := range p.groups {
			all = append(all, &Record{Pair: g.pair, Scenario: p.spec, Group: g.spec, PollEvery: every, Check: checkPeriod})
		}
	}
	return all
}

// fill adds the ground truth to the records.
func (st *Stage) fill(records []*Record) {
	i := 0
	for _, p := range st.runners {
		key := kafkatest.Key{Topic: p.spec.Name}
		moves, samples := st.truth.Changes(key), st.truth.Samples(key)
		for _, g := range p.groups {
			r := records[i]
			i++
			r.Moves, r.Commits, r.Happened = moves, g.commits.copy(), p.happened
			r.received = g.received
			if r.Samples = samples; len(samples) > 0 {
				r.Start = samples[0].Start
			}
		}
	}
}

// Timestamp returns the producer's timestamp of a record, which differs from the log's under
// LogAppendTime. ok is false for an unknown topic or an offset not yet produced.
func (st *Stage) Timestamp(topic string, offset int64) (timestamp time.Time, ok bool) {
	for _, p := range st.runners {
		if p.spec.Name == topic {
			return p.history.at(offset)
		}
	}
	return time.Time{}, false
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
