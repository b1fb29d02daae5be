package scenario

import (
	"context"
	"slices"
	"sync"
	"time"
)

// group is a running consumer group.
type group struct {
	runner  *runner
	spec    Group
	pair    Pair
	commits commitLog

	mu        sync.Mutex
	rate      float64
	offset    float64   // of a memberless group, including a fraction of a record
	lostSince time.Time // zero unless it is below the log start
	clients   []*client
	received  map[int64]bool // offsets delivered to its members
}

func newGroup(p *runner, spec Group, from int64) *group {
	return &group{runner: p, spec: spec, pair: pairOf(p.spec, spec), rate: spec.ConsumptionRate, offset: float64(from), received: map[int64]bool{}}
}

func (g *group) setRate(rate float64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.rate = rate
}

func (g *group) currentRate() float64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.rate
}

// seek sets a memberless group's next offset without committing it.
func (g *group) seek(to int64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.offset = float64(to)
}

// runMemberless advances the offset at the group's rate and commits each change.
func (g *group) runMemberless(ctx context.Context) error {
	last := time.Now()
	for {
		if !sleepUntil(ctx, last.Add(g.spec.Every)) {
			return nil
		}
		now := time.Now()
		g.runner.topic.RLock()
		var err error
		if g.advance(now.Sub(last)) {
			err = g.commit(ctx)
		}
		g.runner.topic.RUnlock()
		if err != nil {
			return err
		}
		last = now
	}
}

// advance simulates consuming for d and reports whether there is a new offset to commit. A group
// below the log start waits for Stuck and then resets, unless it is stopped.
func (g *group) advance(d time.Duration) bool {
	log, ok := g.runner.truth.Last(g.key())
	if !ok || log.Sent.Before(g.runner.createdAt) {
		return false // the sampler has not seen this topic yet
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.rate == 0 || g.spec.Runs != nil && !g.spec.Runs(time.Since(g.runner.zero)) {
		return false
	}
	if g.offset < float64(log.Start) {
		if g.lostSince.IsZero() {
			g.lostSince = time.Now()
		}
		if time.Since(g.lostSince) < g.spec.Stuck {
			return false
		}
		g.offset = float64(log.Start)
		if g.spec.ToEnd {
			g.offset = float64(log.End)
		}
	}
	g.lostSince = time.Time{}
	g.offset = max(g.offset, min(float64(log.End), g.offset+g.rate*d.Seconds()))
	committed, ok := g.commits.last()
	return !ok || int64(g.offset) != committed
}

// commit commits the offset without joining the group.
func (g *group) commit(ctx context.Context) error {
	g.mu.Lock()
	at := int64(g.offset)
	g.mu.Unlock()
	sent := time.Now()
	if err := g.runner.ops.Commit(ctx, g.pair.Group, g.pair.Topic, 0, at); err != nil {
		return err
	}
	g.commits.add(Commit{Offset: at, Sent: sent, Acked: time.Now()})
	return nil
}

// commitLog holds every commit of a group, oldest first.
type commitLog struct {
	mu  sync.Mutex
	all []Commit
}

func (t *commitLog) add(c Commit) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.all = append(t.all, c)
}

func (t *commitLog) last() (offset int64, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.all) == 0 {
		return 0, false
	}
	return t.all[len(t.all)-1].Offset, true
}

func (t *commitLog) copy() []Commit {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.all)
}
