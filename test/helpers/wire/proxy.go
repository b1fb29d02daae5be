package wire

import (
	"context"
	"net"
	"net/netip"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Proxy relays to the brokers until the test ends, and returns its bootstrap addresses. It has one loopback listener
// per broker, and advertises those instead of the brokers. edit gets the request that admit got.
func Proxy(t *testing.T, brokers []string, admit Admit, edit Edit) (addresses []string) {
	t.Helper()
	return proxy(t, brokers, admit, func(int) Edit { return edit }, closeInOrder)
}

// ProxyEach is like Proxy, but each broker has an Edit of its own, and a connection ends with a TCP reset.
// editOf gets an index of brokers.
func ProxyEach(t *testing.T, brokers []string, editOf func(int) Edit) (addresses []string) {
	t.Helper()
	return proxy(t, brokers, AdmitAll, editOf, closeWithReset)
}

// These are values for SetLinger.
const closeInOrder, closeWithReset = -1, 0

func proxy(t *testing.T, brokers []string, admit Admit, editOf func(int) Edit, linger int) (addresses []string) {
	t.Helper()
	var running sync.WaitGroup
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(func() { cancel(); running.Wait() })
	listeners, own := map[string]net.Listener{}, ports{}
	for _, broker := range brokers {
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		context.AfterFunc(ctx, func() { _ = l.Close() })
		listeners[broker], addresses = l, append(addresses, l.Addr().String())
		own[portOf(broker)] = portOf(l.Addr().String())
	}
	serve := func(client net.Conn, address string, edit Edit) {
		if tcp, ok := client.(*net.TCPConn); ok {
			_ = tcp.SetLinger(linger) // It fails only if the client has already gone.
		}
		broker, err := new(net.Dialer).DialContext(ctx, "tcp", address)
		if err != nil {
			_ = client.Close()
			return
		}
		RelayAdmitted(ctx, t, client, broker, admit, func(request kmsg.Request, response kmsg.Response) bool {
			own.advertise(response)
			return edit(request, response)
		})
	}
	for i, broker := range brokers {
		l, edit := listeners[broker], editOf(i)
		running.Go(func() {
			for client, err := l.Accept(); err == nil; client, err = l.Accept() {
				running.Go(func() { serve(client, broker, edit) })
			}
		})
	}
	return addresses
}

func portOf(address string) int32 { return int32(netip.MustParseAddrPort(address).Port()) }

// ports are the proxy's, by the broker's.
type ports map[int32]int32

func (p ports) advertise(response kmsg.Response) {
	switch r := response.(type) {
	case *kmsg.MetadataResponse:
		for i := range r.Brokers {
			r.Brokers[i].Port = p[r.Brokers[i].Port]
		}
	case *kmsg.FindCoordinatorResponse:
		r.Port = p[r.Port]
		for i := range r.Coordinators {
			r.Coordinators[i].Port = p[r.Coordinators[i].Port]
		}
	case *kmsg.ProduceResponse: // after a leader change
		for i := range r.Brokers {
			r.Brokers[i].Port = p[r.Brokers[i].Port]
		}
	case *kmsg.FetchResponse:
		for i := range r.Brokers {
			r.Brokers[i].Port = p[r.Brokers[i].Port]
		}
	}
}
