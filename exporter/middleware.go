package exporter

import "net/http"

// Limits on concurrent requests. Queries (check, whatif, plan, recovery, rollback) are computed per request, so
// they have their own limit and cannot crowd out scrapes. Health probes are not limited.
const (
	maxPageRequests  = 64
	maxQueryRequests = 8
)

// limiter is a semaphore for requests in flight.
type limiter chan struct{}

// limit responds with 503 while the semaphore is full.
func (l limiter) limit(next http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		select {
		case l <- struct{}{}:
			defer func() { <-l }()
			next.ServeHTTP(w, req)
		default:
			w.Header().Set("Retry-After", "1")
			http.Error(w, "Too many concurrent requests.", http.StatusServiceUnavailable)
		}
	})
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
