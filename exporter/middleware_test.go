package exporter_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/exportertest"
)

// Blocked queries must not use up the capacity for scrapes and probes.
func TestConcurrentQueriesAreLimited(t *testing.T) {
	const limit = 8
	r := exportertest.NewRig(t, time.Hour, time.Now, exportertest.HealthyCluster)
	release, waiting := make(chan struct{}), make(chan struct{}, 1)
	r.Predictor.LogsFunc = func(string, model.Instant) []forecast.Log {
		select {
		case waiting <- struct{}{}:
		default:
		}
		<-release
		return nil
	}
	r.Start()
	for !r.Runtime.Ready() {
		time.Sleep(time.Millisecond)
	}
	const whatIf = "/api/v1/whatif?topic=orders&set=retention.ms=1000"
	var running sync.WaitGroup
	codes := make(chan int, limit)
	for range limit {
		running.Go(func() {
			code := r.Get(whatIf).Code
			for ; code == http.StatusServiceUnavailable; code = r.Get(whatIf).Code {
				time.Sleep(time.Millisecond) // one of the check requests below held the slot
			}
			codes <- code
		})
	}
	<-waiting
	refused := r.Get("/api/v1/check") // check does not block
	for end := time.Now().Add(time.Minute); refused.Code != http.StatusServiceUnavailable && time.Now().Before(end); refused = r.Get("/api/v1/check") {
		time.Sleep(time.Millisecond) // until all whatif requests are in flight
	}
	if refused.Code != http.StatusServiceUnavailable || refused.Header().Get("Retry-After") == "" {
		t.Errorf("query over the limit: status %d, headers %v", refused.Code, refused.Header())
	}
	if got := r.Get("/whatif?topic=orders&retention.ms=1d").Code; got != http.StatusServiceUnavailable {
		t.Errorf("the form has the status %d while queries are blocked", got)
	}
	for _, path := range []string{"/metrics", "/", "/api/v1/forecasts", "/-/healthy", "/-/ready"} {
		if got := r.Get(path).Code; got != http.StatusOK {
			t.Errorf("%s: status %d while queries are blocked", path, got)
		}
	}
	close(release)
	running.Wait()
	for range limit {
		if got := <-codes; got != http.StatusOK {
			t.Errorf("blocked query: status %d", got)
		}
	}
	if got := r.Get(whatIf).Code; got != http.StatusOK {
		t.Errorf("afterwards: status %d", got)
	}
}

func TestSecurityHeaders(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	for _, path := range []string{"/", "/pair", "/status.css", "/status.js", "/metrics", "/api/v1/forecasts", "/-/healthy", "/-/ready", "/nothing"} {
		h := r.Get(path).Header()
		if h.Get("X-Content-Type-Options") != "nosniff" || !strings.HasPrefix(h.Get("Content-Security-Policy"), "default-src 'none'") || h.Get("X-Frame-Options") != "DENY" {
			t.Errorf("%s: headers %v", path, h)
		}
	}
}
