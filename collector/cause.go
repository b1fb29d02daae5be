package collector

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

// Values of Problem.Cause other than Kafka's error names. The package comment defines them.
const (
	causeDeadline      = "deadline"
	causeRefused       = "refused"
	causeUnreachable   = "unreachable"
	causeDisconnected  = "disconnected"
	causeTLS           = "tls"
	causeTLSFiles      = "tls_files"
	causeSASL          = "sasl"
	causeCanceled      = "canceled"
	causeMissing       = "missing_answer"
	causeEmpty         = "empty_answer"
	causeStartAboveEnd = "start_above_end"
	causeTooLarge      = "too_large"
	causeMalformed     = "malformed"
	causeThrottled     = "throttled"
	causeShardsUnknown = "undivided"
	causeSourceFailed  = "position_source"
	causeSourceStale   = "position_source_stale"
	causeOther         = "failed"
)

// causeOf names the cause of a failed request in one word. It goes by error types, and by fixed phrases
// where a library exports none. It never matches a single word, which could be part of a host name.
func causeOf(err error) string {
	for _, classify := range []func(error) (string, bool){kafkaCause, responseCause, addressCause, contextCause, tlsCause, networkCause} {
		if cause, ok := classify(err); ok {
			return cause
		}
	}
	return causeOther
}

// kafkaCause classifies Kafka error codes.
func kafkaCause(err error) (string, bool) {
	var code *kerr.Error
	if !errors.As(err, &code) {
		return "", false
	}
	switch code {
	case kerr.SaslAuthenticationFailed, kerr.UnsupportedSaslMechanism, kerr.IllegalSaslState:
		return causeSASL, true
	}
	return code.Message, true
}

// errThrottled marks a deadline that expired while the broker throttled the client (KIP-219).
var errThrottled = errors.New("throttled by a broker quota")

// emptyResponseError describes a response that is empty although it must have content.
type emptyResponseError string

func (e emptyResponseError) Error() string { return string(e) }

// isRequestError reports whether err affects one request only, so that the broker is still usable.
func isRequestError(err error) bool {
	cause, _ := responseCause(err)
	return cause == causeTooLarge || cause == causeMalformed || errors.Is(err, kerr.UnsupportedVersion)
}

// responseCause classifies unusable responses, throttling and client-side SASL errors. kgo has no
// error type for an oversized response, and uses the same text for a TLS alert, which is left to
// tlsCause.
func responseCause(err error) (string, bool) {
	text := err.Error()
	switch {
	case errors.Is(err, errThrottled):
		return causeThrottled, true
	case errors.As(err, new(emptyResponseError)):
		return causeEmpty, true
	case errors.Is(err, errLogin):
		return causeSASL, true
	case errors.Is(err, kbin.ErrNotEnoughData):
		return causeMalformed, true
	case strings.Contains(text, "invalid large response size") && !strings.Contains(text, "tls alert"):
		return causeTooLarge, true
	}
	return "", false
}

// addressCause classifies failed DNS lookups, including timeouts.
func addressCause(err error) (string, bool) {
	unresolved := errors.As(err, new(*net.DNSError)) || errors.As(err, new(*net.AddrError))
	return causeUnreachable, unresolved && !errors.Is(err, context.Canceled)
}

func contextCause(err error) (string, bool) {
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return causeDeadline, true
	case errors.Is(err, context.Canceled), errors.Is(err, kgo.ErrClientClosed):
		return causeCanceled, true
	}
	return "", false
}

// tlsCause classifies certificate errors and security protocol mismatches. kgo reports some as text
// only:
//   - A TLS port replies to plaintext with an alert that parses as a response size.
//   - A broker that expects TLS or SASL may just close the connection.
//   - A plaintext port closes it after a ClientHello; only TLS reads or writes during a dial.
func tlsCause(err error) (string, bool) {
	var (
		record      tls.RecordHeaderError
		alert       tls.AlertError
		certificate *tls.CertificateVerificationError
		unknown     x509.UnknownAuthorityError
		host        x509.HostnameError
		first       *kgo.ErrFirstReadEOF
		op          *net.OpError
	)
	text := err.Error()
	switch {
	case errors.As(err, &record), errors.As(err, &alert), errors.As(err, &certificate), errors.As(err, &unknown), errors.As(err, &host):
		return causeTLS, true
	case errors.As(err, &first) && strings.Contains(first.Error(), "is SASL missing"):
		return causeSASL, true
	case errors.As(err, &first), strings.Contains(text, "tls alert"), fromCryptoTLS(err):
		return causeTLS, true
	case strings.Contains(text, "unable to dial") && errors.As(err, &op) && (op.Op == "read" || op.Op == "write"):
		return causeTLS, true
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
		return causeRefused, true
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return causeUnreachable, true
	case strings.Contains(err.Error(), "unknown broker"):
		// kgo does not export this error: its last metadata no longer lists the broker.
		return causeUnreachable, true
	case errors.As(err, &op) && op.Timeout():
		return causeDeadline, true
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, net.ErrClosed), errors.As(err, &op),
		strings.Contains(err.Error(), "connection has died"):
		return causeDisconnected, true
	}
	return "", false
}

// detailOf formats err as one line of bounded length.
func detailOf(err error) string {
	text := strings.Join(strings.Fields(err.Error()), " ")
	const maxLength = 300
	if len(text) > maxLength {
		text = text[:maxLength] + "..."
	}
	return text
}
