package certstore

import (
	"crypto"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"strings"

	"software.sslmate.com/src/go-pkcs12"
)

// pkcs12Certificates reads a truststore, or the certificates of a keystore.
func pkcs12Certificates(s Store) ([]*x509.Certificate, error) {
	if certs, err := pkcs12.DecodeTrustStore([]byte(s.Data), s.Password); err == nil {
		return certs, nil
	}
	_, first, others, err := pkcs12.DecodeChain([]byte(s.Data), s.Password)
	if err == nil {
		return append([]*x509.Certificate{first}, others...), nil
	}
	// Java accepts any password for a store that has none, such as the JDK's cacerts.
	if certs, err := pkcs12.DecodeTrustStore([]byte(s.Data), ""); err == nil {
		return certs, nil
	}
	if err = pkcs12Error(err, s.Password); errors.Is(err, errNoKey) {
		return nil, errors.New("is a PKCS12 store whose certificates are not marked as trusted; convert it with: openssl pkcs12 -nokeys -in FILE -out ca.pem")
	}
	return nil, err
}

// OwnCertificate returns the PEM certificate of the key in a PKCS12 keystore that has no trusted
// certificate entry, and "" for any other store. In such a store Java trusts nothing else.
func (s Store) OwnCertificate() string {
	if s.format() != formatPKCS12 {
		return ""
	}
	// ToPEM fails on the attribute that marks an entry as trusted.
	_, err := pkcs12.ToPEM([]byte(s.Data), s.Password) //nolint:staticcheck // its malformed keys are not used
	if err != nil {
		return ""
	}
	pairs, err := KeyPairs(s, s)
	if err != nil {
		return ""
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pairs[0].Leaf.Raw}))
}

// MixesKeyAndTrusted reports whether s is a PKCS12 store with a key, its issuers and a trusted certificate entry. The
// library cannot tell those apart, so all are trusted.
func (s Store) MixesKeyAndTrusted() bool {
	if s.format() != formatPKCS12 {
		return false
	}
	_, _, others, err := pkcs12.DecodeChain([]byte(s.Data), s.Password)
	return err == nil && len(others) > 1 && s.OwnCertificate() == ""
}

func pkcs12Key(s Store) (crypto.PrivateKey, error) {
	key, _, _, err := pkcs12.DecodeChain([]byte(s.Data), s.Password)
	if err != nil {
		return nil, pkcs12Error(err, s.Password)
	}
	return key, nil
}

func pkcs12Error(err error, password string) error {
	switch {
	case errors.Is(err, pkcs12.ErrIncorrectPassword):
		return passwordError("a PKCS12 store", password)
	case strings.Contains(err.Error(), "private key missing"):
		return errNoKey
	case strings.Contains(err.Error(), "exactly one key bag"):
		return errors.New("is a PKCS12 store with several keys; extract one with: keytool -importkeystore -srckeystore FILE -srcalias ALIAS -destkeystore client.p12")
	}
	return errors.New("is a damaged or unsupported PKCS12 store; convert it with: openssl pkcs12 -legacy -in FILE -out store.pem")
}
