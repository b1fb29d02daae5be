package httpcache_test

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"kafka-retention-exporter/web/httpcache"
)

func TestFailedStreamDoesNotLookComplete(t *testing.T) {
	for size, wantStatus := range map[int]int{10: http.StatusInternalServerError, 1 << 20: 0} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
			httpcache.Stream(w, req, "text/plain", func(to io.Writer) error {
				_, _ = to.Write(make([]byte, size))
				return errors.New("cannot be encoded")
			})
		}))
		defer server.Close()
		status := 0 // unless the response is complete
		res, err := server.Client().Get(server.URL)
		if err == nil {
			_, err = io.Copy(io.Discard, res.Body)
			_ = res.Body.Close()
		}
		if err == nil {
			status = res.StatusCode
		}
		if status != wantStatus {
			t.Errorf("after %d bytes: status %d, %v", size, status, err)
		}
	}
}
