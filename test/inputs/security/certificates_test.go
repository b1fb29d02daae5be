package security

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// authority signs certificates for 127.0.0.1.
type authority struct {
	folder string
	cert   *x509.Certificate
	key    *ecdsa.PrivateKey
	file   string // its own certificate, PEM
}

// credentials are the PEM files of one certificate. bundle holds the key, certificate and CA
// together, as brokers expect.
type credentials struct{ cert, key, bundle string }

func newAuthority(t *testing.T, name string) authority {
	t.Helper()
	template := certificateFor(name)
	template.IsCA, template.KeyUsage = true, x509.KeyUsageCertSign|x509.KeyUsageCRLSign
	a := authority{folder: t.TempDir(), cert: template}
	a.key = newKey(t)
	der, err := x509.CreateCertificate(rand.Reader, template, template, a.key.Public(), a.key)
	if err != nil {
		t.Fatalf("create CA %s: %v", name, err)
	}
	if a.cert, err = x509.ParseCertificate(der); err != nil {
		t.Fatalf("create CA %s: %v", name, err)
	}
	a.file = a.write(t, name+".pem", block("CERTIFICATE", der))
	return a
}

// intermediate returns a CA that a has signed.
func (a authority) intermediate(t *testing.T, name string) authority {
	t.Helper()
	template := certificateFor(name)
	template.IsCA, template.KeyUsage = true, x509.KeyUsageCertSign
	files := a.issue(t, name, template)
	pair, err := tls.LoadX509KeyPair(files.cert, files.key)
	if err != nil {
		t.Fatalf("create CA %s: %v", name, err)
	}
	return authority{folder: a.folder, cert: pair.Leaf, key: pair.PrivateKey.(*ecdsa.PrivateKey), file: files.cert}
}

// sign issues a certificate for server and client authentication.
func (a authority) sign(t *testing.T, name string) credentials {
	t.Helper()
	return a.issue(t, name, certificateFor(name))
}

// issue signs a template. name is that of the files.
func (a authority) issue(t *testing.T, name string, template *x509.Certificate) credentials {
	t.Helper()
	key := newKey(t)
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, key.Public(), a.key)
	if err != nil {
		t.Fatalf("sign certificate of %s: %v", name, err)
	}
	pkcs8, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatalf("sign certificate of %s: %v", name, err)
	}
	private, cert := block("PRIVATE KEY", pkcs8), block("CERTIFICATE", der)
	return credentials{
		cert:   a.write(t, name+".crt", cert),
		key:    a.write(t, name+".key", private),
		bundle: a.write(t, name+".pem", private, cert, block("CERTIFICATE", a.cert.Raw)),
	}
}

func (a authority) write(t *testing.T, name string, blocks ...[]byte) (path string) {
	t.Helper()
	path = filepath.Join(a.folder, name)
	if err := os.WriteFile(path, bytes.Join(blocks, nil), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func block(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}

func newKey(t *testing.T) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func certificateFor(name string) *x509.Certificate {
	return &x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: name},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, BasicConstraintsValid: true,
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
}
