package kfaketest

import (
	"context"
	"net"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
)

// Network is an in-memory network for a synctest bubble, whose clock would stand still on a real one. Unlike
// kfake.VirtualNetwork, it assigns ports and refuses connections as TCP does.
type Network struct {
	virtual  kfake.VirtualNetwork
	lastPort atomic.Int32
}

// NewNetwork returns a network for the bubble of t.
func NewNetwork(t testing.TB) *Network {
	// A bubble must not end while a goroutine of a closed client still waits for a timer.
	t.Cleanup(func() { time.Sleep(time.Minute) })
	return &Network{}
}

// Listen listens on the next port, counting from 1, whatever the address. Pass it to kfake.ListenFn.
func (n *Network) Listen(network, _ string) (net.Listener, error) {
	return n.virtual.Listen(network, ":"+strconv.Itoa(int(n.lastPort.Add(1))))
}

// Dial connects to a listener of n.
func (n *Network) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := n.virtual.DialContext(ctx, network, address)
	if err != nil && ctx.Err() == nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: syscall.ECONNREFUSED}
	}
	return conn, err
}
