package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// misplacedSecrets all contain secretMark.
var misplacedSecrets = map[string]string{
	"password":   secretMark,
	"base64":     "/" + secretMark + "/a+b==",
	"long token": "eyJhbGciOiJub25lIn0." + secretMark + strings.Repeat("x", 300) + ".",
	"PEM":        "-----BEGIN PRIVATE KEY-----\n" + secretMark + "\n-----END PRIVATE KEY-----",
	"properties": "security.protocol=SASL_SSL\nsasl.password=" + secretMark,
}

const secretMark = "Hunter2x"

func tempFileWith(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// expectHidden expects the configuration check to fail at a misplaced secret without printing it.
func expectHidden(t *testing.T, variables map[string]string, args ...string) {
	t.Helper()
	env := func(name string) (string, bool) { value, ok := variables[name]; return value, ok }
	var out strings.Builder
	exit := Run(t.Context(), append(args, "--config.check", "--kafka.brokers=127.0.0.1:1"), env, &out, &out)
	if exit == 0 || strings.Contains(out.String(), secretMark) || !strings.Contains(out.String(), "want the path of a file") {
		t.Errorf("%q %q: exit code %d: %s", args, variables, exit, &out)
	}
}

func TestSecretInPlaceOfAFlagsPathIsNotPrinted(t *testing.T) {
	const tls, user, oauth = "--kafka.tls.enabled", "--kafka.sasl.username=u", "--kafka.sasl.mechanism=OAUTHBEARER"
	file := tempFileWith(t, "text")
	others := map[string][]string{
		"config.file":                 nil,
		"command-config":              nil,
		"web.config.file":             nil,
		"kafka.tls.ca-file":           {tls},
		"kafka.tls.ca-password-file":  {tls},
		"kafka.tls.cert-file":         {tls},
		"kafka.tls.key-file":          {tls, "--kafka.tls.cert-file=" + file},
		"kafka.tls.key-password-file": {tls},
		"kafka.sasl.password-file":    {user, "--kafka.sasl.mechanism=PLAIN"},
		"kafka.sasl.token-file":       {oauth},
		"kafka.sasl.token-ca-file":    {oauth, user, "--kafka.sasl.token-url=https://127.0.0.1:1", "--kafka.sasl.password-file=" + file},
		"kafka.sasl.keytab-file":      {user, "--kafka.sasl.mechanism=GSSAPI", "--kafka.sasl.krb5-file=" + tempFileWith(t, "[libdefaults]")},
	}
	for _, flag := range newCommandLine(nil).app.Model().Flags {
		_, covered := others[flag.Name]
		if strings.HasSuffix(flag.Name, "file") && !covered && flag.Name != "state.file" && flag.Name != "kafka.sasl.krb5-file" {
			t.Errorf("add %s to this test", flag.Name)
		}
	}
	for flag, args := range others {
		for _, secret := range misplacedSecrets {
			expectHidden(t, nil, append(args, "--"+flag+"="+secret)...)
			expectHidden(t, map[string]string{variableName(flag): secret}, args...)
			if flag != "config.file" {
				expectHidden(t, nil, append(args, "--config.file="+tempFileWith(t, fmt.Sprintf("%s: %q", flag, secret)))...)
			}
		}
	}
	expectHidden(t, nil, "--kafka.sasl.password-file", "@"+secretMark)
}

func TestSecretInPlaceOfAKeysPathIsNotPrinted(t *testing.T) {
	const (
		tls   = "security.protocol=SSL\n"
		oauth = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "
		krb5  = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=GSSAPI\n"
	)
	krb5File := "--kafka.sasl.krb5-file=" + tempFileWith(t, "[libdefaults]")
	for _, secret := range []string{misplacedSecrets["password"], misplacedSecrets["base64"], misplacedSecrets["long token"]} {
		for _, format := range []string{
			tls + "ssl.truststore.location=%s",
			tls + "ssl.keystore.location=%s",
			tls + "ssl.certificate.location=" + tempFileWith(t, "text") + "\nssl.key.location=%s",
			oauth + `oauth.access.token.location="%s";`,
			krb5 + "sasl.kerberos.principal=u\nsasl.kerberos.keytab=%s",
			krb5 + `sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true principal="u" keyTab="%s";`,
			"config.providers=f\nconfig.providers.f.class=org.apache.kafka.common.config.provider.FileConfigProvider\nclient.id=${f:%s:key}",
		} {
			expectHidden(t, nil, krb5File, "--command-config="+tempFileWith(t, fmt.Sprintf(format, secret)))
		}
	}
	for _, secret := range misplacedSecrets {
		expectHidden(t, nil, "--web.config.file="+tempFileWith(t, fmt.Sprintf("tls_server_config: {key_file: %q}", secret)))
	}
}

func TestRunbookURLWithCredentialsGetsAWarning(t *testing.T) {
	for url, warns := range map[string]bool{
		"https://user:" + secretMark + "@wiki.example/runbooks": true,
		"https://" + secretMark + "@wiki.example":               true,
		"https://user:a/" + secretMark + "@wiki.example":        true,
		"user:" + secretMark + "@wiki.example":                  true,
		"https://wiki.example/view?token=" + secretMark:         true,
		"https://wiki.example/@team/runbooks":                   false,
	} {
		for _, form := range []string{"--compact", "--format=prometheus", "--format=kubernetes"} {
			exit, _, log := runCLI(t, rulesCommand, form, "--runbooks="+url)
			if exit != 0 || strings.Contains(log, "warning: runbooks: ") != warns || strings.Contains(log, secretMark) {
				t.Errorf("%s %s: exit code %d, stderr %q", form, url, exit, log)
			}
		}
	}
}

func TestURLCredentialsAreNotPrinted(t *testing.T) {
	address := freeAddress(t)
	for _, url := range []string{"http://user:" + secretMark + "@" + address, "http://" + address + "/?token=" + secretMark} {
		for _, args := range [][]string{{rulesCommand, "--web.external-url=" + url}, {"check", "--from=" + url}} {
			if exit, out, log := runCLI(t, args...); exit == 0 || strings.Contains(out+log, secretMark) {
				t.Errorf("%q: exit code %d: %s%s", args, exit, out, log)
			}
		}
	}
}
