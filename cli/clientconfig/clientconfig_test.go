package clientconfig

import (
	"crypto/tls"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/login"
)

const (
	ssl     = "security.protocol=SSL\n"
	saslSSL = "security.protocol=SASL_SSL\n"
	plain   = saslSSL + "sasl.mechanism=PLAIN\nsasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required "
	scram   = saslSSL + "sasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required "
	oauth   = saslSSL + "sasl.mechanism=OAUTHBEARER\nsasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "
	krb5    = saslSSL + "sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required "

	declared = `config.providers=env,file,dir,vault
config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
config.providers.dir.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider
config.providers.vault.class=com.example.Vault
`
)

func env(name string) (string, bool) { return "hush", name == "SECRET" }

func TestSASL(t *testing.T) {
	confluentOAuth := login.Settings{Mechanism: "OAUTHBEARER", Username: "id", Password: "s", TokenURL: "https://idp.test/token", TokenScope: "kafka", Extensions: "identityPoolId=pool-1,logicalCluster=lkc-1"}
	kerberos := login.Settings{Mechanism: "GSSAPI", Username: "u/host", Kerberos: login.Kerberos{KeytabFile: "/u.keytab", Realm: "TEST", Service: "broker"}}
	for name, c := range map[string]struct {
		text string
		want login.Settings
	}{
		"Confluent Cloud": {plain + `username='KEY' password='a+b/c=';
client.dns.lookup=use_all_dns_ips
acks=all
schema.registry.url=https://{{ SR_ENDPOINT }}
basic.auth.user.info={{ SR_API_KEY }}:{{ SR_API_SECRET }}`, login.Settings{Mechanism: "PLAIN", Username: "KEY", Password: "a+b/c="}},
		"Confluent Cloud, librdkafka": {"security.protocol=sasl_ssl\nsasl.mechanisms=PLAIN\nsasl.username=KEY\nsasl.password=a\\user", login.Settings{Mechanism: "PLAIN", Username: "KEY", Password: `a\user`}},
		"Confluent Cloud, OAuth": {oauth + `\
  clientId='id' scope='kafka' clientSecret='s' \
  extension_logicalCluster='lkc-1' extension_identityPoolId='pool-1';
sasl.oauthbearer.token.endpoint.url=https://idp.test/token
sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler`, confluentOAuth},
		"librdkafka, OAuth": {saslSSL + `sasl.mechanisms=OAUTHBEARER
sasl.oauthbearer.method=oidc
sasl.oauthbearer.client.id=id
sasl.oauthbearer.client.secret=s
sasl.oauthbearer.scope=kafka
sasl.oauthbearer.token.endpoint.url=https://idp.test/token
sasl.oauthbearer.extensions=identityPoolId=pool-1,logicalCluster=lkc-1`, confluentOAuth},
		"token file": {oauth + ";\nsasl.oauthbearer.token.endpoint.url=file:///run/token", login.Settings{Mechanism: "OAUTHBEARER", TokenFile: "/run/token"}},
		"Event Hubs": {
			plain + `username="$ConnectionString" password="Endpoint=sb://n.test/;SharedAccessKeyName=r;SharedAccessKey=k=";`,
			login.Settings{Mechanism: "PLAIN", Username: "$ConnectionString", Password: "Endpoint=sb://n.test/;SharedAccessKeyName=r;SharedAccessKey=k="},
		},
		"MSK": {saslSSL + `sasl.mechanism = AWS_MSK_IAM
sasl.jaas.config = software.amazon.msk.auth.iam.IAMLoginModule required awsProfileName="ops" awsRoleArn="arn:r";
sasl.client.callback.handler.class = software.amazon.msk.auth.iam.IAMClientCallbackHandler`, login.Settings{Mechanism: "AWS_MSK_IAM", AWS: login.AWS{Profile: "ops", RoleARN: "arn:r"}}},
		"MSK, OAuth": {oauth + ";\nsasl.login.callback.handler.class=" + mskOAuth + "\nsasl.client.callback.handler.class=" + mskOAuth, login.Settings{Mechanism: "AWS_MSK_IAM"}},
		"Strimzi, OAuth": {
			oauth + `oauth.client.id="id" oauth.client.secret="s" oauth.token.endpoint.uri="https://idp.test" \
  oauth.ssl.truststore.location="/ca.p12" oauth.ssl.truststore.password="p" oauth.ssl.truststore.type="PKCS12" ;
sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler`,
			login.Settings{Mechanism: "OAUTHBEARER", Username: "id", Password: "s", TokenURL: "https://idp.test", TokenCA: "/ca.p12", TokenCAPassword: "p"},
		},
		"escapes":              {scram + `username=u /* x */ password="\\"\\\\\u00e9 #;" tokenauth="true";  `, login.Settings{Mechanism: "SCRAM-SHA-512", Username: "u", Password: `"\é #;`, DelegationToken: true}},
		"Kerberos":             {krb5 + `useKeyTab=true storeKey=true keyTab="/u.keytab" principal="u/host@TEST";` + "\nsasl.kerberos.service.name: broker", kerberos},
		"librdkafka, Kerberos": {saslSSL + "sasl.kerberos.principal=u/host@TEST\nsasl.kerberos.keytab=/u.keytab\nsasl.kerberos.service.name=broker", kerberos},
	} {
		if got, err := Parse(c.text, env); err != nil || got.SASL != c.want || !got.TLSEnabled {
			t.Errorf("%s: have %+v, %v", name, got.SASL, err)
		}
	}
}

func TestTLS(t *testing.T) {
	const java = collector.HostInSANOrCommonName
	for name, c := range map[string]struct {
		text string
		want collector.TLSFiles
	}{
		"Aiven and Strimzi": {`ssl.protocol=TLS
ssl.keystore.type=PKCS12
ssl.keystore.location=client.p12
ssl.keystore.password=a
ssl.key.password=b
ssl.truststore.location=trust.jks
ssl.truststore.password=c
ssl.truststore.type=jks`, collector.TLSFiles{Cert: "client.p12", CertPassword: "a", KeyPassword: "b", CA: "trust.jks", CAPassword: "c", HostCheck: java}},
		"kcat": {
			"ssl.key.location=k\nssl.certificate.location=c\nssl.ca.location=probe\nssl.endpoint.identification.algorithm=none",
			collector.TLSFiles{Key: "k", Cert: "c", HostCheck: collector.HostUnchecked},
		},
		"inline":      {"ssl.truststore.certificates=a \\\n b\nssl.keystore.key=k\nssl.keystore.certificate.chain=c", collector.TLSFiles{CAPEM: "a b", KeyPEM: "k", CertPEM: "c", HostCheck: java}},
		"any host":    {"ssl.endpoint.identification.algorithm= ", collector.TLSFiles{HostCheck: collector.HostUnchecked}},
		"old version": {"ssl.enabled.protocols=TLSv1.2,TLSv1.1,TLSv1", collector.TLSFiles{MaxVersion: tls.VersionTLS12, HostCheck: java}},
		"new version": {"ssl.enabled.protocols=TLSv1.3", collector.TLSFiles{MinVersion: tls.VersionTLS13, HostCheck: java}},
	} {
		if got, err := Parse(ssl+c.text, env); err != nil || got.TLS != c.want {
			t.Errorf("%s: have %+v, %v", name, got.TLS, err)
		}
	}
}

func TestConfigProviders(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"password": "hush\n", "secrets.properties": "key=hush"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, reference := range []string{"env:SECRET", "dir:" + dir + ":password", "file:" + dir + "/secrets.properties:key"} {
		if got, err := Parse(declared+plain+`username="u" password="${`+reference+`}";`, env); err != nil || got.SASL.Password != "hush" {
			t.Errorf("%s: have %q, %v", reference, got.SASL.Password, err)
		}
	}
}

func TestUnusedKeysAreListed(t *testing.T) {
	got, err := Parse(ssl+"acks=all\nsasl.mechanism=PLAIN\nproducer.security.protocol=SSL\nhush==", env)
	if want := []string{"acks", "(a line without a property name)", "producer.security.protocol", "sasl.mechanism"}; err != nil || !slices.Equal(got.Unused, want) {
		t.Errorf("have %q, %v", got.Unused, err)
	}
}

// refusals maps a file to a part of its error.
var refusals = map[string]string{
	"spring.kafka.properties.security.protocol=SSL":      "remove spring.kafka.properties.",
	"spring.kafka.properties.sasl.mechanism=PLAIN":       "remove spring.kafka.properties.",
	"secuirty.protocol=SSL":                              "write security.protocol",
	"security.protocol=SSL # on":                         "without quotes or a comment",
	"ssl.truststore.password=hush":                       "needs security.protocol",
	"kafka:\n  brokers: [a:1]":                           "--config.file",
	ssl + "ssl.trustore.password=hush":                   "ssl.trustore.password: this security setting",
	ssl + "ssl.crl.location=f":                           "ssl.crl.location",
	ssl + "ssl.keystore.type=PKCS11":                     "JKS or PKCS12 or PEM",
	ssl + "ssl.enabled.protocols=TLSv1":                  "must include TLSv1.2",
	ssl + `ssl.key.password=hush\user`:                   `a backslash as \\`,
	ssl + "ssl.ca.location=a\nssl.truststore.location=b": "differs from",
	ssl + `ssl.endpoint.identification.algorithm=""`:     "without quotes",
	plain + `password="hush"`:                            "final semicolon",
	plain + "\npassword=\"hush\";":                       "continued line",
	plain + `password=“hush”;`:                           "straight quotes",
	plain + `pasword="hush";`:                            "sasl.jaas.config: pasword",
	plain + ";\nsasl.mechanism=GSSAPI":                   "does not fit",
	plain + `password='{{ CLUSTER_API_SECRET }}';`:       "unfilled",
	plain + `password="${SECRET}";`:                      "unfilled",
	plain + `password="${env:SECRET}";`:                  "not declared",
	krb5 + "useTicketCache=true;":                        "keyTab=",
	oauth + ";\nsasl.login.callback.handler.class=a.B":   "sasl.login.callback.handler.class",
	saslSSL + "sasl.jaas.config=a.B required;":           "login module a.B",
	declared + "client.id=${env:OTHER}":                  "OTHER is not set",
	declared + "client.id=${vault:a:b}":                  "com.example.Vault is not supported",

	declared + "client.id=${env:SECRET}\nconfig.providers.env.param.allowlist.pattern=K.*": "allowlist.pattern",
	declared + "client.id=${dir:b:c}\nconfig.providers.dir.param.allowed.paths=a":          "allowed.paths",
}

func TestRefusals(t *testing.T) {
	for text, want := range refusals {
		if _, err := Parse(text, env); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: have %v, want %q", text, err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for text := range refusals {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if strings.Contains(text, "ConfigProvider") {
			return // it would open arbitrary paths
		}
		if c, err := Parse(text, env); err == nil && c.SASL.Mechanism != "" && login.Canonical(c.SASL.Mechanism) == "" {
			t.Errorf("accepted mechanism %q", c.SASL.Mechanism)
		}
	})
}
