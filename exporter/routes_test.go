package exporter_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/gzip"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/test/helpers/exportertest"
)

func TestMetricsAreNegotiated(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	for _, c := range []struct{ accept, encoding, wantType, wantEncoding string }{
		{"", "", "text/plain; version=0.0.4", ""},
		{"text/plain", "gzip", "text/plain; version=0.0.4", "gzip"},
		{"application/openmetrics-text;version=1.0.0", "br, gzip;q=0.5", "application/openmetrics-text; version=1.0.0", "gzip"},
		{"application/openmetrics-text;version=1.0.0", "gzip;q=0, identity", "application/openmetrics-text; version=1.0.0", ""},
	} {
		w := r.Get("/metrics", "Accept", c.accept, "Accept-Encoding", c.encoding)
		if got := w.Header().Get("Content-Type"); !strings.HasPrefix(got, c.wantType) {
			t.Errorf("Accept %q: Content-Type %q", c.accept, got)
		}
		if got := w.Header().Get("Content-Encoding"); got != c.wantEncoding {
			t.Errorf("Accept-Encoding %q: Content-Encoding %q", c.encoding, got)
		}
		body := w.Body.String()
		if c.wantEncoding == "gzip" {
			body = unzip(t, w.Body)
		}
		if !strings.Contains(body, "\nkafka_retention_up 0") {
			t.Errorf("Accept %q: no kafka_retention_up in %d bytes", c.accept, len(body))
		}
		if om := strings.HasPrefix(c.wantType, "application"); om != strings.HasSuffix(body, "# EOF\n") {
			t.Errorf("Accept %q: OpenMetrics end line is %t", c.accept, !om)
		}
	}
}

func TestMetricsAsProtobuf(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	format := expfmt.NewFormat(expfmt.TypeProtoDelim)
	decoder := expfmt.NewDecoder(r.Get("/metrics", "Accept", string(format)).Body, format)
	got := 0
	for decoder.Decode(&dto.MetricFamily{}) == nil {
		got++
	}
	if want := strings.Count(r.Scrape(), "# TYPE "); got != want {
		t.Errorf("%d families, want %d as in the text format", got, want)
	}
}

func TestExtraCollectorsAreFreshAndPerHandler(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	gauge := prometheus.NewGauge(prometheus.GaugeOpts{Name: "extra", Help: "For the test."})
	plain := r.Handler
	var err error
	if r.Handler, err = r.Runtime.Handler("/metrics", gauge); err != nil {
		t.Fatal(err)
	}
	exportertest.Has(t, r.Scrape(), "extra 0")
	gauge.Inc()
	exportertest.Has(t, r.Scrape(), "extra 1")
	r.Handler = plain
	exportertest.HasNot(t, r.Scrape(), "extra")
}

func TestOpenMetricsFamiliesAreUnique(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	var err error
	if r.Handler, err = r.Runtime.Handler("/metrics", collectors.NewGoCollector()); err != nil {
		t.Fatal(err)
	}
	page := r.Get("/metrics", "Accept", "application/openmetrics-text;version=1.0.0").Body.String()
	exportertest.Has(t, page, "# TYPE go_memstats_alloc_bytes gauge", "# TYPE go_memstats_alloc_bytes_total unknown")
	for line := range strings.Lines(page) {
		if strings.HasPrefix(line, "# TYPE ") && strings.Count(page, "# TYPE "+strings.Fields(line)[2]+" ") > 1 {
			t.Errorf("duplicate family: %s", line)
		}
	}
}

func TestAssetsAreServed(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	for path, want := range map[string]string{"/status.css": "text/css", "/status.js": "javascript", "/status.svg": "image/svg+xml"} {
		if w := r.Get(path); w.Code != http.StatusOK || !strings.Contains(w.Header().Get("Content-Type"), want) {
			t.Errorf("%s: status %d, headers %v", path, w.Code, w.Header())
		}
	}
}

func unzip(t *testing.T, r io.Reader) string {
	t.Helper()
	z, err := gzip.NewReader(r)
	if err != nil {
		t.Fatal(err)
	}
	plain, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return string(plain)
}

func TestUnknownPathsAndMethodsAreRefused(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	if got := r.Get("/nothing").Code; got != http.StatusNotFound {
		t.Errorf("unknown path: status %d", got)
	}
	for _, path := range []string{"/metrics", "/api/v1/forecasts", "/", "/-/healthy"} {
		w := httptest.NewRecorder()
		r.Handler.ServeHTTP(w, httptest.NewRequest(http.MethodPost, path, nil))
		if w.Code != http.StatusMethodNotAllowed {
			t.Errorf("POST %s: status %d", path, w.Code)
		}
	}
}

func TestTelemetryPath(t *testing.T) {
	r := exportertest.NewRig(t, 30*time.Second, time.Now, exportertest.HealthyCluster)
	for path, want := range map[string]string{
		"/m/etrics": "",
		"/m/":       "",
		"//metrics": `check telemetry path: must be a plain path that starts with / (got "//metrics")`,
		"/a/../b":   `check telemetry path: must be a plain path that starts with / (got "/a/../b")`,
		"/%70air":   `check telemetry path: must be a plain path that starts with / (got "/%70air")`,
		"metrics":   `check telemetry path: must be a plain path that starts with / (got "metrics")`,
		"/{x}":      `check telemetry path: must be a plain path that starts with / (got "/{x}")`,
		"/":         "check telemetry path: / is taken by another page",
		"/group":    "check telemetry path: /group is taken by another page",
		"/-/ready":  "check telemetry path: /-/ready is taken by another page",
	} {
		_, err := r.Runtime.Handler(path)
		if got := errorText(err); got != want {
			t.Errorf("%s: error %q, want %q", path, got, want)
		}
	}
}

func TestTheTelemetryPathCannotHideARoute(t *testing.T) {
	for _, path := range []string{
		exporter.KafkaExporterPath, "/api/v1/losses", "/topics", "/status.js", "/-/healthy",
		"/runbooks", "/runbooks/", "/runbooks/README.md", "/docs", "/docs/", "/docs/metrics",
	} {
		if got, want := errorText(exporter.CheckTelemetryPath(path)), path+" is taken by another page"; got != want {
			t.Errorf("error %q, want %q", got, want)
		}
	}
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func TestNoProfilesAreServed(t *testing.T) {
	r := exportertest.NewRig(t, time.Hour, time.Now, exportertest.HealthyCluster)
	for _, path := range []string{"/debug/pprof/", "/debug/pprof/heap", "/debug/vars"} {
		if got := r.Get(path).Code; got != http.StatusNotFound {
			t.Errorf("%s: status %d", path, got)
		}
	}
}
