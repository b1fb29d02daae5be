package collector

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
	"testing"
)

func TestCauseDoesNotDependOnHostNames(t *testing.T) {
	for _, host := range []string{"kafka.invalid", "kafka-sasl.invalid", "SASL-1", "kafka-tls"} {
		op := func(name string, err error) error {
			return fmt.Errorf("broker %s: %w", host, &net.OpError{Op: name, Net: "tcp", Err: err})
		}
		notFound := op("dial", &net.DNSError{Name: host, Err: "no such host", IsNotFound: true})
		for _, c := range []struct {
			err  error
			want string
		}{
			{fmt.Errorf("unable to dial: %w", notFound), causeUnreachable},
			{op("dial", &net.DNSError{Name: host, Err: "i/o timeout", UnwrapErr: context.DeadlineExceeded}), causeUnreachable},
			{op("dial", &net.DNSError{Name: host, Err: "canceled", UnwrapErr: context.Canceled}), causeCanceled},
			{op("dial", &net.AddrError{Addr: host, Err: "no suitable address found"}), causeUnreachable},
			{op("dial", syscall.EHOSTUNREACH), causeUnreachable},
			{op("dial", syscall.ECONNREFUSED), causeRefused},
			{op("dial", os.ErrDeadlineExceeded), causeDeadline},
			{op("read", syscall.ECONNRESET), causeDisconnected},
			{op("remote error", errors.New("tls: certificate required")), causeTLS},
			{x509.HostnameError{Certificate: &x509.Certificate{}, Host: host}, causeTLS},
			{markLogin(notFound), causeSASL}, // the host of a token service
			{fmt.Errorf("proxy for %s: gave up", host), causeOther},
		} {
			if got := causeOf(c.err); got != c.want {
				t.Errorf("%v: cause %s, want %s", c.err, got, c.want)
			}
		}
	}
}
