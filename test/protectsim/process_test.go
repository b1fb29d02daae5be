package protectsim

import (
	"context"
	"fmt"
	"iter"
	"log/slog"
	"time"

	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/rollback"
	"kafka-retention-exporter/model"
)

// process is protect or one of its subcommands. It is a coroutine, so only one runs at a time.
type process struct {
	w          *world
	name       string
	policy     *policy.Policy
	skew       model.Millis // its clock less the brokers'
	controller *protect.Controller
	// readOnly is set for a dry run and protect status, and release and force for protect release.
	readOnly, release, force bool

	yield           func(model.Millis) bool
	cancel          func()
	stopping, ended bool
	epoch           int // of its transactional ID
	exporter, plain *exporter
	status          *protect.Status
	step            step
}

// step is what truly happened in a process's present step.
type step struct {
	began   model.Instant
	missing gaps
	// groups are those that had committed by the poll. The value is false if the offsets had expired.
	groups map[*group]bool
	// disturbed is set if a call was delayed, failed or returned old data.
	disturbed bool
	// read has the oldest version that the last call returned of each topic, if that was Describe.
	read map[*topic]int
	// dirs are the log dirs as last returned.
	dirs []protect.LogDir
	// committed are the values of the last Commit, and committedAt is when that was called.
	committed   map[string][]byte
	committedAt model.Instant
}

// killed unwinds a process.
type killed struct{}

func (w *world) spawn(run func(*process)) *process {
	p := &process{w: w, name: fmt.Sprint("p", len(w.processes)), policy: w.policy, readOnly: w.policy.DryRun}
	p.exporter, p.plain = newExporter(p, false), newExporter(p, true)
	p.controller = &protect.Controller{
		Policy: p.policy, Cluster: p, Store: p, Instance: p.name, Logger: slog.New(slog.DiscardHandler),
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
			w.after(d, resume)
		}
	}
	p.cancel = cancel
	w.after(w.tick/5, resume)
	return p
}

func (p *process) clock() model.Instant { return p.w.now.Add(p.skew) }

func (p *process) sleep(d model.Millis) {
	if !p.yield(d) {
		panic(killed{})
	}
}

// crash ends the running process.
func (p *process) crash() {
	p.w.logf("%s crashes", p.name)
	panic(killed{})
}

// pause suspends the running process.
func (p *process) pause(d model.Millis) {
	p.w.logf("%s pauses for %d ms", p.name, d)
	p.step.disturbed = true
	p.sleep(d)
}

func (p *process) poll() rollback.Poll {
	p.step = step{began: p.w.now, groups: map[*group]bool{}}
	if p.w.faults.gaps != nil {
		p.step.missing = p.w.faults.gaps()
	}
	for _, g := range p.w.groups {
		if g.offsets != nil {
			p.step.groups[g] = !g.expired
		}
	}
	return p.exporter.poll(p.step.missing)
}

// changing returns a topic for which the step's last commit has an intent, or nil.
func (p *process) changing() *topic {
	for _, t := range p.w.topics {
		if intent, _ := recordOf(p.step.committed, t); intent.Pending {
			return t
		}
	}
	return nil
}

// start runs protect.
func (w *world) start() *process {
	return w.spawn(func(p *process) {
		w.logf("%s starts, dry run %t, skew %d ms", p.name, p.readOnly, p.skew)
		for !p.stopping {
			polled := p.poll()
			p.plain.evaluate(p.plain.poll(p.step.missing), nil)
			before := p.status
			p.status = p.controller.Step(context.Background(), polled)
			p.exporter.evaluate(polled, p.status)
			w.checker.published(p, before)
			p.sleep(w.poll - w.now.Sub(p.step.began)%w.poll)
		}
		w.logf("%s stops", p.name)
		p.controller.Stop(context.Background())
	})
}

// release runs protect release, and passes on its result.
func (w *world) release(topic string, force bool, done func([]protect.Outcome, error)) *process {
	return w.spawn(func(p *process) {
		p.release, p.force = true, force
		outcomes, err := p.controller.Release(context.Background(), p.poll(), topic, force)
		w.logf("%s released %q, force %t: %v, %v", p.name, topic, force, outcomes, err)
		done(outcomes, err)
	})
}

// inspect runs protect status.
func (w *world) inspect() *process {
	return w.spawn(func(p *process) {
		p.readOnly = true
		p.status = p.controller.Inspect(context.Background(), p.poll())
	})
}
