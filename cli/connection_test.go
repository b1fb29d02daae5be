package cli

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func connectionFile(t *testing.T, text string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestStoresInFlags(t *testing.T) {
	expand := strings.NewReplacer("--", "--kafka.tls.", "@", "../connection/certstore/testdata/", "STORE", connectionFile(t, "store-secret\n"), "KEY", connectionFile(t, "key-secret")).Replace
	for flags, want := range map[string]string{
		"--ca-file=@trust.jks":                               "is valid",
		"--ca-file=@ca.der":                                  "is valid",
		"--ca-file=@trust.p12 --ca-password-file=STORE":      "is valid",
		"--ca-file=@trust.p12":                               "PKCS12 store and needs a password; set --kafka.tls.ca-password-file",
		"--cert-file=@openssl.p12 --key-password-file=STORE": "is valid",
		"--cert-file=@openssl.p12 --key-password-file=KEY":   "password is wrong",

		"--cert-file=@openssl.p12 --key-file=@openssl.p12 --key-password-file=STORE": "is valid",
		"--cert-file=@cert.pem --key-file=@key-aes.pem --key-password-file=KEY":      "is valid",
		"--cert-file=@cert.pem --key-file=@key-aes.pem":                              "--kafka.tls.key-password-file",
	} {
		_, stdout, stderr := checkConfig(t, nil, strings.Fields("--kafka.brokers=a:1 --kafka.tls.enabled "+expand(flags))...)
		if !strings.Contains(stdout+stderr, want) {
			t.Errorf("%s: have %s%s, want %s", flags, stdout, stderr, want)
		}
	}
}

func TestCommandConfigHasTheLowestPrecedence(t *testing.T) {
	properties := connectionFile(t, "bootstrap.servers=SSL://properties:1\nsecurity.protocol=SSL\nacks=all\n")
	yaml := "--config.file=" + connectionFile(t, "kafka.brokers: yaml:1\ncommand-config: "+properties)
	for want, args := range map[string][]string{
		"properties:1": {"--command-config", properties}, "yaml:1": {yaml}, "variable:1": {yaml}, "flag:1": {yaml, "--kafka.brokers=flag:1"},
	} {
		env := func(name string) (string, bool) {
			if name == "KAFKA_RETENTION_EXPORTER_KAFKA_BROKERS" && (want == "variable:1" || want == "flag:1") {
				return "variable:1", true
			}
			return "", false
		}
		s, _, err := load(args, env, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		if c, err := s.appConfig(env); err != nil || strings.Join(c.Cluster.Brokers, ",") != want || c.Cluster.TLS == nil {
			t.Errorf("want %s with TLS, have %v, %v", want, c.Cluster.Brokers, err)
		}
	}
	for flag, want := range map[string]string{"--command-config": "no effect: acks", "--config.file": "--command-config"} {
		if _, _, stderr := checkConfig(t, nil, flag, properties); !strings.Contains(stderr, want) {
			t.Errorf("%s: have %q, want %q", flag, stderr, want)
		}
	}
}
