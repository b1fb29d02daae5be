package exporter_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/exportertest"
)

// FuzzRequest sends arbitrary queries to every route. None may crash the handler or appear
// unescaped in HTML.
func FuzzRequest(f *testing.F) {
	for _, q := range []string{
		"", "q=orders&page=2", "page=-1&risk=soon&state=stalled", "group=g&topic=t&partition=0", "partition=99999999999",
		"within=24h", "within=-1ns", "topic=orders&set=retention.ms=1000&factor=2", "topic=t&set==&set=x&factor=NaN", "topic=t&rate=1e309",
		"q=%3Cscript%3Ealert(1)%3C/script%3E", "group=%22%3E%3Cb%3E&topic=%3Ci%3E&partition=0", "q=%ff%00", "q=a;b", "%zz", "0=%3C/a",
		"topic=%3Cb%3E&retention.ms=1d&since=%3Ci%3E", "group=billing", "group=reports&name=reports",
	} {
		f.Add(q)
	}
	now := model.Instant(1_700_000_000_000)
	handler := handlerAt(f, now)
	paths := []string{
		"/", "/group", "/pair", "/topics", "/report", "/whatif", "/api/v1/report", "/metrics", "/metrics/kafka_exporter",
		"/api/v1/forecasts", "/api/v1/losses", "/api/v1/history", "/api/v1/recovery", "/api/v1/rollback", "/api/v1/check", "/api/v1/whatif", "/api/v1/plan",
	}
	allowed := []int{http.StatusOK, http.StatusBadRequest, http.StatusNotFound, http.StatusServiceUnavailable}
	f.Fuzz(func(t *testing.T, query string) {
		for _, path := range paths {
			w := getWithQuery(handler, path, query)
			if !slices.Contains(allowed, w.Code) {
				t.Errorf("%s?%s: status %d", path, query, w.Code)
			}
			w = getWithQuery(handler, path, marked(query))
			if strings.HasPrefix(w.Header().Get("Content-Type"), "text/html") {
				checkEscaped(t, path, query, w.Body.String())
			}
		}
	})
}

func getWithQuery(handler http.Handler, path, query string) *httptest.ResponseRecorder {
	request := httptest.NewRequest(http.MethodGet, path, nil)
	request.URL.RawQuery = query
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, request)
	return w
}

// marker is appended to each query value, to distinguish it from the page's own markup.
const marker = "zq7x"

// marked appends the marker to every value. Like the handler, it drops malformed parameters.
func marked(query string) string {
	values, _ := url.ParseQuery(query)
	for _, list := range values {
		for i := range list {
			list[i] += marker
		}
	}
	return values.Encode()
}

// checkEscaped fails the test if a query value that contains "<" appears verbatim in the page.
func checkEscaped(t *testing.T, path, query, page string) {
	t.Helper()
	values, _ := url.ParseQuery(query)
	for _, list := range values {
		for _, v := range list {
			if strings.Contains(v, "<") && strings.Contains(page, v+marker) {
				t.Errorf("%s?%s: the page has %q unescaped", path, query, v)
			}
		}
	}
}

// handlerAt serves one poll of a varied cluster.
func handlerAt(f *testing.F, now model.Instant) http.Handler {
	f.Helper()
	r := exportertest.NewRig(f, time.Hour, func() time.Time { return time.UnixMilli(int64(now)) }, exportertest.VariedCluster)
	r.Predictor.ReportFunc = exportertest.VariedReport
	r.Start()
	for !r.Runtime.Ready() {
		time.Sleep(time.Millisecond)
	}
	return r.Handler
}
