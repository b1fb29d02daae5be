package certstore

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"strconv"
	"strings"
	"testing"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
)

// jksWith returns a store with one key for each "subject/issuer".
func jksWith(t *testing.T, identities string) Store {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	store := keystore.New()
	for i, identity := range strings.Fields(identities) {
		subject, issuer, _ := strings.Cut(identity, "/")
		public, private, err := ed25519.GenerateKey(nil)
		must(err)
		named := func(name string) *x509.Certificate { return &x509.Certificate{Subject: pkix.Name{CommonName: name}} }
		cert, err := x509.CreateCertificate(rand.Reader, named(subject), named(issuer), public, private)
		must(err)
		key, err := x509.MarshalPKCS8PrivateKey(private)
		must(err)
		entry := keystore.PrivateKeyEntry{PrivateKey: key, CertificateChain: []keystore.Certificate{{Type: "X.509", Content: cert}}}
		must(store.SetPrivateKeyEntry(strconv.Itoa(i), entry, []byte(storePassword)))
	}
	var data strings.Builder
	must(store.Store(&data, []byte(storePassword)))
	return Store{Name: "keys.jks", Data: data.String(), Password: storePassword}
}

func TestJKSKeysFromOneCAAreAmbiguous(t *testing.T) {
	for identities, want := range map[string]string{"a/ca a/ca": "", "a/ca b/other": "", "a/ca b/ca": "CN=a"} {
		store := jksWith(t, identities)
		if pairs, err := KeyPairs(store, store); err != nil || len(pairs) != 2 || store.AmbiguousIdentity() != want {
			t.Errorf("%s: %d pairs, %v, first is %q", identities, len(pairs), err, store.AmbiguousIdentity())
		}
	}
}
