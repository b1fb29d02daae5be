package certstore

import (
	"math/rand/v2"
	"strings"
	"testing"
)

const storePassword, keyPassword = "store-secret", "key-secret" // see testdata/generate.sh

func read(t *testing.T, name, password string) Store {
	t.Helper()
	s, err := Read("testdata/"+name, password)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestTruststores(t *testing.T) {
	ca := read(t, "ca.pem", "")
	for _, s := range []Store{
		ca, read(t, "ca.der", ""), read(t, "trust.jks", storePassword), read(t, "trust.jks", ""), read(t, "trust.p12", storePassword),
		{Name: "one line", Data: strings.ReplaceAll(ca.Data, "\n", " ")},
		{Name: "indented", Data: strings.ReplaceAll(ca.Data, "\n", "\n    ")},
		{Name: "another commented out", Data: ca.Data + "#" + read(t, "other-ca.pem", "").Data},
	} {
		if certs, err := s.certificates(); err != nil || len(certs) != 1 || certs[0].Subject.CommonName != "ca" {
			t.Errorf("%s: %d certificates, %v", s.Name, len(certs), err)
		}
	}
	if certs, err := read(t, "", "").certificates(); len(certs) != 3 {
		t.Errorf("directory: %d certificates, %v", len(certs), err)
	}
}

func TestKeyPairs(t *testing.T) {
	for _, c := range []struct {
		cert, key string
		chain     int
	}{
		{"cert.pem", "key.pem", 1}, {"cert.pem", "key.der", 1},
		{"cert.pem", "key-aes.pem", 1}, {"cert.pem", "key-3des.pem", 1}, {"cert.pem", "key-traditional.pem", 1},
		{"legacy.p12", "legacy.p12", 1}, {"openssl.p12", "openssl.p12", 2}, {"keytool.p12", "keytool.p12", 2}, {"keytool.jks", "keytool.jks", 2},
	} {
		pairs, err := KeyPairs(read(t, c.cert, storePassword), read(t, c.key, keyPassword))
		if err != nil || len(pairs) != 1 || pairs[0].Leaf.Subject.CommonName != "kafka.test" || len(pairs[0].Certificate) != c.chain {
			t.Errorf("%s: %d pairs, %v", c.key, len(pairs), err)
		}
		if !strings.HasPrefix(c.key, "key.") {
			for password, want := range map[string]string{"": "needs a password", "other-secret": "password is wrong"} {
				_, err := KeyPairs(read(t, c.cert, password), read(t, c.key, password))
				wantError(t, err, c.key, want)
			}
		}
	}
}

func wantError(t *testing.T, err error, name, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), name) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "-secret") {
		t.Errorf("%s: have %v, want %q", name, err, want)
	}
}

func TestUnusableFiles(t *testing.T) {
	for name, want := range map[string]string{
		"trust.jceks": "keytool -importkeystore", "ca.p7b": "openssl pkcs7", "unmarked.p12": "openssl pkcs12 -nokeys", "key.pem": "holds no certificate",
	} {
		_, err := read(t, name, storePassword).Pool()
		wantError(t, err, name, want)
	}
	for _, name := range []string{"trust.jks", "trust.p12", "ca.pem"} {
		_, err := KeyPairs(read(t, name, storePassword), read(t, name, ""))
		wantError(t, err, name, "holds no private key")
	}
	_, err := KeyPairs(read(t, "ca.pem", ""), read(t, "key.pem", ""))
	wantError(t, err, "ca.pem", "matches the private key")
}

func TestDamagedFiles(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, name := range []string{"trust.jks", "keytool.jks", "openssl.p12", "ca.der"} {
		whole := read(t, name, storePassword)
		for range 100 {
			s, at := whole, random.IntN(len(whole.Data))
			s.Data = whole.Data[:at]
			if _, err := s.Pool(); err == nil {
				t.Errorf("%s cut at %d was accepted", name, at)
			}
			s.Data += "\xff" + whole.Data[at+1:]
			s.Password = ""
			_, _ = KeyPairs(s, s) // must not panic
		}
	}
}
