package security

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

// servers are a broker, a KDC and token endpoints, with the files that their clients need.
type servers struct {
	values    map[string]string // by placeholder
	ca        authority
	kdc       *kdc
	witness   string   // the file of testdata/Witness.java
	tokenURLs []string // Java uses only those that a system property allows
}

// plainUsers are the broker's PLAIN accounts as JAAS options, escaped for its properties file.
const plainUsers = `user_alice="alice-secret" user_bob="bob-secret" user_symbols="a=b:c#d!e;f g//h/*i*/" user_quotes="a\\"b'c" ` +
	`user_backslash="a\\\\tb" user_tab="a\\tb" user_spaces=" a b " user_umlaut="p\u00e4ss" user_bytes="p\u00c3\u00a4ss" ` +
	`user_emoji="a\ud83d\udd11b" user_dollar="a${b}c$d" user_digits="007" user_word="a-b_c$d.e"`

// scramPasswords are the broker's accounts for both SCRAM mechanisms.
var scramPasswords = map[string]string{"carol": "carol-secret", "a=b,c": "carol-secret", "heidi": "p\u00e4ss\u00a0\u2168"}

// startServers takes the directory of the compiled Witness.
func startServers(t *testing.T, classes string) *servers {
	s := &servers{ca: newAuthority(t, "ca"), kdc: newKDC(t), witness: filepath.Join(t.TempDir(), "witness")}
	s.values = map[string]string{
		"dir":      s.ca.folder,
		"security": "org.apache.kafka.common.security",
		"provider": "org.apache.kafka.common.config.provider",
		"keytab":   s.kdc.principal(t, "dave"),
	}
	s.writeStores(t)
	s.writeSecrets(t)
	s.startTokenEndpoints(t)
	c := kafkatest.Start(t, kafkatest.Options{
		Properties: s.brokerProperties(t),
		JVM:        []string{"-Dwitness=" + s.witness, "-Djava.security.krb5.conf=" + s.kdc.config},
		Classes:    []string{classes},
	})
	c.Must(c.CreateTopic(c.Context(time.Minute), kafkatest.Topic{Name: "t"})) // listing it calls the authorizer
	addScramUsers(t, c)
	s.addDelegationToken(t)
	return s
}

var placeholder = regexp.MustCompile(`<[a-z.-]+>`)

func (s *servers) expand(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(name string) string {
		value, ok := s.values[strings.Trim(name, "<>")]
		if !ok {
			panic("unknown placeholder " + name)
		}
		return value
	})
}

// environment is that of all clients.
func (s *servers) environment() []string {
	return []string{"PATH=" + os.Getenv("PATH"), "LOGIN_USER=bob", "LOGIN_PASSWORD=bob-secret"}
}

// principals returns the distinct principals that the broker saw, by client ID.
func (s *servers) principals(t *testing.T) map[string][]string {
	text, err := os.ReadFile(s.witness)
	harness.Must(t, err)
	seen := map[string][]string{}
	for line := range strings.SplitSeq(string(text), "\n") {
		clientID, principal, _ := strings.Cut(line, "\t")
		if !slices.Contains(seen[clientID], principal) {
			seen[clientID] = append(seen[clientID], principal)
		}
	}
	return seen
}

// certificate issues a server's certificate without the IP address, and then applies edit.
func (s *servers) certificate(t *testing.T, file, commonName string, edit func(*x509.Certificate)) credentials {
	template := certificateFor(commonName)
	template.IPAddresses = nil
	edit(template)
	return s.ca.issue(t, file, template)
}

func dnsNames(names ...string) func(*x509.Certificate) {
	return func(c *x509.Certificate) { c.DNSNames = names }
}

// brokerProperties defines the listeners, and a placeholder for the address of each.
func (s *servers) brokerProperties(t *testing.T) map[string]string {
	p := map[string]string{
		"authorizer.class.name":          "Witness",
		"allow.everyone.if.no.acl.found": "true",
		"super.users":                    "User:ANONYMOUS",
		"num.network.threads":            "1",
		"delegation.token.secret.key":    "delegation-secret",
		"sasl.enabled.mechanisms":        "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER,GSSAPI",
		"sasl.kerberos.service.name":     "kafka",
		"ssl.client.auth":                "requested",
		"ssl.keystore.type":              "PEM",
		"ssl.truststore.type":            "PEM",
		"ssl.truststore.location":        s.ca.file,
	}
	good := s.ca.sign(t, "broker")
	expired := certificateFor("broker")
	expired.NotAfter = time.Now().Add(-time.Minute)
	kerberos := fmt.Sprintf(`com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="%s" principal="kafka/localhost";`,
		s.kdc.principal(t, "kafka/localhost"))
	var bound, advertised, protocols []string
	for _, l := range []struct {
		name, protocol, host string
		cert                 credentials
	}{
		{"sasl", "SASL_PLAINTEXT", "localhost", good},
		{"sasl-tls", "SASL_SSL", "127.0.0.1", good},
		{"tls", "SSL", "127.0.0.1", good},
		{"expired", "SSL", "127.0.0.1", s.ca.issue(t, "expired", expired)},
		{"dns-name", "SSL", "localhost", s.certificate(t, "dns-name", "broker", dnsNames("LocalHost"))},
		{"other-name", "SSL", "localhost", s.certificate(t, "other-name", "localhost", dnsNames("other.example"))},
		{"common-name", "SSL", "localhost", s.certificate(t, "common-name", "localhost", dnsNames())},
		{"common-name-ip", "SSL", "127.0.0.1", s.certificate(t, "common-name-ip", "127.0.0.1", dnsNames())},
		{"client-usage", "SSL", "localhost", s.certificate(t, "client-usage", "broker", func(c *x509.Certificate) {
			c.DNSNames, c.ExtKeyUsage = []string{"localhost"}, []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
		})},
	} {
		port, name, prefix := kafkatest.FreePort(t), strings.ToUpper(l.name), "listener.name."+l.name+"."
		s.values[l.name] = fmt.Sprintf("%s:%d", l.host, port)
		bound = append(bound, fmt.Sprintf("%s://127.0.0.1:%d", name, port))
		advertised, protocols = append(advertised, name+"://"+s.values[l.name]), append(protocols, name+":"+l.protocol)
		p[prefix+"ssl.keystore.location"] = l.cert.bundle
		if strings.HasPrefix(l.protocol, "SASL") {
			p[prefix+"plain.sasl.jaas.config"] = s.expand("<security>.plain.PlainLoginModule required ") + plainUsers + ";"
			p[prefix+"scram-sha-256.sasl.jaas.config"] = s.expand("<security>.scram.ScramLoginModule required;")
			p[prefix+"scram-sha-512.sasl.jaas.config"] = s.expand("<security>.scram.ScramLoginModule required;")
			p[prefix+"oauthbearer.sasl.jaas.config"] = s.expand("<security>.oauthbearer.OAuthBearerLoginModule required;")
			p[prefix+"oauthbearer.sasl.server.callback.handler.class"] = "Witness$Tokens"
			p[prefix+"gssapi.sasl.jaas.config"] = kerberos
		}
	}
	p["listeners+"], p["advertised.listeners+"] = strings.Join(bound, ","), strings.Join(advertised, ",")
	p["listener.security.protocol.map+"] = strings.Join(protocols, ",")
	return p
}

func addScramUsers(t *testing.T, c *kafkatest.Cluster) {
	for i, mechanism := range []kadm.ScramMechanism{kadm.ScramSha256, kadm.ScramSha512} {
		for user, password := range scramPasswords {
			altered, err := c.Admin().AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{{User: user, Mechanism: mechanism, Iterations: 4096, Password: password}})
			c.Must(err)
			c.Must(altered.Error())
			harness.Await(t, "the broker has the user "+user, func() bool {
				described, err := c.Admin().DescribeUserSCRAMs(t.Context(), user)
				return err == nil && len(described[user].CredInfos) > i
			})
		}
	}
}

// addDelegationToken creates a token whose owner is alice.
func (s *servers) addDelegationToken(t *testing.T) {
	client, err := kgo.NewClient(kgo.SeedBrokers(s.values["sasl"]), kgo.SASL(plain.Auth{User: "alice", Pass: "alice-secret"}.AsMechanism()))
	harness.Must(t, err)
	defer client.Close()
	admin := kadm.NewClient(client)
	token, err := admin.CreateDelegationToken(t.Context(), kadm.CreateDelegationToken{MaxLifetime: time.Hour})
	harness.Must(t, err)
	s.values["token-id"], s.values["token-hmac"] = token.TokenID, base64.StdEncoding.EncodeToString(token.HMAC)
	harness.Await(t, "the broker has the delegation token", func() bool {
		tokens, err := admin.DescribeDelegationTokens(t.Context())
		return err == nil && len(tokens) > 0
	})
}

// startTokenEndpoints starts one without TLS, one with it, and one with another host's certificate.
func (s *servers) startTokenEndpoints(t *testing.T) {
	for name, cert := range map[string]credentials{
		"http":             {},
		"https":            s.ca.sign(t, "endpoint"),
		"https-other-name": s.certificate(t, "other-endpoint", "endpoint", dnsNames("other.example")),
	} {
		server := httptest.NewUnstartedServer(http.HandlerFunc(issueToken))
		server.Config.ErrorLog = log.New(io.Discard, "", 0) // some handshakes must fail
		if name == "http" {
			server.Start()
		} else {
			pair, err := tls.LoadX509KeyPair(cert.cert, cert.key)
			harness.Must(t, err)
			server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
			server.StartTLS()
		}
		t.Cleanup(server.Close)
		s.values[name] = server.URL
		s.tokenURLs = append(s.tokenURLs, server.URL+"/token", server.URL+"/no-expiry", server.URL+"/fraction", server.URL+"/token?tenant=a")
	}
	s.values["http-host"] = strings.TrimPrefix(s.values["http"], "http://")
	s.tokenURLs = append(s.tokenURLs, s.expand("file:<dir>/jwt"), s.expand("file://<dir>/jwt"))
}

// issueToken grants every request. The token's subject is what the request held: the Basic credentials,
// not URL-decoded, and the parameters. So the broker's principal shows what the endpoint received.
func issueToken(w http.ResponseWriter, req *http.Request) {
	user, secret, _ := req.BasicAuth()
	subject := user + ":" + secret
	if grant := req.FormValue("grant_type"); grant != "client_credentials" {
		subject += " grant=" + grant
	}
	// A client_id that repeats the header adds nothing.
	if id := req.FormValue("client_id"); id != "" && user == "" {
		subject += " client_id=" + id
	}
	for _, name := range []string{"client_secret", "client_assertion", "username", "refresh_token", "scope", "audience", "tenant"} {
		if value := req.FormValue(name); value != "" {
			subject += " " + name + "=" + value
		}
	}
	expiry := map[string]string{"/token": `,"expires_in":3600`, "/fraction": `,"expires_in":3598.73`}[req.URL.Path]
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, `{"access_token":%q,"token_type":"Bearer"%s}`, signedJWT(subject), expiry)
}

// signedJWT returns a token that looks signed, as the real clients require. Witness ignores the signature.
func signedJWT(subject string) string {
	_, claims, _ := strings.Cut(unsignedJWT(subject, time.Now().Add(time.Hour)), ".")
	return base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"RS256"}`)) + "." + claims + "c2lnbmF0dXJl"
}
