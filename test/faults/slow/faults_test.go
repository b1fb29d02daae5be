package slow

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// fault is one way in which a broker can fail the exporter. The zero value is a healthy broker.
type fault struct {
	// cause is that of the problem in the log.
	cause string
	// dialError fails each new connection, and closes the open ones. It also stands for a handshake that fails.
	dialError error
	resets    func(kmsg.Request) bool
	delay     delay
	edit      func(kmsg.Response)
	// forgets makes the connections hang that were open when the fault began, as a firewall does. New ones work.
	forgets bool
}

var faults = map[string]fault{
	"refused":                 {cause: "refused", dialError: &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}},
	"unknown host":            {cause: "unreachable", dialError: &net.DNSError{Err: "no such host", IsNotFound: true}},
	"bad certificate":         {cause: "tls", dialError: &tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}},
	"rejected login":          {cause: "sasl", dialError: kerr.SaslAuthenticationFailed},
	"reset":                   {resets: func(kmsg.Request) bool { return true }},
	"OffsetFetch is reset":    {cause: "disconnected", resets: func(r kmsg.Request) bool { return r.Key() == kmsg.OffsetFetch.Int16() }},
	"silent":                  {cause: "deadline", delay: everything(never)},
	"slow":                    {cause: "deadline", delay: everything(8 * time.Second)},
	"ListOffsets hangs":       {cause: "deadline", delay: only(kmsg.ListOffsets, never)},
	"forgotten connection":    {forgets: true},
	"unavailable coordinator": {cause: kerr.CoordinatorNotAvailable.Message, edit: failAsCoordinator},
}

func failAsCoordinator(response kmsg.Response) {
	switch r := response.(type) {
	case *kmsg.ListGroupsResponse:
		r.ErrorCode, r.Groups = kerr.CoordinatorNotAvailable.Code, nil
	case *kmsg.OffsetFetchResponse:
		for i := range r.Groups {
			r.Groups[i].ErrorCode, r.Groups[i].Topics = kerr.CoordinatorNotAvailable.Code, nil
		}
	}
}

// activeFault is a fault that some brokers have.
type activeFault struct {
	fault

	brokers []int
	since   time.Time
}

// of returns the fault of one broker.
func (f activeFault) of(broker int) activeFault {
	if !slices.Contains(f.brokers, broker) {
		return activeFault{}
	}
	return f
}

func (f activeFault) closes(request kmsg.Request) bool {
	return f.dialError != nil || f.resets != nil && f.resets(request)
}

// delayOf returns how late a request is answered on a connection.
func (f activeFault) delayOf(request kmsg.Request, openedAt time.Time) time.Duration {
	switch {
	case f.forgets && openedAt.Before(f.since):
		return never
	case f.delay != nil:
		return f.delay(0, request)
	}
	return 0
}

func (w *world) setFault(f fault, brokers ...int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.fault = activeFault{f, brokers, time.Now()}
}

func (w *world) faultOf(broker int) activeFault {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.fault.of(broker)
}
