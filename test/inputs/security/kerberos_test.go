package security

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"

	sasllogin "kafka-retention-exporter/collector/login"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/krb5test"
	"kafka-retention-exporter/test/helpers/process"
)

// kdc is a private Kerberos realm: krb5kdc on a free port with a temporary database.
type kdc struct {
	dir     string
	address string
	config  string // krb5.conf
	env     []string
}

const realm = krb5test.Realm

func newKDC(t *testing.T) *kdc {
	t.Helper()
	k := &kdc{dir: t.TempDir()}
	k.config = filepath.Join(k.dir, "krb5.conf")
	port := kafkatest.FreePort(t)
	k.write(t, "krb5.conf", fmt.Sprintf("[libdefaults]\n default_realm = %s\n dns_lookup_kdc = false\n dns_canonicalize_hostname = false\n rdns = false\n udp_preference_limit = 1\n"+
		"[realms]\n %s = {\n  kdc = 127.0.0.1:%d\n }\n", realm, realm, port))
	k.write(t, "kdc.conf", fmt.Sprintf("[kdcdefaults]\n kdc_listen = 127.0.0.1:%d\n kdc_tcp_listen = 127.0.0.1:%d\n"+
		"[realms]\n %s = {\n  database_name = %s/principal\n  key_stash_file = %s/stash\n  supported_enctypes = aes256-sha1:normal aes256-sha2:normal aes128-sha2:normal\n }\n", port, port, realm, k.dir, k.dir))
	k.env = append(os.Environ(), "KRB5_CONFIG="+k.config, "KRB5_KDC_PROFILE="+filepath.Join(k.dir, "kdc.conf"))
	k.run(t, "kdb5_util", "create", "-s", "-P", "master-secret", "-r", realm)
	server, err := process.Start(k.command("krb5kdc", "-n"), filepath.Join(k.dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Stop(5 * time.Second) })
	k.address = net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	k.await(t, k.address)
	return k
}

func (k *kdc) write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(k.dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// command falls back to /usr/sbin, where Debian installs the Kerberos tools.
func (k *kdc) command(name string, args ...string) *exec.Cmd {
	path, err := exec.LookPath(name)
	if err != nil {
		path = filepath.Join("/usr/sbin", name)
	}
	cmd := exec.Command(path, args...)
	cmd.Env = k.env
	return cmd
}

func (k *kdc) run(t *testing.T, name string, args ...string) {
	t.Helper()
	if out, err := k.command(name, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s %s: %v (Debian: krb5-kdc, krb5-admin-server)\n%s", name, strings.Join(args, " "), err, out)
	}
}

func (k *kdc) await(t *testing.T, address string) {
	t.Helper()
	for end := time.Now().Add(20 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		conn, err := (&net.Dialer{}).DialContext(context.Background(), "tcp", address)
		if err == nil {
			_ = conn.Close()
			return
		}
		if time.Now().After(end) {
			t.Fatalf("connect to the KDC: %v", err)
		}
	}
}

// principal creates a principal with a random key and returns its keytab.
func (k *kdc) principal(t *testing.T, name string) (keytab string) {
	t.Helper()
	keytab = filepath.Join(k.dir, strings.ReplaceAll(name, "/", "-")+".keytab")
	k.run(t, "kadmin.local", "-r", realm, "-q", "addprinc -randkey "+name)
	k.run(t, "kadmin.local", "-r", realm, "-q", "ktadd -norandkey -k "+keytab+" "+name)
	return keytab
}

// withPassword creates a principal with a password.
func (k *kdc) withPassword(t *testing.T, name, password string) {
	t.Helper()
	k.run(t, "kadmin.local", "-r", realm, "-q", "addprinc -pw "+password+" "+name)
}

// withKeys creates a principal that needs preauthentication, with userPassword and keys of the given
// types. Its keytab holds those of them that inKeytab names.
func (k *kdc) withKeys(t *testing.T, name string, enctypes []string, inKeytab ...int32) (path string) {
	t.Helper()
	k.run(t, "kadmin.local", "-r", realm, "-q", "addprinc +requires_preauth -e "+strings.Join(enctypes, ":normal,")+":normal -pw "+userPassword+" "+name)
	keys := keytab.New()
	for _, enctype := range inKeytab {
		if err := keys.AddEntry(name, realm, userPassword, time.Now(), 1, enctype); err != nil {
			t.Fatal(err)
		}
	}
	data, err := keys.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	file := strings.ReplaceAll(name, "/", "-") + ".keytab"
	k.write(t, file, string(data))
	return filepath.Join(k.dir, file)
}

// kerberosLogin logs in with userPassword if keytabFile is empty.
func kerberosLogin(t *testing.T, user, config, keytabFile string) sasl.Mechanism {
	t.Helper()
	mechanism, err := sasllogin.New(sasllogin.Settings{
		Mechanism: "GSSAPI", Username: user, Password: userPassword,
		Kerberos: sasllogin.Kerberos{ConfigFile: config, KeytabFile: keytabFile, Service: "kafka"},
	}, func(string) (string, bool) { return "", false })
	if err != nil {
		t.Fatal(err)
	}
	return mechanism
}

var aesTypes = []string{"aes256-sha2", "aes128-sha2", "aes256-sha1", "aes128-sha1"}

func TestKrb5FilesOfDistributionsLogIn(t *testing.T) {
	kafkatest.Require(t)
	k := newKDC(t)
	keytabs := map[string]string{
		"password":            "",
		"keytab":              k.withKeys(t, "keytab", aesTypes, 20, 19, 18, 17),
		"keytab-with-one-key": k.withKeys(t, "keytab-with-one-key", aesTypes, 17),
	}
	k.withKeys(t, "password", aesTypes)
	// FreeIPA gives a service keys of all these types, so that the crypto policy decides on the session key.
	const service = "kafka/127.0.0.1"
	broker := listener{"tickets", freeAddress(t), map[string]string{
		"sasl.enabled.mechanisms": "GSSAPI",
		"gssapi.sasl.jaas.config": fmt.Sprintf(`com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true isInitiator=false keyTab="%s" principal="%s@%s";`,
			k.withKeys(t, service, aesTypes, 20, 19, 18, 17), service, realm),
	}}
	c := kafkatest.Start(t, kafkatest.Options{Properties: broker.and().properties(), JVM: []string{"-Djava.security.krb5.conf=" + k.config}})
	for distribution, config := range krb5test.Write(t, k.address) {
		for user, keytabFile := range keytabs {
			t.Run(distribution+"/"+user, func(t *testing.T) {
				client, err := kgo.NewClient(kgo.SeedBrokers(broker.address), kgo.SASL(kerberosLogin(t, user, config, keytabFile)))
				if err != nil {
					t.Fatal(err)
				}
				defer client.Close()
				if err := client.Ping(c.Context(time.Minute)); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

// The test reads the ticket as a broker would, so it connects only to the KDC.
func TestKrb5SettingsDecideTheTicket(t *testing.T) {
	kafkatest.Require(t)
	k := newKDC(t)
	k.withKeys(t, "user", aesTypes)
	k.withKeys(t, "old", []string{"aes128-sha1"})
	brokerKeys, err := keytab.Load(k.withKeys(t, "kafka/broker.retention.test", aesTypes, 20, 19, 18, 17))
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		settings, user, host string
		enctype              int32 // of the session key
		refusal              string
	}{
		"defaults":              {enctype: 18},
		"removed types":         {settings: "permitted_enctypes = DEFAULT -aes256-cts -aes128-cts", enctype: 20},
		"first value":           {settings: "permitted_enctypes = aes128-sha2\npermitted_enctypes = aes", enctype: 19},
		"forbidden key":         {settings: "permitted_enctypes = aes256-cts", user: "old", refusal: "permitted_enctypes"},
		"upper case":            {host: "Broker.Retention.Test", enctype: 18},
		"short name":            {settings: "qualify_shortname = retention.test", host: "broker", enctype: 18},
		"unknown broker":        {host: "broker", refusal: "KDC_ERR_S_PRINCIPAL_UNKNOWN"},
		"realm without a trust": {settings: "[domain_realm]\nretention.test = OTHER.TEST", refusal: "krbtgt/OTHER.TEST"},
	} {
		t.Run(name, func(t *testing.T) {
			k.write(t, "case.conf", "include "+k.config+"\n[libdefaults]\n"+c.settings)
			user := cmp.Or(c.user, "user")
			_, message, err := kerberosLogin(t, user, filepath.Join(k.dir, "case.conf"), "").Authenticate(t.Context(), cmp.Or(c.host, "broker.retention.test")+":9092")
			if c.refusal != "" {
				if err == nil || !strings.Contains(err.Error(), c.refusal) {
					t.Errorf("have %v, want %s", err, c.refusal)
				}
				return
			}
			var request messages.APReq
			_, body, _ := bytes.Cut(message, []byte{1, 2, 2, 1, 0}) // the end of Kerberos' OID, and the token ID (RFC 4121 4.1)
			if err := cmp.Or(err, request.Unmarshal(body)); err != nil {
				t.Fatal(err)
			}
			ticket := &request.Ticket
			if err := ticket.DecryptEncPart(brokerKeys, nil); err != nil {
				t.Fatal(err)
			}
			if have := ticket.DecryptedEncPart; have.CName.PrincipalNameString() != user || have.CRealm != realm || have.Key.KeyType != c.enctype {
				t.Errorf("have %v@%s with key type %d, want %s@%s with %d", have.CName, have.CRealm, have.Key.KeyType, user, realm, c.enctype)
			}
		})
	}
}
