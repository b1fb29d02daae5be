package kafkaconn

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// The results of CauseOf other than Kafka's error names. Package collector's comment defines them.
const (
	CauseDeadline     = "deadline"
	CauseRefused      = "refused"
	CauseUnreachable  = "unreachable"
	CauseDisconnected = "disconnected"
	CauseTLS          = "tls"
	CauseSASL         = "sasl"
	CauseCanceled     = "canceled"
	CauseEmpty        = "empty_answer"
	CauseTooLarge     = "too_large"
	CauseMalformed    = "malformed"
	CauseThrottled    = "throttled"
	CauseOther        = "failed"
)

// CauseOf names the cause of a failed request in one word. It goes by error types, and by fixed phrases
// where a library exports none. It never matches a single word, which could be part of a host name.
func CauseOf(err error) string {
	for _, classify := range []func(error) (string, bool){KafkaCause, responseCause, addressCause, contextCause, tlsCause, networkCause} {
		if cause, ok := classify(err); ok {
			return cause
		}
	}
	return CauseOther
}

// KafkaCause classifies Kafka error codes.
func KafkaCause(err error) (string, bool) {
	code, ok := errors.AsType[*kerr.Error](err)
	if !ok {
		return "", false
	}
	switch code {
	case kerr.SaslAuthenticationFailed, kerr.UnsupportedSaslMechanism, kerr.IllegalSaslState:
		return CauseSASL, true
	}
	return code.Message, true
}

// ErrThrottled marks a deadline that expired while the broker throttled the client (KIP-219).
var ErrThrottled = errors.New("throttled by a broker quota")

// EmptyResponseError describes a response that is empty although it must have content.
type EmptyResponseError string

func (e EmptyResponseError) Error() string { return string(e) }

// IsRequestError reports whether err affects one request only, so that the broker is still usable.
func IsRequestError(err error) bool {
	cause, _ := responseCause(err)
	return cause == CauseTooLarge || cause == CauseMalformed || errors.Is(err, kerr.UnsupportedVersion)
}

// responseCause classifies unusable responses, throttling and client-side SASL errors. kgo has no
// error type for an oversized response, and uses the same text for a TLS alert, which is left to
// tlsCause.
func responseCause(err error) (string, bool) {
	text := err.Error()
	switch {
	case errors.Is(err, ErrThrottled):
		return CauseThrottled, true
	case errors.As(err, new(EmptyResponseError)):
		return CauseEmpty, true
	case errors.Is(err, ErrLogin):
		return CauseSASL, true
	case errors.Is(err, kbin.ErrNotEnoughData):
		return CauseMalformed, true
	case strings.Contains(text, "invalid large response size") && !strings.Contains(text, "tls alert"):
		return CauseTooLarge, true
	}
	return "", false
}

// addressCause classifies failed DNS lookups, including timeouts.
func addressCause(err error) (string, bool) {
	unresolved := errors.As(err, new(*net.DNSError)) || errors.As(err, new(*net.AddrError))
	return CauseUnreachable, unresolved && !errors.Is(err, context.Canceled)
}

func contextCause(err error) (string, bool) {
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return CauseDeadline, true
	case errors.Is(err, context.Canceled), errors.Is(err, kgo.ErrClientClosed):
		return CauseCanceled, true
	}
	return "", false
}

// tlsCause classifies certificate errors and security protocol mismatches. kgo reports some as text
// only:
//   - A TLS port replies to plaintext with an alert that parses as a response size.
//   - A broker that expects TLS or SASL may just close the connection.
//   - A plaintext port closes it after a ClientHello; only TLS reads or writes during a dial.
func tlsCause(err error) (string, bool) {
	text := err.Error()
	inHandshake := errors.As(err, new(tls.RecordHeaderError)) || errors.As(err, new(tls.AlertError))
	inCertificate := errors.As(err, new(*tls.CertificateVerificationError)) ||
		errors.As(err, new(x509.UnknownAuthorityError)) || errors.As(err, new(x509.HostnameError))
	first, isClosedAtOnce := errors.AsType[*kgo.ErrFirstReadEOF](err)
	op, isNetworkError := errors.AsType[*net.OpError](err)
	switch {
	case inHandshake, inCertificate:
		return CauseTLS, true
	case isClosedAtOnce && strings.Contains(first.Error(), "is SASL missing"):
		return CauseSASL, true
	case isClosedAtOnce && strings.Contains(first.Error(), "is restarting"):
		return CauseDisconnected, true
	case isClosedAtOnce, strings.Contains(text, "tls alert"), fromCryptoTLS(err):
		return CauseTLS, true
	case strings.Contains(text, "unable to dial") && isNetworkError && (op.Op == "read" || op.Op == "write"):
		return CauseTLS, true
	}
	return "", false
}

// fromCryptoTLS recognises the untyped errors of crypto/tls by their prefix.
func fromCryptoTLS(err error) bool {
	return err != nil && (strings.HasPrefix(err.Error(), "tls: ") || fromCryptoTLS(errors.Unwrap(err)))
}

func networkCause(err error) (string, bool) {
	var op *net.OpError
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return CauseRefused, true
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return CauseUnreachable, true
	case strings.Contains(err.Error(), "unknown broker"):
		// kgo does not export this error: its last metadata no longer lists the broker.
		return CauseUnreachable, true
	case errors.As(err, &op) && op.Timeout():
		return CauseDeadline, true
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, net.ErrClosed), errors.As(err, &op),
		strings.Contains(err.Error(), "connection has died"):
		return CauseDisconnected, true
	}
	return "", false
}

// DetailOf formats err as one line of bounded length.
func DetailOf(err error) string {
	text := strings.Join(strings.Fields(err.Error()), " ")
	const maxLength = 300
	if len(text) > maxLength {
		text = text[:maxLength] + "..."
	}
	return text
}
