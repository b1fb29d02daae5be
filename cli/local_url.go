package cli

import (
	"cmp"
	"net"
	"net/url"
	"os"
	"strings"

	"github.com/prometheus/exporter-toolkit/web"

	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/internal/input"
)

const localhost = "localhost"

// localURL returns the URL at which the exporter itself listens, or "" if it has no TCP address. It prefers an address that
// other hosts can reach.
func localURL(c *web.FlagConfig, mount app.Mount, hostName string) string {
	u := url.URL{Scheme: "http", Path: strings.TrimSuffix(cmp.Or(mount.RoutePrefix, mount.ExternalURL.Path), "/")}
	if servesTLS(*c.WebConfigFile) {
		u.Scheme = "https"
	}
	var onAll, onOne, onLoopback string // Each is the first address of its kind.
	for _, address := range *c.WebListenAddresses {
		host, port, err := net.SplitHostPort(address)
		if err != nil {
			continue
		}
		switch ip := net.ParseIP(host); {
		case host == "" || ip.IsUnspecified():
			onAll = cmp.Or(onAll, net.JoinHostPort(hostName, port))
		case host == localhost || host == "127.0.0.1" || ip.Equal(net.IPv6loopback):
			onLoopback = cmp.Or(onLoopback, net.JoinHostPort(localhost, port))
		case ip.IsLoopback(): // The name localhost does not lead to the other loopback addresses.
			onLoopback = cmp.Or(onLoopback, address)
		default:
			onOne = cmp.Or(onOne, address)
		}
	}
	if u.Host = cmp.Or(onAll, onOne, onLoopback); u.Host == "" {
		return ""
	}
	return u.String()
}

// hostName returns the name of this host, or localhost if it has none.
func hostName() string {
	name, err := os.Hostname()
	if err != nil || name == "" {
		return localhost
	}
	return name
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
