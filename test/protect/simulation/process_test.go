package simulation

import (
	"context"
	"fmt"
	"iter"
	"log/slog"
	"strings"
	"time"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/sim"
)

// process is protect or one of its subcommands. It is a coroutine, so only one runs at a time.
type process struct {
	log        strings.Builder
	w          *world
	name       string
	policy     *policy.Policy
	started    model.Instant
	skew       model.Millis // its clock less the brokers'
	controller *protect.Controller
	// readOnly is set for a dry run and protect status, and release and force for protect release.
	readOnly, release, force bool

	yield           func(model.Millis) bool
	cancel          func()
	stopping, ended bool
	epoch           int // of its transactional ID
	exporter, plain exporter
	status          *protect.Status
	step            step
}

// step is what truly happened in a process's present step.
type step struct {
	began   model.Instant
	missing sim.Gaps
	// groups are those that had committed by the poll. The value is false if an offset had expired.
	groups map[*sim.Consumer]bool
	truth  map[*sim.Consumer]truth
	// disturbed is set if a call was delayed, failed or returned old data.
	disturbed bool
	// read has the oldest version that the last call returned of each topic, if that was Describe.
	read map[*sim.Topic]int
	// fetched are the offsets as last returned.
	fetched map[int32]protect.Commit
	// dirs are the log dirs as last returned.
	dirs []protect.LogDir
	// committed are the values of the last Commit, and committedAt is when that was called.
	committed   map[string][]byte
	committedAt model.Instant
}

// killed unwinds a process.
type killed struct{}

func (w *world) spawn(run func(*process)) *process {
	p := &process{w: w, name: fmt.Sprint("p", len(w.processes)), started: w.Now, policy: w.policy, readOnly: w.policy.DryRun}
	p.exporter, p.plain = newExporter(p, false), newExporter(p, true)
	p.controller = &protect.Controller{
		Policy: p.policy, Cluster: p, Store: p, Instance: p.name, Logger: slog.New(slog.NewTextHandler(&p.log, nil)),
		Clock: func() time.Time { return time.UnixMilli(int64(p.clock())) },
		Sleep: func(d time.Duration) { p.sleep(model.MillisOf(d)) },
	}
	w.processes = append(w.processes, p)
	next, cancel := iter.Pull(func(yield func(model.Millis) bool) {
		defer func() {
			p.ended = true
			if r := recover(); r != nil && r != (killed{}) {
				panic(r)
			}
		}()
		p.yield = yield
		run(p)
	})
	var resume func()
	resume = func() {
		if d, running := next(); running {
			w.After(d, resume)
		}
	}
	p.cancel = cancel
	w.After(w.Tick/5, resume)
	return p
}

func (p *process) clock() model.Instant { return p.w.Now.Add(p.skew) }

func (p *process) sleep(d model.Millis) {
	if !p.yield(d) {
		panic(killed{})
	}
}

// crash ends the running process.
func (p *process) crash() {
	p.w.Logf("%s crashes", p.name)
	panic(killed{})
}

// pause suspends the running process.
func (p *process) pause(d model.Millis) {
	p.w.Logf("%s pauses for %d ms", p.name, d)
	p.step.disturbed = true
	p.sleep(d)
}

// poll runs both engines, and with the exporter's a method of the controller.
func (p *process) poll(control func(context.Context, lowering.Poll) *protect.Status) {
	p.step = step{began: p.w.Now, groups: map[*sim.Consumer]bool{}, truth: map[*sim.Consumer]truth{}}
	if p.w.faults.gaps != nil {
		p.step.missing = p.w.faults.gaps()
	}
	for _, g := range p.w.Consumers {
		if g.Committed() || len(g.ExpiredPartitions()) > 0 {
			p.step.groups[g], p.step.truth[g] = len(g.ExpiredPartitions()) == 0, truthOf(p.w, g)
		}
	}
	p.plain.poll(p.step.missing, nil)
	p.status = p.exporter.poll(p.step.missing, func(polled lowering.Poll) *protect.Status { return control(context.Background(), polled) }).Protection
}

// changing returns a topic for which the step's last commit has an intent, or nil.
func (p *process) changing() *sim.Topic {
	for _, t := range p.w.Topics {
		if intent, _ := recordOf(p.step.committed, t); intent.Pending {
			return t
		}
	}
	return nil
}

// start runs protect.
func (w *world) start() *process {
	return w.spawn(func(p *process) {
		w.Logf("%s starts, dry run %t, skew %d ms", p.name, p.readOnly, p.skew)
		for !p.stopping {
			before := p.status
			p.poll(p.controller.Step)
			w.checker.published(p, before)
			p.sleep(w.Poll - w.Now.Sub(p.step.began)%w.Poll)
		}
		w.Logf("%s stops", p.name)
		p.controller.Stop(context.Background())
	})
}

// release runs protect release, and passes on its result.
func (w *world) release(topic string, force bool, done func([]protect.Outcome, error)) *process {
	return w.spawn(func(p *process) {
		p.release, p.force = true, force
		p.poll(func(context.Context, lowering.Poll) *protect.Status { return nil })
		outcomes, err := p.controller.Release(context.Background(), p.exporter.LastPoll(), topic, force)
		w.Logf("%s released %q, force %t: %v, %v", p.name, topic, force, outcomes, err)
		done(outcomes, err)
	})
}

// inspect runs protect status.
func (w *world) inspect() *process {
	return w.spawn(func(p *process) {
		p.readOnly = true
		p.poll(p.controller.Inspect)
	})
}
