package kafkaconn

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
			{fmt.Errorf("unable to dial: %w", notFound), CauseUnreachable},
			{op("dial", &net.DNSError{Name: host, Err: "i/o timeout", UnwrapErr: context.DeadlineExceeded}), CauseUnreachable},
			{op("dial", &net.DNSError{Name: host, Err: "canceled", UnwrapErr: context.Canceled}), CauseCanceled},
			{op("dial", &net.AddrError{Addr: host, Err: "no suitable address found"}), CauseUnreachable},
			{op("dial", syscall.EHOSTUNREACH), CauseUnreachable},
			{op("dial", syscall.ECONNREFUSED), CauseRefused},
			{op("dial", os.ErrDeadlineExceeded), CauseDeadline},
			{op("read", syscall.ECONNRESET), CauseDisconnected},
			{op("remote error", errors.New("tls: certificate required")), CauseTLS},
			{x509.HostnameError{Certificate: &x509.Certificate{}, Host: host}, CauseTLS},
			{markLogin(notFound), CauseSASL}, // the host of a token service
			{fmt.Errorf("proxy for %s: gave up", host), CauseOther},
		} {
			if got := CauseOf(c.err); got != c.want {
				t.Errorf("%v: cause %s, want %s", c.err, got, c.want)
			}
		}
	}
}
