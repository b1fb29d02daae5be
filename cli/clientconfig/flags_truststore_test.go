package clientconfig

import (
	"strings"
	"testing"

	"kafka-retention-exporter/collector"
)

func TestIssuersInAKeystoreAreNotTrusted(t *testing.T) {
	file := func(store string) string {
		return write(t, "bootstrap.servers=a.test:1\nsecurity.protocol=SSL\nssl.truststore.password=store-secret\nssl.truststore.location="+stores+store)
	}
	got := apply(t, Flags{CommandConfig: file("openssl.p12")}, noEnv).TLS
	if got.CA != "" || strings.Count(got.CAPEM, "BEGIN CERTIFICATE") != 1 {
		t.Errorf("have %q and %q, want only the key's certificate", got.CA, got.CAPEM)
	}
	for name, f := range map[string]Flags{
		"a truststore":                    {CommandConfig: file("trust.p12")},
		"a keystore with a trusted entry": {CommandConfig: file("keytool.p12")},
		"a keystore given by the flag":    {CommandConfig: file("trust.p12"), TLS: collector.TLSFiles{CA: stores + "openssl.p12"}},
	} {
		if got := apply(t, f, noEnv).TLS; got.CA == "" || got.CAPEM != "" {
			t.Errorf("%s: have %q and %q, want the whole store", name, got.CA, got.CAPEM)
		}
	}
}
