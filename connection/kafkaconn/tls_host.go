package kafkaconn

import (
	"crypto/tls"
	"crypto/x509"
)

// HostCheck says where a broker's certificate must have its host name. The chain is verified in
// every case.
type HostCheck int

const (
	// HostInSAN requires a subject alternative name, as Go does.
	HostInSAN HostCheck = iota
	// HostInSANOrCommonName also accepts the common name of a certificate without DNS names, as
	// Kafka's Java client does.
	HostInSANOrCommonName
	// HostUnchecked accepts any name, like an empty ssl.endpoint.identification.algorithm.
	HostUnchecked
)

// apply replaces the verification of crypto/tls, which cannot relax the host name check alone.
func (h HostCheck) apply(config *tls.Config) {
	if h == HostInSAN || config.InsecureSkipVerify {
		return
	}
	next := config.VerifyConnection
	config.InsecureSkipVerify = true
	config.VerifyConnection = func(state tls.ConnectionState) error {
		if err := h.verify(state.PeerCertificates, config.RootCAs, config.ServerName); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
		}
		if next == nil {
			return nil
		}
		return next(state)
	}
}

// verify checks a broker's chain, which crypto/tls guarantees not to be empty.
func (h HostCheck) verify(chain []*x509.Certificate, roots *x509.CertPool, host string) error {
	options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
	for _, cert := range chain[1:] {
		options.Intermediates.AddCert(cert)
	}
	leaf := *chain[0]
	if h != HostUnchecked {
		options.DNSName = host
		byCommonName := x509.Certificate{DNSNames: []string{leaf.Subject.CommonName}}
		if len(leaf.DNSNames) == 0 && byCommonName.VerifyHostname(host) == nil {
			leaf.DNSNames = byCommonName.DNSNames
		}
	}
	_, err := leaf.Verify(options)
	return err
}
