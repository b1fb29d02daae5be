// Package probe connects to a broker one layer at a time, to find the layer that fails and why. A
// Kafka client reports most such faults as a closed connection.
//
// A probe changes nothing on the cluster, and sends credentials only as the collector would.
package probe

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/diagnosis"
)

// Prober holds the connection settings. It is safe for concurrent use.
type Prober struct {
	LookupHost func(ctx context.Context, host string) ([]string, error)
	Dial       func(ctx context.Context, network, address string) (net.Conn, error) // without TLS
	Timeout    time.Duration                                                        // of each operation
	TLS        func(host string) *tls.Config                                        // nil: plaintext
	Unverified bool                                                                 // TLS accepts any certificate
	Mechanism  string                                                               // empty: no SASL
	ClientID   string
	// Client holds the collector's client options, including TLS and SASL.
	Client []kgo.Opt
	// ErrLogin marks the errors of the SASL mechanism itself, as opposed to the broker's.
	ErrLogin error
}

// Examine resolves address, connects, completes TLS, logs in and reads metadata. It stops at the
// first fault.
func (p *Prober) Examine(ctx context.Context, address string) diagnosis.Endpoint {
	host, _, _ := net.SplitHostPort(address) // a malformed address fails to resolve
	a := attempt{Prober: p, host: host, result: diagnosis.Endpoint{Address: address}}
	for _, step := range []func(context.Context) *diagnosis.Result{a.resolve, a.connect, a.negotiate, a.login} {
		if failure := step(ctx); failure != nil {
			failure.Subject, a.result.Fault = address, failure
			break
		}
	}
	if a.conn != nil {
		_ = a.conn.Close() // nothing is pending
	}
	return a.result
}

// attempt is one run of Examine. Each step returns its fault, or nil.
type attempt struct {
	*Prober
	host   string
	conn   net.Conn // never logged in
	result diagnosis.Endpoint
}

func (a *attempt) passed(step diagnosis.Step, message string) {
	a.result.Passed = append(a.result.Passed, diagnosis.Result{Step: step, Status: diagnosis.OK, Subject: a.result.Address, Message: message})
}

func fault(step diagnosis.Step, cause diagnosis.Cause, message, fix string) *diagnosis.Result {
	return &diagnosis.Result{Step: step, Status: diagnosis.Failed, Cause: cause, Message: message, Fix: fix}
}

func (a *attempt) resolve(ctx context.Context) *diagnosis.Result {
	if _, err := netip.ParseAddr(a.host); err == nil {
		a.passed(diagnosis.Resolve, "an IP address")
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	addresses, err := a.LookupHost(ctx, a.host)
	if dns, ok := errors.AsType[*net.DNSError](err); ok && dns.IsNotFound {
		return fault(diagnosis.Resolve, diagnosis.UnknownHost, "the host name does not resolve",
			"Check its spelling. A name from a container or private network resolves only inside that network.")
	}
	if err != nil {
		return fault(diagnosis.Resolve, diagnosis.DNSFailed, "the host name could not be resolved: "+err.Error(),
			"Check its spelling and this machine's DNS servers.")
	}
	a.passed(diagnosis.Resolve, strings.Join(addresses, ", "))
	return nil
}

func (a *attempt) dial(ctx context.Context) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	return a.Dial(ctx, "tcp", a.result.Address)
}

func (a *attempt) connect(ctx context.Context) *diagnosis.Result {
	conn, err := a.dial(ctx)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return fault(diagnosis.Connect, diagnosis.Refused, "connection refused: nothing listens on this port",
			"Check the port, and that the broker is running.")
	}
	if err != nil {
		return fault(diagnosis.Connect, diagnosis.Unreachable, "no TCP connection: "+err.Error(),
			"Check the host and the port, then routes, firewalls and network policies.")
	}
	a.conn = conn
	a.passed(diagnosis.Connect, "the port is open")
	return nil
}

// request sends one request to address on a new connection, with TLS and SASL as configured.
func (p *Prober) request(ctx context.Context, address string, request kmsg.Request) (kmsg.Response, error) {
	client, err := kgo.NewClient(append(slices.Clone(p.Client), kgo.SeedBrokers(address))...)
	if err != nil {
		return nil, fmt.Errorf("configure the Kafka client: %w", err)
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, loginTimeouts*p.Timeout)
	defer cancel()
	return client.SeedBrokers()[0].Request(ctx, request)
}

// loginTimeouts allows one Timeout each for connecting, for a token service or KDC, and for the broker.
const loginTimeouts = 3

func isTimeout(err error) bool {
	failure, ok := errors.AsType[net.Error](err)
	return ok && failure.Timeout()
}
