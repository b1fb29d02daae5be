// Package exportertest runs an exporter on a fake source and predictor. The tests of the other
// internal packages use it to check their output through the real poll loop and routes.
package exportertest

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/invariants"
	"kafka-retention-exporter/test/helpers/locked"
)

// Rig is a Runtime with its fakes and its handler.
type Rig struct {
	T         testing.TB
	Source    *Source
	Predictor *Predictor
	Runtime   *exporter.Runtime
	Handler   http.Handler
	Log       *locked.Buffer
	check     *invariants.Checker
}

// NewRig returns a rig that has not polled yet. Its predictor reports SimpleReport.
func NewRig(t testing.TB, interval time.Duration, clock func() time.Time, cluster func(now model.Instant) *model.Snapshot) *Rig {
	t.Helper()
	r := &Rig{T: t, Log: &locked.Buffer{}, check: invariants.New()}
	r.Source = &Source{
		PollFunc: func(_ context.Context, now func() model.Instant) *model.Snapshot { return cluster(now()) },
	}
	r.Predictor = &Predictor{ReportFunc: SimpleReport}
	r.Build(exporter.Config{PollInterval: interval, Cluster: collector.Default()}, clock)
	return r
}

// Build replaces the runtime and its handler.
func (r *Rig) Build(cfg exporter.Config, clock func() time.Time) {
	r.T.Helper()
	logger := slog.New(slog.NewTextHandler(r.Log, &slog.HandlerOptions{ReplaceAttr: withoutTime}))
	var err error
	if r.Runtime, err = exporter.New(cfg, r.Source, func() engine.Predictor { return r.Predictor }, clock, logger); err != nil {
		r.T.Fatal(err)
	}
	if r.Handler, err = r.Runtime.Handler("/metrics"); err != nil {
		r.T.Fatal(err)
	}
}

func withoutTime(_ []string, a slog.Attr) slog.Attr {
	if a.Key == slog.TimeKey {
		return slog.Attr{}
	}
	return a
}

// Start runs the loop until the test ends.
func (r *Rig) Start() {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { defer close(done); r.Runtime.Run(ctx) }()
	r.T.Cleanup(func() { cancel(); <-done })
}

// Get serves one request. header holds alternating names and values.
func (r *Rig) Get(path string, header ...string) *httptest.ResponseRecorder {
	r.T.Helper()
	req := httptest.NewRequest(http.MethodGet, path, nil)
	for i := 0; i+1 < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	r.Handler.ServeHTTP(w, req)
	return w
}

// Scrape returns the metrics page after checking the invariants on it.
func (r *Rig) Scrape() string {
	r.T.Helper()
	w := r.Get("/metrics")
	if w.Code != http.StatusOK {
		r.T.Fatalf("scrape: status %d: %s", w.Code, w.Body)
	}
	text := w.Body.String()
	if err := r.check.Check(strings.NewReader(text)); err != nil {
		r.T.Errorf("invariants: %v", err)
	}
	return text
}

// ScrapeOnce returns /metrics after one poll of a cluster.
func ScrapeOnce(t *testing.T, cluster func(model.Instant) *model.Snapshot) (page string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := NewRig(t, 30*time.Second, time.Now, cluster)
		r.Start()
		synctest.Wait()
		page = r.Scrape()
	})
	return page
}
