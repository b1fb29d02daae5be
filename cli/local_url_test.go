package cli

import (
	"net/url"
	"os"
	"path/filepath"
	"strings"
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
		{":10059", "", app.Mount{}, "http://ops-1:10059"},
		{"[::]:9000", withTLS, app.Mount{}, "https://ops-1:9000"},
		{"192.0.2.1:9000", "", app.Mount{ExternalURL: path}, "http://192.0.2.1:9000/retention"},
		{"0.0.0.0:9000", "", app.Mount{ExternalURL: path, RoutePrefix: "/"}, "http://ops-1:9000"},
		{"ops.example:9000", "", app.Mount{}, "http://ops.example:9000"},
		{"[2001:db8::1]:9000", "", app.Mount{}, "http://[2001:db8::1]:9000"},
		{"[fe80::1%eth0]:9000", "", app.Mount{}, "http://[fe80::1%25eth0]:9000"},
		{"127.0.0.1:9000", "", app.Mount{}, "http://localhost:9000"},
		{"[::1]:9000 127.0.0.1:9001", "", app.Mount{}, "http://localhost:9000"},
		{"127.0.0.2:9000", "", app.Mount{}, "http://127.0.0.2:9000"},
		{"localhost:9000 192.0.2.1:9001", "", app.Mount{}, "http://192.0.2.1:9001"},
		{"127.0.0.1:9000 192.0.2.1:9001 :9002", "", app.Mount{}, "http://ops-1:9002"},
		{"vsock://:9000", "", app.Mount{}, ""},
	} {
		flags := &web.FlagConfig{WebListenAddresses: new(strings.Fields(c.address)), WebConfigFile: &c.file}
		if got := localURL(flags, c.mount, "ops-1"); got != c.want {
			t.Errorf("%s: got %q, want %q", c.address, got, c.want)
		}
	}
}
