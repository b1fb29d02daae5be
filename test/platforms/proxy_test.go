package platforms

import (
	"context"
	"net"
	"strconv"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/internal/wire"
)

// proxy has one loopback listener per broker, and advertises those instead of the brokers.
type proxy struct {
	t        *testing.T
	platform imitation
	ports    map[int32]int32 // by the broker's port
	running  sync.WaitGroup
}

// imitate serves the brokers as the platform until the test ends, and returns the bootstrap addresses.
func imitate(t *testing.T, platform imitation, brokers []string) (addresses []string) {
	t.Helper()
	p := &proxy{t: t, platform: platform, ports: map[int32]int32{}}
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(func() { cancel(); p.running.Wait() })
	listeners := map[string]net.Listener{}
	for _, broker := range brokers {
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
		must(t, err)
		context.AfterFunc(ctx, func() { _ = l.Close() })
		listeners[broker], addresses = l, append(addresses, l.Addr().String())
		p.ports[portOf(t, broker)] = portOf(t, l.Addr().String())
	}
	for broker, l := range listeners {
		p.running.Go(func() {
			for client, err := l.Accept(); err == nil; client, err = l.Accept() {
				p.running.Go(func() { p.serve(ctx, client, broker) })
			}
		})
	}
	return addresses
}

func portOf(t *testing.T, address string) int32 {
	t.Helper()
	_, text, err := net.SplitHostPort(address)
	must(t, err)
	port, err := strconv.ParseInt(text, 10, 32)
	must(t, err)
	return int32(port)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (p *proxy) serve(ctx context.Context, client net.Conn, address string) {
	broker, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		_ = client.Close()
		return
	}
	wire.Relay(ctx, p.t, client, broker, func(request kmsg.Request, response kmsg.Response) bool {
		p.advertise(response)
		p.platform.rewrite(request, response)
		return true
	})
}

func (p *proxy) advertise(response kmsg.Response) {
	switch r := response.(type) {
	case *kmsg.MetadataResponse:
		for i := range r.Brokers {
			r.Brokers[i].Port = p.ports[r.Brokers[i].Port]
		}
	case *kmsg.FindCoordinatorResponse:
		r.Port = p.ports[r.Port]
		for i := range r.Coordinators {
			r.Coordinators[i].Port = p.ports[r.Coordinators[i].Port]
		}
	}
}
