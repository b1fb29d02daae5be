package cli

import (
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/prometheus/exporter-toolkit/web"

	"kafka-retention-exporter/exporter/app"
)

func TestLocalURL(t *testing.T) {
	withTLS := filepath.Join(t.TempDir(), "web.yml")
	if err := os.WriteFile(withTLS, []byte("tls_server_config: {cert_file: a.pem, key_file: a.key}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	path := url.URL{Path: "/retention"}
	for _, c := range []struct {
		address, file string
		mount         app.Mount
		want          string
	}{
		{":10059", "", app.Mount{}, "http://localhost:10059"},
		{"[::]:9000", withTLS, app.Mount{}, "https://localhost:9000"},
		{"192.0.2.1:9000", "", app.Mount{ExternalURL: path}, "http://192.0.2.1:9000/retention"},
		{"0.0.0.0:9000", "", app.Mount{ExternalURL: path, RoutePrefix: "/"}, "http://localhost:9000"},
		{"vsock://:9000", "", app.Mount{}, ""},
	} {
		if got := localURL(&web.FlagConfig{WebListenAddresses: &[]string{c.address}, WebConfigFile: &c.file}, c.mount); got != c.want {
			t.Errorf("%s: got %q, want %q", c.address, got, c.want)
		}
	}
}
