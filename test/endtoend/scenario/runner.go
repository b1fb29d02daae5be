package scenario

import (
	"context"
	"fmt"
	"sync"
	"time"

	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// runner runs one scenario.
type runner struct {
	spec         Scenario
	ops          *kafkatest.Ops
	seeds        []string
	truth        *kafkatest.Truth
	stopProducer context.CancelFunc
	groups       []*group
	zero         time.Time // origin for Producer.Count and Group.Runs; events count from Stage.origin
	writer       *transactor
	// ctx ends with the stage. launch starts a goroutine that the stage waits for.
	ctx    context.Context
	launch func(what string, ctx context.Context, run func(context.Context) error)

	// topic is read-locked to produce or commit, and write-locked to re-create the topic.
	topic     sync.RWMutex
	createdAt time.Time // when the topic was last created
	history   history

	mu       sync.Mutex
	happened []Happening
}

// create creates the topic and waits for its leader.
func (p *runner) create(ctx context.Context) error {
	return p.ops.CreateTopic(ctx, kafkatest.Topic{Name: p.spec.Name, Configs: p.spec.Configs})
}

// prepare creates the topic, writes its history and commits the groups' initial offsets.
func (p *runner) prepare(ctx context.Context) error {
	if err := p.create(ctx); err != nil {
		return err
	}
	if p.spec.Producer.Transactional {
		var err error
		if p.writer, err = newTransactor(p.seeds, p.spec.Name); err != nil {
			return err
		}
		context.AfterFunc(p.ctx, p.writer.close)
	}
	p.createdAt = time.Now()
	next := time.Now().Add(-p.spec.History)
	for ; time.Now().After(next); next = next.Add(p.spec.Producer.Every) {
		if err := p.tick(ctx, next); err != nil {
			return err
		}
	}
	end := p.history.end()
	for _, g := range p.spec.Groups {
		one := newGroup(p, g, p.initialOffset(g, end))
		p.groups = append(p.groups, one)
		if !g.Silent {
			if err := one.commit(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// start runs the producer and the groups until ctx is done. Their errors go to fail.
func (p *runner) start(ctx context.Context, running *sync.WaitGroup, fail func(error)) {
	producing, stopProducer := context.WithCancel(ctx)
	p.stopProducer, p.ctx = stopProducer, ctx
	p.launch = func(what string, ctx context.Context, run func(context.Context) error) {
		running.Go(func() {
			if err := run(ctx); err != nil && ctx.Err() == nil {
				fail(fmt.Errorf("%s of %s: %w", what, p.spec.Name, err))
			}
		})
	}
	p.launch("producer", producing, p.produce)
	for _, g := range p.groups {
		g.join()
	}
}

// initialOffset returns the offset that is g.Behind before the log end.
func (p *runner) initialOffset(g Group, end int64) int64 {
	if p.spec.Producer.Count == nil {
		return max(0, end-int64(g.Behind/p.spec.Producer.Every))
	}
	return p.history.since(p.zero.Add(-g.Behind - p.spec.Producer.Late))
}

// runEvents runs each event at its time after origin.
func (p *runner) runEvents(ctx context.Context, origin time.Time) error {
	for _, e := range p.spec.Events {
		if !sleepUntil(ctx, origin.Add(e.At)) {
			return nil
		}
		h := Happening{Name: e.Action.name, Kind: e.Action.kind, Group: e.Action.group, Mends: e.Action.resumes, Breaks: e.Action.unforeseeable, Recreates: e.Action.recreates, Begin: time.Now()}
		if err := e.Action.do(ctx, p); err != nil {
			return fmt.Errorf("%s on %s: %w", e.Action.name, p.spec.Name, err)
		}
		h.End = time.Now()
		p.mu.Lock()
		p.happened = append(p.happened, h)
		p.mu.Unlock()
	}
	return nil
}

// group finds a group of the scenario by its name in the script.
func (p *runner) group(name string) (*group, error) {
	for _, g := range p.groups {
		if g.spec.Name == name {
			return g, nil
		}
	}
	return nil, fmt.Errorf("scenario %s has no group %s", p.spec.Name, name)
}

// sleepUntil waits until at. It returns false if ctx is done first.
func sleepUntil(ctx context.Context, at time.Time) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(time.Until(at)):
		return true
	}
}
