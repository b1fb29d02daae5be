package exporter

import (
	"net/http"
	"strings"
	"time"

	"kafka-retention-exporter/web/manual"
)

// Limits on concurrent requests. Queries (check, whatif, plan, report) are computed per request, so they have their own limit and
// cannot crowd out scrapes. Recovery and rollback have another of that size, which no query can use up. Probes are not limited.
const (
	maxPageRequests  = 64
	maxQueryRequests = 8
	// slotWait is how long a request waits for its turn. It is well below the 10 seconds that Prometheus gives a scrape by default.
	slotWait = 3 * time.Second
)

// limiter is a semaphore for requests in flight.
type limiter chan struct{}

// limit responds with 503 if the semaphore stays full for slotWait.
func (l limiter) limit(next http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		select {
		case l <- struct{}{}:
			defer func() { <-l }()
			next.ServeHTTP(w, req)
		case <-time.After(slotWait):
			w.Header().Set("Retry-After", "1")
			refuse(w, req, http.StatusServiceUnavailable, "The exporter is busy. Try again in a moment.", manual.BusyText)
		}
	})
}

// refuse gives a browser a page that links back, and a command one line that it can print.
func refuse(w http.ResponseWriter, req *http.Request, code int, line, page string) {
	if strings.Contains(req.Header.Get("Accept"), "text/html") {
		manual.Error(w, req, code, page)
		return
	}
	http.Error(w, line, code)
}

// withSecurityHeaders adds headers that forbid framing, caching, content sniffing and third-party resources.
func withSecurityHeaders(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("X-Frame-Options", "DENY")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cache-Control", "no-store")
		next.ServeHTTP(w, req)
	})
}
