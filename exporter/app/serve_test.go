package app

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestServerLimits(t *testing.T) {
	var readErr error
	server := newServer(http.HandlerFunc(func(_ http.ResponseWriter, req *http.Request) { _, readErr = io.ReadAll(req.Body) }))
	if server.ReadHeaderTimeout <= 0 || server.ReadTimeout <= 0 || server.WriteTimeout <= 0 || server.IdleTimeout <= 0 {
		t.Errorf("a timeout is not set: %+v", server)
	}
	running := httptest.NewUnstartedServer(nil)
	running.Config = server
	running.Start()
	defer running.Close()
	send := func(header int, body string) int {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, running.URL, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("X-Long", strings.Repeat("x", header))
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		return response.StatusCode
	}
	if got := send(1000, ""); got != http.StatusOK || readErr != nil {
		t.Errorf("ordinary request: status %d, %v", got, readErr)
	}
	if got := send(100_000, ""); got != http.StatusRequestHeaderFieldsTooLarge {
		t.Errorf("100 kB of headers: status %d", got)
	}
	if send(0, "body"); readErr == nil {
		t.Error("the request body was accepted")
	}
}
