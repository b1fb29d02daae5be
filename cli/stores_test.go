package cli

import (
	"strings"
	"testing"
)

func TestUnusableStoreIsNamedByItsProperty(t *testing.T) {
	store := connectionFile(t, "no store")
	for _, key := range []string{"ssl.truststore.location", "ssl.ca.location", "ssl.keystore.location", "ssl.key.location"} {
		properties := connectionFile(t, "bootstrap.servers=b:1\nsecurity.protocol=SSL\n"+key+"="+store)
		if _, _, stderr := checkConfig(t, nil, "--command-config", properties); !strings.Contains(stderr, key) {
			t.Errorf("%s: have %q", key, stderr)
		}
	}
}
