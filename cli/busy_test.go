package cli

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
)

func TestRecoverAndRollbackWaitForABusyExporter(t *testing.T) {
	t.Parallel()
	c, _ := startLosingGroup(t)
	from := watchedFrom(t, c)
	exporter := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: strings.TrimPrefix(from, "--from=")})
	for command, wantExit := range map[string]int{"recover": 1, "rollback": 0} {
		var requests atomic.Int32
		busyAtFirst := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
			if requests.Add(1) > 1 {
				exporter.ServeHTTP(w, req)
				return
			}
			w.Header().Set("Retry-After", "1")
			http.Error(w, "The exporter is busy.", http.StatusServiceUnavailable)
		}))
		t.Cleanup(busyAtFirst.Close)
		if exit, out, errOut := runCLI(t, command, "billing", "--from="+busyAtFirst.URL); exit != wantExit || errOut != "" || requests.Load() != 2 {
			t.Errorf("%s exits with %d after %d requests:\n%s%s", command, exit, requests.Load(), out, errOut)
		}
	}
}
