package cli

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/test/helpers/locked"
	"kafka-retention-exporter/test/helpers/wait"
)

const (
	scrapePassword = "letmein-4716"
	// passwordHash is the bcrypt hash of scrapePassword.
	passwordHash = "$2a$04$DARWFOs5VfmxoIPvaPj7teWE/VzRqrxlOcpIvOelZuLKICsJ/.0NO"
)

// TestWebConfiguration checks TLS and basic auth, and that no secret is logged.
func TestWebConfiguration(t *testing.T) {
	dir, identity := t.TempDir(), webCertificate(t)
	for name, text := range map[string]string{
		"cert.pem": identity.cert, "key.pem": identity.key,
		"web.yml": "tls_server_config:\n  cert_file: cert.pem\n  key_file: key.pem\nbasic_auth_users:\n  prometheus: " + passwordHash + "\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	address := freeAddress(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var log locked.Buffer
	exit := make(chan int, 1)
	go func() {
		exit <- Run(ctx, []string{"--kafka.brokers=" + freeAddress(t), "--web.listen-address=" + address, "--web.config.file=" + filepath.Join(dir, "web.yml")}, emptyEnv, io.Discard, &log)
	}()
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: identity.pool}}}
	status := func(scheme, password string) int {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, scheme+"://"+address+"/metrics", nil)
		if err != nil {
			t.Fatal(err)
		}
		if password != "" {
			request.SetBasicAuth("prometheus", password)
		}
		response, err := client.Do(request)
		if err != nil {
			return 0
		}
		defer response.Body.Close()
		return response.StatusCode
	}
	if !wait.Holds(testTimeout, func() bool { return status("https", scrapePassword) == http.StatusOK }) {
		t.Fatalf("no successful scrape with TLS and the password:\n%s", log.String())
	}
	for password, want := range map[string]int{"": http.StatusUnauthorized, "wrong": http.StatusUnauthorized} {
		if got := status("https", password); got != want {
			t.Errorf("password %q: status %d, want %d", password, got, want)
		}
	}
	if got := status("http", scrapePassword); got == http.StatusOK {
		t.Error("metrics are served over plain HTTP")
	}
	stop()
	if code := <-exit; code != 0 {
		t.Errorf("exit %d", code)
	}
	if text := log.String(); strings.Contains(text, scrapePassword) || strings.Contains(text, passwordHash) || strings.Contains(text, "PRIVATE KEY") {
		t.Errorf("a secret is in the log:\n%s", text)
	}
}

// webIdentity is a certificate for 127.0.0.1, its key, and a pool that trusts it.
type webIdentity struct {
	cert, key string
	pool      *x509.CertPool
}

// webCertificate returns httptest's built-in certificate.
func webCertificate(t *testing.T) webIdentity {
	t.Helper()
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	pool := x509.NewCertPool()
	pool.AddCert(server.Certificate())
	text := func(kind string, der []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	return webIdentity{text("CERTIFICATE", server.Certificate().Raw), text("PRIVATE KEY", key), pool}
}
