package scale

import (
	"math"
	"sync"
)

// lockstep keeps two exporters at the same virtual time. Otherwise the faster one would get ahead by hours, and the two would
// run the same polls at different speeds of the machine.
type lockstep struct {
	moved   *sync.Cond
	reached [2]int64 // by exporter, in Unix seconds
}

func newLockstep() *lockstep { return &lockstep{moved: sync.NewCond(new(sync.Mutex))} }

// await returns when the other exporter has reached the same time.
func (p *lockstep) await(exporter int, now int64) {
	p.moved.L.Lock()
	defer p.moved.L.Unlock()
	p.reached[exporter] = max(p.reached[exporter], now)
	p.moved.Broadcast()
	for p.reached[1-exporter] < now {
		p.moved.Wait()
	}
}

// leave lets the other exporter go on alone.
func (p *lockstep) leave(exporter int) {
	p.moved.L.Lock()
	defer p.moved.L.Unlock()
	p.reached[exporter] = math.MaxInt64
	p.moved.Broadcast()
}
