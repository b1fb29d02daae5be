package scenario

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"
)

// client is one of a group's clients, a member or a committer.
type client struct {
	leave context.CancelFunc
	conns *dialer
	done  chan struct{} // closed when it has stopped
}

// join starts the group's clients.
func (g *group) join() {
	for range max(1, g.spec.Members) {
		g.clients = append(g.clients, g.client())
	}
}

func (g *group) client() *client {
	ctx, leave := context.WithCancel(g.runner.ctx)
	c := &client{leave: leave, conns: &dialer{}, done: make(chan struct{})}
	g.runner.launch("group "+g.pair.Group, ctx, func(ctx context.Context) error {
		defer close(c.done)
		if g.spec.Kind == Memberless {
			return g.runMemberless(ctx)
		}
		return g.runMember(ctx, c.conns)
	})
	return c
}

// leave shuts all clients down cleanly.
func (g *group) leave() {
	for _, c := range g.clients {
		c.leave()
	}
	g.clients = nil
}

// kill cuts the clients' connections first, so that they cannot leave the group.
func (g *group) kill() {
	for _, c := range g.clients {
		c.conns.cut()
	}
	g.leave()
}

// roll restarts one client after the other.
func (g *group) roll(ctx context.Context, away time.Duration) error {
	for i, c := range g.clients {
		c.leave()
		<-c.done
		if !sleepUntil(ctx, time.Now().Add(away)) {
			return nil
		}
		g.clients[i] = g.client()
	}
	return nil
}

// dialer tracks a member's connections so that they can be cut.
type dialer struct {
	mu   sync.Mutex
	dead bool
	all  []net.Conn
}

var errCut = errors.New("connections are cut")

func (l *dialer) dial(ctx context.Context, network, host string) (net.Conn, error) {
	conn, err := (&net.Dialer{}).DialContext(ctx, network, host)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.dead {
		_ = conn.Close()
		return nil, errCut
	}
	l.all = append(l.all, conn)
	return conn, nil
}

// cut closes all connections and refuses new ones.
func (l *dialer) cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.dead = true
	for _, conn := range l.all {
		_ = conn.Close()
	}
}
