package doctor

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/test/helpers/tier"
)

// faultCase is a configuration with exactly one fault.
type faultCase struct {
	config Config
	cause  diagnosis.Cause
	text   string
}

func checkFault(t *testing.T, c faultCase) {
	report, text := examine(t, c.config)
	failed := report.With(diagnosis.Failed)
	if report.Exit != 1 || len(failed) != 1 || failed[0].Cause != c.cause || failed[0].Fix == "" || !strings.Contains(text, c.text) {
		t.Errorf("want only %s, with %q; got %+v\n%s", c.cause, c.text, failed, text)
	}
	if report.Summary != nil || !strings.Contains(text, "skipped  forecasts") {
		t.Errorf("later steps are not skipped:\n%s", text)
	}
}

func TestAddressFaults(t *testing.T) {
	noDNS, filtered := configFor("kafka.invalid:9092"), configFor(closedPort(t))
	noDNS.LookupHost = func(context.Context, string) ([]string, error) { return nil, &net.DNSError{IsTimeout: true} }
	filtered.Cluster.Dial = func(context.Context, string, string) (net.Conn, error) { return nil, os.ErrDeadlineExceeded }
	silent := configFor(closedPort(t))
	silent.Cluster.BrokerDeadline = 100 * time.Millisecond
	silent.Cluster.Dial = func(context.Context, string, string) (net.Conn, error) {
		conn, _ := net.Pipe()
		return conn, nil
	}
	web := configFor(serve(t, func(conn net.Conn, _ []byte) { io.WriteString(conn, "HTTP/1.1 400 Bad Request\r\n\r\n") }))
	webByTLS := web
	webByTLS.Cluster.TLS = &collector.TLSFiles{}

	cluster, controller := newCluster(t)
	respond(cluster, kmsg.ApiVersions, func(r *kmsg.ApiVersionsResponse) {
		r.ApiKeys = []kmsg.ApiVersionsResponseApiKey{{ApiKey: kmsg.Vote.Int16()}}
	})
	cluster, container := newCluster(t)
	respond(cluster, kmsg.Metadata, func(r *kmsg.MetadataResponse) {
		r.Brokers = []kmsg.MetadataResponseBroker{{NodeID: 7, Host: "kafka.invalid", Port: 29092}}
	})
	one, _ := newCluster(t, kfake.ClusterID("one"))
	two, _ := newCluster(t, kfake.ClusterID("two"))

	runAll(t, map[string]faultCase{
		"wrong host":          {configFor("kafka.invalid:9092"), diagnosis.UnknownHost, "kafka.invalid:9092: the host name does not resolve"},
		"DNS is down":         {noDNS, diagnosis.DNSFailed, "DNS servers"},
		"wrong port":          {configFor(closedPort(t)), diagnosis.Refused, "Check the port"},
		"firewall":            {filtered, diagnosis.Unreachable, "firewalls"},
		"silent port":         {silent, diagnosis.NoResponse, "timeout"},
		"proxy to nowhere":    {configFor(serve(t, func(net.Conn, []byte) {})), diagnosis.NoResponse, "proxy"},
		"web server":          {web, diagnosis.NotKafka, "not Kafka"},
		"web server, by TLS":  {webByTLS, diagnosis.NotKafka, "not Kafka"},
		"controller":          {controller, diagnosis.ControllerListener, "KRaft"},
		"advertised listener": {container, diagnosis.AdvertisedListener, "broker 7 advertises kafka.invalid:29092"},
		"two clusters":        {configFor(one.ListenAddrs()[0], two.ListenAddrs()[0]), diagnosis.SeveralClusters, "is in two"},
	}, checkFault)
}

func TestTLSFaults(t *testing.T) {
	server, other, expired := newIdentity(t, "broker", time.Hour), newIdentity(t, "other", time.Hour), newIdentity(t, "old", -time.Hour)
	trusting := &collector.TLSFiles{CA: server.file}
	presenting := func(id identity) *collector.TLSFiles {
		return &collector.TLSFiles{CA: server.file, Cert: id.file, Key: id.file}
	}
	clients := x509.NewCertPool()
	clients.AddCert(expired.pair.Leaf)
	toPlaintext := configFor(plaintextBroker(t))
	toPlaintext.Cluster.TLS = trusting

	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		const oneWay, mutual = tls.NoClientCert, tls.RequireAndVerifyClientCert
		to := func(id identity, auth tls.ClientAuthType, files *collector.TLSFiles) Config {
			_, c := newCluster(t, kfake.TLS(&tls.Config{Certificates: []tls.Certificate{id.pair}, ClientAuth: auth, ClientCAs: clients, MaxVersion: version}))
			c.Cluster.TLS = files
			return c
		}
		t.Run(tls.VersionName(version), func(t *testing.T) {
			runAll(t, map[string]faultCase{
				"plaintext to TLS":           {to(server, oneWay, nil), diagnosis.TLSRequired, "--kafka.tls.enabled"},
				"TLS to plaintext":           {toPlaintext, diagnosis.TLSNotOffered, "plaintext listener"},
				"wrong CA":                   {to(other, mutual, trusting), diagnosis.UnknownCA, "CN=other"},
				"wrong host name":            {to(server, oneWay, &collector.TLSFiles{CA: server.file, ServerName: "kafka.invalid"}), diagnosis.WrongHostName, "kafka.invalid"},
				"expired":                    {to(expired, oneWay, &collector.TLSFiles{CA: expired.file}), diagnosis.CertificateDates, "expired at"},
				"no client certificate":      {to(server, mutual, trusting), diagnosis.ClientCertRequired, "--kafka.tls.cert-file"},
				"foreign client certificate": {to(server, mutual, presenting(other)), diagnosis.ClientCertRejected, "signed by CN=other"},
				"expired client certificate": {to(server, mutual, presenting(expired)), diagnosis.ClientCertRejected, "expired at"},
			}, checkFault)
		})
	}
}

func TestLoginFaults(t *testing.T) {
	with := func(c Config, mechanism sasl.Mechanism) Config {
		c.Cluster.SASL = mechanism
		return c
	}
	wrong := scram.Auth{User: "monitor", Pass: wrongPassword}.AsSha512Mechanism()
	noSecret := plain.Plain(func(context.Context) (plain.Auth, error) { return plain.Auth{}, errors.New("the file is empty") })
	_, closing := newCluster(t, kfake.EnableSASL(), kfake.Superuser("SCRAM-SHA-512", "monitor", password))
	// kfake lacks these two of Kafka's error codes.
	cluster, rejecting := newCluster(t, kfake.EnableSASL())
	respond(cluster, kmsg.SASLAuthenticate, func(r *kmsg.SASLAuthenticateResponse) { r.ErrorCode = kerr.SaslAuthenticationFailed.Code })
	cluster, open := newCluster(t)
	respond(cluster, kmsg.SASLHandshake, func(r *kmsg.SASLHandshakeResponse) { r.ErrorCode = kerr.IllegalSaslState.Code })

	const offered = "offers PLAIN, SCRAM-SHA-256, SCRAM-SHA-512"
	runAll(t, map[string]faultCase{
		"wrong password":                {with(rejecting, wrong), diagnosis.WrongCredentials, "rejected the credentials"},
		"wrong password, no error code": {with(closing, wrong), diagnosis.WrongCredentials, "the password"},
		"wrong mechanism":               {with(closing, oauth.Auth{Token: password}.AsMechanism()), diagnosis.WrongMechanism, offered},
		"SASL not configured":           {closing, diagnosis.SASLRequired, offered},
		"listener without SASL":         {with(open, wrong), diagnosis.SASLNotOffered, "remove the SASL settings"},
		"secret unavailable":            {with(closing, noSecret), diagnosis.NoCredentials, "the file is empty"},
	}, checkFault)
}

func TestOneWorkingBootstrapAddressIsEnough(t *testing.T) {
	tier.Run(t)
	t.Parallel()
	id := newIdentity(t, "monitor", time.Hour)
	_, c := newCluster(t, kfake.TLS(&tls.Config{Certificates: []tls.Certificate{id.pair}, ClientAuth: tls.RequireAnyClientCert}))
	c.Cluster.TLS = &collector.TLSFiles{CA: id.file, Cert: id.file, Key: id.file}
	c.Cluster.Brokers = append([]string{"kafka.invalid:9092"}, c.Cluster.Brokers...)
	report, text := examine(t, c)
	for _, want := range []string{"warning  resolve    kafka.invalid", "client certificate CN=monitor,O=Example Ltd", "none is missing", "No consumer group is visible", "Ready"} {
		if report.Exit != 0 || !strings.Contains(text, want) {
			t.Errorf("want exit code 0 and %q:\n%s", want, text)
		}
	}
}

func TestInterruptionIsAnError(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	c := configFor(serve(t, func(conn net.Conn, _ []byte) {
		cancel()
		io.Copy(io.Discard, conn)
	}))
	if _, err := Run(ctx, c); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
