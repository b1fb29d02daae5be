package probe

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kafka-retention-exporter/connection/diagnosis"
)

// negotiate checks that the port belongs to a broker and agrees with the client on TLS.
func (a *attempt) negotiate(ctx context.Context) *diagnosis.Result {
	if a.TLS != nil {
		return a.negotiateTLS(ctx)
	}
	versions, err := a.apiVersions(ctx, a.conn)
	if err != nil && a.acceptsTLS(ctx) {
		return fault(diagnosis.TLS, diagnosis.TLSRequired, "this port expects TLS, but TLS is off",
			"Set --kafka.tls.enabled (security.protocol SSL or SASL_SSL), or use the port of a plaintext listener.")
	}
	if failure := listenerFault(versions, err); failure != nil {
		return failure
	}
	a.passed(diagnosis.TLS, "not used")
	return nil
}

func (a *attempt) negotiateTLS(ctx context.Context) *diagnosis.Result {
	config := a.TLS(a.host)
	client := clientCertificate{configured: config.Certificates}
	config.GetClientCertificate = client.choose
	secure := tls.Client(a.conn, config)
	a.conn = secure
	if err := a.handshake(ctx, secure); err != nil {
		if failure := cmp.Or(serverCertificateFault(err), client.fault(err)); failure != nil {
			return failure
		}
		return a.handshakeFault(ctx, err)
	}
	// In TLS 1.3 the client learns only at its first read that its certificate was rejected.
	versions, err := a.apiVersions(ctx, secure)
	if failure := cmp.Or(client.fault(err), listenerFault(versions, err)); failure != nil {
		return failure
	}
	a.result.ClientSubject = client.subject()
	a.passed(diagnosis.TLS, describeSession(secure.ConnectionState(), a.Unverified))
	return nil
}

func (a *attempt) handshake(ctx context.Context, conn *tls.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, a.Timeout)
	defer cancel()
	return conn.HandshakeContext(ctx)
}

// handshakeFault explains a handshake error that no certificate caused.
func (a *attempt) handshakeFault(ctx context.Context, err error) *diagnosis.Result {
	switch {
	case a.acceptsPlaintext(ctx):
		return fault(diagnosis.TLS, diagnosis.TLSNotOffered, "TLS is on, but this port is a plaintext listener",
			"Use the port of a TLS listener, or remove the TLS settings.")
	case errors.As(err, new(tls.RecordHeaderError)):
		return listenerFault(nil, errNotKafka)
	case isTimeout(err):
		return listenerFault(nil, err)
	}
	return fault(diagnosis.TLS, diagnosis.TLSFailed, "the TLS handshake failed: "+err.Error(),
		"Check the port and the broker's log. The listener must offer TLS 1.2 or newer.")
}

// acceptsTLS reports whether the port presents a certificate, trusted or not.
func (a *attempt) acceptsTLS(ctx context.Context) bool {
	conn, err := a.dial(ctx)
	if err != nil {
		return false
	}
	defer func() { _ = conn.Close() }()
	var client clientCertificate
	err = a.handshake(ctx, tls.Client(conn, &tls.Config{ServerName: a.host, GetClientCertificate: client.choose}))
	return err == nil || client.requested || errors.As(err, new(*tls.CertificateVerificationError))
}

// acceptsPlaintext reports whether the port responds to ApiVersions, which carries no credentials.
func (a *attempt) acceptsPlaintext(ctx context.Context) bool {
	conn, err := a.dial(ctx)
	if err != nil {
		return false
	}
	defer func() { _ = conn.Close() }()
	_, err = a.apiVersions(ctx, conn)
	return err == nil
}

// listenerFault returns nil if the outcome of ApiVersions shows a broker.
func listenerFault(versions *kmsg.ApiVersionsResponse, err error) *diagnosis.Result {
	const usePort = "Use a port from the broker's advertised.listeners."
	if errors.Is(err, errNotKafka) {
		return fault(diagnosis.Connect, diagnosis.NotKafka, "the service on this port is not Kafka", usePort)
	}
	if err != nil {
		return fault(diagnosis.Connect, diagnosis.NoResponse, "no Kafka broker responds on this port: "+err.Error(),
			usePort+" If the port is right, check the broker and any proxy in front of it.")
	}
	if apis := kversion.FromApiVersionsResponse(versions); apis.HasKey(kmsg.Vote.Int16()) && !apis.HasKey(kmsg.ListOffsets.Int16()) {
		return fault(diagnosis.Connect, diagnosis.ControllerListener, "this port belongs to a KRaft controller", usePort)
	}
	return nil
}
