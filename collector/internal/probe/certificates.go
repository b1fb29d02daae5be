package probe

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"time"

	"kafka-retention-exporter/connection/diagnosis"
)

// serverCertificateFault returns nil unless err rejects the broker's certificate.
func serverCertificateFault(err error) *diagnosis.Result {
	if unknown, ok := errors.AsType[x509.UnknownAuthorityError](err); ok && unknown.Cert != nil {
		return fault(diagnosis.TLS, diagnosis.UnknownCA, fmt.Sprintf("the broker's certificate is signed by a CA that is not trusted (%s)", unknown.Cert.Issuer),
			"Put that CA's certificate in --kafka.tls.ca-file or the truststore.")
	}
	if name, ok := errors.AsType[x509.HostnameError](err); ok {
		return fault(diagnosis.TLS, diagnosis.WrongHostName, "the broker's certificate does not match the host name: "+name.Error(),
			"Connect by one of the certificate's subject alternative names, or set --kafka.tls.server-name to one.")
	}
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		return fault(diagnosis.TLS, diagnosis.CertificateDates, fmt.Sprintf("the certificate %s in the broker's chain %s", invalid.Cert.Subject, validity(invalid.Cert)),
			"Renew the certificate, or correct this machine's clock.")
	}
	if errors.As(err, new(*tls.CertificateVerificationError)) {
		return fault(diagnosis.TLS, diagnosis.TLSFailed, err.Error(), "Check the broker's certificate, and --kafka.tls.ca-file or the truststore.")
	}
	return nil
}

func validity(c *x509.Certificate) string {
	switch now := time.Now(); {
	case now.Before(c.NotBefore):
		return "is not valid before " + c.NotBefore.Format(time.RFC3339)
	case now.After(c.NotAfter):
		return "expired at " + c.NotAfter.Format(time.RFC3339)
	}
	return "is valid until " + c.NotAfter.Format(time.DateOnly)
}

func describeSession(s tls.ConnectionState, unverified bool) string {
	text := tls.VersionName(s.Version) + ", the certificate " + validity(s.PeerCertificates[0])
	if unverified {
		text += " (verification is reduced or off)"
	}
	return text
}

// clientCertificate records the client's part of mutual TLS in one handshake.
type clientCertificate struct {
	configured []tls.Certificate
	requested  bool
	sent       *tls.Certificate
}

// choose selects a certificate as crypto/tls does by default.
func (c *clientCertificate) choose(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
	c.requested = true
	for _, candidate := range c.configured {
		if request.SupportsCertificate(&candidate) == nil {
			c.sent = &candidate
			return c.sent, nil
		}
	}
	return &tls.Certificate{}, nil
}

// fault returns nil unless the broker ended the connection after it requested a certificate. The
// TLS alert is no guide: a reset often overtakes it.
func (c *clientCertificate) fault(err error) *diagnosis.Result {
	if err == nil || !c.requested || isTimeout(err) || errors.Is(err, errNotKafka) {
		return nil
	}
	if len(c.configured) == 0 {
		return fault(diagnosis.TLS, diagnosis.ClientCertRequired, "the broker requires a client certificate, but none is configured",
			"Set --kafka.tls.cert-file and --kafka.tls.key-file, or a keystore.")
	}
	message := "the broker does not accept the client certificate"
	if leaf, err := x509.ParseCertificate(c.configured[0].Certificate[0]); err == nil {
		message += fmt.Sprintf(" %s, which is signed by %s and %s", leaf.Subject, leaf.Issuer, validity(leaf))
	}
	return fault(diagnosis.TLS, diagnosis.ClientCertRejected, message, "Use a current certificate from a CA in the broker's truststore.")
}

// subject returns the distinguished name of the certificate sent, or "". Like Kafka's principal, and
// unlike pkix.Name, it follows the certificate's own order of attributes.
func (c *clientCertificate) subject() string {
	if c.sent == nil {
		return ""
	}
	leaf, err := x509.ParseCertificate(c.sent.Certificate[0])
	if err != nil {
		return ""
	}
	var name pkix.RDNSequence
	if _, err := asn1.Unmarshal(leaf.RawSubject, &name); err != nil {
		return leaf.Subject.String()
	}
	return name.String()
}
