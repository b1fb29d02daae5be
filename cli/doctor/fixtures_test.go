package doctor

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/test/helpers/kfaketest"
)

const password, wrongPassword = "right-secret", "wrong-secret"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runAll runs the cases at once. They mostly wait between polls, and t.Parallel allows one per core.
func runAll[C any](t *testing.T, cases map[string]C, run func(*testing.T, C)) {
	var all sync.WaitGroup
	for name, c := range cases {
		all.Go(func() { t.Run(name, func(t *testing.T) { run(t, c) }) })
	}
	all.Wait()
}

// configFor returns a configuration in which no host name resolves, without any DNS query.
func configFor(addresses ...string) Config {
	c := Config{Cluster: collector.Default(), LookupHost: func(_ context.Context, host string) ([]string, error) {
		return nil, &net.DNSError{Name: host, Err: "no such host", IsNotFound: true}
	}}
	c.Cluster.Brokers, c.Cluster.BrokerDeadline = addresses, 20*time.Second
	c.Cluster.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		if !strings.HasPrefix(address, "127.0.0.1:") {
			return nil, &net.DNSError{Name: address, Err: "no such host", IsNotFound: true}
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	return c
}

func newCluster(t *testing.T, options ...kfake.Opt) (*kfake.Cluster, Config) {
	t.Helper()
	cluster := kfaketest.Start(t, append(options, kfaketest.CheckInterval(time.Second))...)
	return cluster, configFor(cluster.ListenAddrs()...)
}

// respond replaces every response of one API.
func respond[R kmsg.Response](cluster *kfake.Cluster, key kmsg.Key, fill func(R)) {
	cluster.ControlKey(key.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		response := request.ResponseKind().(R)
		fill(response)
		return response, nil, true
	})
}

// serve passes each connection and its first bytes to handle, and then closes it.
func serve(t *testing.T, handle func(conn net.Conn, first []byte)) (address string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				first := make([]byte, 8192)
				if n, err := conn.Read(first); err == nil {
					handle(conn, first[:n])
				}
			}()
		}
	}()
	return listener.Addr().String()
}

// plaintextBroker closes the connection after a ClientHello, as Kafka does. kfake would wait for more.
func plaintextBroker(t *testing.T) (address string) {
	cluster, _ := newCluster(t)
	target := cluster.ListenAddrs()[0]
	return serve(t, func(conn net.Conn, first []byte) {
		if first[0] != 0 {
			return
		}
		if broker, err := net.Dial("tcp", target); err == nil {
			defer broker.Close()
			broker.Write(first)
			io.Copy(conn, broker)
		}
	})
}

// closedPort returns an address that refuses connections. It is the client's end of an open
// connection, so no listener is given the port during the test.
func closedPort(t *testing.T) (address string) {
	conn, err := net.Dial("tcp", serve(t, func(net.Conn, []byte) {}))
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	return conn.LocalAddr().String()
}

// identity is a self-signed certificate for 127.0.0.1. file holds it and its key.
type identity struct {
	pair tls.Certificate
	file string
}

func newIdentity(t *testing.T, name string, validFor time.Duration) identity {
	t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	must(t, err)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name, Organization: []string{"Example Ltd"}}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Now().Add(-24 * time.Hour), NotAfter: time.Now().Add(validFor), IsCA: true, BasicConstraintsValid: true,
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	must(t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	must(t, err)
	text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	id := identity{file: filepath.Join(t.TempDir(), "identity.pem")}
	must(t, os.WriteFile(id.file, text, 0o600))
	id.pair, err = tls.X509KeyPair(text, text)
	must(t, err)
	return id
}

// examine returns the report and its text, which must hold no password.
func examine(t *testing.T, c Config) (Report, string) {
	t.Helper()
	report, err := Run(t.Context(), c)
	must(t, err)
	var text strings.Builder
	must(t, report.Table(&text))
	if strings.Contains(text.String(), password) || strings.Contains(text.String(), wrongPassword) {
		t.Errorf("a password is printed:\n%s", &text)
	}
	return report, text.String()
}
