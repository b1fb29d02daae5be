package clientconfig

import (
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/connection/certstore"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/kfaketest"
	"kafka-retention-exporter/test/helpers/tier"
)

const stores = "../../connection/certstore/testdata/"

func noEnv(string) (string, bool) { return "", false }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, text string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func apply(t *testing.T, f Flags, env login.Lookup) collector.Config {
	t.Helper()
	c := collector.Default()
	_, err := f.Apply(&c, env)
	must(t, err)
	return c
}

// wantLogin checks the first SASL message, with its separators shown as spaces.
func wantLogin(t *testing.T, c collector.Config, want string) {
	t.Helper()
	_, sent, err := c.SASL.Authenticate(t.Context(), "b:1")
	if got := strings.TrimSpace(strings.NewReplacer("\x00", " ", "\x01", " ").Replace(string(sent))); err != nil || got != want {
		t.Errorf("sent %q, %v; want %q", got, err, want)
	}
}

func plainLogin(user, password string) string {
	return fmt.Sprintf("bootstrap.servers=file:1\nsecurity.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n"+
		"sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \\\n  username=%q \\\n  password=%q;\n", user, password)
}

func TestPrecedence(t *testing.T) {
	env := func(name string) (string, bool) { return "variable", name == login.PasswordVariable }
	f := Flags{CommandConfig: write(t, plainLogin("u", "p"))}
	if c := apply(t, f, noEnv); c.Brokers[0] != "file:1" || c.TLS == nil {
		t.Errorf("from the file: brokers %v, TLS %v", c.Brokers, c.TLS)
	}
	wantLogin(t, apply(t, f, env), "u variable")

	f.Brokers, f.TLSEnabled, f.SASL = []string{"flag:1"}, model.Known(false), login.Settings{Username: "other", PasswordFile: write(t, "flag")}
	c := apply(t, f, env)
	if wantLogin(t, c, "other flag"); c.Brokers[0] != "flag:1" || c.TLS != nil {
		t.Errorf("from flags: brokers %v, TLS %v", c.Brokers, c.TLS)
	}
}

func TestWarnings(t *testing.T) {
	properties := write(t, plainLogin("u", "p"))
	for want, f := range map[string]Flags{
		"sets no brokers": {CommandConfig: write(t, "")},
		"TLS is off":      {CommandConfig: properties, TLSEnabled: model.Known(false)},
		"outer spaces":    {CommandConfig: properties, SASL: login.Settings{PasswordFile: write(t, "p \n")}},
	} {
		if r, err := f.Apply(new(collector.Config), noEnv); err != nil || len(r.Warnings) != 1 || !strings.Contains(r.Warnings[0], want) {
			t.Errorf("have %q, %v; want %s", r.Warnings, err, want)
		}
	}
}

func TestOAuthExtensions(t *testing.T) {
	f := Flags{SASL: login.Settings{Mechanism: "oauthbearer", TokenFile: write(t, "jwt"), Extensions: "logicalCluster=lkc-1, identityPoolId=a,b"}}
	wantLogin(t, apply(t, f, noEnv), "n,, auth=Bearer jwt identityPoolId=a,b logicalCluster=lkc-1")
	for _, f.SASL.Extensions = range []string{"lkc-1", "auth=x", "pool_id=1", "a="} {
		if _, err := f.Apply(new(collector.Config), noEnv); err == nil || !strings.HasPrefix(err.Error(), "kafka.sasl.extensions: want") {
			t.Errorf("%s: %v", f.SASL.Extensions, err)
		}
	}
}

func TestEncodings(t *testing.T) {
	for name, encode := range map[string]func(string) string{
		"BOM":    func(s string) string { return "\ufeff" + s },
		"CRLF":   strings.NewReplacer("\n", "\r\n").Replace,
		"UTF-16": func(s string) string { return "\xff\xfe" + strings.Join(strings.Split(s, ""), "\x00") + "\x00" },
	} {
		t.Run(name, func(t *testing.T) {
			f := Flags{CommandConfig: write(t, encode(plainLogin("u", "p")))}
			wantLogin(t, apply(t, f, noEnv), "u p")
			ca, err := os.ReadFile(stores + "ca.pem")
			must(t, err)
			f.SASL.PasswordFile, f.TLS.CA = write(t, encode("two words\n")), write(t, encode(string(ca)))
			c := apply(t, f, noEnv)
			wantLogin(t, c, "u two words")
			must(t, c.Validate())
		})
	}
	latin1 := strings.Replace(plainLogin("u", "é"), "é", "\xe9", 1)
	wantLogin(t, apply(t, Flags{CommandConfig: write(t, latin1)}, noEnv), "u é")
}

func TestPasswordFileWithClientSettings(t *testing.T) {
	for _, text := range []string{plainLogin("u", "hush"), `ScramLoginModule required username="u" password="hush";`, "sasl.password=hush"} {
		f := Flags{SASL: login.Settings{Mechanism: "PLAIN", Username: "u", PasswordFile: write(t, text)}}
		if _, err := f.Apply(new(collector.Config), noEnv); err == nil || !strings.Contains(err.Error(), "--command-config") || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestUserAndPasswordRotateTogether(t *testing.T) {
	path := write(t, plainLogin("u1", "p1"))
	c := apply(t, Flags{CommandConfig: path}, noEnv)
	next := strings.TrimSpace(plainLogin("u2", "p2"))
	for written := range len(next) {
		must(t, os.WriteFile(path, []byte(next[:written]), 0o600))
		wantLogin(t, c, "u1 p1")
	}
	must(t, os.WriteFile(path, []byte(next), 0o600))
	wantLogin(t, c, "u2 p2")
}

func TestPropertiesFromAPipe(t *testing.T) {
	r, w, err := os.Pipe()
	must(t, err)
	defer r.Close()
	fmt.Fprint(w, plainLogin("u", "p"))
	w.Close()
	wantLogin(t, apply(t, Flags{CommandConfig: fmt.Sprint("/dev/fd/", r.Fd())}, noEnv), "u p")
}

// tlsBroker starts a broker that requires a client certificate. Its own has the common name
// kafka.test and no alternative names. It returns the properties for all but the truststore.
func tlsBroker(t *testing.T) string {
	t.Helper()
	pair, err := tls.LoadX509KeyPair(stores+"cert.pem", stores+"key.pem")
	must(t, err)
	ca, err := certstore.Read(stores+"ca.pem", "")
	must(t, err)
	pool, err := ca.Pool()
	must(t, err)
	cluster := kfaketest.Start(t, kfake.TLS(&tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: pool}))
	return "bootstrap.servers=" + cluster.ListenAddrs()[0] + "\nsecurity.protocol=SSL\nssl.keystore.location=" + stores + "keytool.p12\nssl.keystore.password=store-secret\n"
}

// poller returns a function that polls and reports whether the cluster was reached.
func poller(t *testing.T, f Flags) func() bool {
	t.Helper()
	config := apply(t, f, noEnv)
	config.BrokerDeadline = time.Minute // A handshake on a busy machine can outlast the default.
	c, err := collector.New(config)
	must(t, err)
	t.Cleanup(c.Close)
	return func() bool {
		return c.Poll(t.Context(), func() model.Instant { return model.Instant(time.Now().UnixMilli()) }).Reached
	}
}

const (
	trusted   = "ssl.truststore.location=" + stores + "trust.p12\nssl.truststore.password=store-secret\n"
	untrusted = "ssl.truststore.location=" + stores + "other-ca.pem\n"
	anyHost   = "ssl.endpoint.identification.algorithm=\n"
)

func TestBrokerVerification(t *testing.T) {
	tier.Run(t)
	broker := tlsBroker(t)
	for name, c := range map[string]struct {
		properties, serverName string
		connects               bool
	}{
		"wrong host":            {trusted, "", false},
		"any host":              {trusted + anyHost, "", true},
		"any host, wrong CA":    {untrusted + anyHost, "", false},
		"any host, system CAs":  {anyHost, "", false},
		"common name":           {trusted, "kafka.test", true},
		"common name, wrong CA": {untrusted, "kafka.test", false},
		"flag names a host":     {trusted + anyHost, "other.test", false},
		"shared cipher suite":   {trusted + anyHost + "ssl.cipher.suites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "", true},
		"other cipher suite":    {trusted + anyHost + "ssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "", false},
	} {
		f := Flags{CommandConfig: write(t, broker+c.properties), TLS: collector.TLSFiles{ServerName: c.serverName}}
		config := apply(t, f, noEnv)
		doctor, err := collector.NewProber(config)
		must(t, err)
		if found := doctor.Examine(t.Context(), config.Brokers[0]); (found.ClientSubject != "") != c.connects {
			t.Errorf("%s: doctor finds %+v", name, found)
		}
		if got := poller(t, f)(); got != c.connects {
			t.Errorf("%s: connects = %t", name, got)
		}
	}
}

func TestStoreAndPasswordRotate(t *testing.T) {
	broker := tlsBroker(t) + anyHost
	path := write(t, broker+untrusted)
	connects := poller(t, Flags{CommandConfig: path})
	if connects() {
		t.Fatal("connected with the wrong CA")
	}
	must(t, os.WriteFile(path, []byte(broker+trusted), 0o600))
	if !connects() {
		t.Error("the new truststore is not used")
	}
	connects = poller(t, Flags{CommandConfig: path})
	must(t, os.WriteFile(path, []byte(broker), 0o600))
	if !connects() {
		t.Error("a half-written file replaced the truststore")
	}
}
