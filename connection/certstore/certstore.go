// Package certstore decodes certificates and private keys in PEM, DER, JKS and PKCS12. It detects the
// format from the content, because keytool writes PKCS12 into files named .jks. Errors never quote
// the content or a password.
package certstore

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
)

// Store is the content of a certificate, key or store file.
type Store struct {
	Name     string // for errors
	Data     string
	Password string
}

// ErrNoPassword means that a store or key is encrypted and no password was given.
var ErrNoPassword = errors.New("needs a password")

var (
	errNoCertificate = errors.New("holds no certificate")
	errNoKey         = errors.New("holds no private key")
	errJCEKS         = errors.New("is a JCEKS store; convert it with: keytool -importkeystore -srckeystore FILE -srcstoretype JCEKS -destkeystore store.p12")
)

// passwordError explains why what could not be decrypted with password.
func passwordError(what, password string) error {
	if password == "" {
		return fmt.Errorf("is %s and %w", what, ErrNoPassword)
	}
	return fmt.Errorf("is %s, and the password is wrong", what)
}

type format int

const (
	formatPEM format = iota
	formatDER
	formatJKS
	formatJCEKS
	formatPKCS12
)

func (s Store) format() format {
	switch data := []byte(s.Data); {
	case bytes.HasPrefix(data, []byte{0xfe, 0xed, 0xfe, 0xed}):
		return formatJKS
	case bytes.HasPrefix(data, []byte{0xce, 0xce, 0xce, 0xce}):
		return formatJCEKS
	case len(data) < 16 || data[0] != 0x30 || bytes.Contains(data, []byte(pemBegin)): // 0x30 starts an ASN.1 sequence
		return formatPEM
	case bytes.Contains(data[:10], []byte{2, 1, 3, 0x30}): // its first field is version 3
		return formatPKCS12
	}
	return formatDER
}

// named prefixes a non-nil error with the store's name.
func (s Store) named(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s %w", s.Name, err)
}

// Pool returns the store's certificates as trust anchors.
func (s Store) Pool() (*x509.CertPool, error) {
	certs, err := s.certificates()
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	for _, cert := range certs {
		pool.AddCert(cert)
	}
	return pool, nil
}

func (s Store) certificates() (certs []*x509.Certificate, err error) {
	switch s.format() {
	case formatPEM:
		certs, err = pemCertificates(s.Data)
	case formatDER:
		if certs, err = x509.ParseCertificates([]byte(s.Data)); err != nil {
			err = errors.New("is no DER certificate; if it is PKCS7, convert it with: openssl pkcs7 -inform DER -print_certs -in FILE -out certs.pem")
		}
	case formatJKS:
		certs, err = jksCertificates(s)
	case formatPKCS12:
		certs, err = pkcs12Certificates(s)
	case formatJCEKS:
		err = errJCEKS
	}
	if err == nil && len(certs) == 0 {
		err = errNoCertificate
	}
	return certs, s.named(err)
}

// KeyPairs returns the client certificates in cert with their keys in key, which may be the same
// file. If only one of them has a password, it applies to both. Only JKS can hold several pairs.
func KeyPairs(cert, key Store) ([]tls.Certificate, error) {
	cert.Password, key.Password = cmp.Or(cert.Password, key.Password), cmp.Or(key.Password, cert.Password)
	store := Store{Name: key.Name, Data: key.Data, Password: cert.Password}
	var (
		private crypto.PrivateKey
		err     error
	)
	switch key.format() {
	case formatJKS:
		if cert.Data != key.Data {
			return nil, key.named(errors.New("is a JKS store; give it as the certificate file, without a key file"))
		}
		pairs, err := jksKeyPairs(store, key.Password)
		return pairs, key.named(err)
	case formatPKCS12:
		private, err = pkcs12Key(store)
	case formatPEM:
		private, err = pemKey(key)
	case formatDER:
		private, err = derKey([]byte(key.Data), key.Password)
	case formatJCEKS:
		err = errJCEKS
	}
	if err != nil {
		return nil, key.named(err)
	}
	certs, err := cert.certificates()
	if err != nil {
		return nil, err
	}
	pair, err := keyPair(private, certs)
	return []tls.Certificate{pair}, cert.named(err)
}

// HasKey reports whether the store may hold a private key.
func (s Store) HasKey() bool {
	if s.format() == formatPEM {
		return pemKeyBlock(s.Data) != nil
	}
	return s.format() != formatDER
}

// keyPair finds the key's certificate and its issuers. A store lists certificates in any order, with
// duplicates and unrelated CAs, and a Java broker rejects such a chain.
func keyPair(key crypto.PrivateKey, certs []*x509.Certificate) (tls.Certificate, error) {
	signer, ok := key.(crypto.Signer)
	if !ok {
		return tls.Certificate{}, errKeyType
	}
	pair := tls.Certificate{PrivateKey: key}
	used := map[string]bool{}
	next := func(matches func(*x509.Certificate) bool) *x509.Certificate {
		for _, c := range certs {
			if !used[string(c.Raw)] && matches(c) {
				used[string(c.Raw)] = true
				return c
			}
		}
		return nil
	}
	pair.Leaf = next(func(c *x509.Certificate) bool {
		public, ok := c.PublicKey.(interface{ Equal(crypto.PublicKey) bool })
		return ok && public.Equal(signer.Public())
	})
	if pair.Leaf == nil {
		return tls.Certificate{}, errors.New("holds no certificate that matches the private key")
	}
	for last := pair.Leaf; last != nil; {
		pair.Certificate = append(pair.Certificate, last.Raw)
		last = next(func(c *x509.Certificate) bool { return c.Subject.String() == last.Issuer.String() })
	}
	return pair, nil
}
