package app

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"path"
	"strings"

	"kafka-retention-exporter/internal/input"
)

// Mount places the routes behind a reverse proxy, as Prometheus' --web.external-url and
// --web.route-prefix do. The zero value serves them at the root.
type Mount struct {
	// ExternalURL is where users reach the exporter; see [ParseExternalURL].
	ExternalURL url.URL
	// RoutePrefix is the prefix of incoming requests; see [ParseRoutePrefix]. Empty means the path of ExternalURL.
	RoutePrefix string
}

// ParseExternalURL parses an HTTP URL, or only its path, and removes a trailing slash. Errors do not
// quote the text, which may hold a password.
func ParseExternalURL(text string) (url.URL, error) {
	const example = "; write it like https://ops.example.com/retention"
	text = strings.TrimSpace(text)
	u := &url.URL{Path: text}
	if text != "" && !path.IsAbs(text) {
		var err error
		if u, err = input.URL(text); err != nil {
			return url.URL{}, err
		}
	}
	u.Path = strings.TrimRight(u.Path, "/")
	if u.User != nil || strings.ContainsAny(text, "?#") {
		return url.URL{}, errors.New("must not have a user, password, query or fragment" + example)
	}
	if _, err := ParseRoutePrefix(u.EscapedPath()); err != nil || strings.HasPrefix(u.Path, "//") {
		return url.URL{}, errors.New("must have a plain path" + example)
	}
	return *u, nil
}

// ParseRoutePrefix returns a clean absolute path, or "" for empty text. Slashes at either end are optional.
func ParseRoutePrefix(text string) (string, error) {
	if text = strings.TrimSpace(text); text == "" {
		return "", nil
	}
	prefix := "/" + strings.Trim(text, "/")
	if prefix != (&url.URL{Path: path.Clean(prefix)}).EscapedPath() {
		return "", errors.New("not a plain path; want one such as /retention, or / for no prefix")
	}
	return prefix, nil
}

// Handler serves routes below the prefix and redirects the root to them. The health probes also stay
// at the root, so that adding a prefix cannot get a container restarted.
func (m Mount) Handler(routes http.Handler) http.Handler {
	prefix := strings.TrimSuffix(cmp.Or(m.RoutePrefix, m.ExternalURL.Path), "/")
	if prefix == "" {
		return routes
	}
	home := http.RedirectHandler(cmp.Or(m.ExternalURL.Path, prefix)+"/", http.StatusFound)
	mux := http.NewServeMux()
	mux.Handle(prefix+"/", http.StripPrefix(prefix, routes))
	mux.Handle(prefix, home)
	mux.Handle("/{$}", home)
	mux.Handle("GET /-/healthy", routes)
	mux.Handle("GET /-/ready", routes)
	return mux
}
