package exporter

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	pathpkg "path"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/web/api"
	"kafka-retention-exporter/web/httpcache"
	"kafka-retention-exporter/web/manual"
	"kafka-retention-exporter/web/statuspage"
)

// KafkaExporterPath is where Handler serves the metrics of danielqsj/kafka_exporter.
const KafkaExporterPath = "/metrics/kafka_exporter"

// Handler returns the handler for the metrics at telemetryPath and KafkaExporterPath, the JSON API, the health probes, the
// status page and the runbooks. The extra collectors are collected at every scrape of telemetryPath.
func (r *Runtime) Handler(telemetryPath string, extra ...prometheus.Collector) (http.Handler, error) {
	if err := CheckTelemetryPath(telemetryPath); err != nil {
		return nil, fmt.Errorf("check telemetry path: %w", err)
	}
	status := statuspage.New(statuspage.Config{
		View: r.view, Now: r.now, Logs: r.logsWithoutReaders, LogReader: r.logs, Lags: r.lags,
		MetricsPath: telemetryPath, PollInterval: r.cfg.PollInterval,
	})
	encoder, err := metrics.NewEncoder(r.cfg.Metrics.options(), r.pollDuration, extra)
	if err != nil {
		return nil, err
	}
	pages := make(limiter, maxPageRequests)
	mux := r.fixedRoutes(status, pages)
	mux.Handle("GET "+telemetryPath, pages.limit(r.metricsHandler(encoder, &r.responses)))
	mux.Handle("GET /", pages.limit(notFound))
	return withSecurityHeaders(mux), nil
}

func notFound(w http.ResponseWriter, req *http.Request) {
	refuse(w, req, http.StatusNotFound, "404 page not found", manual.NotFoundText)
}

// fixedRoutes returns every route but the telemetry path. It only makes the handlers, and calls none.
func (r *Runtime) fixedRoutes(status *statuspage.Pages, pages limiter) *http.ServeMux {
	v1 := &api.Server{View: r.view, Now: r.now, Logs: r.logs}
	queries, recoveries := make(limiter, maxQueryRequests), make(limiter, maxQueryRequests)
	routes := map[string]http.Handler{
		"/api/v1/forecasts":    pages.limit(v1.ServeForecasts),
		"/api/v1/losses":       pages.limit(v1.ServeLosses),
		"/api/v1/configs":      pages.limit(v1.ServeConfigs),
		"/api/v1/history":      pages.limit(v1.ServeHistory),
		"/api/v1/recovery":     recoveries.limit(v1.ServeRecovery),
		"/api/v1/rollback":     recoveries.limit(v1.ServeRollback),
		"/api/v1/check":        queries.limit(v1.ServeCheck),
		"/api/v1/whatif":       queries.limit(v1.ServeWhatIf),
		"/api/v1/plan":         queries.limit(v1.ServePlan),
		"/api/v1/report":       queries.limit(v1.ServeReport),
		"/api/v1/openapi.json": pages.limit(api.ServeOpenAPI),
		KafkaExporterPath:      pages.limit(r.kafkaExporterHandler()),
		"/{$}":                 pages.limit(status.ServeList),
		"/group":               pages.limit(status.ServeGroup),
		"/pair":                pages.limit(status.ServePair),
		"/topics":              pages.limit(status.ServeTopics),
		"/report":              queries.limit(status.ServeReport),
		"/whatif":              queries.limit(status.ServeWhatIf),
		"/status.css":          pages.limit(statuspage.ServeAsset),
		"/status.js":           pages.limit(statuspage.ServeAsset),
		"/status.svg":          pages.limit(statuspage.ServeAsset),
	}
	for path, handler := range manual.Routes() {
		routes[path] = pages.limit(handler)
	}
	mux := http.NewServeMux()
	for path, handler := range routes {
		mux.Handle("GET "+path, handler)
	}
	mux.HandleFunc("GET /-/healthy", probe(r.Healthy, "Healthy.", "The poll loop has made no progress for too long."))
	mux.HandleFunc("GET /-/ready", probe(r.Ready, "Ready.", "No poll has reached a broker yet."))
	return mux
}

// CheckTelemetryPath rejects a path that another route uses or that http.ServeMux would treat as a
// pattern.
func CheckTelemetryPath(path string) error {
	if !strings.HasPrefix(path, "/") || strings.ContainsAny(path, "{} ?#%") || strings.TrimSuffix(pathpkg.Clean(path), "/") != strings.TrimSuffix(path, "/") {
		return fmt.Errorf("must be a plain path that starts with / (got %q)", path)
	}
	routes := new(Runtime).fixedRoutes(nil, nil)
	if _, pattern := routes.Handler(&http.Request{Method: http.MethodGet, URL: &url.URL{Path: path}}); pattern != "" {
		return fmt.Errorf("%s is taken by another page", path)
	}
	return nil
}

func (r *Runtime) kafkaExporterHandler() http.HandlerFunc {
	serve := r.metricsHandler(metrics.NewKafkaExporterEncoder(), &r.kafkaExporterResponses)
	return func(w http.ResponseWriter, req *http.Request) {
		r.scrapes.Observe(req, r.clock())
		serve(w, req)
	}
}

func (r *Runtime) metricsHandler(encoder *metrics.Encoder, responses *httpcache.Cache) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		format := expfmt.NegotiateAccept(req.Header, expfmt.DefaultOpenMetricsAcceptedFormats()...)
		w.Header().Add("Vary", "Accept")
		tail, err := encoder.Tail(format)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		responses.Serve(w, req, r.view(), string(format), func(to io.Writer, v *view.View) error {
			return encoder.Encode(to, v, format)
		}, tail)
	}
}

// probe responds with 200 if ok returns true, otherwise 503. ok must not block, so that a slow
// cluster cannot make a probe time out.
func probe(ok func() bool, yes, no string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if !ok() {
			http.Error(w, no, http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		fmt.Fprintln(w, yes)
	}
}
