package exporter_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/test/helpers/exportertest"
)

// blockQueries takes all slots of the queries with a whatif whose response hangs, and returns what ends those. It needs a bubble of synctest.
func blockQueries(t *testing.T) (r *exportertest.Rig, release func()) {
	const limit = 8
	r = exportertest.NewRig(t, time.Hour, time.Now, exportertest.HealthyCluster)
	r.Start()
	synctest.Wait()
	released := make(chan struct{})
	var running sync.WaitGroup
	for range limit {
		running.Go(func() {
			w := hangingWriter{httptest.NewRecorder(), released}
			r.Handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/whatif?topic=orders&retention.ms=1d", nil))
			if w.Code != http.StatusOK {
				t.Errorf("blocked query: status %d", w.Code)
			}
		})
		synctest.Wait()
	}
	return r, func() { close(released); running.Wait() }
}

// hangingWriter holds up a response until released is closed.
type hangingWriter struct {
	*httptest.ResponseRecorder
	released <-chan struct{}
}

func (w hangingWriter) Write(p []byte) (int, error) {
	<-w.released
	return w.ResponseRecorder.Write(p)
}

func TestBlockedQueriesHoldUpNoOtherRoute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, release := blockQueries(t)
		defer release()
		began := time.Now()
		for _, path := range []string{"/api/v1/recovery?group=billing", "/api/v1/rollback", "/metrics", "/", "/api/v1/forecasts", "/-/healthy", "/-/ready"} {
			if got := r.Get(path).Code; got != http.StatusOK || time.Since(began) > 0 {
				t.Errorf("%s: status %d after %v", path, got, time.Since(began))
			}
		}
	})
}

func TestAQueryOverTheLimitWaitsAndThenSaysThatTheExporterIsBusy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, release := blockQueries(t)
		defer release()
		for _, c := range []struct{ path, accept, text string }{
			{"/api/v1/check", "text/plain", "The exporter is busy. Try again in a moment.\n"},
			{"/whatif?topic=orders&retention.ms=1d", "text/html", "The exporter is busy</h1>"},
			{"/report", "text/html", `<a href="./">status page</a>`},
		} {
			began := time.Now()
			w := r.Get(c.path, "Accept", c.accept)
			if w.Code != http.StatusServiceUnavailable || w.Header().Get("Retry-After") != "1" || time.Since(began) != 3*time.Second {
				t.Errorf("%s: status %d after %v, with the headers %v", c.path, w.Code, time.Since(began), w.Header())
			}
			if !strings.HasPrefix(w.Header().Get("Content-Type"), c.accept) || !strings.Contains(w.Body.String(), c.text) {
				t.Errorf("%s lacks %q:\n%s", c.path, c.text, w.Body)
			}
		}
	})
}

func TestFiftyPagesThatWaitAreAllServed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, release := blockQueries(t)
		var running sync.WaitGroup
		for range 50 {
			running.Go(func() {
				if got := r.Get("/report", "Accept", "text/html").Code; got != http.StatusOK {
					t.Errorf("status %d", got)
				}
			})
		}
		time.Sleep(2 * time.Second)
		release()
		running.Wait()
	})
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
