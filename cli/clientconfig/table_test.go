package clientconfig

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/connection/clientoptions"
)

const (
	msk        = saslSSL + "sasl.mechanism=AWS_MSK_IAM\nsasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required "
	strimzi    = loginHandlerKey + "=" + strimziHandler + "\n" + oauth
	rdKerberos = saslSSL + "sasl.mechanisms=GSSAPI\nsasl.kerberos.principal=u\nsasl.kerberos.keytab=/k\n"
)

// logins are valid files that end inside their JAAS entry.
var logins = []string{plain, scram, oauth, strimzi, krb5, msk, msk + "awsRoleArn=r awsRoleAccessKeyId=k awsRoleSecretAccessKey=s "}

// forEachOption calls check with every option of a handling, and a function that adds it to one of logins.
func forEachOption(handling clientoptions.Handling, check func(row clientoptions.Row, name string, addTo func(login string) string)) {
	for place, format := range map[clientoptions.Place]string{clientoptions.Property: "%s;\n%s=other_value", clientoptions.JAAS: "%s%s=other_value;"} {
		for _, row := range clientoptions.Rows(place) {
			for _, pattern := range row.Options() {
				name := strings.ReplaceAll(pattern, "*", "x")
				if row.Handling == handling {
					check(row, name, func(login string) string { return fmt.Sprintf(format, login, name) })
				}
			}
		}
	}
}

func sameSettings(a, b Config) bool {
	a.Unused, b.Unused = nil, nil
	return reflect.DeepEqual(a, b)
}

func mustParse(t *testing.T, text string) Config {
	t.Helper()
	c, err := Parse(text, env)
	if err != nil {
		t.Errorf("%s: %v", text, err)
	}
	return c
}

func TestEveryHonouredOptionChangesTheLoginOrHasItsValueChecked(t *testing.T) {
	forEachOption(clientoptions.Honoured, func(_ clientoptions.Row, name string, addTo func(string) string) {
		hasEffect := func(login string) bool {
			c, err := Parse(addTo(login), env)
			if err != nil {
				return strings.Contains(err.Error(), name)
			}
			return !slices.Contains(c.Unused, name) && !sameSettings(c, mustParse(t, login+";"))
		}
		if !slices.ContainsFunc(append(logins, rdKerberos+"#"), hasEffect) {
			t.Errorf("%s has no effect", name)
		}
	})
}

func TestEveryIgnoredOptionIsListedAndChangesNothing(t *testing.T) {
	forEachOption(clientoptions.Ignored, func(_ clientoptions.Row, name string, addTo func(string) string) {
		for _, login := range logins {
			if c := mustParse(t, addTo(login)); !slices.Equal(c.Unused, []string{name}) || !sameSettings(c, mustParse(t, login+";")) {
				t.Errorf("%s: have %+v", addTo(login), c)
			}
		}
	})
}

func TestEveryRefusedOptionIsNamedWithItsReason(t *testing.T) {
	forEachOption(clientoptions.Refused, func(row clientoptions.Row, name string, addTo func(string) string) {
		for _, login := range logins {
			if _, err := Parse(addTo(login), env); err == nil || !strings.HasSuffix(err.Error(), name+": "+row.Reason) {
				t.Errorf("%s: have %v", addTo(login), err)
			}
		}
	})
}

func TestEveryOptionThatIsReadIsHonouredInTheTable(t *testing.T) {
	file, jaas := newOptions(nil), newOptions(map[string]string{"awsRoleArn": "r"})
	readTLS(file)
	readSASL(file, env)
	readOAuth(file, jaas, env)
	readKerberos(file, jaas)
	readMSK(jaas)
	for place, read := range map[clientoptions.Place]*options{clientoptions.Property: file, clientoptions.JAAS: jaas} {
		for name := range read.read {
			if clientoptions.Find(place, name).Handling != clientoptions.Honoured {
				t.Errorf("%s %s is read, but not honoured in the table", place, name)
			}
		}
	}
}

func TestDefaultsThatAreSpelledOutChangeNothing(t *testing.T) {
	for base, lines := range map[string][]string{
		oauth + ";\n": {
			"sasl.oauthbearer.header.urlencode=false", "https.ca.location=probe", "enable.sasl.oauthbearer.unsecure.jwt=false",
			"sasl.oauthbearer.metadata.authentication.type=none", "sasl.oauthbearer.grant.type=client_credentials",
			loginHandlerKey + "=kafkashaded." + kafkaHandler, "ssl.ca.certificate.stores=Root", "enable.ssl.certificate.verification=1",
			"ssl.engine.factory.class=org.apache.kafka.common.security.ssl.DefaultSslEngineFactory",
		},
		krb5 + ";\n": {"sasl.kerberos.kinit.cmd=/usr/bin/kinit", "sasl.login.class=org.apache.kafka.common.security.kerberos.KerberosLogin"},
		rdKerberos:   {`sasl.kerberos.kinit.cmd=kinit -R -t "%{sasl.kerberos.keytab}" -k %{sasl.kerberos.principal}`, "sasl.kerberos.kinit.cmd=kinit -kt /k u"},
		msk + ";\n":  {"sasl.client.callback.handler.class=shadedmskiam." + mskHandler},
	} {
		for _, line := range lines {
			if c := mustParse(t, base+line); !reflect.DeepEqual(c, mustParse(t, base)) {
				t.Errorf("%s: have %+v", line, c)
			}
		}
	}
}

func TestAFileForTheJavaClientCannotTurnVerificationOff(t *testing.T) {
	for _, base := range []string{ssl + "ssl.truststore.location=f", plain + "username=a;"} {
		got := mustParse(t, base+"\nenable.ssl.certificate.verification=false")
		if got.TLS.InsecureSkipVerify || len(got.Warnings) != 1 || !strings.Contains(got.Warnings[0], "--kafka.tls.insecure-skip-verify") {
			t.Errorf("%s: have %+v", base, got)
		}
	}
}

func TestOptionsThatTheRealClientWouldNotUseAreListed(t *testing.T) {
	for _, c := range []struct{ base, key, value string }{
		{plain + "username=a;", "sasl.username", "b"},
		{plain + ";", "sasl.oauthbearer.token.endpoint.url", "https://idp.test"},
		{strimzi + "oauth.client.id=a;", "sasl.oauthbearer.client.credentials.client.id", "b"},
		{oauth + "clientId=a;", "sasl.oauthbearer.client.id", "b"},
		{ssl, "ssl.cipher.suites", "ECDHE-RSA-AES256-GCM-SHA384:!aNULL"},
	} {
		got := mustParse(t, c.base+"\n"+c.key+"="+c.value)
		if !slices.Equal(got.Unused, []string{c.key}) || !sameSettings(got, mustParse(t, c.base)) {
			t.Errorf("%s: have %+v", c.key, got)
		}
	}
}

func TestIdentityAndTrustOptions(t *testing.T) {
	for text, want := range map[string]login.Settings{
		oauth + `clientId=" a " clientSecret=" b " scope="c%20d+e";`:                       {Username: "a", Password: "b", TokenScope: "c d e"},
		strimzi + `oauth.ssl.truststore.certificates="pem" oauth.ssl.truststore.type=PEM;`: {TokenCAPEM: "pem"},
		strimzi + `oauth.ssl.endpoint.identification.algorithm="";`:                        {TokenHostUnchecked: true},
		strimzi + `oauth.ssl.endpoint.identification.algorithm="HTTPS";`:                   {},
		oauth + `ssl.endpoint.identification.algorithm="";`:                                {},
		oauth + ";\nhttps.ca.pem=pem\nsasl.oauthbearer.header.urlencode=TRUE":              {TokenCAPEM: "pem", TokenURLEncode: true},
		oauth + "clientId=b;\nsasl.oauthbearer.client.credentials.client.id=a":             {Username: "a"},

		msk + `awsProfileName=p awsAddDefaultProviders="false";`: {AWS: login.AWS{Profile: "p", NoDefaultProviders: true}},
		msk + `awsRoleArn=r awsRoleAccessKeyId=k awsRoleSecretAccessKey=s awsRoleSessionToken=t;`: {
			AWS: login.AWS{RoleARN: "r", AccessKeyID: "k", SecretAccessKey: "s", SessionToken: "t"},
		},
	} {
		got := mustParse(t, text).SASL
		if want.Mechanism = got.Mechanism; got != want {
			t.Errorf("%s: have %+v", text, got)
		}
	}
}

func TestVariablesOverrideOnlyStrimzisOptions(t *testing.T) {
	variables := map[string]string{"OAUTH_CLIENT_ID": "variable"}
	lookup := func(name string) (string, bool) {
		value, ok := variables[name]
		return value, ok
	}
	for base, want := range map[string]string{strimzi: "variable", oauth: "file"} {
		if c, err := Parse(base+"oauth.client.id=file;", lookup); err != nil || c.SASL.Username != want {
			t.Errorf("have %q, %v; want %s", c.SASL.Username, err, want)
		}
	}
	variables["OAUTH_REFRESH_TOKEN"] = "hush"
	if _, err := Parse(strimzi+";", lookup); err == nil || !strings.Contains(err.Error(), "oauth.refresh.token") {
		t.Errorf("have %v", err)
	}
}

func TestValuesThatSelectAnotherLoginAreRefusedByName(t *testing.T) {
	const google = "=com.google.cloud.hosted.kafka.auth.GcpLoginCallbackHandler"
	for text, want := range map[string]string{
		oauth + ";\n" + loginHandlerKey + google:                               "token.endpoint.url=http://localhost:14293",
		oauth + ";\nenable.sasl.oauthbearer.unsecure.jwt=true":                 "unsecure.jwt: unsecured tokens",
		oauth + ";\nsasl.oauthbearer.metadata.authentication.type=azure_imds":  "authentication.type: only the client credentials",
		oauth + ";\nhttps.ca.file=f":                                           "https.ca.file: this security setting",
		strimzi + `oauth.client.secrets="hush";`:                               "oauth.client.secrets: this option is unknown",
		plain + ";\nsasl.client.callback.handler.class=a.B":                    "sasl.client.callback.handler.class",
		saslSSL + "sasl.username=u":                                            "set sasl.mechanism",
		"consumer.ssl.truststore.location=f":                                   "consumer.ssl.truststore.location",
		"security.inter.broker.protocol=SSL":                                   "write security.protocol",
		ssl + "ssl.cipher.suites=TLS_RSA_WITH_NULL_SHA":                        "ssl.cipher.suites",
		msk + "awsAddDefaultProviders=false;":                                  "awsAddDefaultProviders: false leaves no credentials",
		msk + "awsRoleAccessKeyId=k awsRoleSecretAccessKey=hush;":              "add awsRoleArn",
		rdKerberos + "sasl.kerberos.kinit.cmd=echo hush | kinit another@REALM": "sasl.kerberos.kinit.cmd",
	} {
		if _, err := Parse(text, env); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: have %v, want %q", text, err, want)
		}
	}
}
