package cli

import (
	"cmp"
	"net"
	"strings"

	"github.com/prometheus/exporter-toolkit/web"

	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/internal/input"
)

// localURL returns the URL at which a program on the same host reaches the exporter, or "" if it has no TCP address.
func localURL(c *web.FlagConfig, mount app.Mount) string {
	scheme := "http"
	if servesTLS(*c.WebConfigFile) {
		scheme = "https"
	}
	for _, address := range *c.WebListenAddresses {
		host, port, err := net.SplitHostPort(address)
		if err != nil {
			continue
		}
		if ip := net.ParseIP(host); host == "" || ip.IsUnspecified() {
			host = "localhost"
		}
		prefix := strings.TrimSuffix(cmp.Or(mount.RoutePrefix, mount.ExternalURL.Path), "/")
		return scheme + "://" + net.JoinHostPort(host, port) + prefix
	}
	return ""
}

// servesTLS reports whether a web configuration file, which has been validated, turns on TLS.
func servesTLS(path string) bool {
	if path == "" {
		return false
	}
	data, err := input.ReadFile(path, input.MaxSettings)
	if err != nil {
		return false
	}
	root, err := onlyDocument(data)
	if err != nil {
		return false
	}
	tls := webTLSConfig(root)
	return tls["cert_file"] != nil || tls["cert"] != nil
}
